/** The settings of the running server that the agent checks at every monitor. */
import {
  POSTGRES_FILE_VALUE,
  POSTGRES_IS_RAISED,
  POSTGRES_RECOVERY_SETTINGS,
} from '@holdfast/base';
import { WEAK_COMMIT_OVERRIDES } from './facts.ts';
import { executePostgres, type PostgresProcess, selectJsonObject } from './query.ts';
import { POSTGRES_SLOT_SETTINGS, POSTGRES_SLOTS, type PostgresSlot } from '../slots/facts.ts';
import type { PostgresWorld } from '../world.ts';

/** The settings that `checkPostgresSetup` reads. */
export const POSTGRES_SETUP_SETTINGS = [
  ...['listen_addresses', 'hba_file', 'data_directory'],
  ...['wal_level', 'max_wal_senders', 'fsync', 'full_page_writes'],
] as const;

export type PostgresConfiguration = {
  readonly settings: Readonly<Record<string, string>>;
  /** The value of synchronous_commit for sessions without an override. */
  readonly synchronousCommit: string;
  /** Whether new transactions are read-only by default, now or after the next reload. */
  readonly isReadOnly: boolean;
  /** Roles and databases that override synchronous_commit with a weaker value. */
  readonly weakCommits: readonly string[] | null;
  /** Settings that the agent raised at startup to match the previous primary's values. */
  readonly raised: readonly string[] | null;
  readonly slots: readonly PostgresSlot[] | null;
};

const names = (list: readonly string[]): string => `('${list.join("', '")}')`;
const RECOVERY_SETTINGS = Object.keys(POSTGRES_RECOVERY_SETTINGS);
const READ_SETTINGS = [
  ...[...POSTGRES_SETUP_SETTINGS, ...RECOVERY_SETTINGS],
  ...[...POSTGRES_SLOT_SETTINGS, 'wal_receiver_status_interval'],
];
const COMMAND_LINE_SETS_COMMIT = `pg_read_file('postmaster.opts') ~ '"synchronous_commit=(on|remote_apply)"'`;

/** Each use of these views would format every setting, or parse the configuration files, again. */
const READ_ONCE = `with pg_settings as (select name, setting, source, boot_val from pg_settings),
  pg_file_settings as (select name, setting, seqno from pg_file_settings)`;

const CONFIGURATION = selectJsonObject({
  settings: `(select json_object_agg(name, setting) from pg_settings where name in ${names(READ_SETTINGS)})`,
  // An override for the agent's own role or database hides the server-wide value.
  synchronousCommit: `(select case when source !~ 'user|database' then setting
    when ${COMMAND_LINE_SETS_COMMIT} then 'on' else ${POSTGRES_FILE_VALUE} end
    from pg_settings s where name = 'synchronous_commit')`,
  isReadOnly: `(select setting = 'on' and source !~ 'user|database' or ${POSTGRES_FILE_VALUE} ~* '^(on|t|y|1)'
    from pg_settings s where name = 'default_transaction_read_only')`,
  weakCommits: `(select json_agg(concat_ws(' in ', 'role ' || nullif(setrole, 0)::regrole,
    'database ' || (select datname from pg_database where oid = setdatabase))) ${WEAK_COMMIT_OVERRIDES})`,
  raised: `(select json_agg(name || ' = ' || setting) from pg_settings s
    where ${POSTGRES_IS_RAISED})`,
  slots: POSTGRES_SLOTS,
});

export async function readPostgresConfiguration(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<PostgresConfiguration> {
  const answer = await executePostgres(world, server, `${READ_ONCE} ${CONFIGURATION}`);
  // The cast is safe because the query above defines the object's fields.
  return JSON.parse(answer) as PostgresConfiguration;
}

/** Returns true if a commit with this value waits until the synchronous standbys have flushed it. */
export function isDurableCommitSetting(value: string): boolean {
  return /^(on|remote_apply|true|yes|1)$/i.test(value);
}

/** The agent leaves the setting alone, because an administrator may have stopped the writes on purpose. */
export function warnOfReadOnlyPostgres(
  world: PostgresWorld,
  { isReadOnly }: PostgresConfiguration,
): void {
  if (isReadOnly)
    world.warn(
      'read-only',
      'default_transaction_read_only is on, so clients cannot write while this node is the primary; run ALTER SYSTEM RESET default_transaction_read_only on this node, or remove it from the configuration file, and reload',
    );
}
