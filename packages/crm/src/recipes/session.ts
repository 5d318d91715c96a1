/** The input of a running recipe. */
import type { Consent } from '../change/confirm.ts';
import type { ChangeContext } from '../change/plan.ts';
import { type CrmShell, printShellWarning } from '../core/shell.ts';
import type { Recipe, RecipePlan } from '../workloads/common/plan.ts';
import type { GivenAnswers } from './answers.ts';
import { formatSteps } from './plan-text.ts';

export type RecipeInput = Consent &
  GivenAnswers & {
    readonly dryRun: boolean;
    readonly json: boolean;
    readonly undo: boolean;
    readonly update?: boolean;
    /** The directory to which a rollback copies the disks of a guest. */
    readonly to?: string | undefined;
    /** A problem with the options that the parser cannot detect. */
    readonly usageError?: string | undefined;
  };

export type Session = ChangeContext & {
  readonly definition: Recipe;
  readonly input: RecipeInput;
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
