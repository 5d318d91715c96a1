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
import {
  type GraphAction,
  advanceTransition as stepTransition,
  isPowerOffAction,
  newTransition,
  type TransitionEffect,
  type TransitionOutcome,
} from '@holdfast/transition';
import { withoutDeferredActions } from './deferred-actions.ts';
import { actionsInFlight, activeDcWalks, beginDraining, drainStartTime } from './draining.ts';
import { dcJobLimits } from './job-limits.ts';
import {
  askScheduler,
  endSchedulerCall,
  lookAtChangedConfiguration,
  releaseHeldChanges,
  recheckTime,
  recheckDeadline,
} from './scheduler-calls.ts';
import { sendDcAction } from './send-action.ts';
import { beginTransitionDelay, endTransitionDelay } from './transition-delay.ts';
import { fencePauseUntil, noteFenceFailure, planFenceRetry } from '../fencing/fence-retries.ts';
import type { ControllerInput } from '../inputs-and-effects.ts';
import { formerDcOperationDeadline } from '../operations/operations-under-way.ts';
import { tellLostOperation } from '../operations/lost-operations.ts';
import { liftDueBans } from '../failure-bans.ts';
import { retryPauseUntil } from '../retries.ts';
import { type ControllerState, isDc, isViewMember } from '../state.ts';
import {
  beginDcWalk,
  type DcEndedAction,
  type DcWalk,
  stepDcWalk,
  newTransitionRunner,
} from './runner-state.ts';
import { emitEffect, logEvent } from '../emit-effects.ts';
import { trackStartupWait } from './startup-wait.ts';
import { recordUnfencing } from '../fencing/unfencing.ts';
import { countSchedulerFailures } from './resignation.ts';
import { requestSchedule } from './scheduling-state.ts';
import { schedulingWait } from './scheduling-wait.ts';

