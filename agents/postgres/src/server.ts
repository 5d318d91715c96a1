/** The server on this node as processes: found, asked, started as a standby, and proven gone. */
import {
  describeFailedCommand,
  fail,
  failed,
  ok,
  type Outcome,
  type Result,
  success,
} from '@holdfast/agent';
import { postgresMarks } from './marks.ts';
import { type PostgresWorld, quoteShellWord, runAsPostgres, shellLine } from './world.ts';

export type PostgresProcess = {
  readonly pid: number;
  readonly port: string;
  readonly socketFolder: string;
  /** It takes connections. */
  readonly isReady: boolean;
};

const POLL_MS = 50;
/** A promotion waits for every start; what this server lacks or has more does not matter to it where commits wait. */
const READY_SECONDS = { synchronous: 1, asynchronous: 10 } as const;
/** A server that has not answered by then hangs. */
const ANSWER_MS = 5000;
/** It is killed where `immediate` has no effect. */
const IMMEDIATE_MS = 3000;
const KILL_WAIT_MS = 5000;

/** The server's own file says who it is; a process of another kind may have its id by now. */
export async function findPostgresServer({
  files,
  processes,
  settings,
}: PostgresWorld): Promise<PostgresProcess | undefined> {
  const lines = (await files.read(`${settings.data}/postmaster.pid`))?.split('\n');
  const pid = Number(lines?.[0]);
  if (lines === undefined || !(pid > 0)) return undefined;
  const info = await processes.info(pid);
  if (info === undefined || info.isZombie) return undefined;
  const command = await files.read(`/proc/${pid}/cmdline`);
  if (command?.split('\0').includes(settings.data) !== true) return undefined;
  const [, , , port = '', socketFolder = '', , , status = ''] = lines;
  return { pid, port, socketFolder, isReady: status.trim() === 'ready' };
}

/** One value; the fault is the server's own sentence. */
export async function queryPostgres(
  world: PostgresWorld,
  where: Readonly<Record<string, string | number>>,
  sql: string,
  timeoutMs = ANSWER_MS,
): Promise<Result<string, string>> {
  const { binaries, user } = world.settings;
  const connection = postgresConnection({ dbname: 'postgres', user, connect_timeout: 3, ...where });
  const ran = await runAsPostgres(
    world,
    [
      ...[`${binaries}/psql`, '--no-psqlrc', '--tuples-only', '--no-align', '--quiet'],
      ...['--set=ON_ERROR_STOP=1', `--dbname=${connection}`, `--command=${sql}`],
    ],
    { timeoutMs },
  );
  return ran.code === 0 ? ok(ran.stdout.trim()) : fail(describeFailedCommand(ran));
}

export function queryOwnPostgres(
  world: PostgresWorld,
  { port, socketFolder }: PostgresProcess,
  sql: string,
  timeoutMs?: number,
): Promise<Result<string, string>> {
  return queryPostgres(world, { host: socketFolder, port }, sql, timeoutMs);
}

export function postgresConnection(words: Readonly<Record<string, string | number>>): string {
  return Object.entries(words)
    .map(([name, value]) => `${name}=${quoteConnectionValue(String(value))}`)
    .join(' ');
}

function quoteConnectionValue(value: string): string {
  return /^[\w./:-]+$/.test(value) ? value : `'${value.replaceAll(/[\\']/g, String.raw`\$&`)}'`;
}

/** For configuration files and SQL. */
export function quotePostgresText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** In force at once, and after a restart. */
export async function changePostgresSetting(
  world: PostgresWorld,
  server: PostgresProcess,
  [name, value]: readonly [string, string],
): Promise<void> {
  const set = `alter system set ${name} = ${quotePostgresText(value)}`;
  for (const sql of [set, 'select pg_reload_conf()']) {
    const done = await queryOwnPostgres(world, server, sql);
    if (!done.ok) throw new Error(`the server does not take another ${name}: ${done.fault}`);
  }
}

/** As .pgpass has it, for every server. It must be there before a server is told of it. */
const PASSWORD_LINE = String.raw`printf '%s\n' "$PGPASSWORD" | sed 's/[\\:]/\\&/g; s/^/*:*:*:*:/'`;

export function postgresPasswordLines({ settings }: PostgresWorld): readonly string[] {
  if (settings.password === undefined) return [];
  const file = quoteShellWord(postgresMarks({ settings }).passwords);
  return [`(umask 077; ${PASSWORD_LINE} >${file})`];
}

/**
 * Lines of a script after which the server can be started, and is no primary: only a promotion makes one. The
 * file `postgresql.auto.conf` may come from another node, and says what was so there.
 */
