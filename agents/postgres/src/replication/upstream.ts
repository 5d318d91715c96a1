/** Sets up a standby's connection to the primary, and finds the cause if the standby is not streaming. */
import type { Outcome } from '@holdfast/agent';
import { readPostgresRestoreCommand } from './archive.ts';
import type { PostgresView } from '../election/election.ts';
import {
  findReplicationLoginError,
  type PostgresFacts,
  type PostgresUpstream,
  readPostgresUpstream,
  readPostgresWalSource,
} from '../server/facts.ts';
import { markPostgresAlone, notePostgresMark, readPostgresAlone } from '../data/marks.ts';
import { readPostgresMemory, rememberPostgres } from '../memory.ts';
import { changePostgresSettings, type PostgresProcess } from '../server/query.ts';
import { findPostgresFork, isUnrelatedPostgresData, readPostgresRemains } from '../data/rejoin.ts';
import { hasHiddenPostgresFork, type PostgresRemains } from '../data/wal-comparison.ts';
import { readPostgresEnd } from '../server/server.ts';
import { isManagedPostgresSlot } from '../slots/facts.ts';
import { ownPostgresSlot } from '../slots/slots.ts';
import { launchPostgresStandby, NEW_POSTGRES_COPY } from '../standby.ts';
import { postgresUpstreamConnection } from '../server/start-script.ts';
import { findWalFork, isNewerWalPosition, walSegmentName } from '@holdfast/base/postgres-wal';
import type { PostgresWorld } from '../world.ts';

type Following = {
  readonly server: PostgresProcess;
  readonly view: PostgresView;
  readonly facts: PostgresFacts;
  readonly primary: string;
};

/**
 * Interval between test logins. An established connection survives a change to the password or pg_hba.conf, so only a
 * new connection reveals the problem.
 */
const LOGIN_CHECK_MS = 60_000;
const STALL_MS = 30_000;
const CANNOT_FOLLOW = 'this standby cannot follow the primary';

/** Returns an outcome if the server had to be stopped for a rewind or a new base backup. */
export async function followPostgresPrimary(
  world: PostgresWorld,
  following: Following,
): Promise<Outcome | undefined> {
  const { facts } = following;
  await trackDisconnection(world, facts.isStreaming);
  if (!facts.isStreaming || !facts.readsArchive) return keepFollowing(world, following);
  world.log('notice', 'restarting the standby without restore_command, now that it is streaming');
  return launchPostgresStandby(world);
}

/** If this returns true, `followPostgresPrimary` does not contact the primary. */
export function isStreamingFromPostgresPrimary(
  world: PostgresWorld,
  { facts, primary }: Following,
): boolean {
  return facts.isStreaming && facts.upstream === postgresUpstreamConnection(world, primary);
}

async function keepFollowing(
  world: PostgresWorld,
  following: Following,
): Promise<Outcome | undefined> {
  const { facts, primary } = following;
  const alone = await readPostgresAlone(world);
  const isConnected = isStreamingFromPostgresPrimary(world, following);
  if (facts.isStreaming && (isConnected || alone === undefined)) {
    await (isConnected ? connectPostgresStandby : configureUpstream)(world, following);
    // This standby is now following a later timeline, so the primary has every commit that this server acknowledged.
    if (alone !== undefined && alone.timeline < facts.position.timeline)
      await markPostgresAlone(world, undefined);
    return undefined;
  }
  const notReplicating = (reason: string): void => {
    world.warn('not-replicating', `${world.node} does not replicate from ${primary}: ${reason}`);
  };
  const upstream = await readPostgresUpstream(world, primary);
  if (!upstream.ok) {
    notReplicating(upstream.fault);
    if (alone === undefined) await configureUpstream(world, following);
    return undefined;
  }
  const restart = await restartIfUnableToFollow(world, following, upstream.value);
  if (restart !== undefined) return restart;
  if (await connectPostgresStandby(world, following, upstream.value)) {
    notReplicating('connecting');
    return undefined;
  }
  return handleStoppedStream(world, following, notReplicating);
}

async function handleStoppedStream(
  world: PostgresWorld,
  { facts, primary }: Following,
  report: (reason: string) => void,
): Promise<Outcome | undefined> {
  const loginError = await findReplicationLoginError(world, primary);
  report(loginError ?? (await readPostgresEnd(world)));
  return loginError === undefined ? restartIfStalled(world, facts) : undefined;
}

/**
 * Restarts a standby that can log in to the primary but is neither streaming nor replaying WAL. This has been seen with
 * PostgreSQL 14, and the cause is unknown. No further restart is attempted until streaming has resumed.
 */
async function restartIfStalled(
  world: PostgresWorld,
  { position, isPaused, hasConflict }: PostgresFacts,
): Promise<Outcome | undefined> {
  const { stalled } = await readPostgresMemory(world);
  if (stalled === 'restarted') return undefined;
  const [location, now] = [String(position.location), world.monotonicNow()];
  if (stalled?.[0] !== location || isPaused || hasConflict) {
    await rememberPostgres(world, { stalled: [location, now] });
    return undefined;
  }
  if (now - stalled[1] < STALL_MS) return undefined;
  await rememberPostgres(world, { stalled: 'restarted' });
  world.log(
    'warning',
    `restarting the standby, which has made no progress for ${STALL_MS / 1000} s`,
  );
  return launchPostgresStandby(world);
}

