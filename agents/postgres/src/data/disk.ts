/** File operations that the agent context lacks: durable writes and free space. */
import { open, readdir, rm, stat, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { describeSpaceTrend, nextSpaceTrend } from '@holdfast/base';
import { flushDirectory, replaceFile } from '@holdfast/base/replace-file';
import { readPostgresMemory, rememberPostgres } from '../memory.ts';
import { formatMegabytes, MEGABYTE, type PostgresWorld } from '../world.ts';
import { knownPostgresWriteFault, type PostgresWriteFault } from './write-probe.ts';

export type DiskSpace = {
  readonly freeBytes: number;
  readonly totalBytes: number;
  readonly lacksInodes: boolean;
};

/** With less free space than this, the server cannot create new WAL segments. */
const FULL_BYTES = 32 * MEGABYTE;
/** With less than this, tables cannot grow either. */
const EXHAUSTED_BYTES = MEGABYTE;
const LOW_BYTES = 1024 * MEGABYTE;
const LOW_SHARE = 0.05;

/** Replaces a file durably, and gives it the owner of the data directory. */
export async function writePostgresFile(
  { settings }: PostgresWorld,
  path: string,
  text: string,
): Promise<void> {
  const { uid, gid } = await stat(settings.data);
  await replaceFile(path, text, { mode: 0o600, owner: { uid, gid } });
}

/** Creates an empty file without syncing it, so the file may be lost if power fails in the next few seconds. */
export async function createEmptyPostgresFile(
  { settings }: PostgresWorld,
  path: string,
): Promise<void> {
  const { uid, gid } = await stat(settings.data);
  const file = await open(path, 'wx', 0o600);
  try {
    await file.chown(uid, gid);
  } finally {
    await file.close();
  }
}

export async function removePostgresFile(path: string): Promise<void> {
  await rm(path, { force: true });
  await flushDirectory(dirname(path));
}

/** Returns the names in a directory, or none if it cannot be read. */
export function listDirectory(path: string): Promise<readonly string[]> {
  return readdir(path).catch(() => []);
}

export async function readDiskSpace(path: string): Promise<DiskSpace | undefined> {
  const found = await statfs(path).catch(() => undefined);
  if (found === undefined) return undefined;
  const { bavail, blocks, bsize, files, ffree } = found;
  // A filesystem without a limit reports no inodes at all.
  const lacksInodes = files > 0 && ffree === 0;
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize, lacksInodes };
}

function essentialPaths({ settings: { data } }: PostgresWorld): readonly string[] {
  return [data, `${data}/pg_wal`];
}

/** Returns the result of the write probe, or else the lack of space or inodes that makes writes fail. */
async function findWriteFault(world: PostgresWorld): Promise<PostgresWriteFault | undefined> {
  const fault = knownPostgresWriteFault(world);
  if (fault !== undefined) return fault;
  for (const path of essentialPaths(world)) {
    const { freeBytes = Infinity, lacksInodes = false } = (await readDiskSpace(path)) ?? {};
    if (freeBytes >= EXHAUSTED_BYTES && !lacksInodes) continue;
    const state = freeBytes < EXHAUSTED_BYTES ? 'is full' : 'has no free inodes';
    return { kind: 'full', text: `the disk of ${path} ${state}; free some space` };
  }
  return undefined;
}

/** Returns the reason why a running primary cannot store its clients' writes, if there is one. */
export async function findPostgresWriteFailure(world: PostgresWorld): Promise<string | undefined> {
  const fault = await findWriteFault(world);
  return fault?.kind === 'slow' ? undefined : fault?.text;
}

/** Returns true, and warns, if the disk of the data or the WAL is full or does not accept writes. */
export async function checkPostgresDisks(world: PostgresWorld): Promise<boolean> {
  const fault = await findWriteFault(world);
  if (fault === undefined) return checkSpace(world);
  world.warn(fault.kind === 'full' ? 'disk-space' : 'disk-fault', fault.text);
  return true;
}

/** Warns about the fullest filesystem that the server uses. Returns true if the data or the WAL has no space left. */
async function checkSpace(world: PostgresWorld): Promise<boolean> {
  const { data } = world.settings;
  const tablespaces = await listDirectory(`${data}/pg_tblspc`);
  const essential = essentialPaths(world);
  let leastBytes = Infinity;
  let isFull = false;
  for (const path of [...essential, ...tablespaces.map((name) => `${data}/pg_tblspc/${name}`)]) {
    const space = await readDiskSpace(path);
    if (space === undefined) continue;
    const { freeBytes, totalBytes } = space;
    isFull ||= freeBytes < FULL_BYTES && essential.includes(path);
    const limit = Math.max(FULL_BYTES, Math.min(LOW_BYTES, totalBytes * LOW_SHARE));
    const daysLeft = await forecastDaysLeft(world, path, freeBytes).catch(() => undefined);
    if (daysLeft !== undefined && leastBytes === Infinity)
      world.warn(
        'disk-space',
        `${describeSpaceTrend(`the disk of ${path}`, daysLeft)}; free some space`,
      );
    if (freeBytes >= limit || freeBytes >= leastBytes) continue;
    leastBytes = freeBytes;
    const state = freeBytes < FULL_BYTES ? 'full' : 'nearly full';
    world.warn(
      'disk-space',
      `the disk of ${path} is ${state} (${formatMegabytes(freeBytes)} free); free some space`,
    );
  }
  return isFull;
}

async function forecastDaysLeft(
  world: PostgresWorld,
  path: string,
  freeBytes: number,
): Promise<number | undefined> {
  if (world.isMonitor !== true) return undefined;
  const { spaceTrends = {} } = await readPostgresMemory(world);
  const trend = nextSpaceTrend(spaceTrends[path], { atMs: world.monotonicNow(), freeBytes });
  if (trend.samples !== spaceTrends[path]?.samples)
    await rememberPostgres(world, { spaceTrends: { ...spaceTrends, [path]: trend } });
  return trend.daysLeft;
}
