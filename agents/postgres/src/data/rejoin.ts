/** Decides how a stopped server rejoins the primary: as it is, with pg_rewind, or with a new copy. */
import { readResumePolicy } from '@holdfast/agent';
import { shellLine } from '@holdfast/base';
import { type PostgresControl, readPostgresControl } from '../server/control.ts';
import type { PostgresView } from '../election/election.ts';
import { postgresServerAt, type PostgresUpstream } from '../server/facts.ts';
import { postgresMarks, readPostgresAlone } from './marks.ts';
import { havePostgresCommitsWaited } from '../replication/mode.ts';
import { queryPostgres } from '../server/query.ts';
import {
  BLANK_SUFFIX,
  type PostgresRejoin,
  type PostgresSave,
  UNCONFIRMED_SUFFIX,
} from './rejoin-script.ts';
import {
  findWalFork,
  formatWalLocation,
  newestWalTimeline,
  readWalHistory,
  type WalHistory,
  walHistoryName,
  type WalPosition,
  type WalRange,
  walRangesSince,
  walSegmentName,
  walSegmentsIn,
} from '@holdfast/base/postgres-wal';
import { askAsPostgres, type PostgresWorld, runAsPostgres } from '../world.ts';

export type PostgresRemains = PostgresControl & {
  readonly segments: readonly string[];
  readonly history: WalHistory;
};

export type PostgresReturn = Omit<PostgresRejoin, 'source'>;

type Fork = { readonly fork: WalPosition; readonly method: PostgresRejoin['method'] };

/**
 * Servers that were promoted at the same location wrote different WAL under the same history. With
 * `resume-policy=always`, the history of a server that has committed alone therefore does not show where it diverged.
 */
const UNKNOWN_FORK: Fork = { fork: { timeline: 1, location: 0n }, method: 'copy' };

/** An upper bound for the length of a checkpoint record, with a page header inside it. */
const CHECKPOINT_RECORD_BYTES = 256n;
/** The header includes the checksum of the whole record. */
const RECORD_HEADER_BYTES = 24;
const WALDUMP_TIMEOUT_MS = 5000;
/** How pg_waldump reports that there is no further record. */
const END_OF_WAL =
  /invalid record length|could not find a valid record|unexpected pageaddr|invalid magic number|incorrect prev-link/;

export async function readPostgresRemains(world: PostgresWorld): Promise<PostgresRemains> {
  const { data } = world.settings;
  const control = await readPostgresControl(world);
  const listed = await askAsPostgres(world, ['ls', `${data}/pg_wal`]);
  const segments = walSegmentsIn(listed.split('\n'));
  const timeline = newestWalTimeline(segments) ?? control.checkpoint.timeline;
  const history = await world.files.read(`${data}/pg_wal/${walHistoryName(timeline)}`);
  return { ...control, segments, history: readWalHistory(timeline, history) };
}

/** Returns undefined if no rewind or copy is needed. `isRecorded` is true if the record lists this node. */
export async function planPostgresReturn(
  world: PostgresWorld,
  upstream: PostgresUpstream,
  isRecorded: boolean,
): Promise<PostgresReturn | undefined> {
  const remains = await readPostgresRemains(world);
  if (await isUnrelatedPostgresData(world, { remains, upstream, isRecorded })) {
    const directory = `${postgresMarks(world).saved}/database-${remains.system}-${formatName(remains.checkpoint)}${remains.isBlank ? BLANK_SUFFIX : ''}`;
    world.log(
      'warning',
      `the data on this node differs from that on ${upstream.node}; it will be saved in ${directory} and replaced`,
    );
    const keepsConfiguration = remains.system === upstream.system;
    return { method: 'copy', save: { directory }, keepsConfiguration };
  }
  const found = await findPostgresFork(world, remains, upstream);
  if (found === undefined) return undefined;
  const isKnown = found !== UNKNOWN_FORK;
  const counts = isKnown ? [] : [Number.NaN];
  for (const range of isKnown ? walRangesSince(remains.history, found.fork) : []) {
    const count = await countCommits(world, remains, range);
    if (count !== undefined) counts.push(count);
  }
  if (counts.length === 0) return undefined;
  const commits = counts.reduce((sum, count) => sum + count);
  const save = await planSave(world, upstream, { ...found, commits, remains });
  return { method: found.method, save, keepsConfiguration: true };
}

