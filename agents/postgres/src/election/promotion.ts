/** Promotes an instance. All preconditions are checked before the other nodes are marked as outdated. */
import { fail, failed, OCF, ok, type Outcome, type Result, success } from '@holdfast/agent';
import { reserveArchivedPostgresTimelines } from '../replication/archive.ts';
import {
  publishPostgresReport,
  publishPostgresRole,
  readPostgresNodes,
  readPostgresView,
  setPromotionScore,
} from './cluster.ts';
import { readPostgresConfiguration } from '../server/configuration.ts';
import { checkPostgresDisks } from '../data/disk.ts';
import { newerPostgresStandbys, POSTGRES_PRIMARY_SCORE, type PostgresView } from './election.ts';
import { type PostgresFacts, readPostgresFacts, requirePostgresFacts } from '../server/facts.ts';
import { fetchFromPostgresStandby, needsHigherPostgresSettings } from '../replication/follow.ts';
import { publishRunningPostgres } from '../data/inventory.ts';
import { readPostgresJob } from '../data/job.ts';
import { hasPostgresFile, markPostgresAlone } from '../data/marks.ts';
import { rememberPostgres } from '../memory.ts';
import { findPostgresObstacle, type PostgresObstacle, type PostgresStanding } from './obstacles.ts';
import { changePostgresSettings, executePostgres, type PostgresProcess } from '../server/query.ts';
import { notePossiblePostgresLoss } from './resumption.ts';
import { recordSolePostgresNode } from '../replication/replication.ts';
import { resumePostgres } from '../resume.ts';
import { findPostgresServer, pollPostgres, readPostgresEnd } from '../server/server.ts';
import { createPostgresSlots } from '../slots/slots.ts';
import { stopSlotSynchronization } from '../slots/standby-slots.ts';
import { launchPostgresStandby } from '../standby.ts';
import { describePostgresObstacle, notePostgresPrimary, readPostgresStanding } from './standing.ts';
import {
  applyInitialStandbyNames,
  enforceStrictCommits,
  initialStandbyNames,
} from '../replication/strict.ts';
import { guardPostgresAgainstUnit } from '../server/units.ts';
import { isNewerWalPosition } from '@holdfast/base/postgres-wal';
import { type PostgresWorld, warnOnError } from '../world.ts';

type Ready = { readonly server: PostgresProcess; readonly facts: PostgresFacts };
type Candidate = Ready & { readonly view: PostgresView };

/**
 * Maximum time that the standby spends fetching missing WAL from another node. With synchronous replication, none of
 * that WAL was acknowledged to clients.
 */
const CATCH_UP_MS = { synchronous: 2000, asynchronous: 10_000 } as const;
const CATCH_UP_POLL_MS = 20;
const UNKNOWN_TIMELINE = 0;

export async function promotePostgres(world: PostgresWorld): Promise<Outcome> {
  const checked = await prepareCandidate(world);
  if (!checked.ok) {
    await setPromotionScore(world, undefined);
    return failed(checked.fault);
  }
  const { server, facts, view } = checked.value;
  await notePossiblePostgresLoss(world);
  await enforceStrictCommits(world, server);
  await applyInitialStandbyNames(world, server, facts);
  const others = [...view.states.keys()].filter((node) => node !== world.node);
  const [unclean] = await Promise.all([
    recordPromotion(world, facts, others),
    warnOnError(world, ['slots', 'cannot create the replication slots'], async () => {
      await createPostgresSlots(world, server, others);
      await publishPostgresReport(world, { slots: others });
    }),
  ]);
  if (unclean.length > 0)
    return failed(`${unclean.join(', ')} may still be a primary: it is not confirmed off`);
  let after = facts;
  if (facts.isStandby) {
    await executePostgres(world, server, 'select pg_promote(false)');
    await stopSlotSynchronization(world, server);
    await pollPostgres(world, world.remainingMs(), async () => {
      after = await requirePostgresFacts(world, server);
      return !after.isStandby;
    });
  } else
    await changePostgresSettings(world, server, {
      synchronous_standby_names: initialStandbyNames(world),
    });
  if (after.isStandby)
    return failed('the promotion did not finish in time; raise the promote timeout');
  await publishPromotion(world, view, after);
  world.watchProcess?.(server.pid);
  return success;
}

