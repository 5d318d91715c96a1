/** Resumes a setup that has failed after its data was written, with the corrections that the user has made since. */
import { fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { findCrmObject } from '@holdfast/crm-language';
import { SHELL_EXIT_USAGE } from '../core/shell.ts';
import { findInvalidAnswers } from './answers.ts';
import { correctChecks, type CorrectedPlan } from './check-corrections.ts';
import { checkCluster } from '../change/cluster-checks.ts';
import type { Session } from './session.ts';
import type { ChangePlan, PlanOutcome } from '../change/plan.ts';
import { setupChange } from './apply.ts';
import type { SetupProgress } from './record.ts';
import { changeStep } from './steps.ts';
import { crmCommandsStep } from '../workloads/common/resources.ts';
import { formatEntries } from '../change/plan-text.ts';
import { onOneLine, textsOf } from './option-texts.ts';
import { type AnyAnswers, NONE } from '../workloads/common/answers.ts';

export async function resumeSetup(
  session: Session,
  progress: SetupProgress,
  cib: XmlElement,
): Promise<PlanOutcome> {
  const { shell, nodes, workload } = session;
  const wanted = withCorrectedChecks(session, progress, cib);
  if (!wanted.ok) return fail({ errors: wanted.fault, code: SHELL_EXIT_USAGE });
  const { plan, answers, commands } = wanted.value;
  const resumed = setupChange(session, { ...progress, plan, answers });
  const { from = 0, summary = [] } = resumed;
  const error = findOtherAnswer(session, answers, resumed.change);
  if (error !== undefined) return fail({ errors: [error], code: SHELL_EXIT_USAGE });
  const cluster = await checkCluster(shell);
  if (cluster.errors.length > 0) return fail(cluster.errors);
  const planned = (await workload.planCorrections?.(nodes, plan)) ?? ok([]);
  if (!planned.ok) return planned;
  const corrections = [
    ...planned.value.map((step) => changeStep(session, step)),
    ...(commands.length === 0 ? [] : [crmCommandsStep(shell, 'change the checks', commands)]),
  ];
  const steps = resumed.steps.toSpliced(from, 0, ...corrections);
  const note = planned.value.length > 0 ? 'Your changes are applied to both nodes first.\n' : '';
  return ok({
    ...resumed,
    steps,
    text: `${note}Resuming the unfinished setup:\n${formatEntries(steps, from)}\n`,
    summary: [
      `Resuming the unfinished setup of ${summary[0] ?? ''}`,
      ...corrections.map(({ title }) => title),
    ],
  });
}

function findOtherAnswer(
  { workload, given, differs }: Session,
  answers: AnyAnswers,
  { command, undoCommand = '' }: ChangePlan['change'],
): string | undefined {
  const stored = textsOf(workload, answers);
  const differences = Object.entries(textsOf(workload, given))
    .map(([setting, requested]) => ({ setting, current: stored[setting] ?? null, requested }))
    .filter(({ current, requested }) => current !== requested);
  differs(differences);
  const option = differences[0]?.setting;
  return option === undefined
    ? undefined
    : `an unfinished setup has a different value of --${option} (${onOneLine(stored[option] ?? NONE)}); resume it with ${command}, or roll it back with ${undoCommand}`;
}

function withCorrectedChecks(
  session: Session,
  recorded: SetupProgress,
  cib: XmlElement,
): Result<CorrectedPlan, readonly string[]> {
  const { plan, answers, commands } = correctChecks(session, recorded);
  const changed = Object.entries(answers).filter(
    ([option, answer]) => answer !== recorded.answers[option],
  );
  const errors = findInvalidAnswers(session, Object.fromEntries(changed), answers);
  if (errors.length > 0) return fail(errors);
  return ok({
    plan,
    answers,
    commands: commands.filter(([, , id = '']) => findCrmObject(cib, id) !== undefined),
  });
}
