/** The monitor. A probe only reads and reports; a recurring monitor also keeps the servers replicating. */
import { realpath } from 'node:fs/promises';
import { failed, notRunning, OCF, type Outcome, promoted, success } from '@holdfast/agent';
import { checkPostgresCreateOn } from './server/checks.ts';
import { publishPostgresRole, readPostgresRoles, readPostgresView } from './election/cluster.ts';
import { readPostgresControl } from './server/control.ts';
import { MOVED_SUFFIX } from './data/copy-script.ts';
import { mayCreatePostgres } from './data/create.ts';
import { checkPostgresDisks, findPostgresWriteFailure, listDirectory } from './data/disk.ts';
import { notePostgresFlush, probePostgresWrites } from './data/write-probe.ts';
import { findPostgresPrimary, POSTGRES_PRIMARY_SCORE } from './election/election.ts';
import { hasPromotablePostgresServer } from './election/obstacles.ts';
import type { PostgresFacts, readPostgresFacts } from './server/facts.ts';
import { tendPostgresStandby } from './replication/follow.ts';
import { tendHeldPostgres, tendPostgresRestore } from './idle.ts';
import { publishRunningPostgres, publishStoppedPostgres } from './data/inventory.ts';
import { type PostgresJob, readPostgresJob } from './data/job.ts';
import { hasPostgresFile, postgresMarks } from './data/marks.ts';
import { readPostgresMemory, rememberPostgres } from './memory.ts';
import { tendPostgresPrimary } from './primary.ts';
import { examinePostgresServer } from './server/health.ts';
import { findPostgresProcesses } from './server/processes.ts';
import { closePostgresSession, type PostgresProcess } from './server/query.ts';
import { postgresAdoptAttribute } from './election/record.ts';
import { BLANK_SUFFIX, UNCONFIRMED_SUFFIX } from './data/rejoin-script.ts';
import { findPostgresServer, readPostgresEnd } from './server/server.ts';
import { tendPostgresTls } from './server/tls.ts';
import { launchPostgresStandby } from './standby.ts';
import { POSTGRES_START_FAILED } from './server/start-script.ts';
import { type PostgresWorld, warnOnError } from './world.ts';

const UNREPORTED = ['cluster', 'cannot report to the cluster'] as const;

export async function monitorPostgres(world: PostgresWorld, isProbe: boolean): Promise<Outcome> {
  if (!isProbe) await probePostgresWrites(world);
  // Read the job first, because it exits only after the server has started.
  const job = await readPostgresJob(world);
  const server = await findPostgresServer(world);
  if (job?.kind === 'running') world.watchProcess?.(job.pid);
  if (await isRestoring(world, server)) return isProbe ? success : tendPostgresRestore(world, job);
  const outcome =
    server === undefined
      ? await monitorWithoutServer(world, job, isProbe)
      : await monitorServer(world, server, isProbe);
  if (isProbe) return outcome;
  if (outcome.code !== OCF.promoted)
    await warnOnError(world, UNREPORTED, () => yieldToStandby(world, outcome));
  return outcome.reason === '' ? withSavedData(world, outcome) : outcome;
}

/** This includes a recovery that an administrator has started by hand. */
async function isRestoring(
  world: PostgresWorld,
  server: PostgresProcess | undefined,
): Promise<boolean> {
  if ((await readPostgresMemory(world)).isRestoring === true) return true;
  return server !== undefined && hasPostgresFile(world, 'recovery.signal');
}

/** The server keeps running if its package is removed, but pg_controldata is then missing. */
async function isInProduction(world: PostgresWorld): Promise<boolean> {
  return readPostgresControl(world).then(
    ({ state }) => state === 'in production',
    async () => !(await hasPostgresFile(world, 'standby.signal')),
  );
}

async function monitorServer(
  world: PostgresWorld,
  server: PostgresProcess,
  isProbe: boolean,
): Promise<Outcome> {
  world.watchProcess?.(server.pid);
  if (server.status !== 'ready') return monitorUnreadyServer(world, server, isProbe);
  const { facts, isHung } = await examinePostgresServer(world, server);
  await warnOnError(world, UNREPORTED, () => rememberPostgres(world, { isHung }));
  if (isHung) return failed('the server does not respond');
  if (facts.ok) notePostgresFlush(world, facts.value.position.location);
  const failure = isProbe ? undefined : await findDiskFailover(world);
  return failure === undefined
    ? monitorResponsiveServer(world, server, facts, isProbe)
    : failed(failure);
}

