/** Starts the unpromoted instance: held without a server, or as a standby with its own data or a copy. */
import { describeFailedCommand, failed, OCF, type Outcome, success } from '@holdfast/agent';
import { isPostgresSuperseded } from './data/adoption.ts';
import { withArchiveLines } from './replication/archive.ts';
import {
  forgetPostgresRole,
  publishPostgresRole,
  readPostgresView,
  setPromotionScore,
} from './election/cluster.ts';
import { readPostgresControl } from './server/control.ts';
import { createPostgresLines, mayCreatePostgres } from './data/create.ts';
import { checkPostgresDisks } from './data/disk.ts';
import { isPostgresDiskUnusable } from './data/write-probe.ts';
import { findPostgresPrimary, type PostgresView } from './election/election.ts';
import { postgresServerAt, type PostgresUpstream, readPostgresUpstream } from './server/facts.ts';
import { findPostgresHold, holdPostgres, publishPostgresHold } from './hold.ts';
import {
  findStrayPostgresFile,
  markUnmanagedPostgres,
  noteDetachedPostgres,
  publishNoPostgresData,
  publishStoppedPostgres,
  readPostgresDataVersion,
  readStoppedPostgresView,
} from './data/inventory.ts';
import { endPostgresJob, postponePostgresJob, startPostgresJob } from './data/job.ts';
import { hasPostgresFile, markPostgresAlone, readPostgresAlone } from './data/marks.ts';
import { rememberPostgres } from './memory.ts';
import { postgresConnection } from './server/query.ts';
import { recordSolePostgresNode } from './replication/replication.ts';
import { rejoinPostgresLines } from './data/rejoin-script.ts';
import {
  isColdPostgresCopy,
  planPostgresReplacement,
  planPostgresReturn,
  type PostgresReturn,
} from './data/rejoin.ts';
import { removeStalePostgresPidFile, stopPostgresServer } from './server/server.ts';
import { preparePostgresTls } from './server/tls.ts';
import { postgresBinariesOf } from './settings.ts';
import { ownPostgresSlot } from './slots/slots.ts';
import { notePostgresPrimary } from './election/standing.ts';
import {
  type PostgresFollowing,
  postgresUpstreamConnection,
  restorePostgresLines,
  standbyPostgresLines,
} from './server/start-script.ts';
import { isOtherNodePromoted, type PostgresWorld, runAsPostgres, warnOnError } from './world.ts';

export const NEW_POSTGRES_COPY: PostgresReturn = {
  method: 'copy',
  save: undefined,
  keepsConfiguration: true,
};

type Launch = {
  readonly plan?: PostgresReturn;
  /** Starts even a cleanly stopped primary as a standby. */
  readonly needsServer?: boolean;
  readonly needsArchive?: boolean;
};

/** Stops any running job or server, and launches the job that starts the standby. Does not wait for that job. */
export async function launchPostgresStandby(
  given: PostgresWorld,
  launch: Launch = {},
): Promise<Outcome> {
  await endPostgresJob(given);
  const stopped = await stopPostgresServer(given);
  if (stopped.code !== OCF.ok) return stopped;
  await rememberPostgres(given, { isHung: false, waitingSince: undefined });
  if (isPostgresDiskUnusable(given)) return waitForDisk(given);
  await removeStalePostgresPidFile(given);
  const view = await readPostgresView(given);
  const primary = findPostgresPrimary(view.roles, view.self)?.node;
  const hasData = (await readPostgresDataVersion(given)) !== undefined;
  if (hasData && (await isPostgresSuperseded(given, view))) return replaceData(given, primary);
  const world = hasData ? given : withVersionOf(given, view, primary);
  const missing = await checkBinaries(world);
  if (missing !== undefined) return missing;
  if (hasData) return startWithData(world, view.states.has(view.self), launch);
  return startWithoutData(world, view, await readSource(world, primary));
}

