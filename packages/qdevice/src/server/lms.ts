/**
 * The `lms` (last man standing) algorithm, which gives the vote to the last remaining partition, whatever its size
 * (T7.43).
 */
import { hasIdentity } from './cluster-identity.ts';
import { isReturning, withReturningMembers } from './returning-nodes.ts';
import { isTieBreakNode, sameRing } from './rings.ts';
import type { QnetdCluster, QnetdNode } from './state.ts';

export type LmsVote = 'ack' | 'nack' | 'wait-for-reply';

export function decideLms(cluster: QnetdCluster, node: QnetdNode, isNew: boolean): LmsVote {
  if (cluster.nodes.some((other) => isTornFrom(node, other))) return 'wait-for-reply';
  const partitions = ringPartitions(cluster);
  const own = partitions.find((nodes) => nodes.includes(node));
  if (own === undefined) return 'wait-for-reply';
  const isUnknown = (nodes: readonly QnetdNode[]): boolean =>
    nodes.every(({ nodeId }) => isReturning(cluster, nodeId));
  if (partitions.some(isUnknown)) return 'wait-for-reply';
  if (partitions.length === 1 || isIncumbent(cluster, node)) return 'ack';
  if (isNew) return 'nack';
  const best = winner(
    cluster,
    partitions.map((nodes) => withReturningMembers(cluster, nodes)),
  );
  return best?.some(({ nodeId }) => nodeId === node.nodeId) === true ? 'ack' : 'nack';
}

/**
 * Returns true if the node has never received a decision and another ring holds the vote. A newcomer does not take
 * the vote from that ring.
 */
export function isNewcomer(cluster: QnetdCluster, node: QnetdNode): boolean {
  if (node.lastDecision !== undefined) return false;
  return cluster.nodes.some(
    (other) =>
      !sameRing(other.ringId, node.ringId) &&
      (other.lastVote === 'ack' || isIncumbent(cluster, other)),
  );
}

/**
 * Returns true if the node's ring was the last to hold the vote and all other nodes are newcomers. Unlike a node's
 * last vote, this information survives a restart.
 */
function isIncumbent(cluster: QnetdCluster, node: QnetdNode): boolean {
  const { algorithm, nodes, partition } = cluster;
  if (algorithm !== 'lms' || !hasIdentity(cluster, node) || !partition.includes(node.nodeId))
    return false;
  return nodes.every(
    ({ ringId, lastDecision, nodeId }) =>
      sameRing(ringId, node.ringId) || (lastDecision === undefined && !partition.includes(nodeId)),
  );
}

/**
 * Returns true if one node still lists the other although they are in different rings, which means that a new
 * membership is forming.
 */
function isTornFrom(node: QnetdNode, other: QnetdNode): boolean {
  const knowsOther =
    node.members?.includes(other.nodeId) === true || other.members?.includes(node.nodeId) === true;
  return knowsOther && !sameRing(node.ringId, other.ringId);
}

function ringPartitions({ nodes }: QnetdCluster): readonly (readonly QnetdNode[])[] {
  const partitions: QnetdNode[][] = [];
  for (const node of nodes.filter(({ ringId }) => ringId.seq !== 0)) {
    const own = partitions.find(([first]) => first && sameRing(first.ringId, node.ringId));
    if (own) own.push(node);
    else partitions.push([node]);
  }
  return partitions;
}

function winner(
  { nodes, tieBreaker }: QnetdCluster,
  partitions: readonly (readonly QnetdNode[])[],
): readonly QnetdNode[] | undefined {
  const marks = [heuristicsScore, (partition: readonly QnetdNode[]): number => partition.length];
  for (const mark of marks) {
    const highest = Math.max(...partitions.map(mark));
    const [first, ...others] = partitions.filter((partition) => mark(partition) === highest);
    if (others.length === 0) return first;
  }
  const ids = [...nodes, ...partitions.flat()].map(({ nodeId }) => nodeId);
  return partitions.find((partition) =>
    partition.some(({ nodeId }) => isTieBreakNode(tieBreaker, ids, nodeId)),
  );
}

/** Returns a partition's score, based on its number of nodes and their heuristics results. */
export function heuristicsScore(partition: readonly QnetdNode[]): number {
  return partition
    .map(({ heuristics }) => (heuristics === 'pass' ? 2 : heuristics === 'fail' ? 0 : 1))
    .reduce<number>((sum, each) => sum + each, 0);
}
