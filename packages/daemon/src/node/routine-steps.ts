/** Recognizes the steps that recur with every monitor, after which costly reviews of the node's state are skipped. */
import type { NodeEffect, NodeInput } from '@holdfast/node';

/** Returns true if the step has only started monitors, or taken a result that needs no report. */
export function isRoutineMonitorStep({ kind }: NodeInput, effects: readonly NodeEffect[]): boolean {
  const startsOnlyMonitors = effects.every((each) => each.kind === 'run' && each.op.intervalMs > 0);
  return startsOnlyMonitors && (kind === 'exited' || (kind === 'tick' && effects.length > 0));
}

/** Returns true if the step has only answered an update of attributes that changes none, as a monitor may send each time. */
export function isVoidAttributeStep(input: NodeInput, effects: readonly NodeEffect[]): boolean {
  if (input.kind !== 'request' || input.request.kind !== 'update-attributes') return false;
  const [first] = effects;
  return effects.length === 1 && first?.kind === 'answer' && first.id === input.id;
}
