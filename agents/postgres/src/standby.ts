/** Starts the server as a standby, with its own data or with a copy of the primary's. */
import { describeFailedCommand, failed, OCF, type Outcome, success } from '@holdfast/agent';
import { publishPostgresRole, readPostgresView, setPromotionScore } from './cluster.ts';
import { readPostgresControl } from './control.ts';
import { createPostgresLines } from './create.ts';
import { listDirectory } from './disk.ts';
import { findPostgresPrimary, type PostgresView } from './election.ts';
import { postgresServerAt, type PostgresUpstream, readPostgresUpstream } from './facts.ts';
import {
  markAdoptedPostgres,
  publishNoPostgresData,
  publishStoppedPostgres,
  readPostgresDataVersion,
} from './inventory.ts';
import { endPostgresJob, postponePostgresJob, startPostgresJob } from './job.ts';
import { postgresMarks, readPostgresAlone } from './marks.ts';
import { rememberPostgres } from './memory.ts';
import { postgresConnection } from './query.ts';
import { rejoinPostgresLines } from './rejoin-script.ts';
import { planPostgresReturn, type PostgresReturn } from './rejoin.ts';
import { stopPostgresServer } from './server.ts';
import { postgresBinariesOf } from './settings.ts';
import { ownPostgresSlot } from './slots.ts';
import {
  acceptPostgresLossCommand,
  isPostgresLossAccepted,
  notePostgresPrimary,
  postgresPeers,
} from './standing.ts';
import {
  postgresUpstreamConnection,
  preparePostgresLines,
  startPostgresLines,
} from './start-script.ts';
import { type PostgresWorld, runAsPostgres } from './world.ts';

export const NEW_POSTGRES_COPY: PostgresReturn = {
  method: 'copy',
  save: undefined,
  keepsConfiguration: true,
};

/** Stops any running job or server, and launches the job that starts the standby. Does not wait for that job. */
export async function launchPostgresStandby(
  given: PostgresWorld,
  plan?: PostgresReturn,
): Promise<Outcome> {
  await endPostgresJob(given);
  const stopped = await stopPostgresServer(given);
  if (stopped.code !== OCF.ok) return stopped;
  await rememberPostgres(given, { isHung: false });
  const view = await readPostgresView(given);
  const primary = findPostgresPrimary(view.roles, view.self)?.node;
  const hasData = (await readPostgresDataVersion(given)) !== undefined;
  const world = hasData ? given : withVersionOf(given, view, primary);
  const { binaries } = world.settings;
  if ((await runAsPostgres(world, [`${binaries}/postgres`, '--version'])).code !== 0) {
    const reason = `the user ${world.settings.user} cannot run PostgreSQL in ${binaries}: install it, or set bindir`;
    return failed(reason, OCF.notInstalled);
  }
  if (primary !== undefined) await notePostgresPrimary(world, false);
  const source = primary === undefined ? undefined : await readSource(world, primary);
  return hasData ? startWithData(world, view, source, plan) : startWithoutData(world, view, source);
}

async function startWithData(
  world: PostgresWorld,
  view: PostgresView,
  source: PostgresUpstream | undefined,
  plan: PostgresReturn | undefined,
): Promise<Outcome> {
  const isRecorded = view.states.has(view.self);
  if (!isRecorded) await markAdoptedPostgres(world, await readPostgresControl(world));
  if (source === undefined) {
    // A former primary may have diverged from the current one, and must not follow it until that has been checked.
    const mayFollow = (await readPostgresAlone(world)) === undefined;
    return startServer(
      world,
      view,
      mayFollow ? findPostgresPrimary(view.roles, view.self)?.node : undefined,
    );
  }
  const needed = plan ?? (await planPostgresReturn(world, source, isRecorded));
  return needed === undefined
    ? startServer(world, view, source.node)
    : rejoin(world, view, source.node, needed);
}

/** A node without data must use the primary's major version, even if it has a newer one installed too. */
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
  node: string,
): Promise<PostgresUpstream | undefined> {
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
  const isOurs = (await world.files.read(postgresMarks(world).incomplete)) !== undefined;
  const [stray] = (await listDirectory(data)).filter(
    (name) => !['lost+found', 'pg_wal', 'holdfast-copy'].includes(name),
  );
  if (stray !== undefined && !isOurs)
    return failed(
      `${data} contains ${stray} but no PG_VERSION: correct pgdata, or empty the directory`,
      OCF.notInstalled,
    );
  if (source !== undefined) return rejoin(world, view, source.node, NEW_POSTGRES_COPY);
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
  return startServer(world, view, undefined);
}

/** A new database must never replace one that exists on another node or that previously existed in the cluster. */
export async function mayCreatePostgres(
  world: PostgresWorld,
  view: PostgresView,
): Promise<boolean> {
  if (world.settings.createOn !== view.self || view.states.size > 0) return false;
  const peers = postgresPeers(world, view);
  if (peers.some((node) => view.reports.get(node)?.system !== undefined)) return false;
  const silent = peers.filter(
    (node) => !view.reports.has(node) && view.roles.get(node)?.kind !== 'empty',
  );
  if (silent.length === 0 || (await isPostgresLossAccepted(world))) return true;
  world.warn(
    'no-primary',
    `the database has not been created yet: waiting for ${silent.join(', ')}, which may have one. To create it now: ${acceptPostgresLossCommand(world)}`,
  );
  return false;
}

function startLines(
  world: PostgresWorld,
  view: PostgresView,
  primary: string | undefined,
): readonly string[] {
  const connection = primary === undefined ? '' : postgresUpstreamConnection(world, primary);
  const slot = primary === undefined ? '' : ownPostgresSlot(view, primary);
  return [...preparePostgresLines(world, { connection, slot }), ...startPostgresLines(world)];
}

async function startServer(
  world: PostgresWorld,
  view: PostgresView,
  primary: string | undefined,
): Promise<Outcome> {
  await publishStoppedPostgres(world);
  await publishPostgresRole(world, { kind: 'standby', position: undefined }, view);
  const error = await startPostgresJob(world, startLines(world, view, primary));
  return error === undefined ? success : failed(`cannot start the server: ${error}`);
}

async function rejoin(
  world: PostgresWorld,
  view: PostgresView,
  node: string,
  plan: PostgresReturn,
): Promise<Outcome> {
  const source = postgresConnection({
    ...{ ...postgresServerAt(world, node), user: world.settings.user, dbname: 'postgres' },
    // Without these, a copy from a primary that has lost power would hang for hours.
    ...{ connect_timeout: 10, keepalives_idle: 5, keepalives_interval: 2, keepalives_count: 5 },
    ...{ tcp_user_timeout: 15_000, options: '-c statement_timeout=0' },
  });
  await setPromotionScore(world, undefined);
  await publishPostgresRole(world, { kind: 'empty' }, view);
  const error = await startPostgresJob(world, [
    ...rejoinPostgresLines(world, { ...plan, source }),
    ...startLines(world, view, node),
  ]);
  if (error !== undefined) return failed(`cannot copy the database from ${node}: ${error}`);
  const how = plan.method === 'copy' ? 'copying the database from' : 'rewinding the data to follow';
  world.log('info', `${how} ${node}`);
  world.warn('not-replicating', `${how} ${node}`);
  return success;
}
