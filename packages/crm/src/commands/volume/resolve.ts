/**
 * Plans `crm volume resolve`, which keeps one node's data. The other node's data is backed up, discarded and
 * resynchronized. The cluster may have any size, and a split brain is a finding until it is resolved.
 */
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
import { type CrmShell, reportShellError, SHELL_EXIT_UNSAFE } from '../../core/shell.ts';
import { askVolumeCopies, drbdHostOf, onVolumeNode } from '../../workloads/volume/copies.ts';
import { copyVolume, planVolumeCopy } from './backup.ts';
import { describeVolumeCopy, formatVolumeBytes } from '../../workloads/volume/text.ts';
import type { ChangeStep, PlanOutcome } from '../../change/plan.ts';
import { volumeChange } from '../../workloads/volume/maintenance/steps.ts';

export type ResolveRequest = {
  readonly resource: string;
  readonly keep: string;
  readonly keepsCopy: boolean;
  /** Directory for the backup on the node whose data is discarded, or undefined for the default. */
  readonly directory: string | undefined;
};

const COPY_MS_MAX = 24 * 60 * 60_000;
const CONNECT_MS = 60_000;
const POLL_MS = 1000;

export async function planResolution(
  shell: CrmShell,
  request: ResolveRequest,
): Promise<PlanOutcome> {
  const asked = await askVolumeCopies(shell, request.resource);
  if (!asked.ok) return asked;
  for (const fault of asked.value.faults) reportShellError(shell, fault);
  if (asked.value.copies.length === 0) return fail([]);
  const plan = planDrbdRecovery(asked.value.copies, request.keep);
  if (!plan.ok) return plan;
  const { kept, dropped } = plan.value;
  const lost = formatVolumeBytes(drbdUnsyncedBytes(dropped));
  shell.io.out(`${describeVolumeCopy(kept)}${describeVolumeCopy(dropped)}`);
  shell.io.out(
    `The data on ${kept.node} will be kept. Changes made only on ${dropped.node} will be discarded: up to ${lost}.\n`,
  );

  const copy = request.keepsCopy
    ? await planCopy(shell, dropped, request.directory)
    : ok(undefined);
  if (!copy.ok) return fail({ errors: [copy.fault], code: SHELL_EXIT_UNSAFE });
  const where =
    copy.value === undefined
      ? 'No backup copy will be made.'
      : `A backup copy of that node's disk will be saved there in ${copy.value.directory}.`;
  const { name } = kept.resource;
  return ok({
    change: volumeChange('resolve', name, ['--keep', kept.node]),
    steps: [
      ...(copy.value === undefined ? [] : [copyStep(shell, dropped.node, copy.value)]),
      {
        title: `${dropped.node}: discard the changes to ${name}`,
        details: [`drbdadm connect --discard-my-data ${name}`],
        impact: `DISCARD up to ${lost} of changes on ${dropped.node}.`,
        run: () =>
          onVolumeNode(shell, dropped.node, (access) =>
            discardData(drbdHostOf(access), plan.value),
          ),
      },
      {
        title: `${kept.node}: connect the copies`,
        details: [],
        run: () =>
          onVolumeNode(shell, kept.node, (access) => connectKept(drbdHostOf(access), kept)),
      },
    ],
    question: `${where} Discard the data on ${dropped.node}?`,
    finish: () => Promise.resolve(ok(`${dropped.node} is resynchronizing from ${kept.node}.`)),
  });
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

function copyStep(shell: CrmShell, node: string, copy: DrbdBackup): ChangeStep {
  return {
    title: `${node}: back up ${formatVolumeBytes(copy.bytes)}`,
    details: copy.files.map(({ path }) => path),
    run: () =>
      onVolumeNode(shell, node, async (access) => {
        const copied = await copyVolume(drbdHostOf(access, COPY_MS_MAX), copy);
        if (!copied.ok) return fail(`${copied.fault}; nothing was discarded`);
        for (const { path } of copy.files) shell.io.out(`Copy: ${node}:${path}\n`);
        return copied;
      }),
  };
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
