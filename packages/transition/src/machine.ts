/**
 * Executes a transition graph. It fires ready actions and waits for those in flight. After a failure or an abort, it
 * continues only with the actions that are still useful.
 *
 * Both the controller and dry runs use this state machine.
 */
import { assert, INFINITY, type NodeName } from '@holdfast/base';
import type { ActionId, TransitionGraph, GraphAction } from './graph.ts';
import {
  countOperation,
  hasCapacityForAction,
  noOperations,
  type OperationLimits,
  type OperationsInFlight,
} from './limits.ts';

export type TransitionEvent =
  | { readonly kind: 'start' }
  | { readonly kind: 'completed'; readonly id: ActionId; readonly ok: boolean }
  /** A fired action has not started yet. The transition continues without that action until it is `due`. */
  | { readonly kind: 'postponed'; readonly id: ActionId }
  | { readonly kind: 'due'; readonly id: ActionId }
  /** Monitors are no longer deferred and start in graph order. */
  | { readonly kind: 'monitors-due' }
  /** These actions of other transitions are now in flight. They count toward the limits of this transition. */
  | { readonly kind: 'reserved'; readonly actions: readonly GraphAction[] }
  /**
   * The graph is out of date. From now on, only post-notifications are fired, and the transition finishes when all
   * actions in flight have completed.
   */
  | { readonly kind: 'abort'; readonly why: string };

export type TransitionOutcome = 'complete' | 'failed' | 'aborted';

export type TransitionEffect =
  | { readonly kind: 'fire'; readonly action: GraphAction }
  | {
      readonly kind: 'finished';
      readonly outcome: TransitionOutcome;
      readonly unrun: readonly ActionId[];
    };

type Standing = 'waiting' | 'in-flight' | 'done' | 'failed';

/** The execution state of an action. `place` is its index in the graph. */
type Step = {
  readonly action: GraphAction;
  readonly place: number;
  readonly dependants: Step[];
  standing: Standing;
  /** Number of inputs that have not completed. */
  missing: number;
  /** Whether a preceding action has failed. */
  isBehindFailure: boolean;
};

export type TransitionState = {
  readonly steps: ReadonlyMap<ActionId, Step>;
  readonly limits: OperationLimits;
  /** Actions whose inputs have all completed, in graph order. */
  readonly ready: Step[];
  /** Number of fired actions that have not completed, and the operations among them that count toward the limits. */
  inFlight: number;
  readonly operations: OperationsInFlight;
  /** The actions in flight of other transitions. `occupied` counts them together with `operations`. */
  reserved: readonly GraphAction[];
  readonly occupied: OperationsInFlight;
  readonly postponed: Set<ActionId>;
  /** If set, recurring monitors on nodes with a job limit start only when no other action can start. */
  areMonitorsDeferred: boolean;
  /**
   * Actions with a priority below this value are no longer fired. The value is 0 if nothing has been aborted (C6.5.8).
   */
  abortPriority: number;
  isAborted: boolean;
  isFinished: boolean;
};

/**
 * Creates the state for a graph. `jobs` is the limit of concurrent operations per node. A node without an entry has
 * no limit.
 */
export function newTransition(
  graph: TransitionGraph,
  jobs: ReadonlyMap<NodeName, number> = new Map(),
): TransitionState {
  const steps = new Map<ActionId, Step>();
  for (const [place, action] of graph.actions.entries()) {
    // An input that is not in the graph never completes, so the action that waits for it never starts.
    const missing = new Set(action.after).size;
    const fresh = { standing: 'waiting', isBehindFailure: false } as const;
    steps.set(action.id, { ...fresh, action, place, missing, dependants: [] });
  }
  for (const step of steps.values()) {
    for (const input of new Set(step.action.after)) steps.get(input)?.dependants.push(step);
  }
  return {
    steps,
    limits: { batchLimit: graph.batchLimit, migrationLimit: graph.migrationLimit, jobs },
    ready: [...steps.values()].filter(({ missing }) => missing === 0),
    inFlight: 0,
    operations: noOperations(),
    reserved: [],
    occupied: noOperations(),
    postponed: new Set(),
    areMonitorsDeferred: true,
    abortPriority: 0,
    isAborted: false,
    isFinished: false,
  };
}

export function advanceTransition(
  state: TransitionState,
  event: TransitionEvent,
): TransitionEffect[] {
  if (state.isFinished) return [];
  switch (event.kind) {
    case 'start':
      break;
    case 'completed':
      complete(state, event.id, event.ok);
      break;
    case 'postponed':
      postpone(state, event.id);
      break;
    case 'due':
      takeUp(state, event.id);
      break;
    case 'monitors-due':
      state.areMonitorsDeferred = false;
      break;
    case 'reserved':
      reserve(state, event.actions);
      break;
    case 'abort':
      state.isAborted = true;
      state.abortPriority = INFINITY;
      break;
  }
  const effects: TransitionEffect[] = [];
  fireReady(state, (action) => {
    if (action.kind === 'pseudo') return true;
    effects.push({ kind: 'fire', action });
    return undefined;
  });
  if (state.inFlight === 0 && !isWaiting(state)) effects.push(finish(state));
  return effects;
}

/** Returns true if an action is postponed or waits for a job slot, unless a new decision is needed. */
function isWaiting({ postponed, ready, abortPriority }: TransitionState): boolean {
  return (postponed.size > 0 || ready.length > 0) && abortPriority === 0;
}

function reserve(state: TransitionState, actions: readonly GraphAction[]): void {
  for (const action of state.reserved) countOperation(state.occupied, action, -1);
  for (const action of actions) countOperation(state.occupied, action, 1);
  state.reserved = actions;
}

