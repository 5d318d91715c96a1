/** Tests the operator's replication slots and strict mode with real servers. */
import { appendFileSync } from 'node:fs';
import { missing, NEWEST_POSTGRES } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import {
  type FakeCluster,
  fakeCluster,
  type NodeName,
  RealPair,
  recordOf,
  removeMember,
  scoreOf,
} from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });
const skipNewest = skip || missing({ packages: ['postgresql-newest'] });
const NEWEST = { bindir: NEWEST_POSTGRES };
const OWN_SLOTS = "select string_agg(slot_name, ' ' order by slot_name) from pg_replication_slots";

type Running = { readonly pair: RealPair; readonly cluster: FakeCluster };

/** Starts haone as the primary. The database has its slots before the agent's first monitor. */
async function startPair(
  t: Test,
  parameters: Readonly<Record<string, string>>,
  ...statements: readonly string[]
): Promise<Running> {
  const pair = new RealPair({ synchronous: 'true', ...parameters });
  const cluster = fakeCluster();
  await pair.open();
  t.teardown(() => pair.close([cluster]));
  await pair.startBoth(cluster);
  await pair.must(cluster, 'haone', 'stop');
  appendFileSync(
    `${pair.data('haone')}/postgresql.conf`,
    'wal_level = logical\nautovacuum = off\n',
  );
  await pair.must(cluster, 'haone', 'start');
  await pair.must(cluster, 'haone', 'promote');
  await pair.sql('haone', 'set synchronous_commit = local; create table n (n int)');
  for (const sql of statements) await pair.sql('haone', sql);
  await pair.untilRecorded(cluster, 'hatwo', 'complete');
  return { pair, cluster };
}

async function switchOver({ pair, cluster }: Running, from: NodeName, to: NodeName): Promise<void> {
  await pair.must(cluster, from, 'stop');
  await pair.must(cluster, to, 'promote');
  await pair.sql(to, 'insert into n values (0)');
  await pair.must(cluster, from, 'start');
  await pair.untilRecorded(cluster, from, 'complete');
}

/** Runs the monitors until the query returns the expected text. */
function untilResult(
  { pair, cluster }: Running,
  node: NodeName,
  sql: string,
  expected: string,
): Promise<string> {
  return pair.monitorUntil(
    cluster,
    `${sql} returns ${expected}`,
    async () => (await pair.sql(node, sql)) === expected,
  );
}

const untilWaiting = (running: Running, node: NodeName, event: string): Promise<string> =>
  untilResult(
    running,
    node,
    `select count(*) from pg_stat_activity where wait_event = '${event}'`,
    '1',
  );

for (const [version, parameters, reason] of [
  ["Debian's version", {}, skip],
  ['the newest version', NEWEST, skipNewest],
] as const)
  void t.test(
    `slots on a demoted node retain bounded WAL in ${version}`,
    { skip: reason },
    async (t) => {
      const running = await startPair(
        t,
        { ...parameters, max_slot_size: '64' },
        "select pg_create_logical_replication_slot('orders', 'pgoutput')",
        "select pg_create_physical_replication_slot('barman', true)",
      );
      const { pair, cluster } = running;
      t.equal(await pair.sql('haone', 'show max_slot_wal_keep_size'), '-1');
      await switchOver(running, 'haone', 'hatwo');
      await pair.monitorUntil(cluster, 'a warning', (text) =>
        /slot-retention: .*barman/.test(text),
      );
      await pair.monitorUntil(cluster, 'the slot is invalidated', async (text) => {
        await pair.sql('hatwo', 'select pg_switch_wal(); checkpoint');
        await pair.sql('haone', 'checkpoint');
        return /slot-invalid: .*barman/.test(text);
      });
      t.equal(await pair.sql('haone', `${OWN_SLOTS} where wal_status <> 'lost'`), '');
    },
  );

