/**
 * Prints, confirms and applies the plan of a maintenance command. A plan is derived from the state of both nodes, so an
 * interrupted command needs no record and can be repeated.
 */
import { fail, ok, type Result } from '@holdfast/base';
import {
  type CrmShell,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { confirmPlan } from '../../../change/confirm.ts';
import type { DataLoss } from '../../../change/plan.ts';
import { stepTitle } from '../../../recipes/plan-text.ts';
import type { CommandsStep, RecipeStep } from '../../common/plan.ts';
import { printPlan } from '../../../recipes/session.ts';
import { reportDryRun, reportObstacles } from '../../../change/report.ts';
import { runStep } from '../../../recipes/steps.ts';
import type { StepResult } from '../../common/host-steps.ts';
import { type Copy, type CopyPair, onBothCopies, readCopy } from './pair.ts';

export type MaintenanceStep = RecipeStep & {
  /** Is applied to the current state directly before the step, because a user may confirm a plan hours later. */
  readonly findObstacle?: (pair: CopyPair) => string | undefined;
  /** Performs a step whose commands are only displayed. */
  readonly perform?: (shell: CrmShell) => Promise<StepResult>;
};

export type MaintenancePlan = {
  readonly pair: CopyPair;
  readonly steps: readonly MaintenanceStep[];
  readonly losses: readonly DataLoss[];
  readonly warnings: readonly string[];
  /** Waits for the effect of the steps, and returns the closing message. */
  readonly finish: (shell: CrmShell) => Promise<Result<string, string>>;
};

export type Planned = Result<MaintenancePlan, readonly string[]>;

export type PlanInput = {
  readonly yes: boolean;
  readonly dryRun: boolean;
  readonly overwrite?: readonly string[];
};

export function commandsStep({ node }: Copy, title: string, ...commands: string[]): CommandsStep {
  return { kind: 'commands', node: node.name, title, commands, undo: [] };
}

export async function runMaintenance(
  shell: CrmShell,
  planned: Planned,
  { yes, dryRun, overwrite = [] }: PlanInput,
): Promise<ShellExitCode> {
  if (!planned.ok) return reportObstacles(shell, planned.fault);
  const plan = planned.value;
  printPlan(shell, plan, []);
  if (dryRun) return reportDryRun(shell);
  const consent = { yes: yes || plan.steps.length === 0, overwrite };
  const confirmed = await confirmPlan(shell, plan.losses, consent);
  if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
  const applied = await applySteps(shell, plan);
  const done = applied.ok ? await plan.finish(shell) : applied;
  if (!done.ok)
    return reportObstacles(shell, [done.fault, 'correct the problem and run the command again']);
  shell.io.out(`${done.value}\n`);
  return SHELL_EXIT_OK;
}

async function applySteps(shell: CrmShell, { pair, steps }: MaintenancePlan): Promise<StepResult> {
  const context = { shell, nodes: [pair[0].node, pair[1].node], password: undefined } as const;
  for (const [index, step] of steps.entries()) {
    if (step.findObstacle !== undefined) {
      const current = await onBothCopies(pair, readCopy);
      const obstacle = current.ok ? step.findObstacle(current.value) : current.fault;
      if (obstacle !== undefined) return fail(obstacle);
    }
    shell.io.out(`[${index + 1}/${steps.length}] ${stepTitle(step)}\n`);
    const done = await (step.perform?.(shell) ?? runStep(context, step));
    if (!done.ok) return done;
  }
  return ok(undefined);
}
