/** The input of a running recipe, and the reports that the commands of `crm setup` have in common. */
import { type CrmShell, printShellWarning } from '../core/shell.ts';
import type { GivenAnswers } from './answers.ts';
import type { RecipeRun } from './apply.ts';
import type { Consent } from '../change/confirm.ts';
import { formatSteps } from './plan-text.ts';
import type { Recipe, RecipePlan } from '../workloads/common/plan.ts';
import type { SetupReport } from '../change/report.ts';

export type RecipeInput = Consent &
  Pick<RecipeRun, 'to'> &
  GivenAnswers & {
    readonly dryRun: boolean;
    readonly json: boolean;
    readonly undo: boolean;
    /** A problem with the options that the parser cannot detect. */
    readonly usageError?: string | undefined;
  };

export type Session = RecipeRun & {
  readonly definition: Recipe;
  readonly input: RecipeInput;
  readonly report: SetupReport;
};

export function printPlan(
  shell: CrmShell,
  plan: Pick<RecipePlan, 'steps' | 'losses' | 'warnings' | 'notes'>,
  clusterWarnings: readonly string[],
): void {
  shell.io.out(
    plan.steps.length === 0
      ? 'Nothing needs to be changed.\n'
      : `\nPlan:\n${formatSteps(plan.steps)}\n`,
  );
  for (const note of plan.notes ?? []) shell.io.out(`${note}\n`);
  for (const warning of [...clusterWarnings, ...plan.warnings]) printShellWarning(shell, warning);
  for (const { description, token } of plan.losses)
    printShellWarning(shell, `${description} (confirm with --overwrite ${token})`);
}
