/** Implements `crm postgres set`, which runs ALTER SYSTEM on both servers, or on neither. */
import { fail, listOf, ok, quotePostgresText, type Result, shellLine } from '@holdfast/base';
import { runScript } from '../../change/nodes.ts';
import type { ChangeContext, Outcome, PlanOutcome } from '../../change/plan.ts';
import { runChange } from '../../change/run.ts';
import { reportUsageError } from '../../core/change-report.ts';
import type { CrmShell, ShellExitCode } from '../../core/shell.ts';
import {
  alterSystemSql,
  type Assignment,
  assignmentText,
  parseAssignments,
} from './assignments.ts';
import type { RunningServer } from './database-access.ts';
import { type Database, type DatabaseChoice, databaseChange, readDatabase } from './database.ts';
import { findServers, queryServer, readPendingNames, type ServerPair } from './servers.ts';

type SetInput = DatabaseChoice & {
  readonly settings: readonly string[];
  readonly dryRun: boolean;
  readonly json: boolean;
};

/** The settings that the server checks against each other, or that define further ones. */
const INTERDEPENDENT = `('max_connections', 'superuser_reserved_connections', 'reserved_connections', 'max_wal_senders',
  'max_replication_slots', 'wal_level', 'shared_preload_libraries', 'dynamic_library_path')`;
const TRIAL_BASE = `SELECT format('%s = %s', name, quote_literal(setting)) FROM pg_file_settings
WHERE name IN ${INTERDEPENDENT} ORDER BY seqno;`;

/**
 * ALTER SYSTEM accepts values with which a server cannot start, such as a library that is not installed. An empty server
 * in a temporary directory shows that beforehand. The arguments are the programs' directory and the base settings.
 */
const TRIAL = String.raw`set -e; export PATH="$1:$PATH"; sql=$(cat)
work=$(mktemp -d); export PGDATA="$work/data"
trap 'pg_ctl stop --silent --mode=immediate 2>/dev/null || :; rm -rf "$work"' EXIT
initdb --no-sync --auth=trust --locale=C >/dev/null
printf '%s\n' "$2" >>"$PGDATA/postgresql.conf"
run() {
  pg_ctl "$1" --silent --log="$work/log" --options="-c listen_addresses= -c port=5432 -c unix_socket_directories=$work \
    -c archive_mode=off -c huge_pages=off -c logging_collector=off" 2>/dev/null ||
    { sed -n 's/.*\(FATAL\|HINT\): *//p; s/^postgres: //p' "$work/log" >&2; exit 1; }
}
run start
printf '%s\n' "$sql" | psql -XAtqw --set=ON_ERROR_STOP=1 --host="$work" --port=5432 --dbname=postgres
run restart`;

/** A new session shows that the reloaded settings let clients in. */
const RELOAD = 'SELECT pg_reload_conf(), pg_sleep(0.3);\n\\connect -reuse-previous=on';
const RESTORE = `cd "$1" && umask 077 && cat >postgresql.auto.conf.new && sync postgresql.auto.conf.new &&
mv postgresql.auto.conf.new postgresql.auto.conf && kill -HUP "$(head -n 1 postmaster.pid)"`;

export function setPostgres(shell: CrmShell, input: SetInput): Promise<ShellExitCode> {
  const assignments = parseAssignments(input.settings);
  return assignments.ok
    ? runChange(shell, input, (context) => planSet(context, input, assignments.value))
    : reportUsageError(shell, input, assignments.fault);
}

async function planSet(
  { shell, nodes }: ChangeContext,
  { resource }: SetInput,
  assignments: readonly Assignment[],
): Promise<PlanOutcome> {
  const database = await readDatabase(shell, resource);
  if (!database.ok) return database;
  const servers = await findServers(nodes, database.value);
  if (!servers.ok) return servers;
  for (const server of [servers.value.standby, servers.value.primary]) {
    const tried = await tryStart(server, assignments);
    if (!tried.ok) return tried;
  }
  const details = assignments.map(assignmentText);
  const run = (): Promise<Outcome> => alterBoth(servers.value, database.value, assignments);
  return ok({
    change: databaseChange(database.value, 'set', details),
    steps: [{ title: 'run ALTER SYSTEM on both nodes, and reload', details, run }],
    question: null,
    finish: () => describePending(servers.value, database.value),
  });
}

/** Tries the settings that take effect only at a start. A server checks the others when it reloads. */
async function tryStart(
  server: RunningServer,
  assignments: readonly Assignment[],
): Promise<Result<unknown, string>> {
  const names = assignments.map(({ name }) => quotePostgresText(name)).join(', ');
  const sql = `SELECT lower(name) FROM pg_settings WHERE context = 'postmaster' AND lower(name) IN (${names});`;
  const atStart = await queryServer(server, sql);
  if (!atStart.ok || atStart.value.length === 0) return atStart;
  const base = await queryServer(server, TRIAL_BASE);
  if (!base.ok) return base;
  const tried = assignments.filter(({ name }) => atStart.value.flat().includes(name));
  const result = await runScript(server.node, asUser(server, TRIAL), {
    args: [server.binaries, base.value.map((row) => row.join('|')).join('\n')],
    input: tried.map(alterSystemSql).join('\n'),
  });
  const reason = result.ok ? '' : result.fault.replace(/psql:<stdin>:\d+: |ERROR: +/g, '');
  return result.ok
    ? result
    : fail(
        `the server would not start with ${listOf(tried.map(assignmentText))}, so nothing was changed; ${reason}`,
      );
}

/** The standby comes first, so that a value which locks clients out never reaches the primary. */
async function alterBoth(
  { primary, standby }: ServerPair,
  { pgdata }: Database,
  assignments: readonly Assignment[],
): Promise<Outcome> {
  const sql = [...assignments.map(alterSystemSql), RELOAD].join('\n');
  const saved = new Map<RunningServer, string>();
  for (const server of [standby, primary]) {
    const read = asUser(server, 'touch "$1" && cat "$1"');
    const before = await runScript(server.node, read, { args: [`${pgdata}/postgresql.auto.conf`] });
    if (before.ok) saved.set(server, before.value);
    const altered = before.ok ? await queryServer(server, sql) : before;
    if (!altered.ok) return restoreAll(saved, pgdata, altered.fault);
  }
  return ok(undefined);
}

async function restoreAll(
  saved: ReadonlyMap<RunningServer, string>,
  pgdata: string,
  error: string,
): Promise<Outcome> {
  for (const [server, input] of saved) {
    const restored = await runScript(server.node, asUser(server, RESTORE), {
      args: [pgdata],
      input,
    });
    if (!restored.ok) return fail([error, restored.fault]);
  }
  return fail({ errors: [error, 'no setting was changed'], isSettled: true });
}

async function describePending(servers: ServerPair, { id }: Database): Promise<Outcome<string>> {
  const pending = await readPendingNames(servers);
  if (!pending.ok) return pending;
  return ok(
    pending.value.length === 0
      ? 'Both servers use the new settings.'
      : `Both servers have the new settings, but a restart is pending for ${listOf(pending.value)}:\n\n    ${shellLine('crm', 'postgres', 'restart', '--resource', id)}`,
  );
}

/** The data directory belongs to the database's user, who could put links into it. */
function asUser({ user }: RunningServer, script: string): string {
  return `${shellLine('runuser', '-u', user, '--', 'sh', '-c', script, 'sh')} "$@"`;
}
