/** Runs the steps of a setup and records each completed step. */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { ok, type Result } from '@holdfast/base';
import {
  completedSetupStep,
  type CompletedSetupStep,
  planSetupStepUndo,
  type SetupRecord,
  type SetupStep,
} from '@holdfast/bootstrap';
import { writeHostFile } from '../../../host/replace-file.ts';
import { setDaemonAtBoot, startDaemonOfHost } from '../../../host/service.ts';
import { type CrmShell, printShellWarning } from '../../../core/shell.ts';
import { writeSetupRecord } from './record.ts';
import { setFileAside, SETUP_STATE_MODE, takeBackSetupStep } from './rollback.ts';

/** The same key size as `holdfast keygen`. */
const KEY_BYTES = 256;

/** Returns the files that the setup would replace and that it did not write itself. */
export function foreignSetupFiles(
  { options: { root } }: CrmShell,
  steps: readonly SetupStep[],
  record: SetupRecord | undefined,
): readonly string[] {
  return steps.flatMap((step) => {
    if (!('path' in step) || completedSetupStep(record?.completed ?? [], step) !== undefined)
      return [];
    const path = join(root, step.path);
    const isThere =
      step.kind === 'empty-folder' ? existsSync(join(path, 'cib.xml')) : existsSync(path);
    return isThere ? [path] : [];
  });
}

/**
 * Runs the steps and records each one as soon as it completes, so that a repeated setup does not redo it. If the
 * setup is repeated with different answers, a daemon that was started with the old files is restarted.
 */
export async function carryOutSetup(
  shell: CrmShell,
  steps: readonly SetupStep[],
  begun: SetupRecord,
): Promise<Result<SetupRecord, string>> {
  const cleared = await takeBackUnwanted(shell, steps, begun);
  if (!cleared.ok) return cleared;
  let record = cleared.value;
  for (const step of steps) {
    const before = completedSetupStep(record.completed, step);
    if (step.kind === 'file' && !isFileAsWanted(shell, step, before))
      record = await withoutStart(shell, record);
    const done = await carryOutStep(shell, step, { before, node: record.node });
    if (!done.ok) return done;
    if (before !== undefined) continue;
    record = await recordStep(shell, record, done.value);
  }
  return ok(record);
}

/**
 * Rolls back completed steps that are no longer wanted, such as a watchdog that the newly chosen fencing method does
 * not need.
 */
async function takeBackUnwanted(
  shell: CrmShell,
  steps: readonly SetupStep[],
  begun: SetupRecord,
): Promise<Result<SetupRecord, string>> {
  const unwanted = begun.completed.filter(
    (done) => !steps.some((step) => completedSetupStep([done], step) !== undefined),
  );
  let record = unwanted.length === 0 ? begun : await withoutStart(shell, begun);
  for (const done of unwanted.toReversed()) {
    for (const undo of planSetupStepUndo(done)) {
      const undone = await takeBackSetupStep(shell, undo);
      if (!undone.ok) return undone;
    }
    record = { ...record, completed: record.completed.filter((each) => each !== done) };
    await writeSetupRecord(shell, record);
  }
  return ok(record);
}

function isFileAsWanted(
  { options: { root } }: CrmShell,
  { path, content }: SetupStep & { readonly kind: 'file' },
  before: CompletedSetupStep | undefined,
): boolean {
  const place = join(root, path);
  if (before === undefined || !existsSync(place)) return false;
  return content === undefined || readFileSync(place).equals(Buffer.from(content));
}

/**
 * Removes the start step from the record. This is done before a file is changed, so that a later attempt can also tell
 * that the daemon is running with the old file.
 */
async function withoutStart(shell: CrmShell, before: SetupRecord): Promise<SetupRecord> {
  const completed = before.completed.filter(({ kind }) => kind !== 'start');
  if (completed.length === before.completed.length) return before;
  const record = { ...before, completed };
  await writeSetupRecord(shell, record);
  return record;
}

/** Stops the daemon that an interrupted setup started. If the node is in a cluster, it leaves cleanly. */
export async function stopInterruptedSetup(
  shell: CrmShell,
  begun: SetupRecord,
): Promise<Result<SetupRecord, string>> {
  const stopped = await takeBackSetupStep(shell, { kind: 'stop' });
  return stopped.ok ? ok(await withoutStart(shell, begun)) : stopped;
}

/**
 * Records a completed step. If recording fails, the step is rolled back immediately, because an unrecorded step would
 * never be rolled back later.
 */
async function recordStep(
  shell: CrmShell,
  before: SetupRecord,
  step: CompletedSetupStep,
): Promise<SetupRecord> {
  const record = { ...before, completed: [...before.completed, step] };
  try {
    await writeSetupRecord(shell, record);
  } catch (cause) {
    for (const undo of planSetupStepUndo(step)) await takeBackSetupStep(shell, undo);
    throw cause;
  }
  return record;
}

type StepContext = { readonly before: CompletedSetupStep | undefined; readonly node: string };

async function carryOutStep(
  shell: CrmShell,
  step: SetupStep,
  { before, node }: StepContext,
): Promise<Result<CompletedSetupStep, string>> {
  const { root } = shell.options;
  switch (step.kind) {
    case 'empty-folder':
      return ok(before ?? (await emptyDirectory(shell, step.path)));
    case 'file':
      return ok(await writeSetupFile(shell, step, before));
    case 'boot': {
      const done = await setDaemonAtBoot(root, true);
      if (!done.ok) printShellWarning(shell, done.fault);
      return ok({ kind: 'boot' });
    }
    case 'start': {
      // If the daemon is running but its start is not recorded, it has loaded outdated files.
      const stopped =
        before === undefined ? await takeBackSetupStep(shell, { kind: 'stop' }) : ok('');
      if (!stopped.ok) return stopped;
      const started = await startDaemonOfHost(shell, root === '/' ? undefined : node);
      return started.ok ? ok({ kind: 'start' }) : started;
    }
  }
}

async function emptyDirectory(shell: CrmShell, path: string): Promise<CompletedSetupStep> {
  const place = join(shell.options.root, path);
  const kept = existsSync(join(place, 'cib.xml'))
    ? { keptAs: await setFileAside(shell, path) }
    : {};
  await mkdir(place, { recursive: true, mode: SETUP_STATE_MODE });
  return { kind: 'empty-folder', path, ...kept };
}

async function writeSetupFile(
  shell: CrmShell,
  { path, mode, content }: SetupStep & { readonly kind: 'file' },
  before: CompletedSetupStep | undefined,
): Promise<CompletedSetupStep> {
  const place = join(shell.options.root, path);
  const isThere = existsSync(place);
  // Keep a key that was already generated, because another host may have a copy.
  if (before !== undefined && content === undefined && isThere) return before;
  const kept = before === undefined && isThere ? { keptAs: await setFileAside(shell, path) } : {};
  try {
    await writeHostFile(place, content ?? randomBytes(KEY_BYTES), { mode });
  } catch (cause) {
    if (kept.keptAs !== undefined) await rename(join(shell.options.root, kept.keptAs), place);
    throw cause;
  }
  return { kind: 'file', path, ...kept };
}
