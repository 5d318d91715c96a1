/** Adds the resources of a recipe to the cluster configuration, and removes them in a rollback. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import {
  DATA_RECORD_WARNING,
  everyElement,
  fencedCloneId,
  findCibDataRecords,
  type XmlElement,
} from '@holdfast/cib';
import { findCrmObject } from '@holdfast/crm-language';
import { readClusterFromXml } from '@holdfast/crm-status';
import type { Cluster } from '@holdfast/status';
import { fetchCib } from '../../core/cib/change.ts';
import { closeShell, type CrmShell, openShell, SHELL_EXIT_OK } from '../../core/shell.ts';
import { type CibEdit, commitEdits, expiringOverride, IN_PLACE } from './override.ts';
import { changeDraft, putObjectInDraft } from '../../core/draft/objects.ts';
import { commitDraft, withDraft } from '../../core/draft/draft.ts';
import { readCrmStatus } from '../../core/status.ts';
import { type CrmObject, objectId, primitiveIds, topResourceIds } from './objects.ts';
import type { RecipePlan } from './plan.ts';
import { followProgress, type Progress } from '../../change/progress.ts';
import type { ChangeStep } from '../../change/plan.ts';

const STOP_STALL_MS = 10 * 60_000;

/** Commits the objects. If an earlier attempt has already done so, clears their failures so that they start again. */
export async function addResources(
  shell: CrmShell,
  objects: readonly CrmObject[],
  trialGroup?: string,
): Promise<Result<unknown, string>> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const existing = existingIds(current.value.cib, objects);
  const trial = trialGroup === undefined ? ok : await expiringOverride(shell, trialGroup, IN_PLACE);
  if (existing.length === objects.length) return cleanUp(shell, current.value.cib, objects, trial);
  const code = await withInnerShell(shell, (inner) =>
    withDraft(inner, async (draft) => {
      for (const object of objects.filter((each) => !existing.includes(objectId(each)))) {
        const added = await putObjectInDraft(inner, draft, object);
        if (added !== SHELL_EXIT_OK) return added;
      }
      const tried = await changeDraft(inner, trial);
      return tried === SHELL_EXIT_OK ? commitDraft(inner, false) : tried;
    }),
  );
  return code === SHELL_EXIT_OK ? ok(undefined) : fail('the configuration was rejected');
}

/** Stops the resources, and deletes the objects together with all constraints that refer to them. */
export async function removeResources(
  shell: CrmShell,
  { goal }: RecipePlan,
  objects: readonly CrmObject[],
  findObstacle: (cluster: Cluster) => string | undefined,
): Promise<Result<unknown, string>> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const ids = existingIds(current.value.cib, objects);
  if (ids.length === 0) {
    // The resources may have been deleted by hand after a failover.
    const stale = findObstacle(readClusterFromXml(current.value.cib, shell.io.now()));
    return stale === undefined ? ok(undefined) : fail(stale);
  }
  const existing = objects.filter((each) => ids.includes(objectId(each)));
  const stopped = await stopResources(shell, existing, findObstacle);
  if (!stopped.ok) return stopped;
  const commands = [
    ...topResourceIds(existing).map((id) => ['resource', 'cleanup', id]),
    ['configure', 'delete', ...ids.toReversed()],
  ];
  const removed = await runCrmCommands(shell, commands);
  const hasData = goal !== undefined && primitiveIds(objects).includes(goal.replicated);
  return removed.ok && hasData ? removeRecords(shell, [goal.replicated, goal.clone]) : removed;
}

async function stopResources(
  shell: CrmShell,
  objects: readonly CrmObject[],
  findObstacle: (cluster: Cluster) => string | undefined,
): Promise<Result<unknown, string>> {
  const before = await readCrmStatus(shell);
  if (!before.ok) return fail(before.fault.message);
  const stale = findObstacle(before.value.found);
  if (stale !== undefined) return fail(stale);
  const stopped = await stopAndWait(shell, topResourceIds(objects), primitiveIds(objects));
  if (!stopped.ok) return stopped;
  const error = findObstacle(stopped.value);
  return error === undefined ? ok(undefined) : fail(error);
}

