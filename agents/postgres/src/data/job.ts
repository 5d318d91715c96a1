/**
 * Background jobs that may take hours, such as copying a database. A job runs detached so that the cluster can
 * continue to act. No transition waits for it, and monitor operations report its status.
 */
import { resourceFileName } from '@holdfast/agent';
import { postgresEnvironment, type PostgresWorld } from '../world.ts';

export type PostgresJob =
  /** There is no database to copy yet. */
  | { readonly kind: 'waiting' }
  /** The server is started by the next monitor, so that another node's promotion does not wait for it. */
  | { readonly kind: 'deferred' }
  /** The instance runs without a server; see hold.ts. */
  | { readonly kind: 'held' }
  | { readonly kind: 'running'; readonly pid: number }
  | { readonly kind: 'failed'; readonly reason: string };

const POSTPONED = ['waiting', 'deferred', 'held'] as const;
const SERVER_FILE_MS = 300;

/** Arguments: $1 is the user, $2 the script, $3 the output file, and $4 the exit code file. */
const RUN_JOB = 'runuser -u "$1" -- sh -e -c "$2" >"$3" 2>&1; echo $? >"$4"';

type Files = { readonly state: string; readonly log: string; readonly end: string };

function jobFiles({ stateFolder, resource }: PostgresWorld): Files {
  const path = `${stateFolder}/postgres-${resourceFileName(resource, 'postgres-.job.new')}`;
  return { state: `${path}.job`, log: `${path}.log`, end: `${path}.end` };
}

/** Returns the state of the job, or undefined if there is no job or it has succeeded. */
export async function readPostgresJob(world: PostgresWorld): Promise<PostgresJob | undefined> {
  const { state, log, end } = jobFiles(world);
  const text = (await world.files.read(state))?.trim();
  if (text === undefined) return undefined;
  const kind = POSTPONED.find((each) => each === text);
  if (kind !== undefined) return { kind };
  const isAlive = await isJobAlive(world, text);
  // The file may be empty, because the shell creates it before writing the exit code.
  const code = (await world.files.read(end))?.trim() ?? '';
  if (code === '0') return undefined;
  if (code === '' && isAlive) return { kind: 'running', pid: Number.parseInt(text, 10) };
  const said = (await world.files.read(log)) ?? '';
  return { kind: 'failed', reason: said.trim().split('\n').at(-1) || 'the job was killed' };
}

async function isJobAlive({ processes }: PostgresWorld, text: string): Promise<boolean> {
  const [pid, startTime] = text.split(' ');
  const found = await processes.info(Number(pid));
  return found !== undefined && found.startTime === startTime && !found.isZombie;
}

export async function startPostgresJob(
  world: PostgresWorld,
  lines: readonly string[],
): Promise<string | undefined> {
  await endPostgresJob(world);
  const { state, log, end } = jobFiles(world);
  // Writing the log file creates its directory, which the job's shell would not do.
  await world.files.write(log, '');
  const { user } = world.settings;
  const script = lines.join('\n');
  // Run the job in its own process group so that all its processes can be killed together.
  const launched = await world.launch(
    ['setsid', 'sh', '-c', RUN_JOB, 'postgres-job', user, script, log, end],
    { directory: '/', env: postgresEnvironment(world.settings) },
  );
  if (!launched.ok) return launched.fault;
  const process = await world.processes.info(launched.value);
  await world.files.write(state, `${launched.value} ${process?.startTime ?? ''}\n`);
  world.watchProcess?.(launched.value);
  return undefined;
}

export async function postponePostgresJob(
  world: PostgresWorld,
  kind: (typeof POSTPONED)[number],
): Promise<void> {
  await world.files.write(jobFiles(world).state, `${kind}\n`);
}

export async function endPostgresJob(world: PostgresWorld): Promise<void> {
  const { state, log, end } = jobFiles(world);
  const job = await readPostgresJob(world);
  if (job?.kind === 'running') {
    await world.processes.signal(-job.pid, 'SIGKILL');
    // A server that the job has just started is detected by its PID file, which may take a moment to appear.
    await world.sleep(SERVER_FILE_MS);
  }
  for (const path of [state, log, end]) await world.files.remove(path);
}
