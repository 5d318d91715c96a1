/** Tells the programs of a service from its addresses and its storage. */
import { isBlockStorageAgent } from '@holdfast/base';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterResource } from '../model/resource.ts';
import { withNeededResources } from '../outage/dependencies.ts';
import { primitivesOf } from '../read/meta-attributes.ts';
import { isAddressAgent } from './addresses.ts';

export function isFilesystem({ agent }: ClusterResource): boolean {
  return agent?.class === 'ocf' && agent.type.toLowerCase() === 'filesystem';
}

function isStorage(resource: ClusterResource): boolean {
  const { agent } = resource;
  if (agent?.class !== 'ocf') return /\.(mount|automount|swap)$/.test(agent?.type ?? '');
  return isFilesystem(resource) || isBlockStorageAgent(agent);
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
