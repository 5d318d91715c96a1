/** Queries Kine's PostgreSQL database with `psql`, using Kine's credentials. */
import type { Ran, TimedAgentContext } from '@holdfast/agent';
import { findKineOption } from './tls.ts';

export type KineDatabase = {
  readonly endpoint: string;
  readonly process: {
    readonly command: readonly string[];
    readonly env: Readonly<Record<string, string>>;
    readonly user?: string | undefined;
  };
};

export type DatabaseProblem = {
  readonly message: string;
  /** True if the database has rejected the credentials, so that waiting cannot help. */
  readonly isPermanent: boolean;
};

export const QUERY_MS = 3000;

/** Kine's options for TLS to the database, and the equivalent variables of `psql`. */
const TLS_VARIABLES = {
  'ca-file': 'PGSSLROOTCERT',
  'cert-file': 'PGSSLCERT',
  'key-file': 'PGSSLKEY',
};

const ACCESS_QUERY =
  "select pg_is_in_recovery(), coalesce(has_schema_privilege(current_schema(), 'create'), false)";

const CHECK_ENDPOINT =
  'check the endpoint parameter, and that the database and its address are running';

/** `psql` prints no SQLSTATE for a failed login. A translated message is reported without advice. */
const LOGIN_ERRORS: readonly (readonly [pattern: RegExp, advice: string, isPermanent?: boolean])[] =
  [
    // PostgreSQL does not reveal whether the role or the password is wrong.
    [
      /password authentication failed/,
      'check the password parameter, and that the role exists',
      true,
    ],
    [/role ".*" (?:does not exist|is not permitted)/, 'the role must exist and have LOGIN', true],
    [/no password supplied/, 'set the password parameter'],
    [/pg_hba\.conf/, 'allow this node in pg_hba.conf'],
    [/database ".*" does not exist/, 'create it, or give the role CREATEDB'],
    [/too many|connection slots/, 'raise the connection limit of the database'],
    [/refused|No route|unreachable|No such file|translate host name/, CHECK_ENDPOINT],
  ];

export function isPostgresEndpoint(endpoint: string): boolean {
  return /^postgres(?:ql)?:\/\//.test(endpoint);
}

export function queryDatabase(
  context: TimedAgentContext,
  { endpoint, process }: KineDatabase,
  query: string,
  timeoutMs: number = QUERY_MS,
): Promise<Ran> {
  // Kine uses this database and this user if the endpoint names none.
  const env: Record<string, string> = { ...process.env, LC_ALL: 'C', PGDATABASE: 'kubernetes' };
  if (process.user !== undefined) env['PGUSER'] = process.user;
  for (const [option, variable] of Object.entries(TLS_VARIABLES)) {
    const path = findKineOption(process.command, option);
    if (path !== undefined) env[variable] = path;
  }
  const command = ['psql', '--no-psqlrc', '--no-password', '-At', '--command', query, endpoint];
  return context.run(command, { env, timeoutMs });
}

/** Returns the reason why Kine cannot use its database, or undefined if `psql` finds none or is not installed. */
export async function diagnoseDatabase(
  context: TimedAgentContext,
  database: KineDatabase,
  timeoutMs: number,
): Promise<DatabaseProblem | undefined> {
  if (!isPostgresEndpoint(database.endpoint)) return undefined;
  const from = context.monotonicNow();
  const { code, stdout, stderr } = await queryDatabase(context, database, ACCESS_QUERY, timeoutMs);
  if (code === 0) return describeAccess(stdout);
  // A timer can fire slightly early.
  if (code === undefined && context.monotonicNow() - from >= timeoutMs * 0.9)
    return {
      message: `no response within ${timeoutMs / 1000} s; ${CHECK_ENDPOINT}`,
      isPermanent: false,
    };
  return describeLoginError(stderr);
}

function describeAccess(row: string): DatabaseProblem | undefined {
  const [isStandby, mayCreate] = row.trim().split('|');
  if (isStandby !== 't' && mayCreate !== 'f') return undefined;
  const message =
    isStandby === 't'
      ? 'the server is a standby; set endpoint to the address that follows the primary'
      : 'the role may not create tables; make it the owner of the database';
  return { message, isPermanent: false };
}

/** Reports only connection errors, because a syntax error quotes the URL, which may contain a password. */
function describeLoginError(stderr: string): DatabaseProblem | undefined {
  const line = /^psql: (?:error: )?((?:connection to|could not|FATAL:) .*)/m.exec(stderr)?.[1];
  if (line === undefined) return undefined;
  const error = line.replace(/^.*?FATAL: +/, '');
  const [, advice, isPermanent = false] = LOGIN_ERRORS.find(([each]) => each.test(error)) ?? [];
  return { message: advice === undefined ? error : `${error}; ${advice}`, isPermanent };
}
