/** Runs a recipe whose setup exists: compares the given options, and completes a setup that takes two runs. */
import { answerSetupUnattended } from '@holdfast/bootstrap';
import type { XmlElement } from '@holdfast/cib';
import {
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../core/shell.ts';
import { findInvalidAnswers, givenAnswers, onOneLine, readPasswordFile } from './answers.ts';
import { confirmPlan } from '../change/confirm.ts';
import type { RecipeCompletion, RecipePlan } from '../workloads/common/plan.ts';
import { printPlan, type Session } from './session.ts';
import { reportDryRun, reportObstacles } from '../change/report.ts';
import { runSteps } from './steps.ts';
import {
  compareSetup,
  type FinishedSetup,
  type SetupDifference,
} from '../workloads/common/setting.ts';

const IDENTIFYING_OPTIONS = ['name', 'address', 'service', 'compose', 'domain'];

/** Returns undefined if the options describe a new setup. */
export async function repeatSetup(
  session: Session,
  cib: XmlElement,
): Promise<ShellExitCode | undefined> {
  const { shell, nodes, definition, input } = session;
  const setup = await findSetup(session, cib);
  const code = setup === undefined ? SHELL_EXIT_OK : await compareOptions(session, setup);
  if (code !== SHELL_EXIT_OK) return code;
  const answers = givenAnswers(input);
  const planned = await definition.planCompletion?.({ nodes, cib, answers });
  if (planned !== undefined) {
    if (!planned.ok) return reportObstacles(shell, planned.fault);
    if (planned.value.steps.length > 0) return completeSetup(session, planned.value);
    for (const warning of planned.value.warnings) printShellWarning(shell, warning);
  }
  if (setup === undefined) return undefined;
  shell.io.out(`${setup.name} is already set up; nothing was changed.\n`);
  const skipped = setup.unstored
    .filter((option) => option in answers)
    .map((option) => `--${option}`);
  if (skipped.length > 0)
    shell.io.out(`Options that are not stored, and were not compared: ${skipped.join(', ')}\n`);
  return SHELL_EXIT_OK;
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

async function compareOptions(session: Session, setup: FinishedSetup): Promise<ShellExitCode> {
  const { shell, definition, input, report } = session;
  const password = await readPasswordFile(shell, input.passwordFile);
  if (!password.ok) return reportObstacles(shell, password.fault, SHELL_EXIT_USAGE);
  const given = { ...givenAnswers(input), ...password.value };
  const invalid = findInvalidAnswers(session, given);
  if (invalid.length > 0) return reportObstacles(shell, invalid, SHELL_EXIT_USAGE);
  const found = await compareSetup(setup, given);
  if (!found.ok) return reportShellError(shell, found.fault);
  if (found.value.length === 0) return SHELL_EXIT_OK;
  report.differs(
    found.value.map(({ difference: { setting, current, requested } }) => ({
      setting,
      current: current === null ? null : onOneLine(current),
      requested: requested === null ? null : onOneLine(requested),
    })),
  );
  const hint =
    definition.isUnique === true || 'name' in given ? '' : '; a second setup needs its own --name';
  return reportObstacles(shell, [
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

async function completeSetup(
  { shell, nodes, input, report }: Session,
  plan: RecipeCompletion,
): Promise<ShellExitCode> {
  printPlan(shell, { ...plan, losses: [] }, []);
  if (input.dryRun) return reportDryRun(shell, report);
  const confirmed = await confirmPlan(shell, [], input);
  if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
  report.changed();
  const done = await runSteps(shell, nodes, plan.steps);
  if (!done.ok)
    return reportObstacles(shell, [done.fault, 'correct the problem and run the command again']);
  shell.io.out(`\n${plan.summary.join('\n')}\n`);
  return SHELL_EXIT_OK;
}
