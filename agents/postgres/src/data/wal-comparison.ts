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
  /** Set for a running standby, whose WAL stays the same for as long as these values do. */
  readonly running?: { readonly pid: number; readonly position: WalPosition };
};

type WalBytes = WalPosition & { readonly length: number; readonly segmentBytes: number };
type OwnWal = WalBytes & { readonly hex: string };
type Comparison = 'equal' | 'different' | undefined;

/** The header includes the checksum of the whole record. */
export const RECORD_HEADER_BYTES = 24;
export const WALDUMP_OPTIONS = { timeoutMs: 5000, env: { LC_ALL: 'C' } } as const;
/** A single record is not enough, because one without a timestamp can be equal on servers that have diverged. */
const COMPARED_BYTES = 8192;
/** pg_waldump prints this many records well within its timeout. */
const RECORDS_MAX = 500_000;

/** The end of each running standby's WAL as it was last read, keyed by data directory. */
const knownEnds = new Map<string, { readonly inputs: string; readonly end: OwnWal }>();

/** Returns undefined if either copy cannot be read, or if the primary has already removed the segment. */
export async function comparePostgresWal(
  world: PostgresWorld,
  upstream: PostgresUpstream,
  bytes: WalBytes,
): Promise<Comparison> {
  const own = await readOwnWal(world, bytes);
  return own && compareWithPrimary(world, upstream, own);
}

async function readOwnWal(world: PostgresWorld, bytes: WalBytes): Promise<OwnWal | undefined> {
  const { location, length, segmentBytes } = bytes;
  const dump = ['od', '-An', '-v', '-tx1', `-j${location % BigInt(segmentBytes)}`, `-N${length}`];
  const path = `${world.settings.data}/pg_wal/${walSegmentName(bytes, segmentBytes)}`;
  const dumped = await runAsPostgres(world, [...dump, path]);
  const hex = dumped.stdout.replaceAll(/\s/g, '');
  return dumped.code !== 0 || hex === '' ? undefined : { ...bytes, hex };
}

async function compareWithPrimary(
  world: PostgresWorld,
  upstream: PostgresUpstream,
  { timeline, location, length, segmentBytes, hex }: OwnWal,
): Promise<Comparison> {
  const offset = Number(location % BigInt(segmentBytes));
  const name = walSegmentName({ timeline, location }, segmentBytes);
  // The first segment of a timeline begins with a copy of the previous timeline's last one, which may be renamed.
  const segmentEnd = location - BigInt(offset) + BigInt(segmentBytes);
  const last = upstream.history.find(({ end }) => end === undefined || end >= segmentEnd);
  const path = `pg_wal/${walSegmentName({ timeline: last?.timeline ?? timeline, location }, segmentBytes)}`;
  const sql = `select encode(pg_read_binary_file('${path}', ${offset}, ${length}, true), 'hex')`;
  const theirs = await queryPostgres(world, postgresServerAt(world, upstream.node), sql);
  if (!theirs.ok) return undefined;
  if (theirs.value === '') return name.slice(8) > upstream.newestPart ? 'different' : undefined;
  return theirs.value === hex ? 'equal' : 'different';
}

/** Returns true if the WAL differs although the histories agree. `fork` is the point at which they stop agreeing. */
export async function hasHiddenPostgresFork(
  world: PostgresWorld,
  remains: PostgresRemains,
  upstream: PostgresUpstream,
  fork: WalPosition | undefined,
): Promise<boolean> {
  const range = lastSharedRange(remains, fork);
  const end = range && (await recallOwnEnd(world, remains, range));
  return end !== undefined && (await compareWithPrimary(world, upstream, end)) === 'different';
}

/** The primary's side is not remembered, because a rollback to a snapshot changes it without any other sign. */
async function recallOwnEnd(
  world: PostgresWorld,
  { running, segmentBytes }: PostgresRemains,
  range: WalRange,
): Promise<OwnWal | undefined> {
  const { data } = world.settings;
  const inputs =
    running &&
    JSON.stringify([running, range], (_, value: unknown) =>
      typeof value === 'bigint' ? String(value) : value,
    );
  const known = knownEnds.get(data);
  if (known !== undefined && known.inputs === inputs) return known.end;
  knownEnds.delete(data);
  const end = await readOwnEnd(world, range, segmentBytes);
  if (inputs !== undefined && end !== undefined) knownEnds.set(data, { inputs, end });
  return end;
}

/** Returns the header of the last record in the range, with the WAL that precedes it. */
async function readOwnEnd(
  world: PostgresWorld,
  range: WalRange,
  segmentBytes: number,
): Promise<OwnWal | undefined> {
  const record = await findLastRecord(world, range);
  if (record === undefined) return undefined;
  const offset = Number(record.location % BigInt(segmentBytes));
  const before = Math.min(offset, COMPARED_BYTES);
  return readOwnWal(world, {
    ...{ timeline: record.timeline, location: record.location - BigInt(before), segmentBytes },
    length: before + Math.min(RECORD_HEADER_BYTES, segmentBytes - offset),
  });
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