/** A primary that cannot write still serves reads, so it fails only if a standby offers to take over. */
async function findDiskFailover(world: PostgresWorld): Promise<string | undefined> {
  const failure = await findPostgresWriteFailure(world);
  if (failure === undefined) return undefined;
  return (await canStandbyReplace(world).catch(() => false)) ? failure : undefined;
}

async function canStandbyReplace(world: PostgresWorld): Promise<boolean> {
  const view = await readPostgresView(world);
  const { self, roles, nodes } = view;
  if (roles.get(self)?.kind !== 'primary') return false;
  const scores = await world.attributes.getAll(`master-${world.resource}`);
  const offers = [...roles.keys()].filter(
    (node) => node !== self && nodes.get(node) === 'member' && Number(scores.get(node)) > 0,
  );
  return hasPromotablePostgresServer(view, offers);
}

async function monitorResponsiveServer(
  world: PostgresWorld,
  server: PostgresProcess,
  facts: Awaited<ReturnType<typeof readPostgresFacts>>,
  isProbe: boolean,
): Promise<Outcome> {
  if (!facts.ok) {
    // The server rejects the login or has no free connection. A failover would not help.
    world.warn(
      'cannot-query',
      `the server is running, but the agent cannot query it and therefore cannot manage replication: ${facts.fault.message}`,
    );
    await checkPostgresDisks(world);
    return (await isInProduction(world)) ? promoted : success;
  }
  if (!isProbe) {
    await tendPostgresTls(world, server, facts.value);
    return tendPostgres(world, server, facts.value);
  }
  await warnOnError(world, UNREPORTED, () => reportProbedServer(world, facts.value));
  return facts.value.isStandby ? success : promoted;
}

/** A restart of the daemon loses the transient attributes. Without its score, the primary would be demoted. */
async function reportProbedServer(world: PostgresWorld, facts: PostgresFacts): Promise<void> {
  const view = await publishRunningPostgres(world, await readPostgresView(world), facts);
  if (facts.isStandby || view.states.get(view.self) !== 'complete') return;
  if (findPostgresPrimary(view.roles, view.self) !== undefined) return;
  await publishPostgresRole(world, { kind: 'primary', timeline: facts.position.timeline }, view);
  await world.promotionScore.set(POSTGRES_PRIMARY_SCORE);
}

async function monitorUnreadyServer(
  world: PostgresWorld,
  { status }: PostgresProcess,
  isProbe: boolean,
): Promise<Outcome> {
  // The agent's persistent connection would block a smart shutdown.
  closePostgresSession(world);
  if (isProbe) await warnOnError(world, UNREPORTED, () => publishStoppedPostgres(world));
  else if (status === 'standby') {
    world.log('notice', 'restarting the standby with hot_standby = on');
    return launchPostgresStandby(world);
  }
  const state = status === 'stopping' ? 'shutting down' : 'recovering';
  world.warn('not-ready', `the server is ${state}, and does not accept connections`);
  return success;
}

/**
 * The server is healthy even if the cluster refuses a change now, as it does while a member's disk is full. Commits
 * keep waiting as before, and the next monitor tries again.
 */
export async function tendPostgres(
  world: PostgresWorld,
  server: PostgresProcess,
  facts: PostgresFacts,
): Promise<Outcome> {
  const tend = facts.isStandby ? tendPostgresStandby : tendPostgresPrimary;
  let outcome = facts.isStandby ? success : promoted;
  await warnOnError(world, ['cluster', 'cannot manage replication'], async () => {
    outcome = await tend(world, server, facts);
  });
  return outcome;
}

/** Only an operator removes saved data, so it stays in the status until then. */
async function withSavedData(world: PostgresWorld, outcome: Outcome): Promise<Outcome> {
  if (outcome.code !== OCF.ok && outcome.code !== OCF.promoted) return outcome;
  const { saved } = postgresMarks(world);
  const names = await listDirectory(saved);
  const moved = names.filter((name) => name.endsWith(MOVED_SUFFIX));
  const targets = await Promise.all(
    moved.map((name) => realpath(`${saved}/${name}`).catch(() => [])),
  );
  if (targets.flat().length > 0)
    world.warn(
      'moved-aside',
      `files that were in the way of a new copy are now in ${targets.flat().join(', ')}: recover what you need, then remove them`,
    );
  const minor = [UNCONFIRMED_SUFFIX, BLANK_SUFFIX, MOVED_SUFFIX];
  if (names.every((name) => minor.some((suffix) => name.endsWith(suffix)))) return outcome;
  const reason = `${saved} contains commits that existed only on this node: recover what you need, then remove the directory`;
  return {
    code: outcome.code === OCF.promoted ? OCF.promotedDegraded : OCF.degraded,
    reason,
    warnings: [{ code: 'degraded', message: reason, harmless: true }],
  };
}

