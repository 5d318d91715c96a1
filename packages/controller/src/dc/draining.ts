/**
 * Lets the DC schedule again while the long actions of an outdated transition are still in progress.
 *
 * Such a transition is aborted and left to drain. It still receives its results, enforces its timeouts and sends its
 * post-notifications, but it no longer blocks the scheduler. `deferred-actions.ts` keeps later transitions away from
 * its resources.
 */
import { earliestInstant, type Instant, instant } from '@holdfast/base';
import {
  describeOperation,
  type GraphAction,
  remainingTransitionActions,
} from '@holdfast/transition';
import { logEvent } from '../emit-effects.ts';
import type { ControllerState } from '../state.ts';
import type { DcWalk, TransitionRunner } from './runner-state.ts';

/**
 * The DC waits for an action until it is this old. Most actions finish sooner, and the scheduler then sees their
 * results, including the node attributes that they set.
 */
const SHORT_ACTION_MS = 1000;

/** With this many draining transitions, the DC waits for the current one to finish. */
const DRAINING_MAX = 32;

/** Returns the time at which the current transition may be left to drain, or undefined if the DC must wait for it. */
export function drainStartTime({
  transitionRunner,
  scheduling: { dirty },
  agreement: { underWay },
}: ControllerState): Instant | undefined {
  const { phase, rerunReason, draining } = transitionRunner;
  if (phase.kind !== 'walking' || draining.length >= DRAINING_MAX) return undefined;
  if (dirty === undefined && rerunReason === undefined) return undefined;
  let at = 0;
  for (const [key, { action, firedAt }] of phase.inFlight) {
    // Nearly every start is ordered after fencing, and both kinds of action change the state of a whole node.
    if (action.kind === 'fence' || action.kind === 'shutdown') return undefined;
    // The scheduler cannot account for an operation until the request for it has been delivered.
    if (action.kind === 'resource' && action.intervalMs === 0 && !underWay.has(key))
      return undefined;
    at = Math.max(at, firedAt + SHORT_ACTION_MS);
  }
  return instant(at);
}

/** Moves the current transition, which must have been aborted, to the draining transitions. */
export function beginDraining(state: ControllerState, walk: DcWalk): void {
  const { transitionRunner: runner } = state;
  runner.draining.push(walk);
  runner.phase = { kind: 'idle' };
  const text = `scheduling again while transition ${walk.number} waits for ${describeActions(actionsInFlight([walk]))}`;
  logEvent(state, 'info', 'transition', text);
}

/** Returns the draining transitions and the current one. */
export function activeDcWalks({ draining, phase }: TransitionRunner): readonly DcWalk[] {
  return phase.kind === 'walking' ? [...draining, phase] : draining;
}

/** Returns the actions that the draining transitions are running or have yet to send. */
export function drainingActions({ draining }: TransitionRunner): readonly GraphAction[] {
  return draining.flatMap(({ transition }) => remainingTransitionActions(transition));
}

export function actionsInFlight(walks: readonly DcWalk[]): readonly GraphAction[] {
  return walks.flatMap(({ inFlight }) => [...inFlight.values()].map(({ action }) => action));
}

/** Returns the earliest time at which an action in flight is considered lost. */
export function lostActionDeadline(runner: TransitionRunner): Instant | undefined {
  const flights = activeDcWalks(runner).flatMap(({ inFlight }) => [...inFlight.values()]);
  return earliestInstant(...flights.map(({ giveUpAt }) => giveUpAt));
}

/** Names the first action and counts the others. */
export function describeActions([first, ...others]: readonly GraphAction[]): string {
  if (first === undefined) return 'no action';
  return `${describeAction(first)}${others.length === 0 ? '' : ` and ${others.length} more`}`;
}

function describeAction(action: GraphAction): string {
  if (action.kind === 'resource') return describeOperation(action, action.node);
  if (action.kind === 'fence') return `fencing (${action.action}) of ${action.target}`;
  return `a ${action.kind} action`;
}
