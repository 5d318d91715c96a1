/** Finds the nodes on which a service would stay down, because the copy of its data there must not be promoted. */
import { marksOutdatedCopy } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { primitivesOf, topAncestorOf } from '../read/meta-attributes.ts';
import { withNeededResources } from './dependencies.ts';
import { keptOffNode } from './unable-nodes.ts';

/** A stopped copy has no promotion score yet, so only bans and data records can tell. */
export function nodesWithoutPromotion(
  cluster: Cluster,
  resource: ClusterResource,
): readonly ClusterNode[] {
  if (!cluster.resources.some(({ isPromotable }) => isPromotable)) return [];
  const ids = withNeededResources(cluster, primitivesOf(resource))
    .filter((part) => part.variant === 'primitive' && topAncestorOf(part).isPromotable)
    .map(({ xmlId }) => xmlId);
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
