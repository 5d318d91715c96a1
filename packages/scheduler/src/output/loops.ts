/** Detects ordering loops. The actions in a loop can never run, so they are reported and removed. */
import type { ScheduledAction } from '../work/action.ts';
import { actionInputsOf, type ActionSequence } from './graph.ts';
import { actionLabelOf } from './names.ts';

type Untangled = {
  readonly sequence: ActionSequence;
  /** The loop, such as `a_start_0 n1 → b_start_0 n1 → a_start_0 n1`, or undefined if there is none. */
  readonly loop: string | undefined;
};

export function withoutLoops(sequence: ActionSequence): Untangled {
  const { actions, inputs } = sequence;
  const { isDone, count } = walked(sequence);
  if (count === actions.length) return { sequence, loop: undefined };
  const done = actions.filter(({ id }) => isDone[id] === 1);
  const left = actions.filter(({ id }) => isDone[id] !== 1);
  return { sequence: { actions: done, inputs }, loop: describe(sequence, left) };
}

type Walked = {
  /** Indexed by action ID: 1 if the action can run once its inputs have completed. */
  readonly isDone: Uint8Array;
  readonly count: number;
};

function walked(sequence: ActionSequence): Walked {
  const { missing, newest, older, waiting } = dependantsOf(sequence);
  const isDone = new Uint8Array(missing.length);
  const ready: number[] = [];
  for (const { id } of sequence.actions) if (missing[id] === 0) ready.push(id);
  let count = 0;
  for (let id = ready.pop(); id !== undefined; id = ready.pop()) {
    isDone[id] = 1;
    count += 1;
    for (let at = newest[id] ?? 0; at !== 0; at = older[at] ?? 0) {
      const next = waiting[at] ?? 0;
      const left = (missing[next] ?? 0) - 1;
      missing[next] = left;
      if (left === 0) ready.push(next);
    }
  }
  return { isDone, count };
}

type Dependants = {
  /** Number of inputs, indexed by action ID. */
  readonly missing: Uint32Array;
  /**
   * Head of each action's list of dependents, indexed by action ID. The value is an index into `older` and `waiting`,
   * or 0 for an empty list.
   */
  readonly newest: Uint32Array;
  readonly older: Uint32Array;
  /** ID of the dependent action. */
  readonly waiting: Uint32Array;
};

/**
 * Builds linked lists of dependents in typed arrays. With tens of thousands of actions, one array per action is
 * several times slower.
 */
function dependantsOf(sequence: ActionSequence): Dependants {
  const { actions, inputs } = sequence;
  const isIn = new Uint8Array(inputs.length);
  let count = 0;
  for (const action of actions) {
    isIn[action.id] = 1;
    count += actionInputsOf(sequence, action).length;
  }
  const [missing, newest] = [new Uint32Array(inputs.length), new Uint32Array(inputs.length)];
  const [older, waiting] = [new Uint32Array(count + 1), new Uint32Array(count + 1)];
  let at = 0;
  for (const action of actions) {
    for (const id of actionInputsOf(sequence, action)) {
      if (isIn[id] !== 1) continue;
      at += 1;
      waiting[at] = action.id;
      older[at] = newest[id] ?? 0;
      newest[id] = at;
      missing[action.id] = (missing[action.id] ?? 0) + 1;
    }
  }
  return { missing, newest, older, waiting };
}

/** Describes a loop by following inputs from one blocked action until an action repeats. */
function describe(sequence: ActionSequence, left: readonly ScheduledAction[]): string {
  const stuck = new Map(left.map((each) => [each.id, each]));
  const path: ScheduledAction[] = [];
  let action = left[0];
  while (action !== undefined && !path.includes(action)) {
    path.push(action);
    const next = actionInputsOf(sequence, action).find((id) => stuck.has(id));
    action = next === undefined ? undefined : stuck.get(next);
  }
  if (action === undefined) return path.map(actionLabelOf).join(' → ');
  const circle = [...path.slice(path.indexOf(action)), action];
  return circle.reverse().map(actionLabelOf).join(' → ');
}
