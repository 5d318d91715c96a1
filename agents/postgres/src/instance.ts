/** Start, stop, demote and notify. A promotion waits for all of them, so they do as little as possible. */
import { errorMessage, failed, OCF, type Outcome, success } from '@holdfast/agent';
import { isPostgresSuperseded } from './data/adoption.ts';
import { checkStoppedPostgres } from './server/checks.ts';
import {
  forgetPostgresRole,
  publishPostgresRole,
  readPostgresRoles,
  readPostgresView,
} from './election/cluster.ts';
import { readPostgresControl } from './server/control.ts';
import { checkPostgresDisks } from './data/disk.ts';
import { findPostgresPrimary, isPromotablePostgresNode } from './election/election.ts';
import { type PostgresFacts, readPostgresFacts } from './server/facts.ts';
import { publishPostgresPosition } from './replication/follow.ts';
import { hasPostgresStandbyBehind } from './hold.ts';
import { publishStoppedPostgres, readPostgresDataVersion } from './data/inventory.ts';
import { endPostgresJob, postponePostgresJob, readPostgresJob } from './data/job.ts';
import { forgetLeavingPostgresNodes, markLeavingPostgresNodes } from './replication/leaving.ts';
import { havePostgresCommitsWaited } from './replication/mode.ts';
import { hasPostgresFile, postgresMarks, readPostgresAlone } from './data/marks.ts';
import { readPostgresMemory, rememberPostgres } from './memory.ts';
import { describeFailedPostgresJob, tendPostgres } from './monitor.ts';
import type { PostgresProcess } from './server/query.ts';
import { findPostgresServer, pollPostgres, stopPostgresServer } from './server/server.ts';
import { isOwnPostgresShutdown } from './shutdown.ts';
import { launchPostgresStandby } from './standby.ts';
import { notePostgresPrimary } from './election/standing.ts';
import { guardPostgresAgainstUnit } from './server/units.ts';
import { canFollowPostgresPrimary, connectPostgresStandby } from './replication/upstream.ts';
import { isOtherNodePromoted, type PostgresWorld, warnOnError } from './world.ts';

type Running = { readonly server: PostgresProcess; readonly facts: PostgresFacts };

/** This exceeds the start script's total retry time, so that the start operation itself reports a failed start. */
const START_WAIT_MS = 15_000;

export async function startPostgres(world: PostgresWorld): Promise<Outcome> {
  const job = await readPostgresJob(world);
  if (job?.kind === 'running' || job?.kind === 'waiting') return success;
  const server = await findPostgresServer(world);
  // A primary that was started outside the cluster is stopped until it is promoted.
  if (await isStandby(world, server)) return success;
  await rememberPostgres(world, { hasRestarted: true });
  if (server !== undefined) {
    await stopPostgresServer(world);
    // The cluster has not supervised what this server did.
    await world.files.remove(postgresMarks(world).shutdown);
  }
  if (server === undefined && isOtherNodePromoted(world)) return startDuringPromotion(world);
  const launched = await launchPostgresStandby(world);
  return launched.code === OCF.ok ? awaitStart(world) : launched;
}

async function awaitStart(world: PostgresWorld): Promise<Outcome> {
  // Copying the database may take hours.
  if ((await readPostgresRoles(world)).get(world.node)?.kind === 'empty') return success;
  await waitForJob(world);
  const ended = await readPostgresJob(world);
  if (ended?.kind !== 'failed' || (await checkPostgresDisks(world))) return success;
  const problems = await checkStoppedPostgres(world);
  return failed([await describeFailedPostgresJob(world, ended.reason), ...problems].join('; '));
}

/** With asynchronous replication the start is not deferred: the node being promoted needs this server's WAL. */
async function startDuringPromotion(world: PostgresWorld): Promise<Outcome> {
  if (
    !(await havePostgresCommitsWaited(world)) ||
    (await readPostgresDataVersion(world)) === undefined
  )
    return launchPostgresStandby(world);
  await deferStart(world);
  return success;
}

async function deferStart(world: PostgresWorld): Promise<void> {
  await postponePostgresJob(world, 'deferred');
  await publishPostgresRole(world, { kind: 'standby', position: undefined });
}