/** Connects a standby that is known not to have diverged from the primary. Returns true if a setting was changed. */
export async function connectPostgresStandby(
  world: PostgresWorld,
  following: Following,
  upstream?: PostgresUpstream,
): Promise<boolean> {
  await notePostgresMark(world, 'followed', following.primary);
  return configureUpstream(world, following, upstream);
}

/** Returns true if a setting was changed. The operator's own slot is kept unless the primary is known to lack it. */
async function configureUpstream(
  world: PostgresWorld,
  { server, view, facts, primary }: Following,
  upstream?: PostgresUpstream,
): Promise<boolean> {
  const connection = postgresUpstreamConnection(world, primary);
  const isOperators =
    facts.slot !== '' &&
    !isManagedPostgresSlot(facts.slot) &&
    upstream?.slots.includes(facts.slot) !== false;
  const slot = isOperators ? facts.slot : ownPostgresSlot(view, primary);
  const changes = {
    ...(facts.upstream === connection ? {} : { primary_conninfo: connection }),
    ...(facts.slot === slot ? {} : { primary_slot_name: slot }),
  };
  await changePostgresSettings(world, server, changes);
  return Object.keys(changes).length > 0;
}

async function restartIfUnableToFollow(
  world: PostgresWorld,
  following: Following,
  upstream: PostgresUpstream,
): Promise<Outcome | undefined> {
  const remains = await readPostgresRemains(world);
  const segment = walSegmentName(following.facts.position, remains.segmentBytes);
  if (!(await hasDiverged(world, following, upstream, remains)))
    return segment.slice(8) < upstream.oldestPart ? catchUp(world, following) : undefined;
  world.log('warning', `${CANNOT_FOLLOW}: its data has diverged from that of ${upstream.node}`);
  return launchPostgresStandby(world);
}

async function hasDiverged(
  world: PostgresWorld,
  { server, view, facts }: Following,
  upstream: PostgresUpstream,
  remains: PostgresRemains,
): Promise<boolean> {
  const isRecorded = view.states.has(view.self);
  if (await isUnrelatedPostgresData(world, { remains, upstream, isRecorded })) return true;
  const running = { pid: server.pid, position: facts.position };
  const found = await findPostgresFork(world, { ...remains, running }, upstream);
  return found !== undefined && isNewerWalPosition(facts.position, found.fork);
}

/** Returns false if the data has diverged or the primary cannot be queried. The next monitor handles both cases. */
export async function canFollowPostgresPrimary(
  world: PostgresWorld,
  following: Following,
): Promise<boolean> {
  const upstream = await readPostgresUpstream(world, following.primary);
  if (!upstream.ok) return false;
  return !(await hasDiverged(world, following, upstream.value, await readPostgresRemains(world)));
}

/**
 * Returns false if the WAL of another standby differs from this one's, or if that standby cannot be queried yet.
 * PostgreSQL itself refuses a divergence that the timeline histories show.
 */
export async function canFetchPostgresWal(
  world: PostgresWorld,
  { server, facts }: Pick<Following, 'server' | 'facts'>,
  node: string,
): Promise<boolean> {
  const source = await readPostgresWalSource(world, node);
  if (!source.ok) return false;
  const running = { pid: server.pid, position: facts.position };
  const remains = { ...(await readPostgresRemains(world)), running };
  const fork = findWalFork(remains.history, source.value.history);
  return !(await hasHiddenPostgresFork(world, remains, source.value, fork));
}

/** Gets WAL that the primary no longer has from the archive, and takes a new copy if that fails. */
async function catchUp(
  world: PostgresWorld,
  { server, facts, primary }: Following,
): Promise<Outcome | undefined> {
  const { hasTriedArchive } = await readPostgresMemory(world);
  if (facts.readsArchive && !facts.isAtEnd) return undefined;
  world.log('warning', `${CANNOT_FOLLOW}: ${primary} no longer has the WAL that it needs`);
  if (hasTriedArchive === true || (await readPostgresRestoreCommand(world, server)) === '')
    return launchPostgresStandby(world, { plan: NEW_POSTGRES_COPY });
  await rememberPostgres(world, { hasTriedArchive: true, stalled: undefined });
  return launchPostgresStandby(world, { needsArchive: true });
}

/** The primary may be unable to record that this standby is lagging, for example in maintenance mode. */
async function trackDisconnection(world: PostgresWorld, isStreaming: boolean): Promise<void> {
  const now = world.monotonicNow();
  const [since = now] = (await readPostgresMemory(world)).disconnected ?? [];
  await rememberPostgres(
    world,
    isStreaming
      ? { disconnected: undefined, stalled: undefined, hasTriedArchive: undefined }
      : { disconnected: [since, now] },
  );
}

/** Warns if a standby that is streaming could not connect again. */
export async function checkPostgresLogin(world: PostgresWorld, primary: string): Promise<void> {
  const now = world.monotonicNow();
  const { loginCheckedAt = -Infinity } = await readPostgresMemory(world);
  if (now - loginCheckedAt < LOGIN_CHECK_MS) return;
  const upstream = await readPostgresUpstream(world, primary);
  const error = upstream.ok ? await findReplicationLoginError(world, primary) : upstream.fault;
  if (error === undefined) await rememberPostgres(world, { loginCheckedAt: now });
  else
    world.warn(
      'login-fails',
      `${world.node} replicates, but could not connect to ${primary} again: ${error}`,
    );
}
