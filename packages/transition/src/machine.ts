/**
 * Walks a graph: fires what may fire, waits for what is in flight, and after a failure or news goes on only
 * with what is still worth it.
 *
 * The controller walks it for real, a dry run pretends; both use this one.
 */
import { assert, INFINITY, type NodeName } from '@holdfast/base';
import type { ActionId, TransitionGraph, GraphAction } from './graph.ts';
import {
  countTransitionOperation,
  hasRoomForTransitionAction,
  noTransitionOperations,
  type TransitionOperationLimits,
  type OperationsInFlight,
} from './limits.ts';

export type TransitionEvent =
  | { readonly kind: 'start' }
  | { readonly kind: 'completed'; readonly id: ActionId; readonly ok: boolean }
  /** What was fired is not begun yet: the walk goes on without it until it is `due`. */
  | { readonly kind: 'postponed'; readonly id: ActionId }
  | { readonly kind: 'due'; readonly id: ActionId }
  /** Monitors are not deferred any longer: they begin in the graph's order. */
  | { readonly kind: 'monitors-due' }
  /**
   * The graph is out of date: only what tells how something ended is still fired, and the walk finishes
   * when what is in flight has come back.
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

/** Where an action stands. `place`: in the graph's order. */
type Step = {
  readonly action: GraphAction;
  readonly place: number;
  readonly dependants: Step[];
  standing: Standing;
  /** Inputs it still waits for. */
  missing: number;
  /** Something before it has failed. */
  isBehindFailure: boolean;
};

export type TransitionState = {
  readonly steps: ReadonlyMap<ActionId, Step>;
  readonly limits: TransitionOperationLimits;
  /** Those that wait for nothing any more, in the graph's order. */
  readonly ready: Step[];
  /** Every action that was fired and has not ended; of these, the operations that the limits count. */
  inFlight: number;
  readonly operations: OperationsInFlight;
  readonly postponed: Set<ActionId>;
  /** On nodes with a limit, they begin only when nothing else can. */
  areMonitorsDeferred: boolean;
  /** What has a lower priority is not fired any more; 0: nothing was aborted (C6.5.8). */
  abortPriority: number;
  isAborted: boolean;
  isFinished: boolean;
};

/** `jobs`: how many operations each node may run at once; one that is not named has no limit. */
export function newTransition(
  graph: TransitionGraph,
  jobs: ReadonlyMap<NodeName, number> = new Map(),
): TransitionState {
  const steps = new Map<ActionId, Step>();
  for (const [place, action] of graph.actions.entries()) {
    // An input that is not in the graph never completes, so what waits for it is not started.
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
    operations: noTransitionOperations(),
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
  // What was put off is not waited for once there is something else to decide.
  const isWaiting = state.postponed.size > 0 && state.abortPriority === 0;
  if (state.inFlight === 0 && !isWaiting) effects.push(finish(state));
  return effects;
}

/** The same walk where every action ends at once, in the order in which they would be begun. */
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
  countTransitionOperation(state.operations, step.action, 1);
}

function land(state: TransitionState, step: Step, standing: Standing): void {
  step.standing = standing;
  state.inFlight -= 1;
  countTransitionOperation(state.operations, step.action, -1);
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
 * What matters more than the action that failed still goes on; the rest is decided anew (C6.5.7). A fence
 * that failed is tried again after a pause, and holds up only what waits for it.
 */
function abortBelow(state: TransitionState, { kind, priority }: GraphAction): void {
  if (kind === 'fence') return;
  state.abortPriority = Math.max(state.abortPriority, Math.min(INFINITY, priority + 1));
}

/**
 * What tells how something ended: the `post` notifications of a clone, and the rendezvous around them. They
 * are due even where it ended badly, or where the graph is out of date: the next one would not repeat them.
 */
function isFollowUp(action: GraphAction): boolean {
  if (action.priority < INFINITY) return false;
  return action.kind === 'pseudo' || (action.kind === 'resource' && action.task === 'notify');
}

function makeReady({ ready }: TransitionState, step: Step): void {
  ready.splice(firstFrom(ready, step.place), 0, step);
}

/** Where in `ready` the first step stands that is not before `place`. */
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
 * Goes through the graph in its order, again and again, until nothing more may fire (C6.5.3). `begin` tells
 * how an action ended that takes no time; undefined: its end comes later.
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

/** From there to the end, then from the beginning; where nothing else may fire, the first deferred monitor. */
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
 * Each monitor would take the place of a start, and then come back again and again while others still wait to
 * be started.
 */
function isDeferred({ areMonitorsDeferred, limits }: TransitionState, { action }: Step): boolean {
  if (action.kind !== 'resource' || action.intervalMs === 0) return false;
  return areMonitorsDeferred && limits.jobs.has(action.node);
}

function mayFire(state: TransitionState, { action }: Step): boolean {
  if (action.kind === 'pseudo') return true;
  const { abortPriority } = state;
  const isWanted = abortPriority < INFINITY && action.priority >= abortPriority;
  return (
    (isWanted || isFollowUp(action)) &&
    hasRoomForTransitionAction(state.operations, state.limits, action)
  );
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
