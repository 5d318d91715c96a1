/** Keeps daily snapshots of etcd on this node's own disk, where they survive the loss of the volume. */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { mkdir, open, readdir, rename, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { flushDirectory } from '@holdfast/base/replace-file';
import { type Etcd, readEtcdStatus, requestEtcd } from './client.ts';
import { decodeFields } from './protobuf.ts';
import { formatMib, MIB, readFreeBytes } from './space.ts';

export type SnapshotSettings = { readonly directory: string; readonly count: number };
type Snapshot = { readonly path: string; readonly ageMs: number };

const NAME = /^holdfast-(\d{4}-\d\d-\d\dT\d\d)(\d\d)(\d\d)Z\.db$/;
const INTERVAL_MS = 86_400_000;
const RESERVE_BYTES = 512 * MIB;
/** By default, a kubelet evicts Pods when less than 15% of its disk is free. */
const RESERVE_SHARE = 0.2;
/** A snapshot that takes less than this part of the free space is not what fills a disk. */
const NEGLIGIBLE_SHARE = 0.01;
/** These are never deleted for lack of space. The last snapshot may already contain a mistake. */
const COUNT_MIN = 2;

/** Saves a snapshot if one is due, and then returns a message for the log. */
export async function maintainEtcdSnapshots(
  etcd: Etcd,
  settings: SnapshotSettings,
  nowMs: number,
): Promise<string | undefined> {
  const { directory, count } = settings;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  if ((await listSnapshots(directory, nowMs)).some(({ ageMs }) => ageMs < INTERVAL_MS))
    return undefined;
  const partial = join(directory, 'holdfast.partial');
  await rm(partial, { force: true });
  await makeSpace(directory, (await readEtcdStatus(etcd)).fileBytes, nowMs);
  const path = join(
    directory,
    `holdfast-${new Date(nowMs).toISOString().replaceAll(/:|\.\d+/g, '')}.db`,
  );
  try {
    await download(etcd, partial);
    await rename(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
  await flushDirectory(directory);
  for (const old of (await listSnapshots(directory, nowMs)).slice(count)) await rm(old.path);
  return `saved a snapshot of etcd as ${path}`;
}

/** Lists the newest first. A date in the future, from a wrong clock, counts like one in the past. */
async function listSnapshots(directory: string, nowMs: number): Promise<readonly Snapshot[]> {
  return (await readdir(directory))
    .filter((name) => NAME.test(name))
    .map((name) => ({
      path: join(directory, name),
      ageMs: Math.abs(nowMs - Date.parse(name.replace(NAME, '$1:$2:$3Z'))),
    }))
    .filter(({ ageMs }) => Number.isFinite(ageMs))
    .sort((a, b) => a.ageMs - b.ageMs);
}

/** The last message is the SHA-256 hash of the others. A restore expects it at the end of the file. */
async function download(etcd: Etcd, path: string): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    const hash = createHash('sha256');
    let last: Buffer = Buffer.alloc(0);
    await requestEtcd(etcd, 'Maintenance/Snapshot', {
      onMessage: (message) => {
        hash.update(last);
        last = decodeFields(message).bytes(3);
        writeFileSync(file.fd, last);
      },
    });
    if (!hash.digest().equals(last)) throw new Error('the received data has a wrong checksum');
    await file.sync();
  } finally {
    await file.close();
  }
}

async function makeSpace(directory: string, fileBytes: number, nowMs: number): Promise<void> {
  const { blocks, bsize } = await statfs(directory);
  const reserveBytes = Math.min(blocks * bsize * RESERVE_SHARE, fileBytes / NEGLIGIBLE_SHARE);
  const neededBytes = fileBytes + Math.max(RESERVE_BYTES, reserveBytes);
  for (const { path } of (await listSnapshots(directory, nowMs)).slice(COUNT_MIN).reverse())
    if ((await readFreeBytes(directory)) < neededBytes) await rm(path);
  const freeBytes = await readFreeBytes(directory);
  if (freeBytes < neededBytes)
    throw new Error(
      `${directory} has ${formatMib(freeBytes)} free, and needs ${formatMib(neededBytes)}; free some space, or set snapshot_directory`,
    );
}
