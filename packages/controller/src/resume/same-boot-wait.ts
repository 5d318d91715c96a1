/** Calculates how long a restarted daemon waits before it concludes that its peer is not fencing it. */
import type { NodeId } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { type FencingPair, longestFenceTurnMs, priorityTieDelayMs } from '@holdfast/fencing';
import type { ControllerState } from '../state.ts';
import { detectionMs, fencingPairOf } from '../fencing/pair.ts';
import { hasLowestId } from '../lowest-id.ts';

/** The peer may have begun to fence this node at any time, so the fencing delay cannot decide a race. */
export function ownSameBootWaitMs(state: ControllerState, node = state.config.self): number {
  return Math.max(sameBootWaitMs(state, node), staggered(state, node, longestFencingMs(state)));
}

/**
 * Returns how long after this node a peer whose daemon has restarted requests fencing at the earliest. A daemon may
 * restart at once, while this node needs the token and consensus timeouts to notice the loss.
 */
export function peerResumesMs(state: ControllerState, peer: NodeId): number {
  const { settings } = state.resume;
  const pair = configuredPair(state);
  if (settings === undefined || pair === undefined) return Infinity;
  // Without a tie, the user is told how much longer `stonith-timeout` would have to be.
  const coversTie = priorityTieDelayMs(pair, false) > 0;
  return (
    (coversTie ? ownSameBootWaitMs(state, peer) : sameBootWaitMs(state, peer)) - detectionMs(state)
  );
}

/** Returns the time that a node waits at least. */
function sameBootWaitMs(state: ControllerState, node: NodeId): number {
  const timeoutMs = clusterOption(state.store.configuration, 'stonith-timeout');
  return (state.config.ringTimes?.tokenMs ?? 0) + staggered(state, node, timeoutMs);
}

/** Two nodes that start together without a ring must not fence each other together. */
export function staggered(state: ControllerState, node: NodeId, lengthMs: number): number {
  const stagger = hasLowestId(state, node) ? 1 : 1.5;
  return Math.ceil(stagger * lengthMs);
}

/** `stonith-timeout` does not include the delays. The result is the same on both nodes, which keeps them staggered. */
function longestFencingMs(state: ControllerState): number {
  const pair = configuredPair(state);
  return pair === undefined ? 0 : detectionMs(state) + longestFenceTurnMs(pair);
}

function configuredPair(state: ControllerState): FencingPair | undefined {
  const [self, peer] = state.config.names.values();
  return self === undefined || peer === undefined ? undefined : fencingPairOf(state, self, peer);
}
