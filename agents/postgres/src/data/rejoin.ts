/** Decides how a stopped server rejoins the primary: as it is, with pg_rewind, or with a new copy. */
import { readResumePolicy } from '@holdfast/agent';
import { shellLine } from '@holdfast/base';
import { readPostgresControl } from '../server/control.ts';
import type { PostgresView } from '../election/election.ts';
import type { PostgresUpstream } from '../server/facts.ts';
import { postgresMarks, readPostgresAlone } from './marks.ts';
import { havePostgresCommitsWaited } from '../replication/mode.ts';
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
import {
  comparePostgresWal,
  hasHiddenPostgresFork,
  type PostgresRemains,
  postgresWaldumpCommand,
  RECORD_HEADER_BYTES,
  WALDUMP_OPTIONS,
} from './wal-comparison.ts';
import { askAsPostgres, type PostgresWorld, runAsPostgres } from '../world.ts';

export type PostgresReturn = Omit<PostgresRejoin, 'source'>;

type Fork = { readonly fork: WalPosition; readonly method: PostgresRejoin['method'] };

/** The servers have diverged, but their histories do not show where. */
const UNKNOWN_FORK: Fork = { fork: { timeline: 1, location: 0n }, method: 'copy' };

/** An upper bound for the length of a checkpoint record, with a page header inside it. */
const CHECKPOINT_RECORD_BYTES = 256n;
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
  const length = RECORD_HEADER_BYTES;
  if (Number(checkpoint.location % BigInt(pageBytes)) + length > pageBytes) return false;
  const header = { ...checkpoint, length, segmentBytes };
  return (await comparePostgresWal(world, upstream, header)) === 'equal';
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
  remains: PostgresRemains,
  upstream: PostgresUpstream,
): Promise<Fork | undefined> {
  const alone = await readPostgresAlone(world);
  // Both servers may have been promoted at the same location, so long ago that their WAL cannot be compared.
  if (
    alone?.covered.includes(upstream.node) === false &&
    (await readResumePolicy(world)) === 'always'
  )
    return UNKNOWN_FORK;
  const found = findForkInHistory(remains.history, upstream, alone?.timeline);
  return (await hasHiddenPostgresFork(world, remains, upstream, found?.fork))
    ? UNKNOWN_FORK
    : found;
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
  range: WalRange,
): Promise<number | undefined> {
  const { timeline, from } = range;
  const own = segments.filter((name) => Number.parseInt(name.slice(0, 8), 16) === timeline);
  const [oldest] = own;
  const first = walSegmentName({ timeline, location: from }, segmentBytes);
  if (oldest === undefined || (own.at(-1) ?? '') < first) return undefined;
  // The server kept running for so long that the first segments have been recycled.
  if (oldest > first) return Number.NaN;
  const words = postgresWaldumpCommand(world, range);
  const any = await runAsPostgres(world, [...words, '--limit=1'], WALDUMP_OPTIONS);
  if (any.stdout.trim() === '')
    return any.code === 0 || END_OF_WAL.test(any.stderr) ? undefined : Number.NaN;
  const count = `${shellLine(...words, '--rmgr=Transaction')} 2>/dev/null | grep -cE ' desc: (COMMIT|PREPARE)'`;
  const counted = await runAsPostgres(world, ['sh', '-c', count], WALDUMP_OPTIONS);
  return Number.parseInt(counted.stdout, 10);
}

type Divergence = Fork & { readonly commits: number; readonly remains: PostgresRemains };

async function planSave(
  world: PostgresWorld,
  upstream: PostgresUpstream,
  diverged: Divergence,
): Promise<PostgresSave | undefined> {
  const { node, historyText } = upstream;
  const { fork, commits, remains } = diverged;
  if (commits === 0) return undefined;
  const count = Number.isNaN(commits) ? 'any' : commits;
  const what = `${count} transactions that were committed here since ${formatWalLocation(fork.location)}, and not on ${node}, are dropped`;
  if (!world.settings.keepsDiverged) {
    world.log('warning', `${what}, because keep_diverged is false`);
    return undefined;
  }
  const directory = `${postgresMarks(world).saved}/${formatName(fork)}`;
  const haveWaited = await haveCommitsWaitedFor(world, upstream, diverged);
  if (!haveWaited || endsAtRecoveryTarget(historyText, fork.timeline)) {
    world.log('warning', `${what}; the old data is saved in ${directory}`);
    return { directory };
  }
  // A session may still have set synchronous_commit=off or cancelled its wait for the standby.
  const unconfirmed = `${directory}${UNCONFIRMED_SUFFIX}`;
  world.log('notice', `${what}; they were waiting for a standby, and are saved in ${unconfirmed}`);
  return { directory: unconfirmed, unconfirmedFrom: walSegmentName(fork, remains.segmentBytes) };
}

/** Returns true if the commits after the fork could not have been acknowledged without the primary's node. */
async function haveCommitsWaitedFor(
  world: PostgresWorld,
  { node, hasWeakCommits }: PostgresUpstream,
  { fork, remains }: Divergence,
): Promise<boolean> {
  if (fork === UNKNOWN_FORK.fork || hasWeakCommits) return false;
  // Commits on a timeline that the primary has never had cannot have waited for it. The mark does not show such commits
  // if this server was promoted by hand, or has received them as a standby.
  if (remains.history.at(-1)?.timeline !== fork.timeline) return false;
  // A primary sends only WAL that it has flushed, so it lacks commits that it sent here only if it was rolled back.
  if ((await world.files.read(postgresMarks(world).followed)) === node) return false;
  // Without synchronous replication, a standby may be the only node with commits that the lost primary acknowledged.
  if (!(await havePostgresCommitsWaited(world))) return false;
  return (await readPostgresAlone(world))?.covered.includes(node) ?? true;
}

/** Returns true if a point-in-time restore, rather than a failover, left the timeline. */
function endsAtRecoveryTarget(history: string | undefined, timeline: number): boolean {
  return new RegExp(`^${timeline}\\t\\S+\\t(?!no recovery target)`, 'm').test(history ?? '');
}

function formatName({ timeline, location }: WalPosition): string {
  return `${timeline}-${formatWalLocation(location).replace('/', '-')}`;
}