export async function stopPostgres(world: PostgresWorld): Promise<Outcome> {
  await endPostgresJob(world);
  const wasRunning = (await findPostgresServer(world)) !== undefined;
  const stopped = await stopPostgresServer(world);
  if (stopped.code !== OCF.ok) return stopped;
  try {
    await forgetPostgresRole(world);
    // A stopped instance does not get the notification that would remove this mark.
    await forgetLeavingPostgresNodes(world);
    if (wasRunning) await publishStoppedPostgres(world);
    await releaseLastPrimary(world);
  } catch (cause) {
    // The server is gone, and a failed stop would get the node fenced.
    world.log('warning', `cannot report that the server has stopped: ${errorMessage(cause)}`);
  }
  return success;
}

/** When the whole resource stops, the primary is left as pg_upgrade requires, unless a unit would start it. */
async function releaseLastPrimary(world: PostgresWorld): Promise<void> {
  const { active = [], promoted = [], unpromoted = [], stop = [] } = world.instances ?? {};
  const isStopping = [...active, ...promoted, ...unpromoted].every(({ node }) =>
    stop.some((each) => each.node === node),
  );
  if (!isStopping || isOtherNodePromoted(world) || !(await isOwnPostgresShutdown(world))) return;
  const { self, states } = await readPostgresView(world);
  if (!isPromotablePostgresNode(self, states)) return;
  if ((await readPostgresControl(world)).state === 'shut down')
    await guardPostgresAgainstUnit(world);
}

/** Stops the primary and waits for it to exit. It becomes a standby when another node is promoted. */
export async function demotePostgres(world: PostgresWorld): Promise<Outcome> {
  const server = await findPostgresServer(world);
  const job = await readPostgresJob(world);
  // The job of a promotion that has timed out may still be starting a primary.
  if (job !== undefined && (await readPostgresMemory(world)).hasResumeFailed === true)
    await endPostgresJob(world);
  else if (server === undefined && job !== undefined) return success;
  if (await isStandby(world, server)) return success;
  const stopped = await stopPostgresServer(world);
  if (stopped.code !== OCF.ok || server === undefined) return stopped;
  return continueUnpromoted(world);
}

async function continueUnpromoted(world: PostgresWorld): Promise<Outcome> {
  // A synchronous standby already has every acknowledged commit and needs nothing more from this server.
  if (!isOtherNodePromoted(world) || !(await havePostgresCommitsWaited(world))) {
    const isStopping = world.instances?.stop.some(({ node }) => node === world.node) === true;
    if (!isStopping) return restartAsStandby(world);
    await publishStoppedPostgres(world);
  }
  await deferStart(world);
  return success;
}

/** Unless a promotion is waiting, this returns only when the server is up, so that the next action finds a standby. */
async function restartAsStandby(world: PostgresWorld): Promise<Outcome> {
  const launched = await launchPostgresStandby(world);
  if (launched.code === OCF.ok && !isOtherNodePromoted(world)) await waitForJob(world);
  return launched;
}

async function waitForJob(world: PostgresWorld): Promise<void> {
  await pollPostgres(world, Math.min(START_WAIT_MS, world.remainingMs()), async () => {
    return (await readPostgresJob(world))?.kind !== 'running';
  });
  // This remembers the new postmaster.
  await findPostgresServer(world);
}

export async function notifyPostgres(world: PostgresWorld): Promise<Outcome> {
  await warnOnError(world, ['cluster', 'cannot handle a notification'], async () => {
    const { type, operation } = world.notification ?? {};
    if (operation === 'promote') await (type === 'pre' ? beforePromotion : afterPromotion)(world);
    else if (operation === 'stop') await aroundStop(world, type === 'pre');
    else if (operation === 'start' && type === 'post' && world.instances?.promote.length === 0)
      await afterStart(world);
  });
  return success;
}