export function preparePostgresLines(world: PostgresWorld, upstream: string): readonly string[] {
  const { data } = world.settings;
  const auto = quoteShellWord(`${data}/postgresql.auto.conf`);
  const own = [
    `primary_conninfo = ${quotePostgresText(upstream)}`,
    "synchronous_standby_names = ''",
  ];
  return [
    ...postgresPasswordLines(world),
    `touch ${auto}`,
    `sed -i -E '/^(primary_conninfo|synchronous_standby_names) *=/d' ${auto}`,
    `printf '%s\\n' ${own.map(quoteShellWord).join(' ')} >>${auto}`,
    `touch ${quoteShellWord(`${data}/standby.signal`)}`,
  ];
}

/** It answers when the server takes connections; one with more to recover goes on by itself. */
export function startPostgresCommand({ node, settings }: PostgresWorld): readonly string[] {
  const { data, binaries, configFile, logFile, port, isSynchronous } = settings;
  const seconds = READY_SECONDS[isSynchronous ? 'synchronous' : 'asynchronous'];
  const options = [
    ...[`port=${port}`, `cluster_name=${node}`, 'hot_standby=on', 'wal_log_hints=on'],
    // The cluster decides what follows a crash, and it must hear of it.
    ...['restart_after_crash=off', 'recovery_target_timeline=latest'],
    'wal_retrieve_retry_interval=500ms',
    ...(configFile === undefined ? [] : [`config_file=${configFile}`]),
  ];
  const words = options.map((option) => `-c ${quoteShellWord(option)}`).join(' ');
  return [
    ...[`${binaries}/pg_ctl`, 'start', '--silent', '--wait', `--timeout=${seconds}`],
    ...[`--pgdata=${data}`, `--log=${logFile}`, `--options=${words}`],
  ];
}

/**
 * What a dead server has left may take a moment to go: its shared memory, and its locks, which count until somebody
 * has collected its process.
 */
export const START_ATTEMPTS = 10;
export const START_PAUSE_MS = 500;

/** The start at the end of a job. Whether the server runs then is for the next monitor to say. */
export function startPostgresLines(world: PostgresWorld): readonly string[] {
  const { data, binaries } = world.settings;
  const isRunning = shellLine([`${binaries}/pg_ctl`, 'status', `--pgdata=${data}`]);
  return [
    `for attempt in $(seq ${START_ATTEMPTS}); do`,
    `if ${shellLine(startPostgresCommand(world))} || ${isRunning}; then break; fi`,
    `sleep ${START_PAUSE_MS / 1000}`,
    'done',
  ];
}

export async function runPostgresScript(
  world: PostgresWorld,
  lines: readonly string[],
): Promise<string | undefined> {
  const ran = await runAsPostgres(world, ['sh', '-e', '-c', lines.join('\n')]);
  return ran.code === 0 ? undefined : describeFailedCommand(ran);
}

/** The last that the server said before it gave up. */
export async function readPostgresEnd({ run, settings }: PostgresWorld): Promise<string> {
  const { stdout } = await run(['tail', '--lines=50', settings.logFile]);
  const said = [...stdout.matchAll(/(?:FATAL|PANIC): +(.+)$/gm)].at(-1)?.[1];
  return said ?? `${settings.logFile} tells why`;
}

/** Asked to end, then told to, then killed with everything it has started. */
export async function stopPostgresServer(world: PostgresWorld): Promise<Outcome> {
  const found = await findPostgresServer(world);
  if (found === undefined) return success;
  const { pid } = found;
  // It is asked to send all it has to the standbys first; one that hangs would not.
  const answers = !found.isReady || (await queryOwnPostgres(world, found, 'select 1')).ok;
  if (answers) {
    await world.processes.signal(pid, 'SIGINT');
    if (await isPostgresGone(world, world.settings.stopMs)) return success;
    world.log('warning', `the server ${pid} did not end in time: its connections are cut`);
  }
  await world.processes.signal(pid, 'SIGQUIT');
  if (await isPostgresGone(world, IMMEDIATE_MS)) return success;
  const { stdout } = await world.run(['pgrep', '--parent', String(pid)]);
  const children = stdout.split('\n').flatMap((line) => (line === '' ? [] : [Number(line)]));
  world.log('warning', `the server ${pid} hangs: killing it`);
  for (const each of [pid, ...children]) await world.processes.signal(each, 'SIGKILL');
  if (await isPostgresGone(world, KILL_WAIT_MS)) return success;
  return failed(`the server ${pid} was killed and is still there`);
}

async function isPostgresGone(world: PostgresWorld, withinMs: number): Promise<boolean> {
  const until = world.monotonicNow() + withinMs;
  while ((await findPostgresServer(world)) !== undefined) {
    if (world.monotonicNow() >= until) return false;
    await world.sleep(POLL_MS);
  }
  return true;
}
