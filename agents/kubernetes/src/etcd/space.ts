/** Decides when etcd's size deserves a warning, and when a defragmentation is useful and safe. */
import { statfs } from 'node:fs/promises';
import type { Warning } from '@holdfast/agent';
import { describeSpaceTrend } from '@holdfast/base';
import type { EtcdStatus } from './client.ts';

export const MIB = 1024 * 1024;
const WARNING_SHARE = 0.8;
/** etcd serves no request while it copies its data. Kubernetes tolerates that for 8 s. */
const COPY_BYTES_MAX = 128 * MIB;
/** The next two files of etcd's log. */
const LOG_BYTES = 128 * MIB;
/** These versions can apply a write twice after a crash during a defragmentation. */
const UNSAFE_VERSION = /^3\.5\.[0-5]$/;
const FIX = 'delete objects or raise the quota; see "Freeing space in etcd" in the manual';

export function spaceWarnings(
  status: EtcdStatus,
  daysLeft: number | undefined,
): readonly Warning[] {
  const size = `${formatMib(status.fileBytes)} of its quota of ${formatMib(status.quotaBytes)}`;
  if (isFull(status))
    return [
      {
        code: 'etcd-full',
        message: `etcd is full and rejects writes, so no Pod can be replaced (${size}); ${FIX}`,
      },
    ];
  const trend = daysLeft === undefined ? undefined : describeSpaceTrend('etcd', daysLeft);
  const problem = isNearQuota(status) ? `etcd occupies ${size}` : trend;
  return problem === undefined
    ? []
    : [{ code: 'etcd-space', harmless: true, message: `${problem}; ${FIX}` }];
}

export function isFull({ fullMembers }: EtcdStatus): boolean {
  return fullMembers.length > 0;
}

export function isNearQuota({ fileBytes, quotaBytes }: EtcdStatus): boolean {
  return fileBytes >= quotaBytes * WARNING_SHARE;
}

/** etcd reuses free pages, so a file that is far from the quota does not justify a pause. */
export function needsDefragmentation(status: EtcdStatus): boolean {
  return isNearQuota(status) && status.usedBytes < status.quotaBytes * (WARNING_SHARE - 0.1);
}

export function findDefragmentationObstacle(
  { version, usedBytes }: EtcdStatus,
  freeBytes: number,
): string | undefined {
  if (UNSAFE_VERSION.test(version))
    return `that is unsafe in etcd ${version}; install 3.5.6 or later`;
  // etcd crashes if the copy does not fit, and the copy can be larger than the pages in use.
  const neededBytes = 2 * usedBytes + LOG_BYTES;
  if (freeBytes < neededBytes)
    return `its volume has ${formatMib(freeBytes)} free, and needs ${formatMib(neededBytes)}; enlarge the volume`;
  return usedBytes > COPY_BYTES_MAX
    ? `copying ${formatMib(usedBytes)} could block it for too long; see "Freeing space in etcd" in the manual`
    : undefined;
}

export async function readFreeBytes(directory: string): Promise<number> {
  const { bavail, bsize } = await statfs(directory);
  return bavail * bsize;
}

export function formatMib(bytes: number): string {
  return `${Math.round(bytes / MIB)} MiB`;
}