for (const synchronous of ['true', 'false'])
  void t.test(
    `a failover slot follows the primary with synchronous=${synchronous}`,
    { skip: skipNewest },
    async (t) => {
      const running = await startPair(
        t,
        { ...NEWEST, synchronous },
        "select pg_create_logical_replication_slot('orders', 'test_decoding', failover => true)",
      );
      const { pair, cluster } = running;
      const read = (node: NodeName): Promise<string> =>
        pair.sql(
          node,
          "select string_agg(right(data, 1), '') from pg_logical_slot_get_changes('orders', null, null) where data ~ 'INSERT'",
        );
      const untilQuiet = (): Promise<string> =>
        pair.monitorUntil(cluster, 'no warning', (text) => text === '');
      await untilResult(running, 'haone', `${OWN_SLOTS} where active`, 'holdfast_hatwo');
      await pair.monitorUntil(cluster, 'the slot is synchronized', async (text) => {
        if (text === '') return true;
        await pair.sql('haone', 'select pg_log_standby_snapshot()');
        await read('haone');
        return false;
      });
      const position =
        'select (restart_lsn, confirmed_flush_lsn) from pg_replication_slots where failover';
      await untilResult(running, 'hatwo', position, await pair.sql('haone', position));

      await pair.sql('haone', 'insert into n values (1)');
      await switchOver(running, 'haone', 'hatwo');
      await untilQuiet();
      await untilResult(running, 'haone', OWN_SLOTS, 'orders');
      await switchOver(running, 'hatwo', 'haone');
      await untilQuiet();
      t.equal(
        await read('haone'),
        '100',
        'a client that was absent in both switchovers misses nothing',
      );

      await pair.must(cluster, 'hatwo', 'stop');
      await pair.sql('haone', 'set synchronous_commit = local; insert into n values (2)');
      const held = read('haone');
      const monitoring = (...nodes: string[]): Running => ({
        pair,
        cluster: { ...cluster, members: new Set(nodes) },
      });
      await untilWaiting(monitoring(), 'haone', 'WaitForStandbyConfirmation');
      await untilResult(monitoring('haone'), 'haone', 'show synchronized_standby_slots', '');
      t.equal(recordOf(cluster, 'hatwo'), 'outdated');
      t.equal(await held, '2', 'the client continues once the standby cannot be promoted');

      await pair.must(cluster, 'hatwo', 'start');
      await untilQuiet();
      await pair.sql('haone', 'insert into n values (3)');
      await untilResult(running, 'hatwo', 'select max(n) from n', '3');
      process.kill(pair.serverPid('haone'), 'SIGKILL');
      removeMember(cluster, 'haone');
      await pair.must(cluster, 'hatwo', 'promote');
      t.match(await read('hatwo'), /3$/, 'the slot survives a failover');
    },
  );

void t.test(
  'after a restart of both servers, the standby is synchronous without a delay',
  { skip },
  async (t) => {
    const { pair, cluster } = await startPair(t, {});
    await pair.must(cluster, 'haone', 'demote');
    await pair.ask(cluster, 'haone', 'notify', {
      ...{
        CRM_meta_notify_type: 'pre',
        CRM_meta_notify_operation: 'stop',
        CRM_meta_notify_active_uname: 'haone hatwo',
      },
      ...{ CRM_meta_notify_stop_resource: 'db:0 db:1', CRM_meta_notify_stop_uname: 'haone hatwo' },
    });
    for (const node of ['haone', 'hatwo'] as const) await pair.must(cluster, node, 'stop');
    await pair.startBoth(cluster);
    await pair.monitorUntil(cluster, 'a score', () => scoreOf(cluster, 'haone') !== undefined);
    await pair.must(cluster, 'haone', 'promote');
    await untilResult(
      { pair, cluster },
      'haone',
      'select state from pg_stat_replication',
      'streaming',
    );
    await pair.ask(cluster, 'haone', 'monitor');
    t.match(await pair.sql('haone', 'show synchronous_standby_names'), 'hatwo');
  },
);

void t.test('strict mode acknowledges no commit on one copy', { skip }, async (t) => {
  const running = await startPair(t, { synchronous_strict: 'true' });
  const { pair, cluster } = running;
  const expectBlocked = async (node: NodeName, release: () => Promise<unknown>): Promise<void> => {
    const commit = pair.sql(node, 'insert into n values (1)');
    // The commit must wait even before the first monitor.
    await untilWaiting({ pair, cluster: { ...cluster, members: new Set() } }, node, 'SyncRep');
    await pair.monitorUntil(cluster, 'a warning', (text) => /commits-blocked: .*strict/.test(text));
    await untilWaiting(running, node, 'SyncRep');
    await release();
    await commit;
  };
  const rejoin = async (node: NodeName): Promise<void> => {
    await pair.must(cluster, node, 'start');
    await pair.untilRecorded(cluster, node, 'complete');
  };
  await pair.must(cluster, 'hatwo', 'stop');
  await expectBlocked('haone', () => rejoin('hatwo'));

  await pair.must(cluster, 'haone', 'stop');
  await pair.must(cluster, 'hatwo', 'promote');
  await expectBlocked('hatwo', () => rejoin('haone'));

  await pair.must(cluster, 'haone', 'stop');
  for (const task of ['stop', 'start', 'promote']) await pair.must(cluster, 'hatwo', task);
  await expectBlocked('hatwo', () =>
    pair.ask(cluster, 'hatwo', 'monitor', { synchronous_strict: 'false' }),
  );
  t.equal(await pair.sql('hatwo', 'select count(*) from n'), '3');
});
