/** Answers the agent's statements. Each is recognized by a part of its text, and an unknown one is an error. */
import { InvariantError } from '@holdfast/base';
import {
  formatLocation,
  historyText,
  lastCheckpoint,
  lastRecord,
  readWalBytes,
  segmentName,
  segmentNames,
} from './data.ts';
import type { Server } from './server.ts';
import { alterSystem, readSettings, readStandbyNames } from './settings.ts';
import { SUBSCRIBER_SLOT } from './subscriber.ts';

type Answer = (server: Server, match: RegExpExecArray) => string | undefined;

const flag = (isTrue: boolean): string => (isTrue ? 't' : 'f');

const STATEMENTS: readonly (readonly [RegExp, Answer])[] = [
  [/^select json_build_object\('isStandby'.*'segment',/s, ownFacts],
  [/^with pg_settings .* select json_build_object\('settings'/s, configuration],
  [/^select last_failed_wal/, ({ node }) => (node.site.archiveFault === 'full' ? 'a segment' : '')],
  [/^select json_build_object\('isStandby'.*'segments',/s, upstreamFacts],
  [/^select json_build_object\('current'/, awaitedSlots],
  [/^select application_name from pg_stat_replication/, behindSubscribers],
  [/^IDENTIFY_SYSTEM$/, ({ data }) => data.system],
  [/^show (\w+)$/, ({ settings }, [, name = '']) => settings[name]],
  [/^.*select pg_reload_conf\(\)$/s, reload],
  [/^select pg_promote/, promote],
  [/^select pg_wal_replay_resume/, (server) => removeObstacle(server, 'paused')],
  [/pg_terminate_backend.*'client backend'/s, (server) => removeObstacle(server, 'conflict')],
  [/pg_terminate_backend.*'slotsync worker'/, () => ''],
  [/^select pg_terminate_backend\(unnest/, endSenders],
  [/^select pg_log_standby_snapshot/, (server) => void server.append('other')],
  [/pg_is_wal_replay_paused\(\)$/, ({ obstacle }) => flag(obstacle === 'paused')],
  [/^select pg_current_wal_insert_lsn/, ({ data }) => String(lastRecord(data).end)],
  [
    /^select redo_lsn .* >= (\d+)/,
    ({ data }, [, at]) => flag(lastCheckpoint(data).start >= Number(at)),
  ],
  [/^select count.*holdfast-checkpoint/, ({ isCheckpointing }) => String(Number(isCheckpointing))],
  [/^select pg_create_physical_replication_slot.*array\['(.*)'\]/s, createSlots],
  [
    /^select pg_drop_replication_slot\('(\w+)'/,
    ({ data }, [, name = '']) => void data.slots.delete(name),
  ],
  [/^select pg_copy_logical_replication_slot\('(\w+)', '(\w+)'/, copySlot],
  [
    /from pg_file_settings .*'restore_command'/,
    ({ node }) => readSettings(node, {})['restore_command'],
  ],
  [
    /^select encode\(pg_read_binary_file\('pg_wal\/(\w+)', (\d+), (\d+)/,
    ({ data }, [, segment = '', offset, length]) =>
      readWalBytes(data, segment, Number(offset), Number(length)),
  ],
];

export function answerSql(server: Server, sql: string): string {
  for (const [pattern, answer] of STATEMENTS) {
    const match = pattern.exec(sql);
    if (match !== null) return answer(server, match) ?? '';
  }
  throw new InvariantError(`the simulated PostgreSQL does not know the statement ${sql}`);
}

function ownFacts(server: Server): string {
  const { data, settings, isStandby } = server;
  const last = lastRecord(data);
  const { names } = readStandbyNames(settings);
  const senders = [...server.senders].map(({ name, pid, hasCaughtUp, flushed, replayed }) => ({
    ...{ node: name, pid, address: name, isStreaming: hasCaughtUp },
    isSynchronous: hasCaughtUp && names.includes(name),
    ...{ flushed: formatLocation(flushed), replayed: formatLocation(replayed) },
  }));
  const standbys = [...senders, ...guestSenders(server)];
  return JSON.stringify({
    ...{ isStandby, system: data.system, segment: segmentName(last.timeline, last.start) },
    ...{ written: null, received: null, replayed: null, isPaused: null, waitEvent: null },
    ...(isStandby ? recoveryFacts(server) : { written: formatLocation(last.end) }),
    isStreaming: server.receiver !== undefined,
    clusterName: settings['cluster_name'],
    readsArchive: settings['restore_command'] !== '',
    upstream: settings['primary_conninfo'],
    slot: settings['primary_slot_name'],
    standbyNames: settings['synchronous_standby_names'],
    standbys: isStandby || standbys.length === 0 ? null : standbys,
  });
}

/** The guest is still catching up, so it confirms no commit. */
function guestSenders({ node: { guest } }: Server): readonly object[] {
  const state = { isStreaming: false, isSynchronous: false, flushed: null, replayed: null };
  return guest === undefined ? [] : [{ node: guest, pid: 2, address: null, ...state }];
}

function recoveryFacts({ data, replayed, obstacle, hasAskedForStream }: Server): object {
  const last = lastRecord(data);
  const events = { paused: 'RecoveryPause', conflict: 'RecoveryConflictSnapshot' };
  const idle = replayed === last ? 'RecoveryRetrieveRetryInterval' : null;
  return {
    received: hasAskedForStream ? formatLocation(last.end) : null,
    replayed: formatLocation(replayed.end),
    isPaused: obstacle === 'paused',
    waitEvent: obstacle === undefined ? idle : events[obstacle],
  };
}

function configuration(server: Server): string {
  const { data, settings, node, senders } = server;
  const isRaised = Number(settings['max_connections']) > node.maxConnections;
  const isSubscribed = !server.isStandby && node.site.subscriber?.isConnected === true;
  const slots = [...data.slots].map(([name, { kind, isSynced, restart }]) => ({
    ...{ name, isLogical: kind !== 'physical', isTemporary: false, isSynced },
    pid:
      [...senders].find(({ slot }) => slot === name)?.pid ??
      (name === SUBSCRIBER_SLOT && isSubscribed ? 1 : null),
    isFailover: kind === 'failover',
    isLost: restart < data.oldest,
    retainedBytes: restart < data.oldest ? null : lastRecord(data).end - restart,
  }));
  return JSON.stringify({
    ...{ settings, synchronousCommit: settings['synchronous_commit'] },
    isReadOnly: settings['default_transaction_read_only'] === 'on',
    weakCommits: node.site.design.hasWeakCommits === true ? ['role reports'] : null,
    raised: isRaised ? [`max_connections = ${settings['max_connections'] ?? ''}`] : null,
    slots: slots.length === 0 ? null : slots,
  });
}

function upstreamFacts({ data, isStandby, node }: Server): string {
  return JSON.stringify({
    ...{ isStandby, system: data.system, segments: segmentNames(data) },
    history: historyText(data, lastRecord(data).timeline) ?? null,
    slots: data.slots.size === 0 ? null : [...data.slots.keys()],
    hasWeakCommits: node.site.design.hasWeakCommits === true,
  });
}

function awaitedSlots({ data, settings, senders }: Server): string {
  const slots = [...data.slots]
    .filter(([, { kind }]) => kind === 'physical')
    .map(([name]) => ({
      name,
      node: [...senders].find(({ slot }) => slot === name)?.name ?? null,
    }));
  const current = settings['synchronized_standby_slots'];
  return JSON.stringify({ current, slots: slots.length === 0 ? null : slots });
}

function behindSubscribers({ data, senders }: Server): string {
  const decoded = data.slots.get(SUBSCRIBER_SLOT)?.restart ?? 0;
  return [...senders].flatMap(({ name, flushed }) => (flushed < decoded ? [name] : [])).join('\n');
}

function reload(server: Server, [sql]: RegExpExecArray): string {
  const changes = sql.matchAll(/alter system (?:re)?set (\w+)(?: = ('(?:[^']|'')*'))?;/g);
  for (const [, name = '', quoted] of changes) alterSystem(server.node, name, quoted);
  server.reload();
  return 't';
}

function endSenders({ senders }: Server): string {
  senders.clear();
  return '';
}

function promote(server: Server): string {
  server.promote();
  return 't';
}

function removeObstacle(server: Server, obstacle: Server['obstacle']): string {
  if (server.obstacle === obstacle) server.obstacle = undefined;
  return '';
}

function createSlots({ data }: Server, [, list = '']: RegExpExecArray): string {
  const restart = lastCheckpoint(data).start;
  for (const name of list.split("', '"))
    data.slots.getOrInsert(name, { kind: 'physical', isSynced: false, restart });
  return '';
}

function copySlot({ data }: Server, [, from = '', to = '']: RegExpExecArray): string {
  const slot = data.slots.get(from);
  if (slot !== undefined) data.slots.set(to, { ...slot, kind: 'logical' });
  return '';
}
