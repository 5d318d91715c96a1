/** Starts a server as a standby, with its own data or with a copy of the primary's. */
import { failed, OCF, type Outcome, success } from '@holdfast/agent';
import {
  readPostgresDataStates,
  readPostgresRoles,
  setPromotionScore,
  tellPostgresRole,
} from './cluster.ts';
import { createPostgresLines } from './create.ts';
import { findPostgresPrimary } from './election.ts';
import { postgresServerAt, type PostgresUpstream, readPostgresUpstream } from './facts.ts';
import {
  endPostgresJob,
  readPostgresJob,
  startPostgresJob,
  waitForPostgresDatabase,
} from './job.ts';
import { postgresMarks, readPostgresAlone } from './marks.ts';
import { planPostgresReturn, type PostgresRejoin, rejoinPostgresLines } from './rejoin.ts';
import {
  findPostgresServer,
  postgresConnection,
  preparePostgresLines,
  readPostgresEnd,
  runPostgresScript,
  START_ATTEMPTS,
  START_PAUSE_MS,
  startPostgresCommand,
  startPostgresLines,
} from './server.ts';
import { formatWalLocation, type WalPosition } from './wal.ts';
import { type PostgresWorld, runAsPostgres } from './world.ts';

/** How this node's server follows that of another one. */
export function postgresUpstreamConnection(world: PostgresWorld, node: string | undefined): string {
  if (node === undefined) return '';
  const { user, password } = world.settings;
  const server = postgresServerAt(world, node);
  const login = password === undefined ? {} : { passfile: postgresMarks(world).passwords };
  return postgresConnection({ ...server, user, ...login, application_name: world.node });
}

/** Also where a copy must be made first, which goes on after this has answered. */
export async function startPostgresStandby(world: PostgresWorld): Promise<Outcome> {
  if ((await findPostgresServer(world)) !== undefined) return success;
  const job = await readPostgresJob(world);
  if (job?.kind === 'running' || job?.kind === 'waiting') return success;
  await endPostgresJob(world);
  const { binaries } = world.settings;
  const installed = await world.run([`${binaries}/postgres`, '--version']);
  if (installed.code !== 0) {
    const reason = `there is no PostgreSQL in ${binaries}: install it, or set bindir`;
    return failed(reason, OCF.notInstalled);
  }
  const primary = findPostgresPrimary(await readPostgresRoles(world), world.node);
  const source = primary && (await readSource(world, primary.node));
  if (!(await hasPostgresData(world))) return startWithoutData(world, source);
  return source === undefined ? startServer(world, primary?.node) : startBeside(world, source);
}

async function readSource(
  world: PostgresWorld,
  node: string,
): Promise<PostgresUpstream | undefined> {
  const upstream = await readPostgresUpstream(world, node);
  if (upstream.ok) return upstream.value;
  world.log('warning', `the primary on ${node} does not answer: ${upstream.fault}`);
  return undefined;
}

async function startBeside(world: PostgresWorld, source: PostgresUpstream): Promise<Outcome> {
  const plan = await planPostgresReturn(world, source);
  if (!plan.ok) return failed(plan.fault, OCF.notInstalled);
  if (plan.value.kind === 'follow') return startServer(world, source.node);
  const saveTo = await whereToSave(world, source.node, plan.value);
  return rejoinPostgres(world, source, plan.value.method, saveTo);
}

async function hasPostgresData(world: PostgresWorld): Promise<boolean> {
  const { data } = world.settings;
  const isIncomplete = (await world.files.read(postgresMarks(world).incomplete)) !== undefined;
  return !isIncomplete && (await world.files.read(`${data}/PG_VERSION`)) !== undefined;
}

async function startWithoutData(
  world: PostgresWorld,
  source: PostgresUpstream | undefined,
): Promise<Outcome> {
  if (source !== undefined) return rejoinPostgres(world, source, 'copy');
  const { createsHere, data } = world.settings;
  // Where the cluster has had a database, an empty one would take its place.
  const isFirst = (await readPostgresDataStates(world)).size === 0;
  if (!createsHere || !isFirst) {
    world.log('warning', `there is no database in ${data}: waiting for a primary to copy`);
    await tellPostgresRole(world, { kind: 'empty' });
    await waitForPostgresDatabase(world);
    return success;
  }
  const lines = createPostgresLines(world.settings);
  if (!lines.ok) return failed(lines.fault, OCF.notConfigured);
  const fault = await runPostgresScript(world, lines.value);
  if (fault !== undefined) return failed(`no database could be made in ${data}: ${fault}`);
  return startServer(world, undefined);
}

async function startServer(world: PostgresWorld, upstream: string | undefined): Promise<Outcome> {
  const connection = postgresUpstreamConnection(world, upstream);
  const fault = await runPostgresScript(world, preparePostgresLines(world, connection));
  if (fault !== undefined) return failed(`the server cannot be started: ${fault}`);
  for (let attempt = 1; ; attempt += 1) {
    await runAsPostgres(world, startPostgresCommand(world));
    if ((await findPostgresServer(world)) !== undefined) break;
    if (attempt === START_ATTEMPTS)
      return failed(`the server does not start: ${await readPostgresEnd(world)}`);
    await world.sleep(START_PAUSE_MS);
  }
  await tellPostgresRole(world, { kind: 'standby', position: undefined });
  return success;
}

/** Commits that no client was told of need no copy. */
async function whereToSave(
  world: PostgresWorld,
  node: string,
  { fork, commits }: { readonly fork: WalPosition; readonly commits: number },
): Promise<string | undefined> {
  if (commits === 0) return undefined;
  const { timeline, location } = fork;
  // Where commits wait for nobody, a standby may be the only one that has what the lost primary acknowledged.
  const { isSynchronous } = world.settings;
  const isAcknowledged = !isSynchronous || (await readPostgresAlone(world)) !== undefined;
  const place = formatWalLocation(location);
  const what = `${commits} transactions that were committed here since ${place}, and not on ${node}, are dropped`;
  if (!isAcknowledged) {
    world.log('notice', `${what}; no client was told of them`);
    return undefined;
  }
  if (!world.settings.keepsDiverged) {
    world.log('warning', `${what}, as keep_diverged=false asks`);
    return undefined;
  }
  const folder = `${postgresMarks(world).saved}/${timeline}-${place.replace('/', '-')}`;
  world.log('warning', `${what}; the data as it was is kept in ${folder}`);
  return folder;
}

/** Goes on by itself, and ends with a server that runs. */
export async function rejoinPostgres(
  world: PostgresWorld,
  { node }: PostgresUpstream,
  method: PostgresRejoin['method'],
  saveTo?: string,
): Promise<Outcome> {
  const { user } = world.settings;
  const source = postgresConnection({ ...postgresServerAt(world, node), user, dbname: 'postgres' });
  const fault = await startPostgresJob(world, [
    ...rejoinPostgresLines(world, { source, method, saveTo }),
    ...preparePostgresLines(world, postgresUpstreamConnection(world, node)),
    ...startPostgresLines(world),
  ]);
  if (fault !== undefined) return failed(`no copy of ${node} can be made: ${fault}`);
  world.log('info', `the data is made equal to that of ${node}`);
  await tellPostgresRole(world, { kind: 'empty' });
  await setPromotionScore(world, undefined);
  return success;
}
