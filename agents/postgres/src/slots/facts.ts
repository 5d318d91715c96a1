/** The replication slots of a server, and the settings that concern them. */

export type PostgresSlot = {
  readonly name: string;
  readonly isLogical: boolean;
  readonly isTemporary: boolean;
  /** The PID of the process that is using the slot. */
  readonly pid: number | null;
  /** PostgreSQL has invalidated the slot, or has removed WAL that it needs. */
  readonly isLost: boolean | null;
  readonly retainedBytes: number | null;
  /** The slot has the option `failover`, which exists since PostgreSQL 17. */
  readonly isFailover?: boolean | null;
  /** The slot was created by slot synchronization. A promotion does not reset this flag. */
  readonly isSynced?: boolean | null;
};

export const POSTGRES_SLOT_SETTINGS = [
  ...['server_version_num', 'max_slot_wal_keep_size', 'max_wal_size'],
  ...['hot_standby_feedback', 'sync_replication_slots', 'synchronized_standby_slots'],
] as const;

/** Columns that older versions lack are read through JSON. */
export const POSTGRES_SLOTS = `(select json_agg(json_build_object('name', slot_name,
  'isLogical', slot_type = 'logical', 'isTemporary', temporary, 'pid', active_pid,
  'isLost', wal_status = 'lost' or fields->>'invalidation_reason' is not null,
  'isFailover', fields->'failover', 'isSynced', fields->'synced', 'retainedBytes',
  case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - restart_lsn)
  order by slot_name) from pg_replication_slots slot, to_jsonb(slot) fields)`;

export const MANAGED_SLOT_PREFIX = 'holdfast_';

export function isManagedPostgresSlot(name: string): boolean {
  return name.startsWith(MANAGED_SLOT_PREFIX);
}

/** The agent's only logical slots are the bridges in standby-slots.ts. */
export function isAgentSlot({ name, isLogical }: PostgresSlot): boolean {
  return isLogical ? /^holdfast_bridge_\w+_[\da-f]{8}$/.test(name) : isManagedPostgresSlot(name);
}

export function isOperatorSlot(slot: PostgresSlot): boolean {
  return !isAgentSlot(slot) && !slot.isTemporary;
}

/** A synchronized slot is temporary until it is consistent, and a promotion discards it in that state. */
export function isUsableFailoverSlot(slot: PostgresSlot): boolean {
  return isOperatorSlot(slot) && slot.isFailover === true && slot.isLost !== true;
}

export function supportsFailoverSlots(settings: Readonly<Record<string, string>>): boolean {
  return settings['sync_replication_slots'] !== undefined && settings['wal_level'] === 'logical';
}
