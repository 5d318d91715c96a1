/** SQL for the local server and for the servers of other nodes. */
import { constants, readFile, stat } from 'node:fs/promises';
import { normalize } from 'node:path';
import { fail, ok, type Result } from '@holdfast/agent';
import { quotePostgresText } from '@holdfast/base';
import { writePostgresFile } from '../data/disk.ts';
import { postgresMarks } from '../data/marks.ts';
import { describePsqlError, PsqlSession, type SessionError } from './session.ts';
import {
  postgresConfigFile,
  postgresEnvironment,
  type PostgresWorld,
  runAsPostgres,
} from '../world.ts';

export type PostgresProcess = {
  readonly pid: number;
  readonly port: string;
  /** The directory of its socket, or an address if it has no socket. */
  readonly host: string;
  /** `starting`, `ready`, `stopping`, or `standby` if hot_standby is off. */
  readonly status: string;
};

type ConnectionWords = Readonly<Record<string, string | number>>;

export const RESPONSE_MS = 5000;
const PSQL = ['--no-psqlrc', '--tuples-only', '--no-align', '--quiet', '--no-password'];
/** Settings of the role or the database must not break the agent's queries, nor fill the log with them. */
export const POSTGRES_SESSION_OPTIONS = [
  ...['statement_timeout=0', 'lock_timeout=0', 'idle_session_timeout=0', 'jit=off'],
  ...['search_path=pg_catalog', 'standard_conforming_strings=on', 'log_statement=none'],
  String.raw`default_transaction_isolation=read\ committed`,
]
  .map((setting) => `-c ${setting}`)
  .join(' ');

/** Persistent connections, keyed by data directory. */
const sessions = new Map<string, { readonly pid: number; readonly session: PsqlSession }>();

/** Runs a query over the persistent connection. Reconnects once if the connection has been lost. */
export async function queryOwnPostgres(
  world: PostgresWorld,
  server: PostgresProcess,
  sql: string,
  timeoutMs = RESPONSE_MS,
): Promise<Result<string, SessionError>> {
  const kept = sessions.get(world.settings.data);
  if (kept?.pid === server.pid && kept.session.isIdle) {
    const result = await queryUntilCancelled(world, kept.session, sql, timeoutMs);
    if (result.ok || result.fault.kind === 'timeout') return result;
  }
  return queryUntilCancelled(world, await openSession(world, server), sql, timeoutMs);
}

/** Throws if the server does not execute the statements. */
export async function executePostgres(
  world: PostgresWorld,
  server: PostgresProcess,
  sql: string,
): Promise<string> {
  const result = await queryOwnPostgres(world, server, sql);
  if (result.ok) return result.value;
  throw new Error(result.fault.message);
}

export function closePostgresSession({ settings }: PostgresWorld): void {
  sessions.get(settings.data)?.session.close();
  sessions.delete(settings.data);
}

async function openSession(world: PostgresWorld, server: PostgresProcess): Promise<PsqlSession> {
  const { settings } = world;
  closePostgresSession(world);
  const { uid, gid } = await stat(settings.data);
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(PG|HOME$|HOLDFAST_OP$)/.test(name),
  );
  const session = new PsqlSession({
    ...{ uid, gid },
    command: psqlCommand(world, { host: server.host, port: server.port }),
    env: { ...Object.fromEntries(inherited), ...postgresEnvironment(settings) },
  });
  sessions.set(settings.data, { pid: server.pid, session });
  return session;
}

async function queryUntilCancelled(
  { signal }: PostgresWorld,
  session: PsqlSession,
  sql: string,
  timeoutMs: number,
): Promise<Result<string, SessionError>> {
  signal.throwIfAborted();
  const close = (): void => {
    session.close();
  };
  signal.addEventListener('abort', close);
  const result = await session.query(sql, timeoutMs);
  signal.removeEventListener('abort', close);
  signal.throwIfAborted();
  return result;
}

export function psqlCommand(
  { settings: { binaries, user } }: PostgresWorld,
  where: ConnectionWords,
): readonly string[] {
  const connection = postgresConnection({
    ...{ dbname: 'postgres', user, application_name: 'holdfast' },
    options: POSTGRES_SESSION_OPTIONS,
    ...where,
  });
  return [`${binaries}/psql`, ...PSQL, '--set=ON_ERROR_STOP=1', `--dbname=${connection}`];
}

