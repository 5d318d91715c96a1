/**
 * Compares the copies with DRBD's online verification, using only one node.
 *
 * DRBD's status is the same after an aborted verification as after a clean one. The comparison therefore runs on a
 * secondary, where nothing else reads the disk, and counts as complete only if that node has read the whole volume.
 */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import type { DrbdProgress } from '@holdfast/drbd';
import type { CrmShell } from '../../../core/shell.ts';
import { probeNode, runScript } from '../../../change/nodes.ts';
import { followProgress, type Progress } from '../../../change/progress.ts';
import { formatVolumeBytes } from '../text.ts';
import {
  type ConfiguredVolume,
  type Copy,
  PRINT_VOLUME_BYTES,
  readCopy,
  volumeStatus,
} from './pair.ts';
import { describeProblem, problemsOf, copyProgress, STALL_MS } from './resync.ts';

/** DRBD counts sectors in 32 bits. */
const COUNTER_BYTES = 2 ** 41;
/** DRBD 9 skips blocks that are being written, and the percentage of a running verification is rounded. */
const UNREAD_SHARE_MAX = 0.01;

const PROBE = `${PRINT_VOLUME_BYTES}
drbdsetup show "$2" | grep verify-alg | emit algorithm`;

export function findComparisonObstacle(copy: Copy): string | undefined {
  const problem = problemsOf(copy).find(({ kind }) => kind !== 'differences');
  return problem && describeProblem(copy, problem);
}

/** Compares one volume after the other, and returns the final state of the copy. */
export async function compareCopies(
  shell: CrmShell,
  secondary: Copy,
  dryRun: boolean,
): Promise<Result<Copy, string>> {
  let copy = secondary;
  for (const volume of copy.resource.volumes) {
    const compared = await compareVolume(shell, copy, volume, dryRun);
    if (!compared.ok) return compared;
    copy = compared.value;
  }
  return ok(copy);
}

async function compareVolume(
  shell: CrmShell,
  copy: Copy,
  { volume, minor }: ConfiguredVolume,
  dryRun: boolean,
): Promise<Result<Copy, string>> {
  const { node } = copy;
  const { name } = copy.resource;
  const obstacle = findComparisonObstacle(copy);
  if (obstacle !== undefined) return fail(`the copies of ${name} cannot be compared: ${obstacle}`);
  const probed = await probeNode(node, PROBE, [String(minor), name]);
  if (!probed.ok) return probed;
  if (probed.value.first('algorithm') === '')
    return fail(`${name} has no verify-alg; add it with crm volume secure ${name}`);
  const bytes = Number(probed.value.first('bytes'));
  const isRunning = runningVerification(copy, volume) !== undefined;
  // Without a start position, DRBD continues at the point at which an earlier verification was aborted.
  // The drbdadm of DRBD 8.4 does not know this option, and passes it on only after `--`.
  const start = shellLine('drbdadm', '--', '--start=0', 'verify', `${name}/${volume}`);
  const how = isRunning ? 'already running' : start;
  shell.io.out(`${node.name}: compare ${formatVolumeBytes(bytes)} of ${name} (${how})\n`);
  if (dryRun) return ok(copy);
  const started = isRunning ? ok('') : await runScript(node, start);
  if (!started.ok) return started;
  const done = await followVerification(shell, copy, volume, bytes);
  return done.ok ? done : fail(`the comparison of ${name} is incomplete: ${done.fault}`);
}

function runningVerification({ status }: Copy, volume: number): DrbdProgress | undefined {
  const link = status?.peers
    .flatMap(({ volumes }) => volumes)
    .find((each) => each.volume === volume && each.replication?.startsWith('Verify') === true);
  return link && (link.progress ?? { percent: 0 });
}

function followVerification(
  shell: CrmShell,
  before: Copy,
  volume: number,
  totalBytes: number,
): Promise<Result<Copy, string>> {
  const counterOf = (copy: Copy): number => volumeStatus(copy, volume)?.io?.readBytes ?? 0;
  let counter = counterOf(before);
  let readBytes = (totalBytes * (runningVerification(before, volume)?.percent ?? 0)) / 100;
  return followProgress(shell, STALL_MS, async (): Promise<Progress<Copy>> => {
    const current = await readCopy(before);
    if (!current.ok) return { kind: 'failed', error: current.fault };
    const copy = current.value;
    const error = findComparisonObstacle(copy);
    if (error !== undefined) return { kind: 'failed', error };
    readBytes += counterAdvance(counter, counterOf(copy));
    counter = counterOf(copy);
    const progress = runningVerification(copy, volume);
    if (progress !== undefined) return copyProgress('comparing', readBytes, progress);
    if (readBytes >= totalBytes * (1 - UNREAD_SHARE_MAX)) return { kind: 'done', value: copy };
    const share = `${formatVolumeBytes(readBytes)} of ${formatVolumeBytes(totalBytes)}`;
    return { kind: 'failed', error: `DRBD stopped after ${share}; see dmesg, and run it again` };
  });
}

/** A counter that falls has either wrapped around, or was reset when the disk was attached again. */
function counterAdvance(before: number, now: number): number {
  if (now >= before) return now - before;
  const wrapped = now + COUNTER_BYTES - before;
  return wrapped > 0 && wrapped < COUNTER_BYTES / 16 ? wrapped : 0;
}
