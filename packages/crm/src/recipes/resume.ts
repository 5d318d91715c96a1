/** Resumes a setup that has failed after its data was written, with the corrections that the user has made since. */
import { fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { findCrmObject } from '@holdfast/crm-language';
import {
  reportShellError,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../core/shell.ts';
import { findInvalidAnswers, givenAnswers, onOneLine } from './answers.ts';
import { applyPlan } from './apply.ts';
import { correctChecks, type CorrectedPlan } from './check-corrections.ts';
import { checkCluster } from '../change/cluster-checks.ts';
import { confirmPlan } from '../change/confirm.ts';
import { formatSteps } from './plan-text.ts';
import type { RecipePlan } from '../workloads/common/plan.ts';
import type { RecipeRecord } from './record.ts';
import { runCrmCommands } from '../workloads/common/resources.ts';
import { reportDryRun, reportObstacles } from '../change/report.ts';
import type { Session } from './session.ts';
import { runSteps } from './steps.ts';

export async function resumeSetup(
  session: Session,
  record: RecipeRecord,
  cib: XmlElement,
): Promise<ShellExitCode> {
  const { shell, recipe, input } = session;
  const wanted = withCorrectedChecks(session, record.plan, cib);
  if (!wanted.ok) return reportObstacles(shell, wanted.fault, SHELL_EXIT_USAGE);
  const { plan, commands } = wanted.value;
  const { answers, steps } = plan;
  const differences = Object.entries(givenAnswers(input))
    .map(([setting, requested]) => ({ setting, current: answers[setting] ?? null, requested }))
    .filter(({ current, requested }) => current !== requested);
  session.report.differs(differences);
  const option = differences[0]?.setting;
  if (option !== undefined)
    return reportShellError(
      shell,
      `an unfinished setup has a different value of --${option} (${onOneLine(answers[option] ?? 'none')}); resume it with crm setup ${recipe}, or roll it back with crm setup ${recipe} --undo`,
      SHELL_EXIT_USAGE,
    );
  const cluster = await checkCluster(shell);
  if (cluster.errors.length > 0) return reportObstacles(shell, cluster.errors);
  const corrections = await planCorrections(session, plan);
  if (!corrections.ok) return reportObstacles(shell, corrections.fault);
  shell.io.out(`Resuming the unfinished setup:\n${formatSteps(steps, record.started - 1)}\n`);
  if (input.dryRun) return reportDryRun(shell, session.report);
  const confirmed = await confirmPlan(shell, [], input);
  if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
  session.report.changed(resumeAdvice(session));
  const copied = await runSteps(shell, session.nodes, corrections.value);
  const corrected = copied.ok ? await runCrmCommands(shell, commands) : copied;
  if (!corrected.ok) return reportShellError(shell, corrected.fault);
  return applyPlan(session, { ...record, plan }, undefined);
}

function withCorrectedChecks(
  session: Session,
  recorded: RecipePlan,
  cib: XmlElement,
): Result<CorrectedPlan, readonly string[]> {
  const { plan, commands } = correctChecks(recorded, givenAnswers(session.input));
  const changed = Object.entries(plan.answers).filter(
    ([option, answer]) => answer !== recorded.answers[option],
  );
  const errors = findInvalidAnswers(session, Object.fromEntries(changed), plan.answers);
  if (errors.length > 0) return fail(errors);
  return ok({
    plan,
    commands: commands.filter(([, , id = '']) => findCrmObject(cib, id) !== undefined),
  });
}

export function resumeAdvice({ recipe }: Session): string {
  return `to resume the setup, run the command again on either node; to roll it back, run crm setup ${recipe} --undo`;
}

async function planCorrections(
  { shell, nodes, definition }: Session,
  plan: RecipePlan,
): Promise<Result<RecipePlan['steps'], readonly string[]>> {
  const steps = (await definition.planCorrections?.(nodes, plan)) ?? ok([]);
  if (steps.ok && steps.value.length > 0)
    shell.io.out(`Your changes are applied to both nodes first:\n${formatSteps(steps.value)}\n`);
  return steps;
}
