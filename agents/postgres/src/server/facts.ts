/** The replication state of a server, read with one query. */
import { fail, ok, type Result } from '@holdfast/agent';
import { parseJson } from '@holdfast/base';
import {
  type PostgresProcess,
  queryOwnPostgres,
  queryPostgres,
  selectJsonObject,
} from './query.ts';
import type { SessionError } from './session.ts';
import type { PostgresStandby } from '../replication/synchronous.ts';
import {
  newestWalTimeline,
  parseWalLocation,
  readWalHistory,
  type WalHistory,
  type WalPosition,
} from '@holdfast/base/postgres-wal';
import type { PostgresWorld } from '../world.ts';

const IS_STANDBY = 'pg_is_in_recovery()';
const onPrimary = (sql: string): string => `case when not ${IS_STANDBY} then ${sql} end`;
const onStandby = (sql: string): string => `case when ${IS_STANDBY} then ${sql} end`;

/**
 * The name of the newest WAL segment shows the current timeline; the control file is not updated until the next
 * checkpoint.
 */
const SEGMENTS = "from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'";
const SYSTEM = '(select system_identifier::text from pg_control_system())';
/** Roles and databases whose commits do not wait until a standby has flushed them. */
export const WEAK_COMMIT_OVERRIDES = `from pg_db_role_setting, unnest(setconfig) setting
  where setting ~* '^synchronous_commit=(off|local|remote_write|false|no|0)$'`;

const OWN_FACTS = selectJsonObject({
  isStandby: IS_STANDBY,
  system: SYSTEM,
  segment: `(select max(name) ${SEGMENTS})`,
  written: onPrimary('pg_current_wal_flush_lsn()'),
  received: onStandby('pg_last_wal_receive_lsn()'),
  replayed: onStandby('pg_last_wal_replay_lsn()'),
  isPaused: onStandby('pg_is_wal_replay_paused()'),
  waitEvent: "(select wait_event from pg_stat_activity where backend_type = 'startup')",
  isStreaming: "exists(select from pg_stat_wal_receiver where status = 'streaming')",
  clusterName: "current_setting('cluster_name')",
  readsArchive: "current_setting('restore_command') <> ''",
  upstream: "current_setting('primary_conninfo')",
  slot: "current_setting('primary_slot_name')",
  standbyNames: "current_setting('synchronous_standby_names')",
  standbys: onPrimary(`(select json_agg(json_build_object('node', application_name, 'pid', pid,
    'address', client_addr, 'isStreaming', state = 'streaming', 'isSynchronous', sync_state = 'sync',
    'flushed', flush_lsn, 'replayed', replay_lsn)) from pg_stat_replication)`),
});

type Sender = Omit<PostgresStandby, 'lagBytes'> & {
  readonly pid: number;
  readonly address: string | null;
};

type OwnAnswer = Pick<
  PostgresFacts,
  'isStandby' | 'system' | 'readsArchive' | 'isStreaming' | 'upstream' | 'slot' | 'standbyNames'
> &
  Readonly<Record<'segment' | 'written' | 'received' | 'replayed' | 'waitEvent', string | null>> & {
    readonly clusterName: string;
    readonly isPaused: boolean | null;
    readonly standbys:
      | readonly (Sender & Readonly<Record<'flushed' | 'replayed', string | null>>)[]
      | null;
  };

export type PostgresSender = Sender & {
  readonly flushed: bigint;
  readonly lagBytes: number;
  readonly replayLagBytes: number;
};

export type PostgresFacts = {
  readonly isStandby: boolean;
  readonly system: string;
  readonly position: WalPosition;
  /** True if the standby has replayed all its local WAL. */
  readonly isAtEnd: boolean;
  readonly isPaused: boolean;
  /** True if a query is blocking WAL replay on the standby. */
  readonly hasConflict: boolean;
  readonly isStreaming: boolean;
  /** True for a standby that was started by hand and has not asked for a stream since. */
  readonly isDetached?: boolean;
  readonly readsArchive: boolean;
  /** The values of primary_conninfo, primary_slot_name and synchronous_standby_names. */
  readonly upstream: string;
  readonly slot: string;
  readonly standbyNames: string;
  /** On a primary: its WAL senders. */
  readonly standbys: readonly PostgresSender[];
};