async function prepareCandidate(world: PostgresWorld): Promise<Result<Candidate, string>> {
  const resumed = await startIdleServer(world);
  if (!resumed.ok) return resumed;
  const recovered = await replayAllWal(world);
  if (!recovered.ok) return recovered;
  if (resumed.value) return ok({ ...recovered.value, view: await readPostgresView(world) });
  const checked = await checkCandidate(world, recovered.value);
  if (!checked.ok || !checked.value.facts.isStandby) return checked;
  const { server, facts } = checked.value;
  await warnOnError(world, ['archive', 'cannot look for other timelines in the archive'], () =>
    reserveArchivedPostgresTimelines(world, server, facts),
  );
  return checked;
}

/** Returns true if the server is being started as a primary, in which case the preconditions have been checked. */
async function startIdleServer(world: PostgresWorld): Promise<Result<boolean, string>> {
  const server = await findPostgresServer(world);
  if (server !== undefined)
    return (await hasPostgresFile(world, 'recovery.signal'))
      ? fail('the server is recovering a restored backup, as recovery.signal requests')
      : ok(false);
  const { kind } = (await readPostgresJob(world)) ?? {};
  if (kind !== 'held' && kind !== 'deferred') return ok(false);
  const resumed = await resumePostgres(world);
  if (!resumed.ok || resumed.value) return resumed;
  return (await relaunch(world)) ?? resumed;
}

/** Restarts the server if necessary, and waits until it has replayed all its WAL. */
async function replayAllWal(world: PostgresWorld): Promise<Result<Ready, string>> {
  let result: Result<Ready, string> = fail('the server has not finished its recovery');
  await pollPostgres(world, world.remainingMs(), async () => {
    const state = await advanceRecovery(world);
    if (state !== undefined) result = state;
    return state !== undefined;
  });
  return result;
}

/** Returns undefined while recovery is still in progress. */
async function advanceRecovery(world: PostgresWorld): Promise<Result<Ready, string> | undefined> {
  // Read the job first, because it exits only after the server has started.
  const job = await readPostgresJob(world);
  const server = await findPostgresServer(world);
  if (server === undefined) {
    if (job?.kind === 'running') return undefined;
    return fail(`the server is not running: ${await readPostgresEnd(world)}`);
  }
  if (server.status !== 'ready') return undefined;
  const read = await readPostgresFacts(world, server);
  if (!read.ok) return fail(`cannot query the server: ${read.fault.message}`);
  const facts = read.value;
  return facts.isStandby ? unblockReplay(world, { server, facts }) : ok({ server, facts });
}

async function relaunch(world: PostgresWorld): Promise<Result<never, string> | undefined> {
  const { code, reason } = await launchPostgresStandby(world, { needsServer: true });
  return code === OCF.ok ? undefined : fail(reason);
}

async function unblockReplay(
  world: PostgresWorld,
  { server, facts }: Ready,
): Promise<Result<Ready, string> | undefined> {
  // PostgreSQL would wait for the archive before the promotion, however long that takes.
  if (facts.readsArchive) return relaunch(world);
  if (facts.isAtEnd) return ok({ server, facts });
  if (facts.isPaused) {
    const configuration = await readPostgresConfiguration(world, server);
    if (await needsHigherPostgresSettings(world, configuration)) return relaunch(world);
    await executePostgres(world, server, 'select pg_wal_replay_resume()');
  } else if (facts.hasConflict) await executePostgres(world, server, END_BLOCKING_QUERIES);
  return undefined;
}

const END_BLOCKING_QUERIES = `select pg_terminate_backend(pid) from pg_stat_activity
  where backend_type = 'client backend' and xact_start is not null and pid <> pg_backend_pid()`;

