/**
 * The DC's main loop. When something has changed, it runs the scheduler and executes the resulting transition graph.
 * On other nodes it stays idle.
 *
 * dirty ──schedule──> scheduling ──graph──> walking ──finished──> idle
 *
 * If the state becomes dirty during `scheduling`, the scheduler runs again. If it becomes dirty during `walking`, the
 * transition is aborted and the DC waits for the actions in progress.
 *
 * A failed action does not make the state dirty. The graph continues with its more important actions, and the
 * scheduler runs again when it has finished.
 */
import {
  instantAfter,
  earliestInstant,
  type Instant,
  type Milliseconds,
  milliseconds,
} from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import {
  type GraphAction,
  advanceTransition as stepTransition,
  newTransition,
  type TransitionEffect,
} from '@holdfast/transition';
import { dcJobLimits } from './job-limits.ts';
import {
  askScheduler,
  endSchedulerCall,
  lookAtChangedConfiguration,
  releaseHeldChanges,
} from './scheduler-calls.ts';
import { isTermAwaited } from './term-wait.ts';
import { beginTransitionDelay, endTransitionDelay } from './transition-delay.ts';
import { pendingFences } from '../fencing/fence-history.ts';
import { noteFenceFailure, planFenceRetry } from '../fencing/fence-retries.ts';
import { multicastFenceOrder } from '../fencing/fence-executor.ts';
import type { ControllerInput } from '../inputs-and-effects.ts';
import { formerDcOperationDeadline } from '../operations/operations-under-way.ts';
import { tellLostOperation } from '../operations/lost-operations.ts';
import { retryPauseUntil } from '../retries.ts';
import { type ControllerState, isDc } from '../state.ts';
import {
  beginDcWalk,
  type DcActionInFlight,
  type DcTransitionPhase,
  stepDcWalk,
} from './runner-state.ts';
import { emitEffect, multicastClusterCommand, logEvent } from '../emit-effects.ts';

/** Checks for pending work. Called at the end of every step. */
export function scheduleTransitionIfNeeded(state: ControllerState, now: Instant): void {
  const { transitionRunner: deciding } = state;
  if (!isDc(state)) {
    abandonDcTransition(state);
    return;
  }
  releaseHeldChanges(state, now);
  giveUpSilent(state, now);
  beginPostponed(state, now);
  lookWhenDue(state, now);
  lookAtChangedConfiguration(deciding, now);
  const isDelayOver = endTransitionDelay(state, now);
  if (deciding.dirty === undefined || isFenceOpen(state)) return;
  if (deciding.phase.kind === 'walking') {
    const { phase } = deciding;
    advance(state, stepTransition(phase.transition, { kind: 'abort', why: deciding.dirty }), now);
  }
  if (!isAtRest(state) || isTermAwaited(state)) return;
  if (isDelayOver || !beginTransitionDelay(state, now)) askScheduler(state, now);
}

/**
 * Triggers a recheck or a fencing retry that is due. A recheck applies only to an idle cluster and never interrupts a
 * transition (C6.5.2).
 */
function lookWhenDue(state: ControllerState, now: Instant): void {
  const { transitionRunner: deciding } = state;
  if (isAtRest(state) && deciding.recheckAt !== undefined && deciding.recheckAt <= now) {
    deciding.recheckAt = undefined;
    deciding.dirty ??= 'the recheck time was reached';
  }
  if (deciding.retryAt !== undefined && deciding.retryAt <= now) {
    deciding.retryAt = undefined;
    deciding.dirty ??= 'retrying a failed fencing operation';
  }
}

/**
 * Returns whether a fencing operation that began before this view may still power off a member or has not yet reported
 * its result.
 */
function isFenceOpen({
  fencesInFlight: held,
  expectedFenceEnds: endsToCome,
  replica,
}: ControllerState): boolean {
  return held.length > 0 || pendingFences(replica).some(({ id }) => endsToCome.has(id));
}