/** Executes the graph as if every action completed instantly. Returns the action IDs in start order. */
export function walkTransitionGraphAtOnce(
  graph: TransitionGraph,
  isGood: (id: ActionId) => boolean,
): readonly ActionId[] {
  const order: ActionId[] = [];
  fireReady(newTransition(graph), ({ id }) => {
    order.push(id);
    return isGood(id);
  });
  return order;
}

function postpone(state: TransitionState, id: ActionId): void {
  const step = state.steps.get(id);
  if (step?.standing !== 'in-flight') return;
  land(state, step, 'waiting');
  state.postponed.add(id);
}

function takeUp(state: TransitionState, id: ActionId): void {
  const step = state.steps.get(id);
  if (state.postponed.delete(id) && step !== undefined) makeReady(state, step);
}

function complete(state: TransitionState, id: ActionId, isGood: boolean): void {
  const step = state.steps.get(id);
  if (step?.standing !== 'in-flight') return;
  land(state, step, 'done');
  recordOutcome(state, step, isGood);
}

function takeOff(state: TransitionState, step: Step): void {
  step.standing = 'in-flight';
  state.inFlight += 1;
  countOperation(state.operations, step.action, 1);
  countOperation(state.occupied, step.action, 1);
}

function land(state: TransitionState, step: Step, standing: Standing): void {
  step.standing = standing;
  state.inFlight -= 1;
  countOperation(state.operations, step.action, -1);
  countOperation(state.occupied, step.action, -1);
}

function recordOutcome(state: TransitionState, step: Step, isGood: boolean): void {
  step.standing = isGood ? 'done' : 'failed';
  if (!isGood) abortBelow(state, step.action);
  const isBehindFailure = step.isBehindFailure || !isGood;
  for (const next of step.dependants) {
    if (isBehindFailure && !isFollowUp(next.action)) continue;
    next.isBehindFailure ||= isBehindFailure;
    next.missing -= 1;
    if (next.missing === 0) makeReady(state, next);
  }
}

/**
 * Aborts all actions except those with a higher priority than the failed one. The scheduler then runs again (C6.5.7).
 * A failed fencing action is retried after a pause and blocks only the actions that wait for it.
 */
function abortBelow(state: TransitionState, { kind, priority }: GraphAction): void {
  if (kind === 'fence') return;
  state.abortPriority = Math.max(state.abortPriority, Math.min(INFINITY, priority + 1));
}

/**
 * Returns true for a clone's `post` notifications and the pseudo-actions around them. They must run even after a
 * failure or an abort, because the next transition would not repeat them.
 */
export function isFollowUp(action: GraphAction): boolean {
  if (action.priority < INFINITY) return false;
  return action.kind === 'pseudo' || (action.kind === 'resource' && action.task === 'notify');
}

function makeReady({ ready }: TransitionState, step: Step): void {
  ready.splice(firstFrom(ready, step.place), 0, step);
}

/** Returns the index of the first step in `ready` that is not before `place`. */
function firstFrom(ready: readonly Step[], place: number): number {
  let low = 0;
  let high = ready.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((ready[middle]?.place ?? 0) < place) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Repeatedly scans the graph in order until no more actions can fire (C6.5.3). For an action that completes
 * immediately, `begin` returns whether it succeeded. For one that will complete later, `begin` returns undefined.
 */
function fireReady(
  state: TransitionState,
  begin: (action: GraphAction) => boolean | undefined,
): void {
  const { ready } = state;
  let place = 0;
  for (;;) {
    const from = firstFrom(ready, place);
    const index = nextToFire(state, from);
    if (index === undefined) return;
    const [step] = ready.splice(index, 1);
    assert(step !== undefined, 'the ready list contains the chosen step');
    place = step.place + 1;
    const isGood = begin(step.action);
    if (isGood === undefined) takeOff(state, step);
    else recordOutcome(state, step, isGood);
  }
}

/**
 * Returns the index of the next step to fire, searching from `from` and wrapping around. Falls back to the first
 * deferred monitor.
 */
function nextToFire(state: TransitionState, from: number): number | undefined {
  const { ready } = state;
  let deferred: number | undefined;
  for (let offset = 0; offset < ready.length; offset += 1) {
    const index = (from + offset) % ready.length;
    const step = ready[index];
    if (step === undefined || !mayFire(state, step)) continue;
    if (!isDeferred(state, step)) return index;
    deferred = Math.min(deferred ?? index, index);
  }
  return deferred;
}

/**
 * Recurring monitors are deferred because each would repeatedly occupy a job slot while other resources are still
 * waiting to start.
 */
function isDeferred({ areMonitorsDeferred, limits }: TransitionState, { action }: Step): boolean {
  if (action.kind !== 'resource' || action.intervalMs === 0) return false;
  return areMonitorsDeferred && limits.jobs.has(action.node);
}

function mayFire(state: TransitionState, { action }: Step): boolean {
  if (action.kind === 'pseudo') return true;
  const { abortPriority } = state;
  const isWanted = abortPriority < INFINITY && action.priority >= abortPriority;
  // A post-notification must not wait for another transition, because an abort would then drop it.
  if (isFollowUp(action)) return hasCapacityForAction(state.operations, state.limits, action);
  return isWanted && hasCapacityForAction(state.occupied, state.limits, action);
}

function finish(state: TransitionState): TransitionEffect {
  state.isFinished = true;
  const left = [...state.steps.values()].filter(
    ({ standing }) => standing === 'waiting' || standing === 'failed',
  );
  const unrun = left.filter(({ standing }) => standing === 'waiting');
  const outcome = left.length === 0 ? 'complete' : state.isAborted ? 'aborted' : 'failed';
  return { kind: 'finished', outcome, unrun: unrun.map(({ action }) => action.id) };
}