/** Checks for pending work. Called at the end of every step. */
export function scheduleTransitionIfNeeded(state: ControllerState, now: Instant): void {
  trackStartupWait(state, now);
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
  advance(state, phase, stepTransition(phase.transition, { kind: 'abort', why }), now);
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

function requestRerun(state: ControllerState): void {
  const { transitionRunner: runner } = state;
  if (runner.rerunReason !== undefined) requestSchedule(state, runner.rerunReason);
  runner.rerunReason = undefined;
}

/** Triggers a recheck or a fencing retry that is due. */
function lookWhenDue(state: ControllerState, now: Instant): void {
  const { transitionRunner: deciding } = state;
  if ((recheckDeadline(deciding) ?? Infinity) <= now) {
    deciding.recheckAt = undefined;
    requestSchedule(state, 'the recheck time was reached');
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
  deciding.banCheckAt = now;
  const { draining } = deciding;
  const { configuration } = state.store;
  // A draining transition needs no recheck, because each of its results runs the scheduler.
  if (draining.length === 0) deciding.recheckAt = recheckTime(state, input.recheckInMs, now);
  const graph = withoutDeferredActions(input.graph, draining, configuration);
  if (input.graph.actions.length === 0) deciding.monitorsDueAt = undefined;
  if (graph.actions.length === 0) return;
  const transition = newTransition(graph, dcJobLimits(state));
  const walk = beginDcWalk(state, { transition, configuration }, now);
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

/** Fires the ready actions for which the draining transitions leave job slots. */
function fireWithinLimits(state: ControllerState, walk: DcWalk, now: Instant): void {
  const { transitionRunner: deciding } = state;
  const event = { kind: 'reserved', actions: actionsInFlight(deciding.draining) } as const;
  advance(state, walk, stepDcWalk(deciding, walk.transition, event, now), now);
}

function advance(
  state: ControllerState,
  walk: DcWalk,
  effects: readonly TransitionEffect[],
  now: Instant,
): void {
  const { transitionRunner: deciding } = state;
  for (const effect of effects) {
    if (deciding.phase !== walk && !deciding.draining.includes(walk)) return;
    switch (effect.kind) {
      case 'fire':
        fire(state, walk, effect.action, now);
        break;
      case 'finished':
        logEvent(state, 'info', 'transition', {
          text: `transition ${walk.number} is ${effect.outcome}`,
          transition: walk.number,
          outcome: effect.outcome,
        });
        if (effect.outcome === 'complete' && hasFencedAbsentNode(state, walk))
          deciding.rerunReason ??= 'a node was fenced';
        endWalk(state, walk, effect.outcome);
        deciding.banCheckAt = now;
        break;
    }
  }
}

function endWalk(state: ControllerState, walk: DcWalk, outcome: TransitionOutcome): void {
  const { transitionRunner: runner } = state;
  if (runner.phase !== walk) {
    runner.draining = runner.draining.filter((each) => each !== walk);
    return;
  }
  runner.phase = { kind: 'idle' };
  if (outcome === 'complete') runner.monitorsDueAt = undefined;
  if (outcome === 'failed' && runner.retryAt === undefined)
    runner.rerunReason ??= 'a transition failed';
  requestRerun(state);
}

/**
 * Fencing erases the target's state, which can permit actions that its transition did not contain. For example, the
 * resources of a node in maintenance mode are managed again once that node is known to be off. A fenced member keeps
 * its state until the membership changes, which runs the scheduler anyway. An earlier run would fence it again.
 */
function hasFencedAbsentNode(state: ControllerState, { transition }: DcWalk): boolean {
  return [...transition.steps.values()].some(
    ({ action }) => isPowerOffAction(action) && !isViewMember(state, action.target),
  );
}

function fire(state: ControllerState, phase: DcWalk, action: GraphAction, now: Instant): void {
  if (
    action.kind === 'resource' &&
    action.task === 'notify' &&
    state.safeMode.members.has(action.node)
  ) {
    const skipped = { kind: 'completed', id: action.id, ok: true } as const;
    advance(state, phase, stepTransition(phase.transition, skipped), now);
    return;
  }
  const pausedUntil =
    formerDcOperationDeadline(state, action, now) ??
    retryPauseUntil(state, action, now) ??
    fencePauseUntil(state, action, now);
  if (pausedUntil !== undefined) {
    phase.postponed.set(action.id, pausedUntil);
    advance(
      state,
      phase,
      stepTransition(phase.transition, { kind: 'postponed', id: action.id }),
      now,
    );
    return;
  }
  sendDcAction(state, phase, action, now);
}

/** Starts the postponed actions that are due. */
function beginPostponed(state: ControllerState, now: Instant): void {
  const { phase } = state.transitionRunner;
  if (phase.kind !== 'walking' || state.scheduling.dirty !== undefined) return;
  for (const [id, at] of phase.postponed) {
    if (at > now) continue;
    phase.postponed.delete(id);
    advance(state, phase, stepTransition(phase.transition, { kind: 'due', id }), now);
  }
}

/** Records a failed action. `why` is the reason to log for the next scheduler run. */
export function noteDcActionFailure({ transitionRunner }: ControllerState, why: string): void {
  transitionRunner.rerunReason ??= why;
}

/** Marks the action in progress under `key` as finished. Returns false if no transition is waiting for it. */
export function completeDcTransitionAction(
  state: ControllerState,
  key: string,
  isGood: boolean,
): boolean {
  const walk = activeDcWalks(state.transitionRunner).find(({ inFlight }) => inFlight.has(key));
  const flight = walk?.inFlight.get(key);
  if (walk === undefined || flight === undefined) return false;
  walk.inFlight.delete(key);
  state.transitionRunner.completed.push({ walk, action: flight.action, isGood });
  if (flight.action.kind === 'fence' && !isGood) noteFenceFailure(state, flight.action.target);
  return true;
}

/** Advances the transition past the actions that finished in this step. */
export function continueDcTransition(state: ControllerState, now: Instant): void {
  const { transitionRunner: deciding } = state;
  for (;;) {
    const ended = deciding.completed.shift();
    if (ended === undefined) return;
    const { walk, action, isGood } = ended;
    if (isGood && action.kind === 'fence' && action.action === 'on')
      recordUnfencing(state, action, now);
    const isDraining = deciding.draining.includes(walk);
    planFenceRetry(state, now);
    const event = { kind: 'completed', id: action.id, ok: isGood } as const;
    advance(state, walk, stepDcWalk(deciding, walk.transition, event, now), now);
    if (isDraining) afterDrainedAction(state, ended, now);
  }
}

/**
 * Has the scheduler reconsider the actions that were deferred. A successful operation does not invalidate the current
 * transition, which therefore continues and may use the free job slot.
 */
function afterDrainedAction(
  state: ControllerState,
  { walk, isGood }: DcEndedAction,
  now: Instant,
): void {
  const { transitionRunner: deciding } = state;
  const { phase } = deciding;
  const { dirty } = state.scheduling;
  deciding.rerunReason ??= `an action of transition ${walk.number} finished`;
  if (isGood && phase.kind === 'walking' && dirty === undefined)
    fireWithinLimits(state, phase, now);
  else requestRerun(state);
}

function giveUpSilent(state: ControllerState, now: Instant): void {
  for (const walk of activeDcWalks(state.transitionRunner)) giveUpSilentIn(state, walk, now);
  continueDcTransition(state, now);
}

function giveUpSilentIn(state: ControllerState, phase: DcWalk, now: Instant): void {
  for (const [key, flight] of phase.inFlight) {
    const { action, giveUpAt } = flight;
    if (giveUpAt === undefined || giveUpAt > now) continue;
    const node = 'node' in action ? action.node : undefined;
    logEvent(
      state,
      'error',
      'action-lost',
      `${node ?? 'a node'} did not report the result of an action in time`,
    );
    phase.inFlight.set(key, { ...flight, giveUpAt: undefined });
    if (action.kind === 'resource' && tellLostOperation(state, action, key, now)) continue;
    completeDcTransitionAction(state, key, false);
    requestSchedule(state, 'an action was lost');
  }
}
