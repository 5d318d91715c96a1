/** `crm volume resolve`: keeps one node's data. The other node's data is backed up, discarded and resynchronized. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, ok, type Result } from '@holdfast/base';
import {
  describeDrbdFailure,
  type DrbdBackup,
  type DrbdCopy,
  type DrbdHost,
  type DrbdRecovery,
  drbdUnsyncedBytes,
  isDrbdConnected,
  planDrbdRecovery,
  readDrbdCopies,
  readDrbdStatus,
} from '@holdfast/drbd';
import {
  askConfirmation,
  type CrmShell,
  printShellInfo,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { askVolumeCopies, drbdHostOf, onVolumeNode } from '../../workloads/volume/copies.ts';
import { copyVolume, planVolumeCopy } from './backup.ts';
import { describeVolumeCopy, formatVolumeBytes } from '../../workloads/volume/text.ts';

export type ResolveRequest = {
  readonly resource: string;
  readonly keep: string;
  readonly isAgreed: boolean;
  readonly keepsCopy: boolean;
  /** Directory for the backup on the node whose data is discarded, or undefined for the default. */
  readonly directory: string | undefined;
};

const COPY_MS_MAX = 24 * 60 * 60_000;
const CONNECT_MS = 60_000;
const POLL_MS = 1000;

export async function resolveSplitBrain(
  shell: CrmShell,
  request: ResolveRequest,
): Promise<ShellExitCode> {
  const asked = await askVolumeCopies(shell, request.resource);
  if (!asked.ok) return reportShellError(shell, asked.fault);
  for (const fault of asked.value.faults) reportShellError(shell, fault);
  if (asked.value.copies.length === 0) return SHELL_EXIT_FAILED;
  const plan = planDrbdRecovery(asked.value.copies, request.keep);
  if (!plan.ok) return reportShellError(shell, plan.fault);
  const { kept, dropped } = plan.value;
  const lost = formatVolumeBytes(drbdUnsyncedBytes(dropped));
  shell.io.out(`${describeVolumeCopy(kept)}${describeVolumeCopy(dropped)}`);
  shell.io.out(
    `The data on ${kept.node} will be kept. Changes made only on ${dropped.node} will be discarded: up to ${lost}.\n`,
  );

  const copy = request.keepsCopy
    ? await planCopy(shell, dropped, request.directory)
    : ok(undefined);
  if (!copy.ok) return reportShellError(shell, copy.fault, SHELL_EXIT_UNSAFE);
  const where =
    copy.value === undefined
      ? 'No backup copy will be made.'
      : `A backup copy of that node's disk will be saved there in ${copy.value.directory}.`;
  const question = `${where} Discard the data on ${dropped.node}?`;
  if (!request.isAgreed && !(await askConfirmation(shell, question))) {
    const text = 'nothing was discarded; use --yes to run without confirmation';
    return reportShellError(shell, text, SHELL_EXIT_UNSAFE);
  }
  return carryOut(shell, plan.value, copy.value);
}

function planCopy(
  shell: CrmShell,
  dropped: DrbdCopy,
  directory: string | undefined,
): Promise<Result<DrbdBackup, string>> {
  const { node, resource } = dropped;
  const place = { directory, nowMs: shell.io.now() };
  return onVolumeNode(shell, node, (access) => planVolumeCopy(drbdHostOf(access), resource, place));
}

async function carryOut(
  shell: CrmShell,
  recovery: DrbdRecovery,
  copy: DrbdBackup | undefined,
): Promise<ShellExitCode> {
  const { kept, dropped } = recovery;
  const replaced = await onVolumeNode(shell, dropped.node, async (access) => {
    if (copy !== undefined) {
      printShellInfo(shell, `copying ${formatVolumeBytes(copy.bytes)} on ${dropped.node}`);
      const copied = await copyVolume(drbdHostOf(access, COPY_MS_MAX), copy);
      if (!copied.ok) return fail(`${copied.fault}; nothing was discarded`);
    }
    return discardData(drbdHostOf(access), recovery);
  });
  if (!replaced.ok) return reportShellError(shell, replaced.fault);
  const connected = await onVolumeNode(shell, kept.node, (access) =>
    connectKept(drbdHostOf(access), kept),
  );
  for (const file of copy?.files ?? []) shell.io.out(`Copy: ${dropped.node}:${file.path}\n`);
  if (!connected.ok) return reportShellError(shell, connected.fault);
  shell.io.out(`${dropped.node} is resynchronizing from ${kept.node}.\n`);
  return SHELL_EXIT_OK;
}

/**
 * Discards the node's data after checking its state again. If the node has been promoted since the first query, it may
 * hold data that was not backed up and that the user has not agreed to discard.
 */
async function discardData(
  host: DrbdHost,
  { kept, dropped }: DrbdRecovery,
): Promise<Result<void, string>> {
  const { name } = dropped.resource;
  const now = await readDrbdCopies(host, dropped.node);
  if (!now.ok) return now;
  const own = now.value.filter(({ resource }) => resource.name === name);
  const plan = planDrbdRecovery([kept, ...own], kept.node);
  if (!plan.ok) return fail(`${plan.fault}; nothing was discarded`);
  if (hasWrittenSince(dropped, plan.value.dropped))
    return fail(
      `${name} was written to in the meantime; nothing was discarded. Run the command again`,
    );
  const isWaiting = plan.value.dropped.status?.peers.some(
    ({ connection }) => connection !== 'StandAlone',
  );
  const commands = [
    ...(isWaiting === true ? [['drbdadm', 'disconnect', name]] : []),
    ['drbdadm', 'connect', '--discard-my-data', name],
  ];
  return runAll(host, commands);
}

function hasWrittenSince(before: DrbdCopy, now: DrbdCopy): boolean {
  const [last, lastNow] = [before, now].map(({ aloneTimes }) => aloneTimes.at(-1)?.to);
  return last !== lastNow || drbdUnsyncedBytes(before) !== drbdUnsyncedBytes(now);
}

async function connectKept(host: DrbdHost, { resource }: DrbdCopy): Promise<Result<void, string>> {
  const end = performance.now() + CONNECT_MS;
  for (let isAsked = false; ;) {
    const status = await readDrbdStatus(host, resource);
    if (!status.ok) return status;
    if (status.value === undefined) return fail(`${resource.name} is no longer up`);
    if (isDrbdConnected(status.value)) return ok(undefined);
    const isAlone = status.value.peers.some(({ connection }) => connection === 'StandAlone');
    if (isAlone && !isAsked) {
      const done = await runAll(host, [['drbdadm', 'connect', resource.name]]);
      if (!done.ok) return done;
      isAsked = true;
    } else if (performance.now() >= end)
      return fail('the copies did not connect within a minute; see crm volume status');
    else await sleep(POLL_MS);
  }
}

async function runAll(
  host: DrbdHost,
  commands: readonly (readonly string[])[],
): Promise<Result<void, string>> {
  for (const command of commands) {
    const end = await host.run(command);
    if (end.code !== 0) return fail(describeDrbdFailure(command, end));
  }
  return ok(undefined);
}
