/** The settings of PostgreSQL that need special care in a pair. */

/** A standby needs at least the primary's values. Each maps to its label in the output of pg_controldata. */
export const POSTGRES_RECOVERY_SETTINGS = {
  max_connections: 'max_connections',
  max_worker_processes: 'max_worker_processes',
  max_wal_senders: 'max_wal_senders',
  max_prepared_transactions: 'max_prepared_xacts',
  max_locks_per_transaction: 'max_locks_per_xact',
} as const;

/** SQL for the configured value of the row `s` of pg_settings. */
export const POSTGRES_FILE_VALUE = `coalesce((select f.setting from pg_file_settings f where lower(f.name) = s.name
  order by seqno desc limit 1), s.boot_val)`;

/** SQL that selects the rows `s` of pg_settings that the agent has raised at the start, to match the previous primary's. */
export const POSTGRES_IS_RAISED = `(name in ('${Object.keys(POSTGRES_RECOVERY_SETTINGS).join("', '")}')
  and source = 'command line' and setting <> ${POSTGRES_FILE_VALUE})`;

/** Returns true for a setting that the agent changes with the server's role. */
export function isPostgresRoleSetting(name: string): boolean {
  return /^(primary_conninfo|primary_slot_name|synchronous_standby_names|synchronized_standby_slots|wal_receiver_status_interval)$/.test(
    name,
  );
}

export function quotePostgresText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
