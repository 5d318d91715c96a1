/** Runs a recipe whose setup exists: compares the given options, completes a setup that takes two runs, and repairs the hosts. */
import type { XmlElement } from '@holdfast/cib';
import { fail, ok } from '@holdfast/base';
import { type ChangeIdentity, isSameChange, recipeChange } from '@holdfast/crm-status';
import { printShellWarning } from '../core/shell.ts';
import type { RecipeCompletion } from '../workloads/common/plan.ts';
import type { Session } from './session.ts';
import type { FinishedSetup } from '../workloads/common/setting.ts';
import type { PlanOutcome, Outcome, ChangePlan } from '../change/plan.ts';
import { planHostRepair } from './hosts.ts';
import { changeStep } from './steps.ts';
import { agree, identifyingOptions, setupName, type SetupProgress } from './record.ts';
import { changeAdvice, compareSetup, findDifferences, findSetup } from './differences.ts';
import { optionName } from '../workloads/common/answers.ts';

/** Returns undefined if the options describe a new setup. */
export async function repeatSetup(
  session: Session,
  cib: XmlElement,
): Promise<PlanOutcome | undefined> {
  const { shell, nodes, workload, given } = session;
  const setup = await findSetup(session, cib);
  const compared = setup && (await compareOptions(session, setup));
  if (compared?.ok === false) return compared;
  const planned = await workload.planCompletion?.({ nodes, cib, given });
  if (planned !== undefined) {
    if (!planned.ok) return planned;
    if (planned.value.steps.length > 0)
      return ok(completeSetup(session, planned.value, setup?.name ?? setupName(workload, given)));
    for (const warning of planned.value.warnings) printShellWarning(shell, warning);
  }
  return setup && repairSetup(session, setup);
}

async function repairSetup(session: Session, setup: FinishedSetup): Promise<PlanOutcome> {
  const { name } = setup;
  const repair = await planHostRepair(session, name);
  if (!repair.ok) return repair;
  const change = repeatedChange(session, name);
  // An interrupted repair may have completed its last step.
  const isRecorded = session.unfinished.some((each) => isSameChange(each, change));
  if (repair.value.steps.length === 0 && !isRecorded) return reportFinished(session, setup);
  const finish = (): Promise<Outcome<string>> =>
    Promise.resolve(ok(`Both nodes are prepared for ${name} again.`));
  return ok({ ...repair.value, change, isRepair: true, finish });
}

/** Such a change cannot be rolled back. */
function repeatedChange({ workload }: Session, name: string): ChangeIdentity {
  const { kind, subject, command } = recipeChange(workload.name, name);
  return { kind, subject, command };
}

function reportFinished({ shell, given }: Session, setup: FinishedSetup): PlanOutcome {
  shell.io.out(`${setup.name} is already set up; nothing was changed.\n`);
  const skipped = setup.unstored
    .filter((key) => given[key] !== undefined)
    .map((key) => `--${optionName(key)}`);
  if (skipped.length > 0)
    shell.io.out(`Options that are not stored, and were not compared: ${skipped.join(', ')}\n`);
  return ok(undefined);
}

/** A script that runs a recipe for several setups must get past the finished ones to resume the unfinished one. */
export async function namesOtherSetup(
  session: Session,
  cib: XmlElement,
  { answers }: SetupProgress,
): Promise<boolean> {
  const { workload, given } = session;
  const own = Object.entries(given).filter(
    ([key]) => identifyingOptions(workload).includes(key) && !agree([key], given, answers),
  );
  if (own.length === 0 || session.input.undo) return false;
  const setup = await findSetup(session, cib);
  if (setup === undefined || setup.name === answers.name) return false;
  const differences = await compareSetup(workload, setup, Object.fromEntries(own));
  return !differences.ok || differences.value.length < own.length;
}

async function compareOptions(session: Session, setup: FinishedSetup): Promise<Outcome> {
  const { workload, given } = session;
  const found = await findDifferences(session, setup);
  if (!found.ok || found.value.length === 0) return found;
  const canUpdate =
    workload.isUnique !== true && found.value.every(({ update }) => update !== undefined);
  const hint =
    workload.isUnique === true || given.name !== undefined
      ? ''
      : '; a second setup needs its own --name';
  return fail([
    `${setup.name} is already set up with other settings, so nothing was changed${hint}`,
    ...changeAdvice(setup.name, found.value),
    ...(canUpdate ? ['or add --update, which makes these changes'] : []),
  ]);
}

function completeSetup(session: Session, plan: RecipeCompletion, name: string): ChangePlan {
  return {
    change: repeatedChange(session, name),
    steps: plan.steps.map((step) => changeStep(session, step)),
    warnings: plan.warnings,
    finish: () => Promise.resolve(ok(`\n${plan.summary.join('\n')}`)),
  };
}
