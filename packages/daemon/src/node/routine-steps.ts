/** Recognizes the steps that recur with every monitor, after which costly reviews of the node's state are skipped. */
import type { NodeEffect, NodeInput } from '@holdfast/node';

/** Returns true if the step has only started monitors, or taken a result that needs no report. */
export function isRoutineMonitorStep({ kind }: NodeInput, effects: readonly NodeEffect[]): boolean {
  const startsOnlyMonitors = effects.every((each) => each.kind === 'run' && each.op.intervalMs > 0);
  return startsOnlyMonitors && (kind === 'exited' || (kind === 'tick' && effects.length > 0));
}