/** The old data may belong to another major version, so this plan does not depend on reading it. */
export function planPostgresReplacement(
  world: PostgresWorld,
  { self, system, reports }: PostgresView,
  replacement: string,
): PostgresReturn {
  const own = reports.get(self);
  const suffix = own?.origin === 'blank' ? BLANK_SUFFIX : '';
  const directory = `${postgresMarks(world).saved}/replaced-${replacement}${suffix}`;
  const isSame = own?.system === system;
  const save = world.settings.keepsDiverged || !isSame ? { directory } : undefined;
  const fate = save ? `saved in ${directory}` : 'discarded, because keep_diverged is false';
  world.log('warning', `another node's database was adopted; the data on this node is ${fate}`);
  return { method: 'copy', save, keepsConfiguration: isSame || suffix !== '' };
}

/** A copy of the stopped primary has not diverged if the primary's WAL contains the copy's last record. */
export async function isColdPostgresCopy(
  world: PostgresWorld,
  { self, reports }: PostgresView,
  upstream: PostgresUpstream,
): Promise<boolean> {
  const { isShutDown, system } = reports.get(self) ?? {};
  if (isShutDown !== true || system !== upstream.system) return false;
  const { checkpoint, segmentBytes, pageBytes } = await readPostgresControl(world);
  if (checkpoint.timeline !== upstream.history.at(-1)?.timeline) return false;
  const path = `pg_wal/${walSegmentName(checkpoint, segmentBytes)}`;
  const offset = Number(checkpoint.location % BigInt(segmentBytes));
  const length = RECORD_HEADER_BYTES;
  if ((offset % pageBytes) + length > pageBytes) return false;
  const sql = `select encode(pg_read_binary_file('${path}', ${offset}, ${length}, true), 'hex')`;
  const theirs = await queryPostgres(world, postgresServerAt(world, upstream.node), sql);
  const dump = ['od', '-An', '-v', '-tx1', `-j${offset}`, `-N${length}`];
  const own = await runAsPostgres(world, [...dump, `${world.settings.data}/${path}`]);
  return theirs.ok && theirs.value !== '' && theirs.value === own.stdout.replaceAll(/\s/g, '');
}

type Comparison = {
  readonly remains: PostgresRemains;
  readonly upstream: PostgresUpstream;
  readonly isRecorded: boolean;
};

/**
 * Returns true for another database, and for one that was a primary outside the cluster. The latter shares its
 * timeline with the primary's past, so pg_rewind cannot tell where they diverged. The exception is a copy of the
 * stopped database, whose last record is the one after which the primary was promoted.
 */
export async function isUnrelatedPostgresData(
  world: PostgresWorld,
  { remains, upstream, isRecorded }: Comparison,
): Promise<boolean> {
  if (remains.system !== upstream.system) return true;
  if (isRecorded || (await readPostgresAlone(world)) === undefined) return false;
  const fork = findWalFork(remains.history, upstream.history);
  const distance = (fork?.location ?? 0n) - remains.checkpoint.location;
  return distance <= 0n || distance > CHECKPOINT_RECORD_BYTES;
}

/** Returns the point at which the primary's history diverges from this server's, or undefined if it does not. */
export async function findPostgresFork(
  world: PostgresWorld,
  { history }: PostgresRemains,
  upstream: PostgresUpstream,
): Promise<Fork | undefined> {
  const alone = await readPostgresAlone(world);
  if (
    alone?.covered.includes(upstream.node) === false &&
    (await readResumePolicy(world)) === 'always'
  )
    return UNKNOWN_FORK;
  return findForkInHistory(history, upstream, alone?.timeline);
}

/** `led` is the timeline on which this server committed alone, or 0 if it failed before that was recorded. */
function findForkInHistory(
  history: WalHistory,
  upstream: PostgresUpstream,
  led: number | undefined,
): Fork | undefined {
  const fork = findWalFork(history, upstream.history);
  const { timeline = 1 } = history.at(-1) ?? {};
  // Servers that were promoted separately can have the same timeline number, in which case pg_rewind does nothing.
  const method = upstream.history.at(-1)?.timeline === timeline ? 'copy' : 'rewind';
  if (fork !== undefined) return { fork, method };
  // If they were also promoted at the same location, their histories are equal.
  if (led !== timeline && led !== 0) return undefined;
  return { fork: { timeline, location: history.at(-2)?.end ?? 0n }, method: 'copy' };
}

