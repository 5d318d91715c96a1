/** Commits the new settings of a setup, and restores the previous ones if its service is not served with them. */
import { fail, ok } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { everyResourceElement, findResourceElement } from '@holdfast/crm-language';
import { type Cluster, isHotStandbySetup } from '@holdfast/status';
import type { SetupAnswers } from '@holdfast/bootstrap';
import type { ChangePlan, ChangeStep, Outcome } from '../change/plan.ts';
import { fetchCib } from '../core/cib/change.ts';
import type { CrmShell } from '../core/shell.ts';
import { readCrmStatus } from '../core/status.ts';
import { hostStep, type StepResult } from '../workloads/common/host-steps.ts';
import {
  type CibEdit,
  combinedEdit,
  commitEdits,
  expiringOverride,
  IN_PLACE,
  withoutOverride,
} from '../workloads/common/override.ts';
import { nodeWithRole } from '../workloads/common/readiness.ts';
import { runCrmCommands, stopAndWait } from '../workloads/common/resources.ts';
import type { SettingUpdate } from '../workloads/common/setting-updates.ts';
import { idOf, setupNamed } from '../workloads/common/setups.ts';
import type { Session } from './session.ts';
import { servedNeighbors } from './neighbors.ts';
import {
  changedObjects,
  objectChanges,
  type PreviousSettings,
  restoringEdit,
} from './previous-settings.ts';
import { isDisabled, membersOf, verifyTrial } from './verify-trial.ts';

/** The record of an update. */
export type UpdateProgress = {
  /** The texts of the options that were given. */
  readonly options: SetupAnswers;
  /** Is set before the commit. */
  readonly previous?: PreviousSettings | undefined;
};

type Trial = UpdateProgress & {
  readonly session: Session;
  readonly name: string;
  /** The configuration and the status before the change. */
  readonly cib: XmlElement;
  readonly found: Cluster;
  readonly updates: readonly SettingUpdate[];
};

/** The programs start again after this time, even if the command hangs. */
const STOP_MS = 10 * 60_000;

export function planTrial(trial: Trial): Required<Pick<ChangePlan, 'steps' | 'finish'>> {
  const { session, name, updates } = trial;
  const { shell } = session;
  let previous = previousSettings(trial);
  const commit: ChangeStep = {
    title: `change the settings of ${name}`,
    details: updates.map(({ text }) => text),
    impact: updates.flatMap(({ impact }) => impact ?? []).join(' ') || undefined,
    run: ({ save }) =>
      applyEdit(
        shell,
        name,
        combinedEdit(updates.flatMap(({ edits }) => edits)),
        async (before, after) => {
          const status = await readCrmStatus(shell);
          if (!status.ok) return fail(status.fault.message);
          const neighbors =
            previous.neighbors ??
            servedNeighbors(status.value, setupNamed(trial.cib, name)?.ids ?? []);
          // An interrupted run may already have committed a part of the change.
          const original = restoringEdit(previous)(before);
          if (!original.ok) return original;
          previous = { ...previous, neighbors, ...objectChanges(original.value, after) };
          return save({ options: trial.options, previous } satisfies UpdateProgress);
        },
      ),
  };
  const handovers = updates
    .flatMap(({ steps = [] }) => steps)
    .map((step) => hostStep(session, step));
  return {
    steps: updates.length === 0 ? [] : [...handovers, commit],
    finish: () => conclude(trial, previous),
  };
}

/** Continues those of an interrupted run. */
function previousSettings({ previous, updates, found, cib, name }: Trial): PreviousSettings {
  return {
    objects: previous?.objects ?? [],
    added: previous?.added,
    written: previous?.written,
    steps: [...(previous?.steps ?? []), ...updates.flatMap(({ steps = [] }) => steps)],
    needsRestart: previous?.needsRestart === true || restarts(updates),
    neighbors: previous?.neighbors,
    wasRunning: previous?.wasRunning ?? isRunning(found, membersOf(cib, name)),
  };
}

/** `keep` receives the configuration before and after the edit, before anything is committed. */
async function applyEdit(
  shell: CrmShell,
  name: string,
  edit: CibEdit,
  keep?: (before: XmlElement, after: XmlElement) => Promise<StepResult>,
): Promise<StepResult> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const before = withoutOverrides(name)(current.value.cib);
  const after = before.ok ? edit(before.value) : before;
  if (!before.ok) return before;
  if (!after.ok) return after;
  const kept = await keep?.(before.value, after.value);
  if (kept?.ok === false) return kept;
  const replaced = findReplacedProgram(before.value, after.value);
  const stopped = replaced === undefined ? ok(undefined) : await stopMember(shell, replaced);
  if (!stopped.ok) return stopped;
  const inPlace = await trialOverrides(shell, name, before.value, after.value);
  return commitEdits(shell, name, withoutOverrides(name), edit, ...inPlace);
}

