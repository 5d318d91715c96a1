/**
 * Compares the content of this node's WAL with the primary's.
 *
 * A timeline history shows only where servers were promoted. Two servers write different WAL under the same history if
 * one of them is rolled back to a snapshot, or if both are promoted at the same location. PostgreSQL does not check
 * this: the standby would overwrite its last segment with the primary's, and replay it on top of different data. The
 * comparison must therefore precede the connection.
 */
import { shellLine } from '@holdfast/base';
import {
  formatWalLocation,
  parseWalLocation,
  type WalHistory,
  type WalPosition,
  type WalRange,
  walSegmentName,
} from '@holdfast/base/postgres-wal';
import type { PostgresControl } from '../server/control.ts';
import { postgresServerAt, type PostgresUpstream } from '../server/facts.ts';
import { queryPostgres } from '../server/query.ts';
import { type PostgresWorld, runAsPostgres } from '../world.ts';

export type PostgresRemains = PostgresControl & {
  readonly segments: readonly string[];
  readonly history: WalHistory;
};

type WalBytes = WalPosition & { readonly length: number; readonly segmentBytes: number };

/** The header includes the checksum of the whole record. */
export const RECORD_HEADER_BYTES = 24;
export const WALDUMP_OPTIONS = { timeoutMs: 5000, env: { LC_ALL: 'C' } } as const;
/** A single record is not enough, because one without a timestamp can be equal on servers that have diverged. */
const COMPARED_BYTES = 8192;
/** pg_waldump prints this many records well within its timeout. */
const RECORDS_MAX = 500_000;

/** Returns undefined if either copy cannot be read, or if the primary has already removed the segment. */
export async function comparePostgresWal(
  world: PostgresWorld,
  upstream: PostgresUpstream,
  { timeline, location, length, segmentBytes }: WalBytes,
): Promise<'equal' | 'different' | undefined> {
  const offset = Number(location % BigInt(segmentBytes));
  const name = walSegmentName({ timeline, location }, segmentBytes);
  const dump = ['od', '-An', '-v', '-tx1', `-j${offset}`, `-N${length}`];
  const dumped = await runAsPostgres(world, [...dump, `${world.settings.data}/pg_wal/${name}`]);
  const own = dumped.stdout.replaceAll(/\s/g, '');
  if (dumped.code !== 0 || own === '') return undefined;
  // The first segment of a timeline begins with a copy of the previous timeline's last one, which may be renamed.
  const segmentEnd = location - BigInt(offset) + BigInt(segmentBytes);
  const last = upstream.history.find(({ end }) => end === undefined || end >= segmentEnd);
  const path = `pg_wal/${walSegmentName({ timeline: last?.timeline ?? timeline, location }, segmentBytes)}`;
  const sql = `select encode(pg_read_binary_file('${path}', ${offset}, ${length}, true), 'hex')`;
  const theirs = await queryPostgres(world, postgresServerAt(world, upstream.node), sql);
  if (!theirs.ok) return undefined;
  if (theirs.value === '') return name.slice(8) > upstream.newestPart ? 'different' : undefined;
  return theirs.value === own ? 'equal' : 'different';
}

/** Returns true if the WAL differs although the histories agree. `fork` is the point at which they stop agreeing. */
export async function hasHiddenPostgresFork(
  world: PostgresWorld,
  remains: PostgresRemains,
  upstream: PostgresUpstream,
  fork: WalPosition | undefined,
): Promise<boolean> {
  const range = lastSharedRange(remains, fork);
  const record = range && (await findLastRecord(world, range));
  if (record === undefined) return false;
  const { segmentBytes } = remains;
  const offset = Number(record.location % BigInt(segmentBytes));
  const before = Math.min(offset, COMPARED_BYTES);
  const bytes = {
    ...{ timeline: record.timeline, location: record.location - BigInt(before), segmentBytes },
    length: before + Math.min(RECORD_HEADER_BYTES, segmentBytes - offset),
  };
  return (await comparePostgresWal(world, upstream, bytes)) === 'different';
}

/** Only pg_waldump can tell valid WAL from the old content of a recycled segment. */
async function findLastRecord(
  world: PostgresWorld,
  range: WalRange,
): Promise<WalPosition | undefined> {
  const dump = shellLine(...postgresWaldumpCommand(world, range));
  const script = `${dump} --limit=${RECORDS_MAX} 2>/dev/null | tail -n 1`;
  const { stdout } = await runAsPostgres(world, ['sh', '-c', script], WALDUMP_OPTIONS);
  const location = parseWalLocation(/ lsn: (\S+),/.exec(stdout)?.[1] ?? '');
  return location === undefined ? undefined : { timeline: range.timeline, location };
}

/** Returns the last part of this node's WAL that the histories have in common. */
function lastSharedRange(
  { history, segments, segmentBytes, checkpoint, minRecoveryLocation }: PostgresRemains,
  fork: WalPosition | undefined,
): WalRange | undefined {
  const { timeline } = fork ?? history.at(-1) ?? checkpoint;
  const untilFork = (location: bigint): bigint =>
    fork !== undefined && fork.location < location ? fork.location : location;
  const size = BigInt(segmentBytes);
  const reached = untilFork(later(checkpoint.location, minRecoveryLocation));
  const timelineStart = history.findLast((each) => each.timeline < timeline)?.end ?? 0n;
  const from = later(((reached - 1n) / size) * size, timelineStart);
  // pg_waldump waits for several seconds if the next segment is missing.
  let end = (from / size) * size;
  while (segments.includes(walSegmentName({ timeline, location: end }, segmentBytes))) end += size;
  const to = untilFork(end);
  return to > from ? { timeline, from, to } : undefined;
}

function later(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}

export function postgresWaldumpCommand(
  { settings: { data, binaries } }: PostgresWorld,
  { timeline, from, to }: WalRange,
): readonly string[] {
  return [
    ...[`${binaries}/pg_waldump`, `--path=${data}/pg_wal`, `--timeline=${timeline}`],
    `--start=${formatWalLocation(from)}`,
    ...(to === undefined ? [] : [`--end=${formatWalLocation(to)}`]),
  ];
}
