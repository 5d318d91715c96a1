/** Executes the current and the draining transitions: fires their actions, and handles results and timeouts. */
import type { Instant } from '@holdfast/base';
import {
  type GraphAction,
  isPowerOffAction,
  type TransitionOutcome,
  type TransitionEvent,
} from '@holdfast/transition';
import { actionsInFlight, activeDcWalks } from './draining.ts';
import { sendDcAction } from './send-action.ts';
import { fencePauseUntil, noteFenceFailure, planFenceRetry } from '../fencing/fence-retries.ts';
import { tellLostOperation } from '../operations/lost-operations.ts';
import { retryPauseUntil } from '../retries.ts';
import { type ControllerState, isViewMember } from '../state.ts';
import { type DcEndedAction, type DcWalk, stepDcWalk } from './runner-state.ts';
import { logEvent } from '../emit-effects.ts';
import { recordUnfencing } from '../fencing/unfencing.ts';
import { requestSchedule } from './scheduling-state.ts';

/** Fires the ready actions for which the draining transitions leave job slots. */
export function fireWithinLimits(state: ControllerState, walk: DcWalk, now: Instant): void {
  const { transitionRunner: deciding } = state;
  const event = { kind: 'reserved', actions: actionsInFlight(deciding.draining) } as const;
  advanceDcWalk(state, walk, event, now);
}

export function advanceDcWalk(
  state: ControllerState,
  walk: DcWalk,
  event: TransitionEvent,
  now: Instant,
): void {
  const { transitionRunner: deciding } = state;
  for (const effect of stepDcWalk(deciding, walk.transition, event, now)) {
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
    (state.safeMode.members.has(action.node) || phase.departed.has(action.node))
  ) {
    const skipped = { kind: 'completed', id: action.id, ok: true } as const;
    advanceDcWalk(state, phase, skipped, now);
    return;
  }
  const pausedUntil = retryPauseUntil(state, action, now) ?? fencePauseUntil(state, action, now);
  if (pausedUntil !== undefined) {
    phase.postponed.set(action.id, pausedUntil);
    advanceDcWalk(state, phase, { kind: 'postponed', id: action.id }, now);
    return;
  }
  sendDcAction(state, phase, action, now);
}

/** Starts the postponed actions that are due. */
export function beginPostponed(state: ControllerState, now: Instant): void {
  const { phase } = state.transitionRunner;
  if (phase.kind !== 'walking' || state.scheduling.dirty !== undefined) return;
  for (const [id, at] of phase.postponed) {
    if (at > now) continue;
    phase.postponed.delete(id);
    advanceDcWalk(state, phase, { kind: 'due', id }, now);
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
    advanceDcWalk(state, walk, event, now);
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

export function giveUpSilent(state: ControllerState, now: Instant): void {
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

export function requestRerun(state: ControllerState): void {
  const { transitionRunner: runner } = state;
  if (runner.rerunReason !== undefined) requestSchedule(state, runner.rerunReason);
  runner.rerunReason = undefined;
}
