/** Prints, confirms and applies changes to the replication of running volumes and databases. */
import {
  callDaemonFromShell,
  type CrmShell,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { confirmPlan } from '../../../change/confirm.ts';
import type { NodePair } from '../../../change/nodes.ts';
import type { RecipePlan } from '../plan.ts';
import { printPlan } from '../../../recipes/session.ts';
import { reportDryRun, reportObstacles } from '../../../change/report.ts';

export type MoveTarget = {
  readonly shell: CrmShell;
  readonly nodes: NodePair;
  /** In the order of the nodes. */
  readonly addresses: readonly [string, string];
};

export type LiveChange = Pick<RecipePlan, 'steps' | 'warnings'> & {
  /** Returns the errors. `mayBeStale` is set if time has passed since the plan was made. */
  readonly apply: (mayBeStale: boolean) => Promise<readonly string[]>;
};

export async function applyLiveChanges(
  shell: CrmShell,
  planned: readonly LiveChange[],
  { yes, dryRun }: { readonly yes: boolean; readonly dryRun: boolean },
): Promise<ShellExitCode> {
  const changes = planned.filter(({ steps }) => steps.length > 0);
  const warnings = [...new Set(changes.flatMap((each) => each.warnings))];
  printPlan(shell, { steps: changes.flatMap(({ steps }) => steps), warnings, losses: [] }, []);
  if (dryRun) return reportDryRun(shell);
  if (changes.length === 0) return SHELL_EXIT_OK;
  const confirmed = await confirmPlan(shell, [], { yes, overwrite: [] });
  if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
  let errors: readonly string[] = [];
  // A network that has failed for one resource would only interrupt the replication of the next.
  for (const [index, { apply }] of changes.entries())
    if (errors.length === 0) errors = await apply(!yes || index > 0);
  // Both daemons examine their hosts again, so that a finding about the old network ends at once.
  await callDaemonFromShell(shell, 'agent.units', {});
  return errors.length > 0 ? reportObstacles(shell, errors) : SHELL_EXIT_OK;
}
