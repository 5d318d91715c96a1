/** Finds the nodes on which a service would stay down, because the copy of its data there must not be promoted. */
import { marksOutdatedCopy } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { primitivesOf, topAncestorOf } from '../read/meta-attributes.ts';
import { withNeededResources } from './dependencies.ts';
import { keptOffNode } from './unable-nodes.ts';

function neededCopies(cluster: Cluster, resource: ClusterResource): readonly ClusterResource[] {
  if (!cluster.resources.some(({ isPromotable }) => isPromotable)) return [];
  return withNeededResources(cluster, primitivesOf(resource)).filter(
    (part) => part.variant === 'primitive' && topAncestorOf(part).isPromotable,
  );
}

/**
 * Returns true if all copies of the resource's data are stopped, and nothing shows which of them is current. The agents
 * then promote a copy only after they have compared it with the others.
 */
export function needsAllCopies(cluster: Cluster, resource: ClusterResource): boolean {
  const isStopped = (part: ClusterResource): boolean =>
    primitivesOf(topAncestorOf(part)).every(({ active }) => active.length === 0);
  return (
    neededCopies(cluster, resource).some(isStopped) &&
    nodesWithoutPromotion(cluster, resource).length === 0
  );
}

/** A stopped copy has no promotion score yet, so only bans and data records can tell. */
export function nodesWithoutPromotion(
  cluster: Cluster,
  resource: ClusterResource,
): readonly ClusterNode[] {
  const ids = neededCopies(cluster, resource).map(({ xmlId }) => xmlId);
  if (ids.length === 0) return [];
  return cluster.nodes.filter((node) => {
    const banned = keptOffNode(cluster, node);
    const records = [...node.attributes].filter(([name, value]) => marksOutdatedCopy(name, value));
    return ids.some(
      (id) =>
        (banned.includes(`promote ${id}`) && !banned.includes(`start ${id}`)) ||
        records.some(([name]) => name === `postgres-${id}-data` || name === `${id}-data-status`),
    );
  });
}
