/** The `2nodelms` algorithm, a variant of `lms` for exactly two nodes (T7.44). */
import type { LmsVote } from './lms.ts';
import { isTieBreakNode } from './rings.ts';
import type { QnetdCluster, QnetdNode } from './state.ts';

const HEURISTICS_MARKS = { pass: 1, fail: -1 };

export function decideTwoNodeLms(cluster: QnetdCluster, node: QnetdNode, isNew: boolean): LmsVote {
  const other = cluster.nodes.find((each) => each !== node);
  if (isNew) return 'nack';
  if (node.members?.length === 2 || other === undefined) return 'ack';
  const difference = mark(node) - mark(other);
  if (difference !== 0) return difference > 0 ? 'ack' : 'nack';
  return isTieBreakNode(cluster.tieBreaker, node.configured ?? [], node.nodeId) ? 'ack' : 'nack';
}

function mark({ heuristics }: QnetdNode): number {
  return heuristics === undefined ? 0 : HEURISTICS_MARKS[heuristics];
}
