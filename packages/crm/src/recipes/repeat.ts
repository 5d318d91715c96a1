/** Runs a recipe whose setup exists: compares the given options, and completes a setup that takes two runs. */
import { answerSetupUnattended } from '@holdfast/bootstrap';
import type { XmlElement } from '@holdfast/cib';
import { fail, ok } from '@holdfast/base';
import { recipeChange } from '@holdfast/crm-status';
import { printShellWarning, SHELL_EXIT_USAGE } from '../core/shell.ts';
import { findInvalidAnswers, givenAnswers, onOneLine, readPasswordFile } from './answers.ts';
import type { RecipeCompletion, RecipePlan } from '../workloads/common/plan.ts';
import type { Session } from './session.ts';
import {
  compareSetup,
  type FinishedSetup,
  type SetupDifference,
} from '../workloads/common/setting.ts';
import type { PlanOutcome, Outcome, ChangePlan } from '../change/plan.ts';
import { changeStep } from './steps.ts';
import { IDENTIFYING_OPTIONS, setupName } from './record.ts';

/** Returns undefined if the options describe a new setup. */
export async function repeatSetup(
  session: Session,
  cib: XmlElement,
): Promise<PlanOutcome | undefined> {
  const { shell, nodes, definition, input } = session;
  const setup = await findSetup(session, cib);
  const compared = setup && (await compareOptions(session, setup));
  if (compared?.ok === false) return compared;
  const answers = givenAnswers(input);
  const planned = await definition.planCompletion?.({ nodes, cib, answers });
  if (planned !== undefined) {
    if (!planned.ok) return planned;
    if (planned.value.steps.length > 0)
      return ok(
        completeSetup(session, planned.value, setup?.name ?? setupName(definition.name, answers)),
      );
    for (const warning of planned.value.warnings) printShellWarning(shell, warning);
  }
  return setup && reportFinished(session, setup);
}

function reportFinished({ shell, input }: Session, setup: FinishedSetup): PlanOutcome {
  const answers = givenAnswers(input);
  shell.io.out(`${setup.name} is already set up; nothing was changed.\n`);
  const skipped = setup.unstored
    .filter((option) => option in answers)
    .map((option) => `--${option}`);
  if (skipped.length > 0)
    shell.io.out(`Options that are not stored, and were not compared: ${skipped.join(', ')}\n`);
  return ok(undefined);
}

/** A script that runs a recipe for several setups must get past the finished ones to resume the unfinished one. */
export async function namesOtherSetup(
  session: Session,
  cib: XmlElement,
  { answers }: RecipePlan,
): Promise<boolean> {
  const own = Object.entries(givenAnswers(session.input)).filter(
    ([option, value]) => IDENTIFYING_OPTIONS.includes(option) && answers[option] !== value,
  );
  if (own.length === 0 || session.input.undo) return false;
  const setup = await findSetup(session, cib);
  if (setup === undefined || setup.name === answers['name']) return false;
  const differences = await compareSetup(setup, Object.fromEntries(own));
  return !differences.ok || differences.value.length < own.length;
}

async function findSetup(
  { nodes, definition, input }: Session,
  cib: XmlElement,
): Promise<FinishedSetup | undefined> {
  const names = nodes.map(({ name }) => name);
  const given = givenAnswers(input);
  const { answers } = answerSetupUnattended((known) => definition.questions(names, known), given);
  return await definition.readSetup({ nodes, cib, answers, given });
}

async function compareOptions(session: Session, setup: FinishedSetup): Promise<Outcome> {
  const { shell, definition, input, differs } = session;
  const password = await readPasswordFile(shell, input.passwordFile);
  if (!password.ok) return fail({ errors: password.fault, code: SHELL_EXIT_USAGE });
  const given = { ...givenAnswers(input), ...password.value };
  const invalid = findInvalidAnswers(session, given);
  if (invalid.length > 0) return fail({ errors: invalid, code: SHELL_EXIT_USAGE });
  const found = await compareSetup(setup, given);
  if (!found.ok || found.value.length === 0) return found;
  differs(
    found.value.map(({ difference: { setting, current, requested } }) => ({
      setting,
      current: current === null ? null : onOneLine(current),
      requested: requested === null ? null : onOneLine(requested),
    })),
  );
  const hint =
    definition.isUnique === true || 'name' in given ? '' : '; a second setup needs its own --name';
  return fail([
    `${setup.name} is already set up with other settings, so nothing was changed${hint}`,
    ...changeAdvice(setup.name, found.value),
  ]);
}

function changeAdvice(name: string, found: readonly SetupDifference[]): readonly string[] {
  const again = `set it up again after crm setup remove ${name}, which stops it and reports how to reuse its data`;
  return [...new Set(found.map(({ fix }) => fix))].map((fix) => {
    const options = found
      .filter((each) => each.fix === fix)
      .map(({ difference }) => `--${difference.setting}`);
    return `to change ${options.join(', ')} of ${name}, ${fix ?? again}`;
  });
}

function completeSetup(session: Session, plan: RecipeCompletion, name: string): ChangePlan {
  const { command } = recipeChange(session.definition.name, name);
  return {
    change: { kind: `setup ${session.definition.name}`, subject: name, command },
    steps: plan.steps.map((step) => changeStep(session, step)),
    warnings: plan.warnings,
    finish: () => Promise.resolve(ok(`\n${plan.summary.join('\n')}`)),
  };
}
