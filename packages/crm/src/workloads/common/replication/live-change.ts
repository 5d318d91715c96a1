/** Combines the changes to the replication of running volumes and databases. */
import { fail, ok } from '@holdfast/base';
import type { ChangeIdentity } from '@holdfast/crm-status';
import { callDaemonFromShell, type CrmShell } from '../../../core/shell.ts';
import type { NodePair } from '../../../change/nodes.ts';
import {
  type ChangeContext,
  type ChangeStep,
  type ChangePlan,
  unfinishedRecord,
  type Outcome,
  type PlanEntry,
  asChangeFailure,
} from '../../../change/plan.ts';

export type MoveTarget = {
  readonly shell: CrmShell;
  readonly nodes: NodePair;
  /** In the order of the nodes. */
  readonly addresses: readonly [string, string];
};

export type LiveChange = Pick<ChangePlan, 'steps' | 'warnings' | 'wait'>;

export function combineLiveChanges(
  context: ChangeContext,
  change: ChangeIdentity,
  planned: readonly LiveChange[],
): ChangePlan {
  const changes = planned.filter(({ steps }) => steps.length > 0);
  const isResumed = unfinishedRecord(context, change) !== undefined;
  const steps = changes
    .flatMap((each) => each.steps)
    .map((step, index): ChangeStep => ({
      ...step,
      run: async (stepContext) => {
        const done = await step.run(stepContext);
        // Both daemons examine their hosts again, so that a finding about the old network ends at once.
        await callDaemonFromShell(context.shell, 'agent.units', {});
        // A step puts back only its own work.
        if (done.ok || (index === 0 && !isResumed)) return done;
        return fail({ ...asChangeFailure(done.fault), isSettled: false });
      },
    }));
  const wait: ChangePlan['wait'] = async (report): Promise<Outcome<string>> => {
    for (const each of changes) {
      const waited = await each.wait?.(report);
      if (waited?.ok === false) return waited;
    }
    return ok('');
  };
  const warnings = [...new Set(changes.flatMap((each) => each.warnings ?? []))];
  return { change, steps, warnings, wait };
}

/** Returns the details of one step that does the work of all these entries. */
export function nestedDetails(entries: readonly PlanEntry[]): readonly string[] {
  return entries.flatMap(({ title, details }) => [title, ...details.map((line) => `  ${line}`)]);
}
