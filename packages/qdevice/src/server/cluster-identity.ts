/**
 * Tells apart clusters that have the same name. The first one keeps the name, and nodes of the other are
 * refused. They are not served as a separate cluster: if the identities of one cluster's nodes differed
 * by mistake, both of its halves would get a vote. A refusal never adds a vote.
 */
import type { QdeviceMessageOf } from '../wire/messages.ts';
import { isSameQdeviceCluster } from '../wire/values.ts';
import { sameRing } from './rings.ts';
import type { QnetdCluster } from './state.ts';

type Init = QdeviceMessageOf<'init'>;

/**
 * Returns true if the node belongs to another cluster of the same name. Corosync and Holdfast 0.2 send no
 * identity. Such a node is refused only if it claims the ID of a node that did send one, until it is in
 * a ring with a connected node, as it is after a downgrade.
 */
export function isOfOtherCluster(cluster: QnetdCluster, init: Init): boolean {
  const { identity } = cluster;
  if (identity === undefined) return false;
  if (init.identity !== undefined) return !isSameQdeviceCluster(identity.members, init.identity);
  if (!identity.nodeIds.includes(init.nodeId)) return false;
  return !cluster.nodes.some(
    ({ ringId, members }) => sameRing(ringId, init.ringId) && members?.includes(init.nodeId),
  );
}

/** Records the identity of an admitted node. Returns true if the cluster's record has changed. */
export function recordClusterIdentity(cluster: QnetdCluster, init: Init): boolean {
  const before = cluster.identity;
  const members = init.identity ?? before?.members;
  if (members === undefined) return false;
  const others = (before?.nodeIds ?? []).filter((id) => id !== init.nodeId);
  const nodeIds = init.identity === undefined ? others : [...others, init.nodeId];
  cluster.identity = { members, nodeIds: nodeIds.sort((a, b) => a - b) };
  return JSON.stringify(before) !== JSON.stringify(cluster.identity);
}
