/** Implements `crm cluster changes`. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  type ChangeRecord,
  runningChangeText,
  unfinishedChangeChoices,
} from '@holdfast/crm-status';
import { withChangeReport } from '../core/change-report.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../core/shell.ts';
import { notifyDaemons } from './daemons.ts';
import { findRunningChange, withChangeLock } from './lock.ts';
import { type NodePair, withPairOfHosts } from './nodes.ts';
import { healChangeRecords, openRecordWriter, readChangeRecords } from './records.ts';

export function listChanges(shell: CrmShell, json: boolean): Promise<ShellExitCode> {
  return withPairOfHosts(shell, async (nodes) => {
    const stored = await readChangeRecords(nodes);
    if (!stored.ok) return reportShellError(shell, stored.fault);
    const changes = [];
    for (const record of stored.value.records)
      changes.push({ record, isRunning: (await findRunningChange(nodes, [record])) !== undefined });
    const text = json
      ? JSON.stringify({ changes: changes.map(changeFields) }, undefined, 2)
      : changes.map(describeChange).join('\n') || 'No change is running or unfinished.';
    shell.io.out(`${text}\n`);
    return SHELL_EXIT_OK;
  });
}

type Listed = { readonly record: ChangeRecord; readonly isRunning: boolean };

function changeFields({ record, isRunning }: Listed): Readonly<Record<string, unknown>> {
  const { kind, subject, command, undoCommand = null, startedAtMs, step, owner } = record;
  const state = isRunning ? 'running' : 'unfinished';
  const runner = isRunning && owner !== null ? { node: owner.node, pid: owner.pid } : null;
  return { kind, subject, state, command, undoCommand, startedAtMs, step, owner: runner };
}

function describeChange({ record, isRunning }: Listed): string {
  const { kind, subject, step, owner, consequence } = record;
  return [
    isRunning && owner !== null
      ? runningChangeText(record, owner)
      : `crm ${kind} for ${subject} is ${isRunning ? 'running' : 'unfinished'}`,
    ...(step === null ? [] : [`step ${step.number} of ${step.count}: ${step.title}`]),
    ...(isRunning ? [] : [consequence ?? [], unfinishedChangeChoices(record)].flat()),
  ].join('\n  ');
}

/** `undo` removes the temporary settings that the changes have left in the configuration. */
export function discardChanges(
  outer: CrmShell,
  subject: string,
  json: boolean,
  undo: (shell: CrmShell, subject: string) => Promise<Result<unknown, string>>,
): Promise<ShellExitCode> {
  return withChangeReport(outer, { json, dryRun: false }, (shell, report) =>
    withPairOfHosts(shell, async (nodes) => {
      const done = await discardRecords(shell, nodes, { subject });
      if (!done.ok) return reportShellError(shell, done.fault);
      report.changed();
      for (const { kind } of done.value)
        shell.io.out(`The record of crm ${kind} for ${subject} was discarded.\n`);
      const undone = await undo(shell, subject);
      return undone.ok ? SHELL_EXIT_OK : reportShellError(shell, undone.fault);
    }),
  );
}

type Selection = { readonly subject: string; readonly kind?: string };

/** Returns the records that were removed. */
export async function discardRecords(
  shell: CrmShell,
  nodes: NodePair,
  selection: Selection,
): Promise<Result<readonly ChangeRecord[], string>> {
  const holder = { kind: 'cluster changes', subject: selection.subject };
  const locked = await withChangeLock({ shell, nodes }, holder, () => discard(nodes, selection));
  await notifyDaemons(shell);
  return locked.ok ? locked.value : locked;
}

async function discard(
  nodes: NodePair,
  { subject, kind }: Selection,
): Promise<Result<readonly ChangeRecord[], string>> {
  const stored = await readChangeRecords(nodes);
  if (!stored.ok) return stored;
  const records = stored.value.records.filter(
    (each) => each.subject === subject && each.kind === (kind ?? each.kind),
  );
  const healed = stored.value.isDivergent ? await healChangeRecords(nodes) : stored;
  if (!healed.ok) return healed;
  if (records.length === 0)
    return fail(`no change of ${subject} is unfinished; see crm cluster changes`);
  const running = await findRunningChange(nodes, records);
  if (running !== undefined) return fail(running.error);
  const write = openRecordWriter(nodes, stored.value);
  for (const record of records) {
    const removed = await write(record, undefined);
    if (!removed.ok) return removed;
  }
  return ok(records);
}
