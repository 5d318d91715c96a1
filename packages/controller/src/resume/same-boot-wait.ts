/** Calculates how long a restarted daemon waits before it concludes that its peer is not fencing it. */
import type { NodeId } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { fenceTurnAgainst, offInFlightMs, readFencingConfig } from '@holdfast/fencing';
import type { ControllerState } from '../state.ts';
import { hasLowestId } from './precedence.ts';

/** The time to notice a loss, in token timeouts, with the default `consensus`. */
export const DETECTION_TOKENS = 2.2;

/** The peer may have begun to fence this node at any time, so the fencing delay cannot decide a race. */
export function ownSameBootWaitMs(state: ControllerState): number {
  const { self } = state.config;
  return Math.max(sameBootWaitMs(state, self), staggered(state, self, longestFencingMs(state)));
}

/** Returns the time that a node of any release waits at least. */
export function sameBootWaitMs(state: ControllerState, node: NodeId): number {
  const timeoutMs = clusterOption(state.store.configuration, 'stonith-timeout');
  return (state.config.ringTimes?.tokenMs ?? 0) + staggered(state, node, timeoutMs);
}

/** Two nodes that start together without a ring must not fence each other together. */
export function staggered(state: ControllerState, node: NodeId, lengthMs: number): number {
  const stagger = hasLowestId(state, node) ? 1 : 1.5;
  return Math.ceil(stagger * lengthMs);
}

/** `stonith-timeout` does not include the delays. The result is the same on both nodes, which keeps them staggered. */
function longestFencingMs({ config, store: { configuration } }: ControllerState): number {
  const [self, peer] = config.names.values();
  if (self === undefined || peer === undefined) return 0;
  const fencer = readFencingConfig(configuration);
  const priorityDelayMs = clusterOption(configuration, 'priority-fencing-delay');
  const turnsMs = [self, peer].map(
    (target) =>
      fenceTurnAgainst({ fencer, self, peer, priorityDelayMs }, target).sendMs +
      offInFlightMs(fencer, target),
  );
  return DETECTION_TOKENS * (config.ringTimes?.tokenMs ?? 0) + Math.max(...turnsMs);
}
