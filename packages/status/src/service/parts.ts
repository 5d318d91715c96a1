/** Tells the programs of a service from its addresses and its storage. */
import { isAddressAgent, isFilesystemAgent, isStorageAgent } from '@holdfast/base';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterResource } from '../model/resource.ts';
import { withNeededResources } from '../outage/dependencies.ts';
import { primitivesOf } from '../read/meta-attributes.ts';

export function isFilesystem({ agent }: ClusterResource): boolean {
  return isFilesystemAgent(agent);
}

function isStorage({ agent }: ClusterResource): boolean {
  return isStorageAgent(agent);
}

/** Returns true for a unit, a command, a project or a guest. */
export function isProgram(resource: ClusterResource): boolean {
  const { agent } = resource;
  return (
    agent !== undefined &&
    agent.class !== 'stonith' &&
    !isAddressAgent(agent) &&
    !isStorage(resource)
  );
}

export function needsStorage(cluster: Cluster, resource: ClusterResource): boolean {
  return withNeededResources(cluster, [resource]).flatMap(primitivesOf).some(isStorage);
}