export async function readPostgresFacts(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<Result<PostgresFacts, SessionError>> {
  const answer = await queryOwnPostgres(world, server, OWN_FACTS);
  if (!answer.ok) return answer;
  // The cast is safe because the query above defines the object's fields.
  const own = parseJson(answer.value) as OwnAnswer | undefined;
  return own === undefined
    ? fail({ kind: 'error', message: 'the output of psql is not valid JSON' })
    : ok(factsOf(own, world.node));
}

function factsOf(own: OwnAnswer, node: string): PostgresFacts {
  const lsn = (text: string | null): bigint => parseWalLocation(text ?? '') ?? 0n;
  const [received, replayed] = [lsn(own.received), lsn(own.replayed)];
  const location = own.isStandby ? (received > replayed ? received : replayed) : lsn(own.written);
  const behind = (text: string | null): number => Math.max(0, Number(location - lsn(text)));
  const waitEvent = own.waitEvent ?? '';
  // A standby asks for a stream only after it has replayed its local WAL. The last record may be partial.
  const isAtEnd =
    (own.received !== null && replayed >= received) ||
    /^Recovery(WalStream|RetrieveRetryInterval)$/i.test(waitEvent);
  return {
    ...own,
    position: { timeline: newestWalTimeline([own.segment ?? '']) ?? 1, location },
    isAtEnd: isAtEnd && own.isPaused !== true,
    isDetached: own.isStandby && own.received === null && own.clusterName !== node,
    isPaused: own.isPaused === true,
    hasConflict: /^(RecoveryConflict|BufferPin|relation)/.test(waitEvent),
    standbys: (own.standbys ?? []).map((standby) => ({
      ...standby,
      flushed: lsn(standby.flushed),
      lagBytes: behind(standby.flushed),
      replayLagBytes: behind(standby.replayed),
    })),
  };
}

export async function requirePostgresFacts(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<PostgresFacts> {
  const facts = await readPostgresFacts(world, server);
  if (facts.ok) return facts.value;
  throw new Error(`cannot query the server: ${facts.fault.message}`);
}

const UPSTREAM_FACTS = selectJsonObject({
  isStandby: IS_STANDBY,
  system: SYSTEM,
  segments: `(select json_agg(name) ${SEGMENTS})`,
  history: `(select convert_from(pg_read_binary_file('pg_wal/' || newest || '.history', 0, 1000000, true), 'UTF8')
    from (select max(substr(name, 1, 8)) newest ${SEGMENTS}) segments)`,
  slots: '(select json_agg(slot_name) from pg_replication_slots)',
  hasWeakCommits: `exists(select ${WEAK_COMMIT_OVERRIDES})`,
});

type UpstreamAnswer = {
  readonly isStandby: boolean;
  readonly system: string;
  readonly segments: readonly string[] | null;
  readonly history: string | null;
  readonly slots: readonly string[] | null;
  readonly hasWeakCommits: boolean;
};

const TIMELINE_DIGITS = 8;

/** The information that a standby needs about the server from which it gets its WAL. */
export type PostgresUpstream = {
  readonly node: string;
  readonly system: string;
  readonly history: WalHistory;
  readonly historyText: string | undefined;
  /** The name of the primary's oldest WAL segment, without the timeline. */
  readonly oldestPart: string;
  readonly newestPart: string;
  readonly slots: readonly string[];
  readonly hasWeakCommits: boolean;
};

export async function readPostgresUpstream(
  world: PostgresWorld,
  node: string,
): Promise<Result<PostgresUpstream, string>> {
  const source = await readPostgresWalSource(world, node);
  return source.ok && source.value.isStandby
    ? fail(`the server on ${node} is not a primary`)
    : source;
}

/** Like `readPostgresUpstream`, but also accepts a standby. */
export async function readPostgresWalSource(
  world: PostgresWorld,
  node: string,
): Promise<Result<PostgresUpstream & { readonly isStandby: boolean }, string>> {
  const answer = await queryPostgres(world, postgresServerAt(world, node), UPSTREAM_FACTS);
  if (!answer.ok) return answer;
  const upstream = JSON.parse(answer.value) as UpstreamAnswer;
  const segments = upstream.segments ?? [];
  const timeline = newestWalTimeline(segments) ?? 1;
  const parts = segments.map((name) => name.slice(TIMELINE_DIGITS)).sort();
  return ok({
    ...{ node, system: upstream.system, hasWeakCommits: upstream.hasWeakCommits },
    isStandby: upstream.isStandby,
    history: readWalHistory(timeline, upstream.history ?? undefined),
    historyText: upstream.history ?? undefined,
    oldestPart: parts[0] ?? '',
    newestPart: parts.at(-1) ?? '',
    slots: upstream.slots ?? [],
  });
}

/** Returns PostgreSQL's error text if this node cannot open a replication connection to the other one. */
export async function findReplicationLoginError(
  world: PostgresWorld,
  node: string,
): Promise<string | undefined> {
  const where = { ...postgresServerAt(world, node), replication: 'true', options: '' };
  const result = await queryPostgres(world, where, 'IDENTIFY_SYSTEM');
  return result.ok ? undefined : result.fault;
}

export function postgresServerAt(
  { settings }: PostgresWorld,
  node: string,
): { readonly host: string; readonly port: number } {
  return { host: settings.addresses.get(node) ?? node, port: settings.port };
}