/** The promotion score may be seconds old, so the decision is made again here. */
async function checkCandidate(
  world: PostgresWorld,
  ready: Ready,
): Promise<Result<Candidate, string>> {
  if (await checkPostgresDisks(world)) return fail('the disk is full or does not accept writes');
  const since = world.monotonicNow();
  for (let current = ready; ;) {
    const view = await readPostgresView(world);
    const { facts } = current;
    const standing = await readPostgresStanding(world, view, facts);
    const obstacle = findPostgresObstacle(standing);
    const source = findNodeWithMore(standing, facts, obstacle);
    const until = since + CATCH_UP_MS[standing.isSynchronous ? 'synchronous' : 'asynchronous'];
    const mayPass = source !== undefined || obstacle?.kind === 'unheard';
    if (!mayPass || world.monotonicNow() >= until) {
      if (obstacle !== undefined) return fail(describePostgresObstacle(world, view, obstacle));
      if (source !== undefined) world.log('warning', `${source} did not send its remaining WAL`);
      return ok({ ...current, view });
    }
    if (source !== undefined) await fetchFromPostgresStandby(world, { ...current, view }, source);
    await world.sleep(CATCH_UP_POLL_MS);
    const next = await replayAllWal(world);
    if (!next.ok) return next;
    current = next.value;
  }
}

/** Returns a node that has WAL that this standby lacks, or that may have such WAL once its crash recovery finishes. */
function findNodeWithMore(
  { view, isSynchronous }: PostgresStanding,
  { position, isStandby }: PostgresFacts,
  obstacle: PostgresObstacle | undefined,
): string | undefined {
  if (!isStandby) return undefined;
  if (obstacle !== undefined) return obstacle.kind === 'behind' ? obstacle.node : undefined;
  const role = { kind: 'standby', position } as const;
  const [newer] = newerPostgresStandbys({ ...view, role, others: view.roles });
  if (newer !== undefined || isSynchronous) return newer;
  return [...view.roles].find(([node, other]) => {
    const { alone, checkpoint, isShutDown } = view.reports.get(node) ?? {};
    const isRecovering = other.kind === 'standby' && other.position === undefined;
    const hasSentAll =
      isShutDown === true && checkpoint && isNewerWalPosition(position, checkpoint);
    const wasPrimary = alone !== undefined && view.states.get(node) === 'complete';
    return node !== view.self && isRecovering && wasPrimary && hasSentAll !== true;
  })?.[0];
}

/** Records the promotion. Returns the unclean nodes, which may not have received the change. */
async function recordPromotion(
  world: PostgresWorld,
  { system, isStandby, position }: PostgresFacts,
  others: readonly string[],
): Promise<readonly string[]> {
  const findUnclean = async (): Promise<readonly string[]> => {
    const nodes = await readPostgresNodes(world);
    return others.filter((node) => nodes.get(node) === 'unclean');
  };
  const before = await findUnclean();
  if (before.length > 0) return before;
  const timeline = isStandby ? UNKNOWN_TIMELINE : position.timeline;
  await Promise.all([
    markPostgresAlone(world, { timeline, covered: [] }),
    recordSolePostgresNode(world, { node: world.node, system }),
  ]);
  return findUnclean();
}

/** Clients wait for this, so the standbys and the mark's timeline are left to the next monitor. */
async function publishPromotion(
  world: PostgresWorld,
  view: PostgresView,
  facts: PostgresFacts,
): Promise<void> {
  const { timeline } = facts.position;
  await Promise.all([
    warnOnError(world, ['setup-unit', 'cannot update standby.signal'], () =>
      guardPostgresAgainstUnit(world),
    ),
    publishRunningPostgres(world, view, facts),
    publishPostgresRole(world, { kind: 'primary', timeline }),
    setPromotionScore(world, POSTGRES_PRIMARY_SCORE),
    rememberPostgres(world, { barrier: undefined, walSamples: undefined }).then(() =>
      notePostgresPrimary(world, true),
    ),
  ]);
}
