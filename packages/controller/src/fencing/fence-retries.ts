/** Schedules the DC's retries of failed fencing operations. */
import {
  earliestInstant,
  formatDuration,
  type Instant,
  instantAfter,
  milliseconds,
  type NodeName,
} from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { logEvent } from '../emit-effects.ts';
import type { ControllerState } from '../state.ts';
import { fenceRetryDelay } from './fence-history.ts';

/**
 * Minimum delay before fencing is reconsidered after its retries have been exhausted, unless the cluster state
 * changes.
 */
const GIVEN_UP_MS_MIN = 60_000;

export function noteFenceFailure(state: ControllerState, target: NodeName): void {
  state.transitionRunner.retryPlanned = target;
}

/**
 * Schedules the retry of a failed fencing operation with increasing delays. Once retries are exhausted, the next
 * attempt waits for a change or for the periodic recheck.
 */
export function planFenceRetry(state: ControllerState, now: Instant): void {
  const { transitionRunner: deciding, replica } = state;
  const target = deciding.retryPlanned;
  if (target === undefined) return;
  deciding.retryPlanned = undefined;
  const attempts = replica.attempts.get(target);
  const failures = attempts?.failures ?? 1;
  const isGivenUp = attempts?.nextAtMs === null;
  const { configuration } = state.store;
  const pause = isGivenUp
    ? milliseconds(
        Math.max(GIVEN_UP_MS_MIN, clusterOption(configuration, 'cluster-recheck-interval')),
      )
    : fenceRetryDelay(failures);
  deciding.retryAt = earliestInstant(deciding.retryAt, instantAfter(now, pause));
  const tries = `${failures} ${failures === 1 ? 'attempt' : 'attempts'}`;
  const next = isGivenUp
    ? `giving up until the cluster state changes: repair the device and run crm resource cleanup, or make sure that ${target} is off and run crm fence confirm ${target}`
    : `retrying in ${formatDuration(pause)}`;
  logEvent(state, 'error', isGivenUp ? 'fence-gave-up' : 'fence-retry', {
    text: `${target} is not confirmed off after ${tries}; its resources cannot be recovered elsewhere; ${next}`,
    node: target,
  });
}