function isAtRest({ transitionRunner: deciding }: ControllerState): boolean {
  return deciding.phase.kind === 'idle' || deciding.phase.kind === 'delayed';
}

export function onDcTransitionScheduled(
  state: ControllerState,
  input: ControllerInput & { kind: 'scheduled' },
  now: Instant,
): void {
  const { transitionRunner: deciding } = state;
  if (deciding.phase.kind !== 'scheduling' || deciding.phase.seq !== input.seq) return;
  if (!endSchedulerCall(deciding, now)) return;
  for (const each of input.notes) emitEffect(state, each);
  deciding.recheckAt = recheckTime(state, input.recheckInMs, now);
  if (input.graph.actions.length === 0) {
    deciding.monitorsDueAt = undefined;
    return;
  }
  const walking = newTransition(input.graph, dcJobLimits(state));
  beginDcWalk(deciding, walking, now);
  logEvent(
    state,
    'info',
    'transition',
    `transition ${deciding.lastTransition}: ${input.graph.actions.length} actions`,
  );
  advance(state, stepDcWalk(deciding, walking, { kind: 'start' }, now), now);
}

/**
 * Returns the time of the next recheck, which is when a time-based setting changes or `cluster-recheck-interval`
 * expires, whichever is earlier.
 */
function recheckTime(
  { store }: ControllerState,
  inMs: Milliseconds | undefined,
  now: Instant,
): Instant | undefined {
  const intervalMs = clusterOption(store.configuration, 'cluster-recheck-interval');
  return earliestInstant(
    inMs === undefined ? undefined : instantAfter(now, inMs),
    intervalMs > 0 ? instantAfter(now, milliseconds(intervalMs)) : undefined,
  );
}

function advance(state: ControllerState, effects: readonly TransitionEffect[], now: Instant): void {
  const { transitionRunner: deciding } = state;
  for (const effect of effects) {
    if (deciding.phase.kind !== 'walking') return;
    switch (effect.kind) {
      case 'fire':
        fire(state, deciding.phase, effect.action, now);
        break;
      case 'finished':
        logEvent(state, 'info', 'transition', {
          text: `transition ${deciding.phase.number} is ${effect.outcome}`,
          transition: deciding.phase.number,
          outcome: effect.outcome,
        });
        deciding.phase = { kind: 'idle' };
        if (effect.outcome === 'complete') deciding.monitorsDueAt = undefined;
        if (effect.outcome === 'failed' && deciding.retryAt === undefined)
          deciding.failure ??= 'a transition failed';
        deciding.dirty ??= deciding.failure;
        deciding.failure = undefined;
        break;
    }
  }
}

/** Returns the transition key, `<action>:<transition>:<expected exit code>:<DC incarnation>`. */
function keyOf(
  { config }: ControllerState,
  { number }: DcTransitionPhase & { kind: 'walking' },
  action: GraphAction,
): string {
  const target = action.kind === 'resource' ? action.targetRc : 0;
  return `${action.id}:${number}:${target}:${config.incarnation}`;
}

function fire(
  state: ControllerState,
  phase: DcTransitionPhase & { kind: 'walking' },
  action: GraphAction,
  now: Instant,
): void {
  const pausedUntil =
    formerDcOperationDeadline(state, action, now) ?? retryPauseUntil(state, action, now);
  if (pausedUntil !== undefined) {
    phase.postponed.set(action.id, pausedUntil);
    advance(state, stepTransition(phase.transition, { kind: 'postponed', id: action.id }), now);
    return;
  }
  const key = keyOf(state, phase, action);
  // How long the DC waits for an operation's result beyond the operation's own timeout.
  const delayMs = clusterOption(state.store.configuration, 'cluster-delay');
  const track = (giveUpAfterMs: number | undefined): void => {
    const flight: DcActionInFlight = {
      action,
      giveUpAt:
        giveUpAfterMs === undefined
          ? undefined
          : instantAfter(now, milliseconds(giveUpAfterMs + delayMs)),
    };
    phase.inFlight.set(key, flight);
  };
  switch (action.kind) {
    case 'resource':
      track(action.timeoutMs + action.startDelayMs);
      multicastClusterCommand(state, { kind: 'execute', transitionKey: key, action });
      break;
    case 'cancel':
      track(0);
      multicastClusterCommand(state, {
        kind: 'cancel',
        transitionKey: key,
        node: action.node,
        resource: action.resource,
        task: action.task,
        intervalMs: action.intervalMs,
      });
      break;
    case 'fence':
      track(undefined);
      multicastFenceOrder(state, { ...action, id: key, device: undefined, byHand: false }, now);
      break;
    case 'shutdown':
      track(0);
      multicastClusterCommand(state, { kind: 'shutdown-go', node: action.node }, key);
      break;
    case 'forget':
      track(0);
      forget(state, action, key);
      break;
    case 'pseudo':
      break;
  }
}