/** A former hot standby is found on both nodes, and must keep running on the one that has its addresses. */
async function trialOverrides(
  shell: CrmShell,
  name: string,
  before: XmlElement,
  after: XmlElement,
): Promise<readonly CibEdit[]> {
  const [old, setup] = [before, after].map((cib) => setupNamed(cib, name));
  if (setup?.program === undefined) return [];
  const wasCloned = old !== undefined && isHotStandbySetup(old) && !isHotStandbySetup(setup);
  const meta = { ...IN_PLACE, ...(wasCloned && { 'multiple-active': 'stop_unexpected' }) };
  return [await expiringOverride(shell, setup.main?.id ?? name, meta)];
}

/** A change that was finished by hand would otherwise keep its service from failing over until the override expires. */
export async function endTrial(shell: CrmShell, name: string): Promise<StepResult> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const ended = withoutOverrides(name)(current.value.cib);
  return ended.ok && changedObjects(current.value.cib, ended.value).length === 0
    ? ok(undefined)
    : commitEdits(shell, name, withoutOverrides(name));
}

function withoutOverrides(name: string): CibEdit {
  return (cib) => combinedEdit((setupNamed(cib, name)?.ids ?? []).map(withoutOverride))(cib);
}

/**
 * Returns the first program that loses its ID. If it were still running, the cluster would stop the program under its
 * old ID after it had found it under the new one.
 */
export function findReplacedProgram(before: XmlElement, after: XmlElement): string | undefined {
  return everyResourceElement(before)
    .filter(({ attributes }) => attributes['type'] !== 'address')
    .filter(
      (each) =>
        findResourceElement(after, idOf(each))?.attributes['type'] !== each.attributes['type'],
    )
    .map(idOf)[0];
}

/** The later members of its group stop first. */
async function stopMember(shell: CrmShell, id: string): Promise<StepResult> {
  const stop = await expiringOverride(
    shell,
    id,
    { ...IN_PLACE, 'target-role': 'Stopped' },
    STOP_MS,
  );
  const held = await commitEdits(shell, id, stop);
  return held.ok ? stopAndWait(shell, [], [id]) : held;
}

async function conclude(trial: Trial, previous: PreviousSettings): Promise<Outcome<string>> {
  const { session, name } = trial;
  const { shell } = session;
  const served = await verifyTrial(shell, trial, previous);
  if (!served.ok && hasChanged(previous) && previous.wasRunning)
    return takeBack(trial, previous, served.fault);
  const released = await commitEdits(shell, name, withoutOverrides(name));
  if (!released.ok) return released;
  return served.ok
    ? ok(`${name} is up to date.`)
    : fail({
        errors: [
          served.fault,
          `${name} has the new settings, but is not being served; see crm explain ${name}`,
        ],
        isSettled: true,
      });
}

function hasChanged({ objects, added = [] }: PreviousSettings): boolean {
  return objects.length + added.length > 0;
}

async function takeBack(
  trial: Trial,
  previous: PreviousSettings,
  error: string,
): Promise<Outcome<string>> {
  const { session, name } = trial;
  const { shell } = session;
  shell.io.out(`${name} does not work with the new settings. Restoring the previous ones …\n`);
  const reverted = await applyEdit(shell, name, restoringEdit(previous));
  if (!reverted.ok) return fail([error, reverted.fault]);
  for (const step of previous.steps.toReversed()) {
    const undone = await hostStep(session, { ...step, commands: step.undo }).run();
    if (!undone.ok) return fail([error, undone.fault]);
  }
  const cleared = previous.needsRestart
    ? await runCrmCommands(
        shell,
        [name, ...(previous.neighbors ?? [])].map((id) => ['resource', 'cleanup', id]),
      )
    : reverted;
  const served = cleared.ok ? await confirmRestored(trial, previous) : cleared;
  const outcome = served.ok
    ? `the previous settings of ${name} were restored`
    : `${name} does not work with the previous settings either; see crm explain ${name}`;
  return fail({ errors: [error, outcome], isSettled: true });
}

/** Another administrator may have stopped the service during the trial. */
async function confirmRestored(trial: Trial, previous: PreviousSettings): Promise<Outcome> {
  const {
    session: { shell },
    name,
  } = trial;
  const status = await readCrmStatus(shell);
  if (!status.ok) return fail(status.fault.message);
  const { found } = status.value;
  const current = await fetchCib(shell);
  if (!current.ok || !isDisabled(found, [name, ...membersOf(current.value.cib, name)]))
    return conclude(trial, { ...previous, objects: [], added: [] });
  shell.io.out(`${name} was stopped by another command, and stays stopped.\n`);
  return endTrial(shell, name);
}

/** A program that is appended to a list has no impact, but must start. */
function restarts(updates: readonly SettingUpdate[]): boolean {
  return updates.some(({ impact, steps }) => impact !== undefined || steps !== undefined);
}

function isRunning(found: Cluster, ids: readonly string[]): boolean {
  return ids.every((id) => nodeWithRole(found, id, 'Started') !== undefined);
}
