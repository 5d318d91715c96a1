/** Reads and writes the files next to the data directory. */
import { type PostgresMarks, postgresMarksOf } from '@holdfast/base/postgres-marks';
import { createEmptyPostgresFile, removePostgresFile, writePostgresFile } from './disk.ts';
import { type PostgresWorld, warnOnError } from '../world.ts';

/** This server has acknowledged commits that some node may lack. */
export type PostgresAlone = {
  /** The timeline on which this server was the primary; 0 until the first monitor after the promotion. */
  readonly timeline: number;
  /** The nodes that have these commits nevertheless. */
  readonly covered: readonly string[];
  /** Commits wait for the nodes in `covered`. Otherwise these may lack the most recent ones. */
  readonly isSynchronous?: boolean;
};

/** A line of the mark that is not a valid node name. */
const SYNCHRONOUS_LINE = '(synchronous)';

export function postgresMarks({ settings }: Pick<PostgresWorld, 'settings'>): PostgresMarks {
  return postgresMarksOf(settings.data);
}

/** Returns undefined if every node has all the commits that were acknowledged here. */
export async function readPostgresAlone(world: PostgresWorld): Promise<PostgresAlone | undefined> {
  const text = await world.files.read(postgresMarks(world).alone);
  if (text === undefined) return undefined;
  const [timeline, ...covered] = text.trim().split('\n');
  // The names are published, and the database user could link this file to one that only root may read.
  return {
    timeline: Number(timeline) || 0,
    covered: covered.filter((name) => /^[\w.-]+$/.test(name)),
    ...(covered.includes(SYNCHRONOUS_LINE) && { isSynchronous: true }),
  };
}

/** The mark must be durable: it prevents the promotion of a stale node and ensures that diverged data is saved. */
export async function markPostgresAlone(
  world: PostgresWorld,
  alone: PostgresAlone | undefined,
): Promise<void> {
  await keepPostgresMark(world, postgresMarks(world).alone, formatAlone(alone));
}

/** Returns true if `markPostgresAlone` would change nothing. */
export async function isPostgresMarkedAs(
  world: PostgresWorld,
  alone: PostgresAlone | undefined,
): Promise<boolean> {
  return (await world.files.read(postgresMarks(world).alone)) === formatAlone(alone);
}

function formatAlone(alone: PostgresAlone | undefined): string | undefined {
  const mode = alone?.isSynchronous === true ? [SYNCHRONOUS_LINE] : [];
  return alone && `${[alone.timeline, ...[...alone.covered].sort(), ...mode].join('\n')}\n`;
}

/** Durably writes the file, or removes it if `text` is undefined. */
export async function keepPostgresMark(
  world: PostgresWorld,
  path: string,
  text: string | undefined,
): Promise<void> {
  if ((await world.files.read(path)) === text) return;
  await (text === undefined ? removePostgresFile(path) : writePostgresFile(world, path, text));
}

/** Like `keepPostgresMark`, but an error is only a warning. */
export function notePostgresMark(
  world: PostgresWorld,
  mark: 'followed' | 'past' | 'unawaited',
  text: string | undefined,
): Promise<void> {
  return warnOnError(world, ['disk-space', 'cannot write next to the data directory'], () =>
    keepPostgresMark(world, postgresMarks(world)[mark], text),
  );
}

export async function hasPostgresFile(world: PostgresWorld, name: string): Promise<boolean> {
  return (await world.files.read(`${world.settings.data}/${name}`)) !== undefined;
}

/** Ensures that a server that is started outside the cluster is a standby. */
export async function keepPostgresStandbySignal(world: PostgresWorld): Promise<void> {
  const signal = `${world.settings.data}/standby.signal`;
  if ((await world.files.read(signal)) === undefined) await createEmptyPostgresFile(world, signal);
}

/** Updates the password file if the `password` parameter has changed. */
export async function keepPostgresPasswordFile(world: PostgresWorld): Promise<void> {
  const { password } = world.settings;
  if (password === undefined) return;
  const path = postgresMarks(world).passwords;
  const text = `*:*:*:*:${password.replaceAll(/[\\:]/g, String.raw`\$&`)}\n`;
  if ((await world.files.read(path)) !== text) await writePostgresFile(world, path, text);
}
