/**
 * Turns the operations that have outlasted a view into draining transitions, so that one rule covers every operation in
 * progress.
 *
 * A DC that remains the DC keeps its transitions, and thus their post-notifications. Any other operation is put into a
 * transition that only waits for the result.
 */
import { type Instant, instant } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import {
  advanceTransition,
  type GraphAction,
  isFollowUp,
  newTransition,
  type TransitionEvent,
} from '@holdfast/transition';
import { logEvent } from '../emit-effects.ts';
import type { ViewMembership } from '../inputs-and-effects.ts';
import { isFailedOperation } from '../operations/operation-history.ts';
import { type ControllerState, isDc } from '../state.ts';
import type { OperationUnderWay } from '../view/view-state.ts';
import { activeDcWalks, describeActions } from './draining.ts';
import {
  type DcActionInFlight,
  type DcWalk,
  type InterruptedWalk,
  newDcWalk,
  newTransitionRunner,
} from './runner-state.ts';
import { sendDcAction } from './send-action.ts';
import { advanceDcWalk } from './walks.ts';
import { replicatedHistoryOf } from '../view/replica.ts';

/** Ends the DC's role at a membership change, and sets its transitions aside until the next DC is known. */
export function interruptTransitions(
  state: ControllerState,
  { stayed = [] }: ViewMembership,
): void {
  const { config, scheduling, agreement } = state;
  for (const walk of activeDcWalks(state.transitionRunner)) {
    const undelivered = [...walk.inFlight.keys()].filter((key) => !agreement.underWay.has(key));
    scheduling.interrupted.push({ walk, undelivered });
  }
  for (const [id, name] of config.names) {
    if (id === config.self || stayed.includes(id)) continue;
    for (const { walk } of scheduling.interrupted) walk.departed.add(name);
  }
  state.transitionRunner = newTransitionRunner();
}

/** Acts once, when this node has become the DC. Another member discards the transitions that it had set aside. */
export function takeOverTransitions(state: ControllerState, now: Instant): void {
  const { transitionRunner: runner, scheduling, quorum } = state;
  if (quorum.kind === 'pending' || runner.hasTakenOver) return;
  const interrupted = scheduling.interrupted.splice(0);
  if (!isDc(state)) return;
  runner.hasTakenOver = true;
  for (const each of interrupted) resumeWalk(state, each, now);
  adoptOperations(state, now);
}

function resumeWalk(
  state: ControllerState,
  { walk, undelivered }: InterruptedWalk,
  now: Instant,
): void {
  const events: TransitionEvent[] = [{ kind: 'abort', why: 'the membership changed' }];
  for (const [key, { action, giveUpAt }] of [...walk.inFlight]) {
    const operation = state.agreement.underWay.get(key);
    const hasStayed = action.kind === 'resource' && !walk.departed.has(action.node);
    if (operation !== undefined && hasStayed && giveUpAt !== undefined) continue;
    if (operation !== undefined) walk.inFlight.set(key, flightOf(state, operation, action, now));
    else if (hasStayed && isFollowUp(action) && undelivered.includes(key))
      sendDcAction(state, walk, action, now);
    else {
      walk.inFlight.delete(key);
      events.push(endOf(state, walk, key, action));
    }
  }
  state.transitionRunner.draining.push(walk);
  for (const event of events) advanceDcWalk(state, walk, event, now);
}

/**
 * Returns what has become of an action that no member reports as running. An action that the next transition will
 * request again is postponed, which in an aborted transition means that it never runs.
 */
function endOf(
  { replica }: ControllerState,
  { departed }: DcWalk,
  key: string,
  action: GraphAction,
): TransitionEvent {
  const { id } = action;
  if (action.kind !== 'resource') return { kind: 'postponed', id };
  if (action.task === 'notify') return { kind: 'completed', id, ok: true };
  const record = replicatedHistoryOf(replica, action.node, action.resource);
  const result = record?.ops.find(
    ({ transitionKey, callId }) => transitionKey === key && callId >= 0,
  );
  if (result !== undefined) return { kind: 'completed', id, ok: !isFailedOperation(result) };
  // The instances that did start must be notified. Nothing may report a stop or demotion on a node that is not fenced.
  return departed.has(action.node) && action.task === 'start'
    ? { kind: 'completed', id, ok: false }
    : { kind: 'postponed', id };
}

/** Creates one transition for each configuration under which a previous DC's operations were first seen. */
function adoptOperations(state: ControllerState, now: Instant): void {
  const { draining } = state.transitionRunner;
  const foreign = [...state.agreement.underWay].filter(
    ([key]) => !draining.some(({ inFlight }) => inFlight.has(key)),
  );
  for (const configuration of new Set(foreign.map(([, each]) => each.configuration))) {
    const flights = foreign
      .filter(([, each]) => each.configuration === configuration)
      .map(
        ([key, each], id) =>
          [
            key,
            flightOf(state, each, { ...each.action, id, after: [], priority: 0 }, now),
          ] as const,
      );
    const actions = flights.map(([, { action }]) => action);
    const transition = newTransition({ actions, batchLimit: 0, migrationLimit: 0 });
    // The effects are not carried out, because the actions are already running.
    advanceTransition(transition, { kind: 'start' });
    advanceTransition(transition, { kind: 'abort', why: 'the DC changed' });
    const walk = {
      ...newDcWalk(state.scheduling, { transition, configuration }),
      inFlight: new Map(flights),
    };
    draining.push(walk);
    const text = `transition ${walk.number} waits for ${describeActions(actions)}, which a previous DC ordered`;
    logEvent(state, 'info', 'transition', text);
  }
}

/** A node that was cut off beyond the operation's timeout still gets `cluster-delay` to report the result. */
function flightOf(
  { store }: ControllerState,
  { since, limitMs }: OperationUnderWay,
  action: GraphAction,
  now: Instant,
): DcActionInFlight {
  const delayMs = clusterOption(store.configuration, 'cluster-delay');
  return { action, firedAt: since, giveUpAt: instant(Math.max(now, since + limitMs) + delayMs) };
}