/** The other nodes see a stopped instance. A monitor starts the server when the disk accepts writes again. */
async function waitForDisk(world: PostgresWorld): Promise<Outcome> {
  await checkPostgresDisks(world);
  await forgetPostgresRole(world);
  await postponePostgresJob(world, 'deferred');
  return success;
}

async function checkBinaries(world: PostgresWorld): Promise<Outcome | undefined> {
  const { binaries, user } = world.settings;
  if ((await runAsPostgres(world, [`${binaries}/postgres`, '--version'])).code === 0)
    return undefined;
  const reason = `the user ${user} cannot run PostgreSQL in ${binaries}: install it, or set bindir`;
  return failed(reason, OCF.notInstalled);
}

/** Waits for the adopted database, and then copies it. The programs for the old data may have been removed. */
async function replaceData(world: PostgresWorld, primary: string | undefined): Promise<Outcome> {
  await publishStoppedPostgres(world).catch(() => publishNoPostgresData(world));
  const view = await readPostgresView(world);
  const source = await readSource(world, primary);
  if (source !== undefined && view.replacement !== undefined)
    return rejoin(world, view, source, planPostgresReplacement(world, view, view.replacement));
  const reason = `waiting to copy the adopted database from ${view.adopted ?? 'the primary'}`;
  await publishPostgresHold(world, view, { kind: 'untouched', reason });
  await postponePostgresJob(world, 'deferred');
  return success;
}

async function startWithData(
  world: PostgresWorld,
  isRecorded: boolean,
  launch: Launch,
): Promise<Outcome> {
  await markUnmanagedPostgres(world, isRecorded);
  await noteDetachedPostgres(world);
  await preparePostgresTls(world);
  const view = await readStoppedPostgresView(world, true);
  const hold = await findPostgresHold(world, view);
  // A node that is being promoted may need this server's WAL.
  const needsServer = launch.needsServer === true || isOtherNodePromoted(world);
  if (hold !== undefined && (hold.kind !== 'clean' || !needsServer))
    return holdPostgres(world, view, hold);
  if (view.reports.get(view.self)?.origin !== 'restore') return startStandby(world, view, launch);
  await publishPostgresRole(world, { kind: 'empty' }, view);
  await rememberPostgres(world, { isRestoring: true });
  return startJob(world, restorePostgresLines(world));
}

async function startStandby(
  world: PostgresWorld,
  view: PostgresView,
  { plan, needsArchive }: Launch,
): Promise<Outcome> {
  const primary = findPostgresPrimary(view.roles, view.self)?.node;
  const source = await readSource(world, primary);
  if (source !== undefined) {
    if (await isColdPostgresCopy(world, view, source)) await markPostgresAlone(world, undefined);
    const needed = plan ?? (await planPostgresReturn(world, source, view.states.has(view.self)));
    if (needed !== undefined) return rejoin(world, view, source, needed);
  }
  // A former primary may have diverged from the current one, and must not follow it until that has been checked.
  const mayFollow = source !== undefined || (await readPostgresAlone(world)) === undefined;
  const following = followingOf(world, view, mayFollow ? primary : undefined, source);
  const usesArchive = needsArchive === true || (await isBaseBackup(world));
  await publishPostgresRole(world, { kind: 'standby', position: undefined }, view);
  const archiveLines = usesArchive ? withArchiveLines(source) : undefined;
  return startJob(world, standbyPostgresLines(world, following, archiveLines));
}

async function isBaseBackup(world: PostgresWorld): Promise<boolean> {
  if (await hasPostgresFile(world, 'backup_label')) return true;
  return (await readPostgresControl(world)).isInBackup;
}

/** A new copy must use the primary's major version, whichever other versions are installed. */
function withVersionOf(
  world: PostgresWorld,
  { reports }: PostgresView,
  primary: string | undefined,
): PostgresWorld {
  const version = primary === undefined ? undefined : reports.get(primary)?.version;
  if (!world.settings.hasDefaultBinaries || !/^\d+$/.test(version ?? '')) return world;
  return { ...world, settings: { ...world.settings, binaries: postgresBinariesOf(version ?? '') } };
}

