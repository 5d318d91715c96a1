/** What a stopped primary leaves behind: who stopped it, where its WAL ends, and whether it may be started by hand. */
import { createHash } from 'node:crypto';
import { open, readFile } from 'node:fs/promises';
import type { PostgresControl } from './server/control.ts';
import { writePostgresFile } from './data/disk.ts';
import { hasPostgresFile, keepPostgresStandbySignal, postgresMarks } from './data/marks.ts';
import { walRecordEnd, type WalPosition, walSegmentName } from '@holdfast/base/postgres-wal';
import type { PostgresWorld } from './world.ts';

async function hashControlFile({ settings }: PostgresWorld): Promise<string> {
  const content = await readFile(`${settings.data}/global/pg_control`);
  return `${createHash('sha256').update(content).digest('hex')}\n`;
}

/** Another node may be promoted now, so a start by hand must not make this server writable. */
export async function markPostgresShutdown(
  world: PostgresWorld,
  wasRunning: boolean,
): Promise<void> {
  if (await hasPostgresFile(world, 'recovery.signal')) return;
  const hash = await hashControlFile(world);
  await keepPostgresStandbySignal(world);
  if (wasRunning) await writePostgresFile(world, postgresMarks(world).shutdown, hash);
}

/** Returns true if the agent stopped the server, and the data has neither been used nor replaced since then. */
export async function isOwnPostgresShutdown(world: PostgresWorld): Promise<boolean> {
  const marked = await world.files.read(postgresMarks(world).shutdown);
  return marked !== undefined && marked === (await hashControlFile(world));
}

/** Returns the end of the WAL if the server was a primary and shut down cleanly, and therefore needs no recovery. */
export async function readPostgresCleanEnd(
  world: PostgresWorld,
  control: PostgresControl,
): Promise<WalPosition | undefined> {
  const { state, checkpoint, segmentBytes } = control;
  if (state !== 'shut down' || (await hasPostgresFile(world, 'backup_label'))) return undefined;
  const path = `${world.settings.data}/pg_wal/${walSegmentName(checkpoint, segmentBytes)}`;
  const segment = await open(path).catch(() => undefined);
  if (segment === undefined) return undefined;
  try {
    // A record begins with its length, in the byte order of the host.
    const word = new Uint32Array(1);
    await segment.read(word, 0, 4, Number(checkpoint.location % BigInt(segmentBytes)));
    const [length = 0] = word;
    if (length === 0) return undefined;
    return { ...checkpoint, location: walRecordEnd(checkpoint.location, length, control) };
  } finally {
    await segment.close();
  }
}
