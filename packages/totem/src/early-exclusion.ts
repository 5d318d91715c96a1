import type { NodeId } from '@holdfast/base';
import { enterGather } from './gather.ts';
import type { RingState } from './state.ts';

/**
 * Declares a node failed without waiting for the token and consensus timeouts. The other members learn of the failure
 * from this node's next join, as they do after a consensus timeout.
 */
export function excludeNode(state: RingState, node: NodeId): void {
  const isCandidate = state.processors.has(node) && !state.failed.has(node);
  if (!isCandidate || node === state.config.self || state.phase.kind === 'stopped') return;
  state.failed.add(node);
  enterGather(state, `node ${node} has lost power`);
}
