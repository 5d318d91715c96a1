/** Parses the arguments of `crm postgres set`, and refuses the values that would break a pair. */
import { fail, isPostgresRoleSetting, ok, quotePostgresText, type Result } from '@holdfast/base';

/** The value `default` is undefined. */
export type Assignment = { readonly name: string; readonly value: string | undefined };

const REFUSED: readonly (readonly [RegExp, string])[] = [
  [
    /^(config_file|cluster_name|hot_standby|wal_log_hints|restart_after_crash|wal_retrieve_retry_interval|recovery_target.*|recovery_min_apply_delay|promote_trigger_file|allow_alter_system)$/,
    'the cluster controls this setting',
  ],
  [/^port$/, 'the cluster controls this setting; use crm resource param ID set port PORT'],
  [
    /^synchronous_commit$/,
    'the cluster controls this setting; use crm resource param ID set synchronous false',
  ],
  [
    /^max_slot_wal_keep_size$/,
    'the cluster controls this setting; see docs/operate/postgres.md#replication-slots',
  ],
  [
    /^(data_directory|hba_file|ident_file|external_pid_file|unix_socket_directories)$/,
    "this setting describes one server's files; edit postgresql.conf on each node",
  ],
];
/** A copy of the database needs two connections, and the standby a slot. */
const MINIMUMS: ReadonlyMap<string, number> = new Map([
  ['max_wal_senders', 2],
  ['max_replication_slots', 1],
]);
/** ALTER SYSTEM would take one quoted text for a single element. */
const QUOTED_LIST = /^((shared|session|local)_preload_libraries|search_path|temp_tablespaces)$/;

export function parseAssignments(words: readonly string[]): Result<readonly Assignment[], string> {
  const assignments: Assignment[] = [];
  for (const word of words) {
    const [, given, text = ''] =
      /^\s*([a-z_]\w*(?:\.[a-z_]\w*)*)\s*=\s*(\P{Cc}*)$/iu.exec(word) ?? [];
    if (given === undefined)
      return fail(
        `expected NAME=VALUE on one line, such as work_mem=64MB, but found ${JSON.stringify(word)}`,
      );
    const name = given.toLowerCase();
    // A value may have been pasted from postgresql.conf.
    const unquoted = /^'(.*)'$/.exec(text.trim())?.[1]?.replaceAll("''", "'") ?? text;
    const assignment = { name, value: /^default$/i.test(text) ? undefined : unquoted };
    const error = assignments.some((each) => each.name === name)
      ? 'this setting is given twice'
      : findValueError(assignment);
    if (error !== undefined) return fail(`${name}: ${error}`);
    assignments.push(assignment);
  }
  return ok(assignments);
}

function findValueError({ name, value }: Assignment): string | undefined {
  if (isPostgresRoleSetting(name)) return 'the cluster controls this setting';
  const [, refusal] = REFUSED.find(([pattern]) => pattern.test(name)) ?? [];
  if (refusal !== undefined || value === undefined) return refusal;
  const minimum = MINIMUMS.get(name);
  if (minimum !== undefined && Number(value) < minimum)
    return `replication needs at least ${minimum}`;
  if (name === 'listen_addresses' && !/\*|0\.0\.0\.0|::(?![\w:])/.test(value))
    return "an address belongs to one node; use '*', or edit postgresql.conf on each node";
  return QUOTED_LIST.test(name) && elementsOf(value).includes('')
    ? `the list has an empty element; to remove the setting, use ${name}=default`
    : undefined;
}

export function alterSystemSql({ name, value }: Assignment): string {
  const identifier = name.replace(/\w+/g, '"$&"');
  if (value === undefined) return `ALTER SYSTEM RESET ${identifier};`;
  const texts = QUOTED_LIST.test(name) ? elementsOf(value) : [value];
  return `ALTER SYSTEM SET ${identifier} = ${texts.map(quotePostgresText).join(', ')};`;
}

/** A command or a connection string may contain a password. */
export function assignmentText({ name, value = 'default' }: Assignment): string {
  return `${name}=${/command|conn|pass|secret|token|key/.test(name) && /\D/.test(value) && value !== 'default' ? 'VALUE' : value}`;
}

function elementsOf(list: string): readonly string[] {
  return list.split(',').map((each) => each.trim().replace(/^"(.*)"$/, '$1'));
}
