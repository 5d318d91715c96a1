/** Selects the node attributes for status output: those set by agents and administrators. */
import {
  type Cluster,
  type ClusterNode,
  instanceParameters,
  type ClusterResource,
} from '@holdfast/status';

type ShownAttribute = {
  readonly name: string;
  readonly value: string;
  /** For a ping resource's attribute, the value that it has when all hosts respond. */
  readonly expected: number | undefined;
};

type NodeAttributes = {
  readonly node: ClusterNode;
  readonly attributes: readonly ShownAttribute[];
};

/** Attributes that are internal to the cluster. They are shown as node state or not at all. */
const OWN = /^(#|fail-count-|last-failure-|(shutdown|terminate|standby|maintenance)$)/;

/** Returns the attributes to show for each online node that has any. */
export function crmMonShownAttributes(cluster: Cluster): readonly NodeAttributes[] {
  return cluster.nodes
    .filter(({ isOnline }) => isOnline)
    .map((node) => {
      const attributes = [...node.attributes]
        .filter(([name]) => !OWN.test(name))
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([name, value]) => ({ name, value, expected: expectedPing(cluster, node, name) }));
      return { node, attributes };
    })
    .filter(({ attributes }) => attributes.length > 0);
}

function expectedPing(cluster: Cluster, node: ClusterNode, name: string): number | undefined {
  for (const resource of node.running) {
    if (!isPing(resource)) continue;
    const parameters = instanceParameters(cluster, resource, node);
    if ((parameters.get('name') ?? 'pingd') !== name) continue;
    const hosts = (parameters.get('host_list') ?? '').split(/\s+/).filter((host) => host !== '');
    return hosts.length * (Number(parameters.get('multiplier') ?? 1) || 1);
  }
  return undefined;
}

function isPing({ agent }: ClusterResource): boolean {
  return agent?.type === 'ping' || agent?.type === 'pingd';
}