/** Starts the postponed actions that are due. */
function beginPostponed(state: ControllerState, now: Instant): void {
  const { phase } = state.transitionRunner;
  if (phase.kind !== 'walking' || state.transitionRunner.dirty !== undefined) return;
  for (const [id, at] of phase.postponed) {
    if (at > now) continue;
    phase.postponed.delete(id);
    advance(state, stepTransition(phase.transition, { kind: 'due', id }), now);
  }
}

function forget(
  state: ControllerState,
  { resource, node, what }: GraphAction & { kind: 'forget' },
  key: string,
): void {
  multicastClusterCommand(state, { kind: 'cleanup', resource, node, what }, key);
}

/** Records a failed action. `why` is the reason to log for the next scheduler run. */
export function noteDcActionFailure({ transitionRunner }: ControllerState, why: string): void {
  transitionRunner.failure ??= why;
}

/** Marks the action in progress under `key` as finished. Returns false if it is not part of the current transition. */
export function completeDcTransitionAction(
  state: ControllerState,
  key: string,
  isGood: boolean,
): boolean {
  const { phase } = state.transitionRunner;
  if (phase.kind !== 'walking') return false;
  const flight = phase.inFlight.get(key);
  if (flight === undefined) return false;
  phase.inFlight.delete(key);
  state.transitionRunner.completed.push({ id: flight.action.id, isGood });
  if (flight.action.kind === 'fence' && !isGood) noteFenceFailure(state, flight.action.target);
  return true;
}

/** Advances the transition past the actions that finished in this step. */
export function continueDcTransition(state: ControllerState, now: Instant): void {
  const { transitionRunner: deciding } = state;
  for (;;) {
    const ended = deciding.completed.shift();
    if (ended === undefined) return;
    if (deciding.phase.kind !== 'walking') continue;
    planFenceRetry(state, now);
    const event = { kind: 'completed', id: ended.id, ok: ended.isGood } as const;
    advance(state, stepDcWalk(deciding, deciding.phase.transition, event, now), now);
  }
}

function giveUpSilent(state: ControllerState, now: Instant): void {
  const { phase } = state.transitionRunner;
  if (phase.kind !== 'walking') return;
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
    phase.inFlight.set(key, { action, giveUpAt: undefined });
    if (action.kind === 'resource' && tellLostOperation(state, action, key, now)) continue;
    completeDcTransitionAction(state, key, false);
    state.transitionRunner.dirty ??= 'an action was lost';
  }
  continueDcTransition(state, now);
}

/** Discards all scheduling state, because this node is not, or is no longer, the DC. */
export function abandonDcTransition(state: ControllerState): void {
  const { transitionRunner: deciding } = state;
  deciding.phase = { kind: 'idle' };
  deciding.isConfigurationNew = false;
  // The held changes belong to a view that has ended.
  deciding.heldChanges = undefined;
  deciding.overtakenSince = undefined;
  deciding.failure = undefined;
  deciding.completed = [];
  deciding.monitorsDueAt = undefined;
  deciding.recheckAt = undefined;
  deciding.retryAt = undefined;
  deciding.retryPlanned = undefined;
}
