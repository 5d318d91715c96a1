/**
 * Determines which actions can actually be executed.
 *
 * An action may wait for another action that is not part of the transition. The missing action will never run, so any
 * action that waits for it will never run either. Both live execution and simulation use this result.
 */
import type { ActionId } from '@holdfast/transition';
import type { ScheduledAction } from '../work/action.ts';
import { actionInputsOf, type ActionSequence } from './graph.ts';

/**
 * The inputs of the pseudo-actions of unmanaged collective resources. These pseudo-actions are not executed, so an
 * action that depends on one waits for that pseudo-action's inputs instead. An example is an action of a managed
 * member of an unmanaged group.
 */
type Implied = ReadonlyMap<ActionId, readonly ActionId[]>;

export function feasibleScheduledActions(
  sequence: ActionSequence,
  implied: Implied,
): ActionSequence {
  const isIn = new Uint8Array(sequence.inputs.length);
  for (const { id } of sequence.actions) isIn[id] = 1;
  const isWhole = (action: ScheduledAction): boolean =>
    actionInputsOf(sequence, action).every((id) => isIn[id] === 1);
  if (sequence.actions.every(isWhole)) return sequence;
  const inputs = [...sequence.inputs];
  for (const action of sequence.actions) {
    if (!isWhole(action))
      inputs[action.id] = replaced(actionInputsOf(sequence, action), isIn, implied);
  }
  return withoutStuck({ actions: sequence.actions, inputs }, isIn);
}

function replaced(
  ids: readonly ActionId[],
  isIn: Uint8Array,
  implied: Implied,
): readonly ActionId[] {
  const found = new Set<ActionId>();
  const seen = new Set(ids);
  const open = [...ids];
  for (let id = open.pop(); id !== undefined; id = open.pop()) {
    const behind = isIn[id] === 1 ? undefined : implied.get(id);
    if (behind === undefined) found.add(id);
    for (const next of behind ?? []) {
      if (seen.has(next)) continue;
      seen.add(next);
      open.push(next);
    }
  }
  return [...found].sort((a, b) => a - b);
}

/** Repeatedly removes actions that wait for an action that is not in the sequence. */
function withoutStuck(sequence: ActionSequence, isIn: Uint8Array): ActionSequence {
  let { actions } = sequence;
  for (;;) {
    const left = actions.filter((action) =>
      actionInputsOf(sequence, action).every((id) => isIn[id] === 1),
    );
    if (left.length === actions.length) return { actions, inputs: sequence.inputs };
    for (const { id } of actions) isIn[id] = 0;
    for (const { id } of left) isIn[id] = 1;
    actions = left;
  }
}