async function monitorWithoutServer(
  world: PostgresWorld,
  job: PostgresJob | undefined,
  isProbe: boolean,
): Promise<Outcome> {
  if (isProbe) await warnOnError(world, UNREPORTED, () => publishStoppedPostgres(world));
  if (job === undefined) return reportMissingServer(world, isProbe);
  if (isProbe && job.kind !== 'running' && job.kind !== 'failed') return success;
  return monitorJob(world, job, isProbe);
}

async function monitorJob(
  world: PostgresWorld,
  job: PostgresJob,
  isProbe: boolean,
): Promise<Outcome> {
  switch (job.kind) {
    case 'running':
      world.warn('not-replicating', 'the server is being started, rewound or copied');
      return success;
    case 'failed':
      // Keep retrying, so that the server starts as soon as disk space is available.
      if (await checkPostgresDisks(world)) return isProbe ? success : launchPostgresStandby(world);
      return failed(await describeFailedPostgresJob(world, job.reason));
    case 'deferred':
      return launchPostgresStandby(world);
    case 'waiting':
      return waitForDatabase(world);
    case 'held':
      return tendHeldPostgres(world);
  }
}

/** After a recurring monitor, the cluster runs a stop in any case, which ends the backends of a crashed server. */
async function reportMissingServer(world: PostgresWorld, isProbe: boolean): Promise<Outcome> {
  const left = await findPostgresProcesses(world);
  const postmaster = left.find(({ isPostmaster }) => isPostmaster);
  if (postmaster !== undefined)
    return failed(
      `the server (PID ${postmaster.pid}) is running, but ${world.settings.data} or its postmaster.pid has been moved, removed or replaced`,
    );
  if (left.length === 0 || !isProbe) return notRunning();
  const pids = left.map(({ pid }) => pid).join(', ');
  return failed(`server processes are running without a postmaster: ${pids}`);
}

export async function describeFailedPostgresJob(
  world: PostgresWorld,
  reason: string,
): Promise<string> {
  const cause = reason === POSTGRES_START_FAILED ? await readPostgresEnd(world) : reason;
  return `the server cannot be started: ${cause}`;
}

async function waitForDatabase(world: PostgresWorld): Promise<Outcome> {
  const view = await readPostgresView(world);
  const { data, createOn } = world.settings;
  const hasPrimary = findPostgresPrimary(view.roles, view.self) !== undefined;
  if (hasPrimary) return launchPostgresStandby(world);
  if (view.adopted === view.self)
    world.warn(
      'adoption',
      `${view.self} has no database to adopt; delete its attribute ${postgresAdoptAttribute(world)}`,
    );
  world.warn(
    'no-primary',
    `there is no database in ${data}; waiting for a primary to copy it from`,
  );
  if (await mayCreatePostgres(world, view)) return launchPostgresStandby(world);
  const misnamed = checkPostgresCreateOn(world, view);
  const willCreate = createOn !== undefined && misnamed === undefined && view.states.size === 0;
  const mayHaveData = [...view.nodes.keys()].some(
    (node) =>
      view.roles.get(node)?.kind !== 'empty' || view.reports.get(node)?.system !== undefined,
  );
  if (willCreate || mayHaveData) return success;
  return failed(misnamed ?? `no node has a database in ${data}: create one, or set create_on`);
}

/** Removes a failed primary's score if a standby can take over, because a failover is faster than crash recovery. */
async function yieldToStandby(world: PostgresWorld, { code }: Outcome): Promise<void> {
  // A healthy standby needs only this call. A failover does not wait for it.
  if (code === OCF.ok && (await readPostgresRoles(world)).get(world.node)?.kind !== 'primary')
    return;
  const view = await readPostgresView(world);
  const { self, roles } = view;
  if (roles.get(self)?.kind !== 'primary') return;
  const others = roles.keys().filter((node) => node !== self);
  if (hasPromotablePostgresServer(view, others)) await world.promotionScore.remove();
}
