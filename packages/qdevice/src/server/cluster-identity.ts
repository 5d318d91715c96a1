/**
 * Distinguishes clusters that have the same name. The first cluster keeps the name, and nodes of the second are
 * refused.
 *
 * The refused nodes are deliberately not served as a separate cluster: if the nodes of one cluster had different
 * identities by mistake, both halves would get a vote. Refusing a node can never add a vote.
 */
import type { QdeviceMessageOf } from '../wire/messages.ts';
import { isSameCluster } from '../wire/values.ts';
import { sameRing } from './rings.ts';
import type { QnetdCluster, QnetdNode } from './state.ts';

type Init = QdeviceMessageOf<'init'>;

/**
 * Returns true if the node belongs to another cluster with the same name.
 *
 * Corosync and Holdfast 0.2 send no identity. Such a node is refused only if it claims the ID of a node that did send
 * one. It is admitted once it shares a ring with a connected node, as happens after a downgrade.
 */
export function isOfOtherCluster(cluster: QnetdCluster, init: Init): boolean {
  const { identity } = cluster;
  if (identity === undefined) return false;
  if (init.identity !== undefined) return !isSameCluster(identity.members, init.identity);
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

/** Returns true if the node sent an identity, which means that it also relies on the extended hold of its vote. */
export function hasIdentity({ identity }: QnetdCluster, { nodeId }: QnetdNode): boolean {
  return identity?.nodeIds.includes(nodeId) === true;
}