/** Returns undefined if the server has written nothing in the range, and NaN if the number is unknown. */
async function countCommits(
  world: PostgresWorld,
  { segments, segmentBytes }: PostgresRemains,
  { timeline, from, to }: WalRange,
): Promise<number | undefined> {
  const { data, binaries } = world.settings;
  const own = segments.filter((name) => Number.parseInt(name.slice(0, 8), 16) === timeline);
  const [oldest] = own;
  const first = walSegmentName({ timeline, location: from }, segmentBytes);
  if (oldest === undefined || (own.at(-1) ?? '') < first) return undefined;
  // The server kept running for so long that the first segments have been recycled.
  if (oldest > first) return Number.NaN;
  const words = [
    ...[`${binaries}/pg_waldump`, `--path=${data}/pg_wal`, `--timeline=${timeline}`],
    `--start=${formatWalLocation(from)}`,
    ...(to === undefined ? [] : [`--end=${formatWalLocation(to)}`]),
  ];
  const options = { timeoutMs: WALDUMP_TIMEOUT_MS, env: { LC_ALL: 'C' } };
  const any = await runAsPostgres(world, [...words, '--limit=1'], options);
  if (any.stdout.trim() === '')
    return any.code === 0 || END_OF_WAL.test(any.stderr) ? undefined : Number.NaN;
  const count = `${shellLine(...words, '--rmgr=Transaction')} 2>/dev/null | grep -cE ' desc: (COMMIT|PREPARE)'`;
  const counted = await runAsPostgres(world, ['sh', '-c', count], options);
  return Number.parseInt(counted.stdout, 10);
}

async function planSave(
  world: PostgresWorld,
  { node, hasWeakCommits, historyText }: PostgresUpstream,
  diverged: Fork & { readonly commits: number; readonly remains: PostgresRemains },
): Promise<PostgresSave | undefined> {
  const { fork, commits, remains } = diverged;
  if (commits === 0) return undefined;
  const count = Number.isNaN(commits) ? 'any' : commits;
  const what = `${count} transactions that were committed here since ${formatWalLocation(fork.location)}, and not on ${node}, are dropped`;
  if (!world.settings.keepsDiverged) {
    world.log('warning', `${what}, because keep_diverged is false`);
    return undefined;
  }
  const directory = `${postgresMarks(world).saved}/${formatName(fork)}`;
  const alone = await readPostgresAlone(world);
  // Commits on a timeline that the primary has never had cannot have waited for it. The mark does not show such commits
  // if this server was promoted by hand, or has received them as a standby.
  const isTimelineShared = remains.history.at(-1)?.timeline === fork.timeline;
  // Without synchronous replication, a standby may be the only node with commits that the lost primary acknowledged.
  const haveWaited =
    isTimelineShared &&
    (await havePostgresCommitsWaited(world)) &&
    !hasWeakCommits &&
    (alone?.covered.includes(node) ?? true);
  if (!haveWaited || endsAtRecoveryTarget(historyText, fork.timeline)) {
    world.log('warning', `${what}; the old data is saved in ${directory}`);
    return { directory };
  }
  // A session may still have set synchronous_commit=off or cancelled its wait for the standby.
  const unconfirmed = `${directory}${UNCONFIRMED_SUFFIX}`;
  world.log('notice', `${what}; they were waiting for a standby, and are saved in ${unconfirmed}`);
  return { directory: unconfirmed, unconfirmedFrom: walSegmentName(fork, remains.segmentBytes) };
}

/** Returns true if a point-in-time restore, rather than a failover, left the timeline. */
function endsAtRecoveryTarget(history: string | undefined, timeline: number): boolean {
  return new RegExp(`^${timeline}\\t\\S+\\t(?!no recovery target)`, 'm').test(history ?? '');
}

function formatName({ timeline, location }: WalPosition): string {
  return `${timeline}-${formatWalLocation(location).replace('/', '-')}`;
}