/** Stops the resources, and returns the status when none of the primitives `ids` is active. */
export async function stopAndWait(
  shell: CrmShell,
  resources: readonly string[],
  ids: readonly string[],
): Promise<Result<Cluster, string>> {
  const requested = await runCrmCommands(
    shell,
    resources.map((id) => ['resource', 'stop', id]),
  );
  if (!requested.ok) return requested;
  return followProgress(shell, STOP_STALL_MS, async (): Promise<Progress<Cluster>> => {
    const status = await readCrmStatus(shell);
    if (!status.ok) return { kind: 'failed', error: status.fault.message };
    const { found, cluster } = status.value;
    const active = found.nodes
      .flatMap(({ running }) => running.map(({ xmlId }) => xmlId))
      .find((id) => ids.includes(id));
    if (active !== undefined || cluster.controller !== 'idle')
      return {
        kind: 'pending',
        text: `waiting for ${active ?? (resources.join(', ') || 'the resources')} to stop`,
      };
    return { kind: 'done', value: found };
  });
}

/** Deletes the data records of the resources, which would mislead a later setup. */
export async function removeRecords(
  shell: CrmShell,
  ids: readonly string[],
): Promise<Result<unknown, string>> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const commands = findCibDataRecords(current.value.cib).flatMap((record) => {
    if (record.kind === 'constraint')
      return ids.includes(fencedCloneId(record.element))
        ? [['configure', 'delete', record.label]]
        : [];
    const node = record.node?.attributes['uname'] ?? '';
    const isOwn = ids.some((id) => record.name.replace(/-\w+$/, '') === `postgres-${id}`);
    return isOwn ? [['node', 'attribute', node, 'delete', record.name]] : [];
  });
  return runCrmCommands(shell, commands);
}

/** An interrupted rollback or the administrator may have stopped the resources. A start ends a trial, so it comes first. */
async function cleanUp(
  shell: CrmShell,
  cib: XmlElement,
  objects: readonly CrmObject[],
  trial: CibEdit,
): Promise<Result<unknown, string>> {
  const top = topResourceIds(objects);
  const started = await runCrmCommands(
    shell,
    top.filter((id) => hasTargetRole(cib, id)).map((id) => ['resource', 'start', id]),
  );
  const tried = started.ok ? await commitEdits(shell, top.join(', '), trial) : started;
  return tried.ok
    ? runCrmCommands(
        shell,
        primitiveIds(objects).map((id) => ['resource', 'cleanup', id]),
      )
    : tried;
}

function hasTargetRole(cib: XmlElement, id: string): boolean {
  const resource = findCrmObject(cib, id);
  const elements = resource === undefined ? [] : [...everyElement(resource)];
  return elements.some(({ attributes }) => attributes['name'] === 'target-role');
}

function existingIds(cib: XmlElement, objects: readonly CrmObject[]): readonly string[] {
  return objects.map(objectId).filter((id) => findCrmObject(cib, id) !== undefined);
}

export function crmCommandsStep(
  shell: CrmShell,
  title: string,
  commands: readonly (readonly string[])[],
): ChangeStep {
  const details = commands.map((words) => shellLine('crm', ...words));
  return { title, details, run: () => runCrmCommands(shell, commands) };
}

export async function runCrmCommands(
  shell: CrmShell,
  commands: readonly (readonly string[])[],
): Promise<Result<unknown, string>> {
  for (const command of commands) {
    const code = await withInnerShell(shell, async (inner) => shell.runCommandIn?.(inner, command));
    if (code !== SHELL_EXIT_OK) return fail(`crm ${command.join(' ')} failed`);
  }
  return ok(undefined);
}

/** Runs `act` in a shell that has its own draft, prints only errors, and does not prompt again. */
async function withInnerShell<Value>(
  shell: CrmShell,
  act: (inner: CrmShell) => Promise<Value>,
): Promise<Value> {
  // The user has confirmed a plan, which describes what happens to the data.
  const err = (text: string): void => {
    if (!text.includes(DATA_RECORD_WARNING) && !text.startsWith('INFO: ')) shell.io.err(text);
  };
  const io = { ...shell.io, out: () => undefined, err, confirm: undefined };
  const inner = openShell(io, { ...shell.options, isForced: false, isJson: false });
  inner.typed = shell.typed;
  inner.isPlanConfirmed = true;
  try {
    return await act(inner);
  } finally {
    closeShell(inner);
  }
}
