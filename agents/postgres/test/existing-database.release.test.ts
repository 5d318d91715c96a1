/** The agent on real databases that it did not create, and after ordinary administration. */
import {
  appendFileSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import {
  complaintsOf,
  fakeCluster,
  type NodeName,
  PROBE,
  RealPair,
  recordOf,
  removeMember,
  scoreOf,
} from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

const HABITS = `synchronous_commit = local
synchronous_standby_names = '*'
max_connections = 20
recovery_target_name = 'left from a restore'
recovery_target_action = 'promote'
`;

async function initialize(pair: RealPair, node: NodeName, sql: string): Promise<void> {
  const data = pair.data(node);
  await pair.runProgram('initdb', ['--no-sync', '--no-locale', '--auth-local=peer', '-D', data]);
  await pair.runProgram('postgres', ['--single', '-D', data, 'postgres'], sql);
  appendFileSync(join(data, 'postgresql.conf'), HABITS);
}

/** Returns a function that removes the line again. */
async function prependHbaLine(pair: RealPair, line: string): Promise<() => Promise<void>> {
  const path = join(pair.data('haone'), 'pg_hba.conf');
  const before = readFileSync(path, 'utf8');
  const load = async (text: string): Promise<void> => {
    writeFileSync(path, text);
    await pair.sql('haone', 'select pg_reload_conf()');
  };
  await load(`${line}\n${before}`);
  return () => load(before);
}

void t.test('an existing database', { skip }, async (t) => {
  const pair = new RealPair({ synchronous: 'true', replication_timeout: '3s' });
  const cluster = fakeCluster();
  await pair.open();
  t.teardown(() => pair.close([cluster]));
  const monitor = async (node: NodeName): Promise<string> =>
    complaintsOf(await pair.ask(cluster, node, 'monitor'));
  const untilHealthy = (): Promise<string> =>
    pair.monitorUntil(cluster, 'both are complete', (text) => {
      const scores = [scoreOf(cluster, 'haone'), scoreOf(cluster, 'hatwo')];
      return !scores.includes(undefined) && !/no-standby|not-replicating/.test(text);
    });

  await t.test('of two different databases, the operator chooses one', async (t) => {
    await initialize(pair, 'haone', 'create table other ()\n');
    await initialize(pair, 'hatwo', 'create table n as select 1 n\n');
    await pair.startBoth(cluster);
    const both =
      /hatwo \(\d+ MB, timeline 1, last commit .+\), haone \(\d+ MB, .*: (crm_attribute .*)/;
    const text = await pair.monitorUntil(cluster, 'the conflict', (each) => both.test(each));
    t.same([scoreOf(cluster, 'haone'), scoreOf(cluster, 'hatwo')], [undefined, undefined]);
    t.match(await pair.ask(cluster, 'haone', 'promote'), { code: 1, reason: /different data/ });
    await cluster.host.run(both.exec(text)?.[1]?.split(' ') ?? []);
    await pair.must(cluster, 'hatwo', 'promote');
    await untilHealthy();
    t.equal(await pair.sql('haone', 'select n from n'), '1');
    t.match(readdirSync(`${pair.data('haone')}.saved`), [/^database-\d+/]);
    rmSync(`${pair.data('haone')}.saved`, { recursive: true });
  });

  await t.test(
    'commits wait whatever synchronous_commit was, and overrides are reported',
    async (t) => {
      t.equal(await pair.sql('hatwo', 'show synchronous_commit'), 'on');
      t.equal(await pair.sql('hatwo', 'show synchronous_standby_names'), 'FIRST 1 ("haone")');
      await pair.sql('hatwo', 'alter role postgres set synchronous_commit = off');
      t.match(await monitor('hatwo'), /synchronous_commit is overridden for role postgres/);
      await pair.sql('hatwo', 'alter role postgres reset synchronous_commit');
      t.equal(
        await pair.sql('hatwo', 'select slot_name from pg_replication_slots'),
        'holdfast_haone',
      );
      t.not(await pair.sql('hatwo', 'show max_slot_wal_keep_size'), '-1');
    },
  );

  await t.test('commits do not wait long for a standby that does not flush', async (t) => {
    const receiver = Number(await pair.sql('haone', 'select pid from pg_stat_wal_receiver'));
    process.kill(receiver, 'SIGSTOP');
    const commit = pair.sql('hatwo', 'insert into n values (2)');
    await pair.untilRecorded(cluster, 'haone', 'outdated');
    await commit;
    t.match(await monitor('hatwo'), /running without a synchronous standby/);
    process.kill(receiver, 'SIGCONT');
    await untilHealthy();
  });

  await t.test('a server that is restarted by hand with other settings', async (t) => {
    const data = pair.data('hatwo');
    await pair.sql('hatwo', 'alter system set max_connections = 130');
    await pair.runProgram('pg_ctl', ['stop', '-D', data]);
    const options = `-p 5561 -h 127.0.0.3 -k ${join(pair.folder, 'hatwo')} -c wal_log_hints=on`;
    await pair.runProgram('pg_ctl', [
      'start',
      '-D',
      `${data}/`,
      '-l',
      `${data}.log`,
      '-o',
      options,
    ]);
    removeMember(cluster, 'hatwo');
    cluster.members.add('hatwo');
    t.match(await pair.ask(cluster, 'hatwo', 'monitor', PROBE), { code: 8 }, 'it is found');
    t.equal(scoreOf(cluster, 'hatwo'), '101000', 'it keeps its role after a restart of the daemon');
    t.match(await monitor('hatwo'), /synchronous_commit is local/);
    t.equal(recordOf(cluster, 'haone'), 'outdated', 'commits have not waited for it');
    await untilHealthy();
    t.equal(await pair.sql('hatwo', 'show synchronous_commit'), 'on');
    t.equal(await pair.sql('haone', 'show max_connections'), '130', 'the standby was restarted');
  });

  await t.test('a crashed primary is stopped completely, and rewound', async (t) => {
    const inode = statSync(pair.data('hatwo')).ino;
    const receiver = Number(await pair.sql('haone', 'select pid from pg_stat_wal_receiver'));
    process.kill(receiver, 'SIGSTOP');
    const busy = pair
      .sql('hatwo', 'select count(*) from (select generate_series(1, 1e12)) s')
      .catch(() => 'ended');
    await pair.sql(
      'hatwo',
      'set synchronous_commit = local; create table big as select generate_series(1, 200000)',
    );
    process.kill(pair.serverPid('hatwo'), 'SIGKILL');
    await pair.must(cluster, 'hatwo', 'stop');
    t.equal(await busy, 'ended', 'a busy backend does not survive');
    process.kill(receiver, 'SIGCONT');
    await pair.must(cluster, 'haone', 'promote');
    await pair.must(cluster, 'hatwo', 'start');
    await untilHealthy();
    t.equal(statSync(pair.data('hatwo')).ino, inode, 'it was not copied');
    t.match(readdirSync(`${pair.data('hatwo')}.saved`), [/-unconfirmed$/]);
    t.match(await monitor('haone'), /runs with max_connections = 130 from the previous primary/);
  });

  await t.test('a standby that cannot log in reports the error', async (t) => {
    const restore = await prependHbaLine(pair, 'host replication all all reject');
    await pair.sql('haone', 'select pg_terminate_backend(pid) from pg_stat_replication');
    const error = /hatwo does not replicate from haone: pg_hba.conf rejects replication/;
    const text = await pair.monitorUntil(cluster, 'the error', (each) => error.test(each));
    t.match(text, /host replication postgres 127.0.0.3\/32/);
    await restore();
    await untilHealthy();
  });

  await t.test('a stale standby that boots first waits for the old primary', async (t) => {
    await pair.must(cluster, 'hatwo', 'stop');
    removeMember(cluster, 'hatwo');
    await pair.untilRecorded(cluster, 'hatwo', 'outdated');
    await pair.sql('haone', 'insert into n values (3)');
    await pair.must(cluster, 'haone', 'stop');
    removeMember(cluster, 'haone');
    for (const node of ['haone', 'hatwo'] as const) pair.reboot(node);
    // The configuration of hatwo, which wins when the nodes meet.
    cluster.host.nodeAttributes.get('postgres-db-data')?.set('hatwo', 'complete');
    cluster.host.nodeAttributes.set('holdfast-started-alone', new Map([['hatwo', 'true']]));
    cluster.members.add('hatwo');
    await pair.must(cluster, 'hatwo', 'start');
    await pair.monitorUntil(cluster, 'the refusal', (text) => /not seen .*accept-loss/.test(text));
    t.match(await pair.ask(cluster, 'hatwo', 'promote'), { code: 1 });
    cluster.host.nodeAttributes.delete('holdfast-started-alone');
    cluster.members.add('haone');
    t.match(await monitor('hatwo'), /waiting for haone/);
    t.equal(scoreOf(cluster, 'hatwo'), undefined);
    await pair.must(cluster, 'haone', 'start');
    await pair.monitorUntil(cluster, 'a score', () => scoreOf(cluster, 'hatwo') !== undefined);
    t.equal(await pair.sql('hatwo', 'select max(n) from n'), '3', 'only after it has caught up');
    await pair.must(cluster, 'haone', 'promote');
    await untilHealthy();
  });

  await t.test('a primary that rejects the agent is not failed over', async (t) => {
    const restore = await prependHbaLine(pair, 'local all all reject');
    await pair.sql('haone', 'checkpoint');
    await pair.sql(
      'haone',
      "select pg_terminate_backend(pid, 5000) from pg_stat_activity where application_name = 'holdfast'",
    );
    const warnings = [
      { code: 'monitor-unknown' },
      { code: 'cannot-query', message: /pg_hba.conf rejects/ },
    ];
    t.match(await pair.ask(cluster, 'haone', 'monitor'), { code: 8, warnings });
    await restore();
  });

  await t.test('a standby that is promoted by hand does not displace the primary', async (t) => {
    await pair.runProgram('pg_ctl', ['promote', '-D', pair.data('hatwo')]);
    t.match(await pair.ask(cluster, 'hatwo', 'monitor', { CRM_meta_role: 'Unpromoted' }), {
      code: 8,
    });
    t.equal(scoreOf(cluster, 'hatwo'), undefined);
    t.equal(recordOf(cluster, 'haone'), 'complete');
    await pair.must(cluster, 'hatwo', 'demote');
    await untilHealthy();
  });
});