async function readSource(
  world: PostgresWorld,
  node: string | undefined,
): Promise<PostgresUpstream | undefined> {
  if (node === undefined) return undefined;
  await notePostgresPrimary(world, false);
  const upstream = await readPostgresUpstream(world, node);
  if (upstream.ok) return upstream.value;
  world.warn('not-replicating', `cannot connect to the primary on ${node}: ${upstream.fault}`);
  return undefined;
}

async function startWithoutData(
  world: PostgresWorld,
  view: PostgresView,
  source: PostgresUpstream | undefined,
): Promise<Outcome> {
  const { data } = world.settings;
  const stray = await findStrayPostgresFile(world);
  if (stray !== undefined)
    return failed(
      `${data} contains ${stray} but no PG_VERSION: correct pgdata, or empty the directory`,
      OCF.notInstalled,
    );
  if (source !== undefined) return rejoin(world, view, source, NEW_POSTGRES_COPY);
  await publishNoPostgresData(world);
  if (!(await mayCreatePostgres(world, view))) {
    await publishPostgresRole(world, { kind: 'empty' }, view);
    await postponePostgresJob(world, 'waiting');
    return success;
  }
  const lines = createPostgresLines(world.settings);
  if (!lines.ok) return failed(lines.fault, OCF.notConfigured);
  const ran = await runAsPostgres(world, ['sh', '-e', '-c', lines.value.join('\n')]);
  if (ran.code !== 0)
    return failed(`cannot create a database in ${data}: ${describeFailedCommand(ran)}`);
  return startWithData(world, false, {});
}

/** `checked` is the primary if the data has been compared with its own, or is about to be replaced by it. */
function followingOf(
  world: PostgresWorld,
  view: PostgresView,
  primary: string | undefined,
  checked: PostgresUpstream | undefined,
): PostgresFollowing {
  const connection = primary === undefined ? '' : postgresUpstreamConnection(world, primary);
  const slot = primary === undefined ? '' : ownPostgresSlot(view, primary);
  return { connection, slot, checked: checked?.node };
}

async function startJob(world: PostgresWorld, lines: readonly string[]): Promise<Outcome> {
  const error = await startPostgresJob(world, lines);
  return error === undefined ? success : failed(`cannot start the server: ${error}`);
}

async function rejoin(
  given: PostgresWorld,
  view: PostgresView,
  upstream: PostgresUpstream,
  plan: PostgresReturn,
): Promise<Outcome> {
  const { node } = upstream;
  const world = withVersionOf(given, view, node);
  const source = postgresConnection({
    ...{ ...postgresServerAt(world, node), user: world.settings.user, dbname: 'postgres' },
    // Without these, a copy from a primary that has lost power would hang for hours.
    ...{ connect_timeout: 10, keepalives_idle: 5, keepalives_interval: 2, keepalives_count: 5 },
    ...{ tcp_user_timeout: 15_000, options: '-c statement_timeout=0' },
  });
  // After a split brain, the record may come from this node's partition. The primary would then be demoted as well,
  // although this node is about to replace the only data that the record accepts.
  if (view.states.get(view.self) === 'complete' && view.states.get(node) === 'outdated')
    await warnOnError(world, ['record-failed', `cannot record that ${node} has the data`], () =>
      recordSolePostgresNode(world, upstream),
    );
  await setPromotionScore(world, undefined);
  await publishPostgresRole(world, { kind: 'empty' }, view);
  const error = await startPostgresJob(world, [
    ...rejoinPostgresLines(world, { ...plan, source, replacement: view.replacement }),
    ...standbyPostgresLines(world, followingOf(world, view, node, upstream)),
  ]);
  if (error !== undefined) return failed(`cannot copy the database from ${node}: ${error}`);
  const how = plan.method === 'copy' ? 'copying the database from' : 'rewinding the data to follow';
  world.log('info', `${how} ${node}`);
  world.warn('not-replicating', `${how} ${node}`);
  return success;
}
