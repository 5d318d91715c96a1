/** Commits the new settings of a setup, and restores the previous ones if its service is not served with them. */
import { fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { everyResourceElement, findResourceElement } from '@holdfast/crm-language';
import { awaitIdleCluster } from '@holdfast/pacemaker-tools';
import {
  type Cluster,
  everyResourcePart,
  isHotStandbySetup,
  resourceStatusTargetRole,
} from '@holdfast/status';
import type { SetupAnswers } from '@holdfast/bootstrap';
import type { ChangePlan, ChangeStep, Outcome } from '../change/plan.ts';
import { fetchCib } from '../core/cib/change.ts';
import type { CrmShell } from '../core/shell.ts';
import { readCrmStatus } from '../core/status.ts';
import { runToolStepsFromShell } from '../core/tool-steps.ts';
import { hostStep, type StepResult } from '../workloads/common/host-steps.ts';
import {
  type CibEdit,
  combinedEdit,
  commitEdits,
  expiringOverride,
  IN_PLACE,
  withoutOverride,
} from '../workloads/common/override.ts';
import { failureKeys, nodeWithRole, waitUntilServed } from '../workloads/common/readiness.ts';
import { runCrmCommands, stopAndWait } from '../workloads/common/resources.ts';
import { metaOf } from '../workloads/common/setting.ts';
import type { SettingUpdate } from '../workloads/common/setting-updates.ts';
import { idOf, setupNamed } from '../workloads/common/setups.ts';
import type { Session } from './session.ts';
import { servedNeighbors } from './neighbors.ts';
import {
  addedObjectIds,
  changedObjects,
  type PreviousSettings,
  restoringEdit,
} from './previous-settings.ts';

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

/** While the cluster is busy, failures are looked for at this interval. */
const IDLE_WAIT_MS = 2000;
/** The time for a new check to pass if nothing is restarted. */
const CHECK_MS = 30_000;
/** A service that worked before, and keeps answering with an error, is not just slow to start. */
const ERROR_MS = 60_000;
/** If the command is interrupted, the programs start again after this time. */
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
        async (objects, added) => {
          const status = await readCrmStatus(shell);
          if (!status.ok) return fail(status.fault.message);
          const neighbors =
            previous.neighbors ??
            servedNeighbors(status.value, setupNamed(trial.cib, name)?.ids ?? []);
          const known = previous.objects.map(idOf);
          previous = {
            ...{ ...previous, neighbors, objects: [...previous.objects, ...objects] },
            added: [...(previous.added ?? []), ...added.filter((id) => !known.includes(id))],
          };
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
    steps: [...(previous?.steps ?? []), ...updates.flatMap(({ steps = [] }) => steps)],
    needsRestart: previous?.needsRestart === true || restarts(updates),
    neighbors: previous?.neighbors,
    wasRunning: previous?.wasRunning ?? isRunning(found, membersOf(cib, name)),
  };
}

/** `keep` receives the objects that are about to change, and the IDs of the new ones. */
async function applyEdit(
  shell: CrmShell,
  name: string,
  edit: CibEdit,
  keep?: (objects: readonly XmlElement[], added: readonly string[]) => Promise<StepResult>,
): Promise<StepResult> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const before = withoutOverrides(name)(current.value.cib);
  const after = before.ok ? edit(before.value) : before;
  if (!before.ok) return before;
  if (!after.ok) return after;
  const kept = await keep?.(
    changedObjects(before.value, after.value),
    addedObjectIds(before.value, after.value),
  );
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
  const served = await verify(trial, previous);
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
  const reverted = await applyEdit(shell, name, restoringEdit(previous.objects, previous.added));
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
  const served = cleared.ok
    ? await conclude(trial, { ...previous, objects: [], added: [] })
    : cleared;
  const outcome = served.ok
    ? `the previous settings of ${name} were restored`
    : `${name} does not work with the previous settings either; see crm explain ${name}`;
  return fail({ errors: [error, outcome], isSettled: true });
}

/** A program that is appended to a list has no impact, but must start. */
function restarts(updates: readonly SettingUpdate[]): boolean {
  return updates.some(({ impact, steps }) => impact !== undefined || steps !== undefined);
}

/** Returns the primitives that the active node must have started. */
function membersOf(cib: XmlElement, name: string): readonly string[] {
  const setup = setupNamed(cib, name);
  return (setup?.resources ?? [])
    .map((each) => (each.kind === 'clone' && setup && isHotStandbySetup(setup) ? each.child : each))
    .flatMap((each) => (each.kind === 'group' ? each.members : each))
    .filter(({ kind }) => kind === 'primitive')
    .map(({ id }) => id);
}

function isRunning(found: Cluster, ids: readonly string[]): boolean {
  return ids.every((id) => nodeWithRole(found, id, 'Started') !== undefined);
}

/** A service that an administrator has stopped is not tried. */
async function verify(
  { session: { shell }, name, found }: Trial,
  { needsRestart, neighbors = [] }: PreviousSettings,
): Promise<Result<unknown, string>> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const dependents = membersOf(current.value.cib, name);
  const isDisabled = everyResourcePart(found.resources).some(
    (each) =>
      [name, ...dependents].includes(each.xmlId) && resourceStatusTargetRole(each) === 'Stopped',
  );
  if (isDisabled) return ok(undefined);
  const checkOf = (id: string): string | undefined =>
    everyResourcePart(found.resources)
      .find(({ xmlId }) => xmlId === id)
      ?.meta.get('service-check');
  const limits = {
    knownFailures: failureKeys(found),
    newChecks: dependents.filter(
      (id) => metaOf(current.value.cib, id, 'service-check') !== checkOf(id),
    ),
    ...(needsRestart ? { errorMs: ERROR_MS } : { stallMs: CHECK_MS }),
  };
  const goal = { dependents: [...dependents, ...(needsRestart ? neighbors : [])] };
  return confirmServed(shell, () => waitUntilServed(shell, goal, limits));
}

/** Repeats `wait` once the DC has acted on the commit. Until then, another node reports the old state as idle. */
async function confirmServed(
  shell: CrmShell,
  wait: () => Promise<StepResult>,
): Promise<StepResult> {
  for (let waitedMs = 0; waitedMs < CHECK_MS; waitedMs += IDLE_WAIT_MS) {
    const served = await wait();
    if (!served.ok) return served;
    const now = shell.io.now();
    const idle = await runToolStepsFromShell(shell, awaitIdleCluster(now, now + IDLE_WAIT_MS));
    if (!idle.ok) return fail(idle.fault.message);
    if (idle.value === 'idle') break;
  }
  return wait();
}