/** Returns true only if the server is known to be a standby. */
async function isStandby(
  world: PostgresWorld,
  server: PostgresProcess | undefined,
): Promise<boolean> {
  if (server === undefined) return false;
  if (await hasPostgresFile(world, 'recovery.signal')) return true;
  if (server.status === 'starting') return hasPostgresFile(world, 'standby.signal');
  if ((await readPostgresMemory(world)).isHung === true) return false;
  return (await queryRunning(world))?.facts.isStandby === true;
}

async function queryRunning(world: PostgresWorld): Promise<Running | undefined> {
  const server = await findPostgresServer(world);
  if (server?.status !== 'ready' || (await hasPostgresFile(world, 'recovery.signal')))
    return undefined;
  const facts = await readPostgresFacts(world, server);
  return facts.ok ? { server, facts: facts.value } : undefined;
}

/** Publishes the WAL position so that the new primary can catch up. Changing the score would abort the transition. */
async function beforePromotion(world: PostgresWorld): Promise<void> {
  if (world.instances?.promote.some(({ node }) => node === world.node) === true) return;
  if ((await readPostgresJob(world))?.kind === 'held') await serveMissingWal(world);
  // With asynchronous replication, the promotion waits for this node's WAL position, and no monitor runs on this node
  // until the promotion has finished.
  if (!(await havePostgresCommitsWaited(world)))
    await pollPostgres(world, START_WAIT_MS, async () => {
      const isPlain = (await readPostgresRoles(world)).get(world.node)?.kind === 'standby';
      const { isShutDown } = (await readPostgresView(world)).reports.get(world.node) ?? {};
      return !isPlain || isShutDown === true || (await readPostgresJob(world))?.kind !== 'running';
    });
  const running = await queryRunning(world);
  if (running?.facts.isStandby !== true) return;
  await publishPostgresPosition(world, { ...running, view: await readPostgresView(world) });
}

async function serveMissingWal(world: PostgresWorld): Promise<void> {
  const view = await readPostgresView(world);
  const role = view.roles.get(view.self);
  if (role?.kind === 'standby' && role.position && hasPostgresStandbyBehind(view, role.position))
    await launchPostgresStandby(world);
}

async function afterPromotion(world: PostgresWorld): Promise<void> {
  if (!isOtherNodePromoted(world)) return;
  const view = await readPostgresView(world);
  const primary = findPostgresPrimary(view.roles, view.self)?.node;
  if (primary === undefined) return;
  const { hasRestarted } = await readPostgresMemory(world);
  // The promotion marked this node as outdated. If the node kept its old score, the next transition could move the
  // primary role back to it.
  await Promise.all([world.promotionScore.remove(), notePostgresPrimary(world, false)]);
  await rememberPostgres(world, { disconnected: undefined });
  const running = await queryRunning(world);
  if (await isPostgresSuperseded(world, view)) return;
  if (running?.facts.isStandby !== true || (await readPostgresAlone(world)) !== undefined) return;
  const following = { ...running, view, primary };
  // The WAL of an instance that has been away must be compared first. Clients wait for this notification, so that is
  // left to the next monitor, unless their commits need this standby.
  const mayConnect =
    hasRestarted !== true ||
    (world.settings.isStrict && (await canFollowPostgresPrimary(world, following)));
  if (mayConnect) await connectPostgresStandby(world, following);
}

/** Commits stop waiting for a standby before it is stopped, or as soon as its node has been fenced. */
async function aroundStop(world: PostgresWorld, isAhead: boolean): Promise<void> {
  const { stop = [], demote = [] } = world.instances ?? {};
  if (isAhead) await markLeavingPostgresNodes(world, stop);
  else await forgetLeavingPostgresNodes(world);
  if (demote.some(({ node }) => node === world.node)) return;
  if ((await readPostgresRoles(world)).get(world.node)?.kind !== 'primary') return;
  const running = await queryRunning(world);
  if (running?.facts.isStandby === false) await tendPostgres(world, running.server, running.facts);
}

/** Lets the first election begin without waiting for the monitors. */
async function afterStart(world: PostgresWorld): Promise<void> {
  const view = await readPostgresView(world);
  if (findPostgresPrimary(view.roles, view.self) !== undefined) return;
  const running = await queryRunning(world);
  if (running?.facts.isStandby === true) await publishPostgresPosition(world, { ...running, view });
}
