/** Replaces the checks of an unfinished setup. A wrong check fails only at the end, when the data has been moved. */
import { objectId } from '../workloads/common/objects.ts';
import { configuredObjects, type RecipePlan } from '../workloads/common/plan.ts';
import type { Session } from './session.ts';
import type { SetupProgress } from './record.ts';
import { type AnswerValue, type AnyAnswers, NONE } from '../workloads/common/answers.ts';
import type { CheckPlace } from '../workloads/common/checks.ts';

export type CorrectedPlan = {
  readonly plan: RecipePlan;
  readonly answers: AnyAnswers;
  /** The crm commands that change the configured resources. They can be repeated. */
  readonly commands: readonly (readonly string[])[];
};

/** An answer that cannot be corrected keeps its value. */
export function correctChecks(
  { workload, given }: Session,
  { plan, answers }: SetupProgress,
): CorrectedPlan {
  return (workload.roles.checks ?? []).reduce<CorrectedPlan>(
    (earlier, place) => correctCheck(earlier, place, given[place.option]),
    { plan, answers, commands: [] },
  );
}

function correctCheck(
  earlier: CorrectedPlan,
  { option, set, nameFor, valueFor = (text) => text }: CheckPlace<string>,
  check: AnswerValue | undefined,
): CorrectedPlan {
  const { plan, answers } = earlier;
  const old = answers[option];
  if (typeof check !== 'string' || typeof old !== 'string' || check === old) return earlier;
  const oldWord = `${nameFor(old)}=${valueFor(old, answers)}`;
  const object = configuredObjects(plan).find((each) => each.includes(oldWord));
  if (object === undefined) return earlier;
  const settings = check === NONE ? [] : [[nameFor(check), valueFor(check, answers)]];
  const corrected = object.flatMap((word) =>
    word === oldWord ? settings.map((each) => each.join('=')) : [word],
  );
  const steps = plan.steps.map((step) =>
    step.kind === 'configure'
      ? { ...step, objects: step.objects.map((each) => (each === object ? corrected : each)) }
      : step,
  );
  const command = ['resource', set, objectId(object)];
  const isOverwritten = settings.some(([name]) => name === nameFor(old));
  return {
    plan: { ...plan, steps },
    answers: { ...answers, [option]: check },
    commands: [
      ...earlier.commands,
      ...(isOverwritten ? [] : [[...command, 'delete', nameFor(old)]]),
      ...settings.map((each) => [...command, 'set', ...each]),
    ],
  };
}
