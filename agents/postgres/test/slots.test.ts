/** The decisions about the operator's replication slots. */
import t from 'tap';
import type { PostgresSlot } from '#src/slots/facts.js';
import { warnOfRetainedWal } from '#src/slots/warnings.js';
import {
  changedSlotSyncSettings,
  planStandbySlots,
  type StandbySlotFacts,
} from '#src/slots/standby-slots.js';
import { awaitedSlotNames } from '#src/slots/subscribers.js';

const MB = 1024 * 1024;
const OLD = { server_version_num: '150010', wal_level: 'logical', max_wal_size: '10' };
const NEW = {
  ...OLD,
  server_version_num: '170002',
  sync_replication_slots: 'off',
  synchronized_standby_slots: '',
};

function standby(
  slot: Partial<PostgresSlot>,
  more: Partial<StandbySlotFacts> = {},
): StandbySlotFacts {
  const plain = {
    name: 'orders',
    isLogical: true,
    isTemporary: false,
    pid: null,
    isLost: false,
    retainedBytes: 0,
  };
  return {
    slots: [{ ...plain, ...slot }],
    settings: NEW,
    wanted: [],
    isStreaming: true,
    limitBytes: 100 * MB,
    ...more,
  };
}

void t.test('each slot on a standby is dropped, limited or synchronized', (t) => {
  const wanted = ['orders'];
  const synced = { isFailover: true, isSynced: true };
  const rows = [
    [standby({}, { settings: OLD }), 'drop', 'before version 16, the slot is unsafe to use again'],
    [
      standby({}, { settings: OLD, isStreaming: false }),
      'limit',
      'the server may be promoted again',
    ],
    [standby({}), 'limit', 'a client may decode on the standby'],
    [standby({ isLogical: false }, { settings: OLD }), 'limit', 'a physical slot'],
    [standby({ isFailover: true }, { wanted }), 'replace drop', 'the former primary'],
    [standby({ isFailover: true }), 'limit', 'the only copy of a failover slot'],
    [standby(synced, { wanted }), 'ready', 'a synchronized slot'],
    [standby({ ...synced, isTemporary: true }, { wanted }), '', 'not consistent yet'],
    [
      standby({ ...synced, retainedBytes: 101 * MB }, { wanted }),
      'ready limit',
      'it does not advance',
    ],
  ] as const;
  for (const [facts, expected, reason] of rows) {
    const { needsLimit, ...lists } = planStandbySlots(facts);
    const actions = Object.entries(lists).flatMap(([action, list]) => list.map(() => action));
    t.equal([...actions, ...(needsLimit ? ['limit'] : [])].join(' '), expected, reason);
  }
  t.same(changedSlotSyncSettings(standby({})), {});
  t.same(changedSlotSyncSettings(standby({}, { wanted })), {
    sync_replication_slots: 'on',
    hot_standby_feedback: 'on',
  });
  t.same(
    changedSlotSyncSettings(standby({}, { wanted, settings: { ...NEW, wal_level: 'replica' } })),
    {},
  );
  t.end();
});

void t.test('a slot that retains WAL or is invalid causes a warning', (t) => {
  const codes = (slot: Partial<PostgresSlot>, isStandby = false): string => {
    const found: string[] = [];
    warnOfRetainedWal({ warn: (code) => found.push(code) }, standby(slot), {
      limitBytes: 100 * MB,
      isStandby,
    });
    return found.join();
  };
  t.equal(codes({ retainedBytes: 10 * MB }), '');
  t.equal(codes({ retainedBytes: 11 * MB }), 'slot-retention');
  t.equal(codes({ retainedBytes: 50 * MB, pid: 7 }), '');
  t.equal(codes({ retainedBytes: 51 * MB, pid: 7 }), 'slot-retention');
  t.equal(codes({}, true), 'slot-retention');
  t.equal(codes({ isSynced: true }, true), '');
  t.equal(codes({ isLost: true }), 'slot-invalid');
  t.end();
});

void t.test('subscribers wait for the slots that the standbys use', (t) => {
  const own = { name: 'holdfast_b', node: null };
  t.equal(awaitedSlotNames({ current: '', slots: [own] }, ['b']), 'holdfast_b');
  t.equal(
    awaitedSlotNames({ current: '', slots: [own, { name: 'theirs', node: 'b' }] }, ['b']),
    'theirs',
  );
  const disconnected = { current: 'theirs', slots: [{ name: 'theirs', node: null }] };
  t.equal(awaitedSlotNames(disconnected, ['b']), 'theirs');
  t.equal(awaitedSlotNames(disconnected, []), '');
  t.equal(awaitedSlotNames({ current: 'holdfast_b', slots: null }, ['b']), '', 'a dropped slot');
  t.end();
});
