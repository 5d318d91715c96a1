/**
 * Implements `crm fence status`, which shows how each node can be fenced, when each path was last tested, and any
 * fencing in progress.
 */
import { formatDuration, milliseconds, ok } from '@holdfast/base';
import { everyResourceElement } from '@holdfast/crm-language';
import {
  failedFenceLines,
  fenceHistoryLine,
  fenceProofSentence,
  formatAge,
  powerEvidenceLines,
  withFailedAttempts,
} from '@holdfast/crm-status';
import type { FencePath, FenceRecord, FencingStatus } from '@holdfast/ipc';
import { fetchCib } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
} from '../../core/shell.ts';
import { resolveNodeName } from '../node/fence.ts';

export async function showFenceStatus(
  shell: CrmShell,
  called: string | undefined,
  isJson: boolean,
): Promise<ShellExitCode> {
  const known = called === undefined ? ok(undefined) : await resolveNodeName(shell, called);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const node = known.value;
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const fencing = await callDaemonFromShell(shell, 'fence.status', {});
  if (!fencing.ok) return reportShellDaemonFault(shell, fencing.fault);
  const history = await callDaemonFromShell(shell, 'fence.history', {});
  if (!history.ok) return reportShellDaemonFault(shell, history.fault);
  const devices = everyResourceElement(read.value.cib)
    .filter(({ attributes }) => attributes['class'] === 'stonith')
    .map(({ attributes }) => ({
      id: attributes['id'] ?? '',
      agent: `stonith:${attributes['type'] ?? ''}`,
    }));
  const isWanted = (name: string): boolean => node === undefined || name === node;
  const { targets, paths } = withFailedAttempts(fencing.value, history.value.entries);
  const found = {
    devices,
    targets: targets.filter((each) => isWanted(each.node)),
    paths: paths.filter(({ target }) => isWanted(target)),
    pending: history.value.entries.filter(
      ({ state, target }) => state === 'pending' && isWanted(target),
    ),
  };
  if (isJson) {
    shell.io.out(`${JSON.stringify(found, undefined, 2)}\n`);
    return SHELL_EXIT_OK;
  }
  for (const { id, agent } of devices) shell.io.out(`${id} (${agent})\n`);
  for (const line of statusLines(found, shell.io.now())) shell.io.out(`${line}\n`);
  if (devices.length > 0 || found.targets.some(({ levels }) => levels.length > 0))
    return SHELL_EXIT_OK;
  return reportShellError(
    shell,
    'no fence device is configured: resources cannot be recovered from a lost node',
  );
}

type Found = FencingStatus & { readonly pending: readonly FenceRecord[] };

function statusLines({ targets, paths, pending }: Found, now: number): readonly string[] {
  const lines = targets.flatMap((target) => [
    `${target.node}:`,
    ...targetLines(target),
    ...powerEvidenceLines(target),
    ...paths.filter((path) => path.target === target.node).map((path) => pathLine(path, now)),
    ...pending
      .filter((each) => each.target === target.node)
      .map((each) => `  ${fenceHistoryLine(each)}`),
    ...failedFenceLines(target, now),
  ]);
  return [...lines, fenceProofSentence(paths, now)].filter((line) => line !== '');
}

type Target = FencingStatus['targets'][number];

function targetLines({
  levels,
  isHeld,
  budgetMs,
  node,
  additions = [],
}: Target): readonly string[] {
  const most = formatDuration(milliseconds(budgetMs));
  const plan =
    levels.length === 0
      ? [`  NO DEVICE can fence it: if ${node} is lost, its resources cannot be recovered`]
      : levels.map((devices, index) => `  level ${index + 1}: ${devices.join(' and ')}`);
  const held = isHeld
    ? ['  it is back online, but will not rejoin until the fencing in progress has finished']
    : [];
  return [
    ...plan,
    ...additions.map((text) => `  added by the cluster: ${text}`),
    ...(levels.length === 0 ? [] : [`  takes at most ${most}, including delays`]),
    ...held,
  ];
}

/** Formats a fencing path, such as `via pdu2 from haone: verified 3 days ago by a drill (status: on, 40 ms)`. */
function pathLine({ device, executor, goodAtMs, last, isManual }: FencePath, now: number): string {
  const way = `  via ${device} from ${executor}`;
  if (isManual === true && goodAtMs === null) return `${way}: waits for an administrator`;
  if (last === null) return `${way}: NEVER TESTED`;
  const { kind, isGood, words, tookMs, atMs } = last;
  const how = kind === 'cycled' ? 'by real fencing' : 'by a drill';
  const took = formatDuration(milliseconds(tookMs));
  if (isGood) return `${way}: verified ${formatAge(atMs, now)} ${how} (${words}, ${took})`;
  const before =
    goodAtMs === null ? 'it has never worked' : `it last worked ${formatAge(goodAtMs, now)}`;
  return `${way}: FAILED when tested ${formatAge(atMs, now)} ${how} (${words}); ${before}`;
}
