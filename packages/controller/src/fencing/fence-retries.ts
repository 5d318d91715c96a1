/** Schedules the DC's retries of failed fencing operations. */
import { resourceOfFailureAttribute } from '@holdfast/attributes';
import {
  earliestInstant,
  formatDuration,
  type Instant,
  instantAfter,
  milliseconds,
  type NodeName,
} from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import type { FencerResult } from '@holdfast/fencing';
import type { GraphAction } from '@holdfast/transition';
import { logEvent, multicastClusterCommand } from '../emit-effects.ts';
import { type ControllerState, localNodeName } from '../state.ts';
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
  if (!isGivenUp) deciding.fencePauses.set(target, instantAfter(now, pause));
  const tries = `${failures} ${failures === 1 ? 'attempt' : 'attempts'}`;
  const next = isGivenUp
    ? `giving up until a device responds or the cluster state changes: repair the device, or make sure that ${target} is off and run crm fence confirm ${target}`
    : `retrying in ${formatDuration(pause)}`;
  logEvent(state, 'error', isGivenUp ? 'fence-gave-up' : 'fence-retry', {
    text: `${target} is not confirmed off after ${tries}; its resources cannot be recovered elsewhere; ${next}`,
    node: target,
  });
}

/**
 * Returns the time until which a fencing action must wait for its announced retry, or undefined if it may run now. The
 * scheduler may run sooner for another reason, and that must not use up the attempts.
 */
export function fencePauseUntil(
  { transitionRunner, replica }: ControllerState,
  action: GraphAction,
  now: Instant,
): Instant | undefined {
  if (action.kind !== 'fence' || !replica.attempts.has(action.target)) return undefined;
  const until = transitionRunner.fencePauses.get(action.target);
  return until !== undefined && until > now ? until : undefined;
}

/** Returns the resources that have a fail count on this node. */
export function resourcesWithFailCount(state: ControllerState): ReadonlySet<string> {
  const names = Object.keys(
    state.replica.nodes.get(localNodeName(state))?.transientAttributes ?? {},
  );
  return new Set(names.flatMap((name) => resourceOfFailureAttribute(name) ?? []));
}

/** Clears the failures of a device on this node. A cleanup also resets the fencing attempts and runs the scheduler. */
export function onFenceDeviceResponse(
  state: ControllerState,
  { device, target }: FencerResult & { kind: 'device-responds' },
): void {
  const next = target === undefined ? 'clearing its failures' : `retrying to fence ${target}`;
  logEvent(state, 'notice', 'fence-device-responds', `${device} responds; ${next}`);
  const cleanup = { kind: 'cleanup', resource: device, node: localNodeName(state) } as const;
  const hasFailed = resourcesWithFailCount(state).has(device);
  multicastClusterCommand(state, hasFailed ? cleanup : { ...cleanup, what: 'failures' });
}
