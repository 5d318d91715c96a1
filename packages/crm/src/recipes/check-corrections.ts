/** Replaces the checks of an unfinished setup. A wrong check fails only at the end, when the data has been moved. */
import type { SetupAnswers } from '@holdfast/bootstrap';
import { objectId } from '../workloads/common/objects.ts';
import { configuredObjects, type RecipePlan } from '../workloads/common/plan.ts';
import { checkParameterName } from '../workloads/common/checks.ts';

export type CorrectedPlan = {
  readonly plan: RecipePlan;
  /** The crm commands that change the configured resources. They can be repeated. */
  readonly commands: readonly (readonly string[])[];
};

type CheckPlace = {
  readonly option: string;
  readonly set: 'meta' | 'param';
  readonly nameFor: (check: string) => string;
};

const PLACES: readonly CheckPlace[] = [
  { option: 'check', set: 'meta', nameFor: () => 'service-check' },
  // The setup of a command may have been begun by a release before 0.6.0.
  { option: 'check', set: 'param', nameFor: (check) => checkParameterName('monitor', check) },
  { option: 'ready', set: 'param', nameFor: (check) => checkParameterName('ready', check) },
];

/** An answer that cannot be corrected keeps its value in the returned plan. */
export function correctChecks(plan: RecipePlan, given: SetupAnswers): CorrectedPlan {
  return PLACES.reduce<CorrectedPlan>(
    (earlier, place) => correctCheck(earlier, place, given[place.option]),
    { plan, commands: [] },
  );
}

function correctCheck(
  earlier: CorrectedPlan,
  { option, set, nameFor }: CheckPlace,
  check: string | undefined,
): CorrectedPlan {
  const { plan } = earlier;
  const old = plan.answers[option];
  if (check === undefined || old === undefined || check === old) return earlier;
  const oldWord = `${nameFor(old)}=${old}`;
  const object = configuredObjects(plan).find((each) => each.includes(oldWord));
  if (object === undefined) return earlier;
  const settings = check === 'none' ? [] : [[nameFor(check), check]];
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
    plan: { ...plan, steps, answers: { ...plan.answers, [option]: check } },
    commands: [
      ...earlier.commands,
      ...(isOverwritten ? [] : [[...command, 'delete', nameFor(old)]]),
      ...settings.map((each) => [...command, 'set', ...each]),
    ],
  };
}
