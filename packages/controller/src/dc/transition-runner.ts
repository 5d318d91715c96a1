/**
 * The DC's main loop. When something has changed, it runs the scheduler and executes the resulting transition graph.
 * On other nodes it stays idle.
 *
 * dirty ──schedule──> scheduling ──graph──> walking ──finished──> idle
 *
 * If the state becomes dirty during `scheduling`, the scheduler runs again. If it becomes dirty during `walking`, the
 * transition is aborted and the DC waits for the actions in progress. If they take long, the transition is left to
 * drain, and the next one runs the actions that do not depend on them (`draining.ts`).
 *
 * A failed action does not make the state dirty. The graph continues with its more important actions, and the
 * scheduler runs again when it has finished.
 */
import type { Instant } from '@holdfast/base';
import { newTransition } from '@holdfast/transition';
import { withoutDeferredActions } from './deferred-actions.ts';
import { beginDraining, drainStartTime } from './draining.ts';
import { dcJobLimits } from './job-limits.ts';
import {
  askScheduler,
  endSchedulerCall,
  lookAtChangedConfiguration,
  releaseHeldChanges,
  recheckTime,
  recheckDeadline,
} from './scheduler-calls.ts';
import { beginTransitionDelay, endTransitionDelay } from './transition-delay.ts';
import type { ControllerInput } from '../inputs-and-effects.ts';
import { liftDueBans } from '../failure-bans.ts';
import { type ControllerState, isDc } from '../state.ts';
import { beginDcWalk, newTransitionRunner, newDcWalk } from './runner-state.ts';
import { emitEffect, logEvent } from '../emit-effects.ts';
import { trackStartupWait } from './startup-wait.ts';
import { countSchedulerFailures } from './resignation.ts';
import { requestSchedule } from './scheduling-state.ts';
import { schedulingWait } from './scheduling-wait.ts';
import {
  advanceDcWalk,
  beginPostponed,
  fireWithinLimits,
  giveUpSilent,
  requestRerun,
} from './walks.ts';
import { takeOverTransitions } from './take-over.ts';
import { withOwnShutdownLast } from './own-shutdown.ts';
import { classifyStops } from '../fence-limits/requested-stops.ts';

/** Checks for pending work. Called at the end of every step. */
export function scheduleTransitionIfNeeded(state: ControllerState, now: Instant): void {
  trackStartupWait(state, now);
  takeOverTransitions(state, now);
  if (!isDc(state)) {
    state.transitionRunner = newTransitionRunner();
    return;
  }
  releaseHeldChanges(state, now);
  giveUpSilent(state, now);
  beginPostponed(state, now);
  lookWhenDue(state, now);
  lookAtChangedConfiguration(state, now);
  const isDelayOver = endTransitionDelay(state, now);
  drainWhenDue(state, now);
  liftDueBans(state, now);
  if (state.scheduling.dirty === undefined) return;
  abortTransition(state, state.scheduling.dirty, now);
  if (schedulingWait(state) !== undefined) return;
  if (isDelayOver || !beginTransitionDelay(state, now)) askScheduler(state, now);
}

function abortTransition(state: ControllerState, why: string, now: Instant): void {
  const { phase } = state.transitionRunner;
  if (phase.kind !== 'walking') return;
  advanceDcWalk(state, phase, { kind: 'abort', why }, now);
}

/** Stops waiting for an outdated transition once only long actions remain in flight. */
function drainWhenDue(state: ControllerState, now: Instant): void {
  const { transitionRunner: deciding } = state;
  const startAt = drainStartTime(state);
  if (startAt === undefined || startAt > now) return;
  requestRerun(state);
  abortTransition(state, state.scheduling.dirty ?? '', now);
  if (deciding.phase.kind === 'walking') beginDraining(state, deciding.phase);
}

/** Triggers a recheck, a shutdown or a fencing retry that is due. */
function lookWhenDue(state: ControllerState, now: Instant): void {
  const { transitionRunner: deciding } = state;
  if ((recheckDeadline(deciding) ?? Infinity) <= now) {
    deciding.recheckAt = undefined;
    requestSchedule(state, 'the recheck time was reached');
  }
  if (deciding.shutdownDueAt !== undefined && deciding.shutdownDueAt <= now) {
    deciding.shutdownDueAt = undefined;
    requestSchedule(state, 'the DC is no longer delaying its shutdown');
  }
  if (deciding.retryAt !== undefined && deciding.retryAt <= now) {
    deciding.retryAt = undefined;
    requestSchedule(state, 'retrying a failed fencing operation');
  }
}

export function onDcTransitionScheduled(
  state: ControllerState,
  input: ControllerInput & { kind: 'scheduled' },
  now: Instant,
): void {
  const { transitionRunner: deciding } = state;
  if (deciding.phase.kind !== 'scheduling' || deciding.phase.seq !== input.seq) return;
  if (!endSchedulerCall(state, now)) return;
  for (const each of input.notes) emitEffect(state, each);
  countSchedulerFailures(state, input.hasFailed === true);
  if (input.hasFailed !== true) classifyStops(state, input.graph.actions);
  deciding.banCheckAt = now;
  const { configuration } = state.store;
  deciding.recheckAt = recheckTime(state, input.recheckInMs, now);
  const graph = withOwnShutdownLast(state, withoutDeferredActions(state, input.graph), now);
  if (input.graph.actions.length === 0) deciding.monitorsDueAt = undefined;
  if (graph.actions.length === 0) return;
  const transition = newTransition(graph, dcJobLimits(state));
  const walk = newDcWalk(state.scheduling, { transition, configuration });
  beginDcWalk(deciding, walk, now);
  const deferred = input.graph.actions.length - graph.actions.length;
  const rest = deferred === 0 ? '' : `; ${deferred} more must wait for operations in progress`;
  logEvent(
    state,
    'info',
    'transition',
    `transition ${walk.number}: ${graph.actions.length} actions${rest}`,
  );
  fireWithinLimits(state, walk, now);
}