/** Runs one statement over a new connection. The error is PostgreSQL's own text. */
export async function queryPostgres(
  world: PostgresWorld,
  where: ConnectionWords,
  sql: string,
): Promise<Result<string, string>> {
  const command = [...psqlCommand(world, { connect_timeout: 3, ...where }), `--command=${sql}`];
  const ran = await runAsPostgres(world, command, { timeoutMs: RESPONSE_MS });
  if (ran.code === 0) return ok(ran.stdout.trim());
  return fail(ran.failure ?? describePsqlError(ran.stderr));
}

/** The settings take effect at once, and persist across a restart. */
export async function changePostgresSettings(
  world: PostgresWorld,
  server: PostgresProcess,
  settings: Readonly<Record<string, string>>,
): Promise<void> {
  const entries = Object.entries(settings);
  if (entries.length === 0) return;
  const statements = (await readsSettingsFile(world, server))
    ? await writeSettingsFile(world, entries)
    : entries.map(([name, value]) => `alter system set ${name} = ${quotePostgresText(value)};`);
  const done = await queryOwnPostgres(
    world,
    server,
    `${statements.join(' ')} select pg_reload_conf()`,
  );
  if (!done.ok)
    throw new Error(`cannot change ${Object.keys(settings).join(', ')}: ${done.fault.message}`);
}

/** Makes the server read the included files again. Returns false if it does not use the agent's file. */
export async function includePostgresFiles(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<boolean> {
  if (!(await readsSettingsFile(world, server))) return false;
  await writeSettingsFile(world, []);
  await executePostgres(world, server, 'select pg_reload_conf()');
  return true;
}

/** A server that was started by hand, or by version 0.3.0, does not read the agent's file. */
async function readsSettingsFile(world: PostgresWorld, server: PostgresProcess): Promise<boolean> {
  const file = normalize(postgresMarks(world).settings);
  return (await executePostgres(world, server, 'show config_file')) === file;
}

/** Returns the first lines of the agent's file. */
export function postgresIncludeLines(world: PostgresWorld): readonly string[] {
  return [
    formatPostgresSetting('include_if_exists', postgresMarks(world).tls),
    formatPostgresSetting('include', postgresConfigFile(world.settings)),
  ];
}

/** Returns the statements that remove these settings from postgresql.auto.conf, which takes precedence. */
async function writeSettingsFile(
  world: PostgresWorld,
  entries: readonly (readonly [string, string])[],
): Promise<readonly string[]> {
  const file = postgresMarks(world).settings;
  // The database user could link this file to one that only root may read.
  const flag = constants.O_RDONLY | constants.O_NOFOLLOW;
  const before = await readFile(file, { encoding: 'utf8', flag }).catch(() => '');
  const names = entries.map(([name]) => name);
  const lines = [
    ...postgresIncludeLines(world),
    ...before
      .split('\n')
      .filter((line) => !/^(include|$)/.test(line) && !names.includes(line.split(' ')[0] ?? '')),
    ...entries.map(([name, value]) => formatPostgresSetting(name, value)),
  ];
  await writePostgresFile(world, file, `${lines.join('\n')}\n`);
  const altered = (await world.files.read(`${world.settings.data}/postgresql.auto.conf`)) ?? '';
  return names
    .filter((name) => new RegExp(`^\\s*${name}\\b`, 'im').test(altered))
    .map((name) => `alter system reset ${name};`);
}

export function formatPostgresSetting(name: string, value: string): string {
  return `${name} = ${quotePostgresText(value).replaceAll('\\', '\\\\')}`;
}

export function postgresConnection(words: ConnectionWords): string {
  return Object.entries(words)
    .map(([name, value]) => `${name}=${quoteConnectionValue(String(value))}`)
    .join(' ');
}

function quoteConnectionValue(value: string): string {
  return /^[\w./:-]+$/.test(value) ? value : `'${value.replaceAll(/[\\']/g, String.raw`\$&`)}'`;
}

/** Returns SQL that selects a JSON object with these fields. */
export function selectJsonObject(fields: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(fields).map(([name, sql]) => `'${name}', ${sql}`);
  return `select json_build_object(${pairs.join(', ')})`;
}
