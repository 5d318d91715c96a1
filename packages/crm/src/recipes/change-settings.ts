/**
 * Implements `--update` of the recipes. The settings that differ are changed in one commit, which is taken back if the
 * service is not served afterward.
 */
import { fail, ok, type Result } from '@holdfast/base';
import { formatXml, type XmlElement } from '@holdfast/cib';
import { findResourceElement } from '@holdfast/crm-language';
import { type ChangeIdentity, isSameChange, recipeChange } from '@holdfast/crm-status';
import { checkCluster } from '../change/cluster-checks.ts';
import { asChangeFailure, daemonFailure, type Outcome, type PlanOutcome } from '../change/plan.ts';
import { fetchCib } from '../core/cib/change.ts';
import type { CrmShell } from '../core/shell.ts';
import { readCrmStatus } from '../core/status.ts';
import { combinedEdit } from '../workloads/common/override.ts';
import type { SettingUpdate } from '../workloads/common/setting-updates.ts';
import type { FinishedSetup } from '../workloads/common/setting.ts';
import { setupNamed } from '../workloads/common/setups.ts';
import { changeAdvice, findDifferences, findSetup, type SetupDifference } from './differences.ts';
import { type HostRepair, planHostRepair } from './hosts.ts';
import type { Session } from './session.ts';
import { planTrial, type UpdateProgress } from './settings-trial.ts';
import { planDefaults } from './update.ts';
import { answersOf, textsOf } from './option-texts.ts';

/** Returns undefined if the options describe a new setup. */
export async function updateSetup(
  command: Session,
  cib: XmlElement,
): Promise<PlanOutcome | undefined> {
  const setup = await findSetup(command, cib);
  if (setup === undefined) {
    command.shell.io.out('The options match no existing setup, so they describe a new one.\n');
    return undefined;
  }
  const change = updateChange(command.workload.name, setup.name);
  const earlier = command.unfinished.find((each) => isSameChange(each, change))?.data as
    | UpdateProgress
    | undefined;
  const given = { ...answersOf(command.workload, earlier?.options ?? {}), ...command.given };
  const session = { ...command, given };
  const differences = await findDifferences(session, (await findSetup(session, cib)) ?? setup);
  if (!differences.ok) return differences;
  const updates = await planUpdates(setup, differences.value);
  if (!updates.ok) return updates;
  return planChange(session, { change, cib, earlier }, updates.value);
}

async function planChange(
  session: Session,
  {
    change,
    cib,
    earlier,
  }: {
    readonly change: ChangeIdentity;
    readonly cib: XmlElement;
    readonly earlier: UpdateProgress | undefined;
  },
  updates: readonly SettingUpdate[],
): Promise<PlanOutcome> {
  const { shell, workload, given } = session;
  const name = change.subject;
  const edited = combinedEdit(updates.flatMap(({ edits }) => edits))(cib);
  if (!edited.ok) return edited;
  const status = await readCrmStatus(shell);
  if (!status.ok) return daemonFailure(status.fault);
  const { found } = status.value;
  const defaults = await planDefaults(session, found, change);
  const repair = await planRepair(session, name, updates);
  if (!repair.ok) return repair;
  const data = { options: textsOf(workload, given), previous: earlier?.previous };
  const trial = planTrial({ ...data, session, name, cib, found, updates });
  const preparation = [...repair.value.steps, ...defaults.steps];
  const steps = [...preparation, ...trial.steps].map((step) => ({ ...step, data }));
  if (steps.length === 0 && earlier === undefined) {
    shell.io.out(`${name} is up to date; nothing was changed.\n`);
    return ok(undefined);
  }
  const { errors } = await checkCluster(shell);
  if (errors.length > 0) return fail(errors);
  return ok({
    change,
    steps,
    ...(steps.length === 0 && { text: `Checking that ${name} works with its new settings.\n` }),
    summary: [
      `Update ${name}:`,
      ...preparation.map(({ title }) => title),
      ...updates.map(({ text }) => text),
    ],
    warnings: [repair.value, defaults, ...updates].flatMap(({ warnings = [] }) => warnings),
    recheck: () => findChangedSetup(shell, cib, name),
    finish: async () => {
      const tried = await trial.finish();
      const tuned = await defaults.finish?.();
      return tried.ok && tuned?.ok === false ? tuned : tried;
    },
  });
}

/** What a host lacks may be the very unit that the update replaces. */
async function planRepair(
  session: Session,
  name: string,
  updates: readonly SettingUpdate[],
): Promise<Outcome<HostRepair>> {
  const repair = await planHostRepair(session, name);
  return repair.ok || updates.length === 0
    ? repair
    : ok({ steps: [], warnings: asChangeFailure(repair.fault).errors });
}

async function findChangedSetup(
  shell: CrmShell,
  planned: XmlElement,
  name: string,
): Promise<string | undefined> {
  const current = await fetchCib(shell);
  if (!current.ok) return current.fault.message;
  const textOf = (cib: XmlElement): string | undefined =>
    setupNamed(cib, name)
      ?.resources.flatMap(({ id }) => findResourceElement(cib, id) ?? [])
      .map((each) => formatXml(each))
      .join('');
  return textOf(current.value.cib) === textOf(planned)
    ? undefined
    : `${name} has changed since the plan was made; run the command again`;
}

/** The options are in the record, because a check may contain a secret that the status must not show. */
function updateChange(recipe: string, name: string): ChangeIdentity {
  const { kind, subject, command } = recipeChange(recipe, name);
  return { kind: `${kind} --update`, subject, command: `${command} --update` };
}

async function planUpdates(
  { name, updatedFirst = [] }: FinishedSetup,
  differences: readonly SetupDifference[],
): Promise<Result<readonly SettingUpdate[], readonly string[]>> {
  const fixed = differences.filter(({ update }) => update === undefined);
  if (fixed.length > 0)
    return fail([
      `--update cannot change these settings of ${name}, so nothing was changed`,
      ...changeAdvice(name, fixed),
    ]);
  const rank = ({ key }: SetupDifference): number => [...updatedFirst, key].indexOf(key);
  const updates: SettingUpdate[] = [];
  for (const { update } of differences.toSorted((a, b) => rank(a) - rank(b))) {
    const planned = await update?.();
    if (planned?.ok === false) return planned;
    if (planned !== undefined) updates.push(planned.value);
  }
  return ok(updates);
}
