/** Frees the space of deleted objects and old revisions, and lets a full etcd accept writes again. */
import { rm, stat, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, wallClockNow } from '@holdfast/base';
import { type Etcd, type EtcdStatus, NOSPACE, readEtcdStatus, requestEtcd } from './client.ts';
import { encodeIntegers } from './protobuf.ts';
import {
  findDefragmentationObstacle,
  isFull,
  isNearQuota,
  needsDefragmentation,
  readFreeBytes,
} from './space.ts';

const ACTIVATE = 1n;
const DEACTIVATE = 2n;
const PHYSICAL = 1n;
const UNUSED_MEMBER = 1n;
/** etcd commits its database every 100 ms. */
const COMMIT_MS = 250;
const RETRY_MS = 86_400_000;

/** Must run on etcd's node. Returns a message for the log if it has changed the file or the alarm. */
export async function reclaimEtcdSpace(etcd: Etcd): Promise<string | undefined> {
  const before = await readEtcdStatus(etcd);
  if (isFull(before) && isNearQuota(before)) await compact(etcd, before);
  const status = await readEtcdStatus(etcd);
  // A defragmentation would block all requests until the snapshot has been sent.
  const defragments = needsDefragmentation(status) && !status.isSendingSnapshot;
  if (defragments) await defragment(etcd, status);
  const after = await readEtcdStatus(etcd);
  const members = isNearQuota(after) ? [] : after.fullMembers;
  for (const member of members) await changeAlarm(etcd, DEACTIVATE, member);
  if (members.length > 0) return 'etcd has space again, and accepts writes';
  return defragments ? 'defragmented etcd' : undefined;
}

/** The API servers normally do this, but they begin with a write, which a full etcd rejects. */
async function compact(etcd: Etcd, { revision }: EtcdStatus): Promise<void> {
  try {
    await requestEtcd(etcd, 'KV/Compact', { message: encodeIntegers(revision, PHYSICAL) });
  } catch (cause) {
    if (!errorMessage(cause).includes('has been compacted')) throw cause;
  }
  // The freed pages count as used until two more commits. A second alarm is a write that a full etcd accepts.
  for (const action of [ACTIVATE, DEACTIVATE]) {
    await changeAlarm(etcd, action, UNUSED_MEMBER);
    await sleep(COMMIT_MS);
  }
}

async function changeAlarm(etcd: Etcd, action: bigint, member: bigint): Promise<void> {
  await requestEtcd(etcd, 'Maintenance/Alarm', {
    message: encodeIntegers(action, member, NOSPACE),
  });
}

/** If the pause makes etcd's monitor fail, the mark moves with the volume and prevents a series of restarts. */
async function defragment(etcd: Etcd, status: EtcdStatus): Promise<void> {
  const obstacle = findDefragmentationObstacle(status, await readFreeBytes(etcd.dataDirectory));
  if (obstacle !== undefined) throw new Error(obstacle);
  const mark = `${etcd.dataDirectory}.defragmenting`;
  const attempt = await stat(mark).catch(() => undefined);
  if (attempt !== undefined && Math.abs(wallClockNow() - attempt.mtimeMs) < RETRY_MS)
    throw new Error(
      `the last attempt did not finish; to retry before a day has passed, delete ${mark}`,
    );
  await writeFile(mark, '');
  await requestEtcd(etcd, 'Maintenance/Defragment');
  await rm(mark);
}
