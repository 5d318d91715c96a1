/**
 * Keeps the choice of a partition stable while the nodes reconnect to a restarted server.
 *
 * The nodes return in any order. If only those that have returned were counted, each partition could be refused in
 * turn, and with wait_for_all even a brief refusal ends a partition's quorum.
 */
import type { QnetdCluster, QnetdNode } from './state.ts';

/** Returns true if the node held the vote before the restart, and is still expected to report its partition. */
export function isReturning({ unreported, oldVotes }: QnetdCluster, nodeId: number): boolean {
  return unreported.has(nodeId) && oldVotes.has(nodeId);
}

/** Adds the returning members to the connected nodes of a partition. Each counts like a member that has reported. */
export function withReturningMembers(
  cluster: QnetdCluster,
  connected: readonly QnetdNode[],
): readonly QnetdNode[] {
  const reported = connected.filter(({ nodeId }) => !isReturning(cluster, nodeId));
  const [first] = reported;
  if (first === undefined) return connected;
  const returning = (first.members ?? []).filter((id) => isReturning(cluster, id));
  return [...reported, ...returning.map((nodeId) => ({ ...first, nodeId }))];
}
