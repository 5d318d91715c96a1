/** Tests the agent with real servers. Every acknowledged commit must be on the next primary or in the saved data. */
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import {
  type FakeCluster,
  fakeCluster,
  type NodeName,
  PROBE,
  RealPair,
  removeMember,
  scoreOf,
} from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

void t.test('failover with asynchronous replication', { skip }, async (t) => {
  const pair = new RealPair({ synchronous: 'false' });
  const cluster = fakeCluster();
  await pair.open();
  t.teardown(() => pair.close([cluster]));
  const ask = async (node: NodeName, task: string, outcome: object): Promise<void> => {
    t.match(await pair.ask(cluster, node, task), outcome, `${task} on ${node}`);
  };
  const scores = (): object =>
    Object.fromEntries(cluster.host.nodeAttributes.get('master-db') ?? []);
  await pair.ask(cluster, 'hatwo', 'monitor', PROBE);
  await ask('haone', 'start', { code: 0 });
  await ask('haone', 'promote', { code: 0 });
  await pair.sql('haone', 'create table n (n int); insert into n values (1)');
  await ask('hatwo', 'start', { code: 0 });
  await pair.untilRecorded(cluster, 'hatwo', 'complete');
  await ask('hatwo', 'monitor', { code: 0 });
  t.match(scores(), { haone: '101000', hatwo: '100100' }, 'the standby is eligible for promotion');

  await ask('hatwo', 'stop', { code: 0 });
  await pair.untilRecorded(cluster, 'hatwo', 'outdated');
  await pair.sql('haone', 'insert into n values (2)');
  process.kill(pair.serverPid('haone'), 'SIGKILL');
  // A power loss between creating a file and changing its owner leaves it to root.
  for (const name of ['.holdfast.conf.new', '/standby.signal']) {
    rmSync(pair.data('hatwo') + name, { force: true });
    writeFileSync(pair.data('hatwo') + name, '', { mode: 0o600 });
  }
  await ask('hatwo', 'start', { code: 0 });
  await ask('haone', 'monitor', { code: 7 });
  t.match(scores(), { haone: '101000' }, 'the killed primary keeps its promotion score');
  removeMember(cluster, 'haone');
  await ask('hatwo', 'promote', { code: 1, reason: /hatwo lacks commits/ });
  const said = await pair.ask(cluster, 'hatwo', 'monitor');
  t.match(said, { code: 190, reason: /hatwo lacks commits/ });
  t.notOk('hatwo' in scores());

  const command = / crm_attribute .+$/.exec(said.reason)?.[0] ?? '';
  await cluster.host.run(command.trim().split(' '));
  await ask('hatwo', 'monitor', { code: 0 });
  t.match(scores(), { hatwo: '100100' }, 'an administrator has overridden the data state');
  await ask('hatwo', 'promote', { code: 0 });
  t.equal(await pair.sql('hatwo', 'select n from n'), '1');
  await pair.sql('hatwo', 'insert into n values (3)');

  cluster.members.add('haone');
  await ask('haone', 'start', { code: 0 });
  await pair.untilRecorded(cluster, 'haone', 'complete');
  t.ok(existsSync(`${pair.data('haone')}.saved`), 'the commits that only haone had are saved');
  await ask('haone', 'monitor', { code: 190, reason: /main\.saved contains commits/ });
  rmSync(`${pair.data('haone')}.saved`, { recursive: true });
  await ask('haone', 'monitor', { code: 0, reason: '' });
});

void t.test(
  'the default, synchronous replication, survives a killed primary and a split brain',
  { skip },
  async (t) => {
    const pair = new RealPair({});
    const cluster = fakeCluster();
    const clusters = [cluster];
    await pair.open();
    t.teardown(() => pair.close(clusters));
    const ask = async (node: NodeName, task: string, code: number): Promise<void> => {
      const outcome = await pair.ask(cluster, node, task);
      if (outcome.code !== code) t.comment(pair.logged.join('\n'));
      t.match(outcome, { code, reason: '' }, `${task} on ${node}`);
    };

    await t.test('a new database is created on one node and copied by the other', async () => {
      await ask('hatwo', 'start', 0);
      await ask('haone', 'start', 0);
      await pair.monitorUntil(cluster, 'a score', () => scoreOf(cluster, 'haone') !== undefined);
      t.equal(cluster.host.nodeAttributes.get('master-db')?.get('haone'), '100105');
      t.equal(cluster.host.nodeAttributes.get('master-db')?.get('hatwo'), undefined);
      await ask('haone', 'promote', 0);
      await ask('haone', 'monitor', 8);
      await pair.sql('haone', 'create table n (n int); insert into n values (1)');
      await pair.untilRecorded(cluster, 'hatwo', 'complete');
      t.equal(await pair.sql('hatwo', 'select n from n'), '1');
      t.match(await pair.sql('haone', 'show synchronous_standby_names'), /hatwo/);
    });

    await t.test('commits do not wait for a standby that is about to be stopped', async () => {
      const notify = async (type: string): Promise<void> => {
        const stop = { CRM_meta_notify_stop_resource: 'db:1', CRM_meta_notify_stop_uname: 'hatwo' };
        const kind = { CRM_meta_notify_type: type, CRM_meta_notify_operation: 'stop' };
        const told = { ...kind, ...stop, CRM_meta_notify_active_uname: 'haone hatwo' };
        t.match(await pair.ask(cluster, 'haone', 'notify', told), { code: 0 });
      };
      await notify('pre');
      for (const when of ['before', 'after a monitor']) {
        t.equal(await pair.sql('haone', 'show synchronous_standby_names'), '', when);
        t.equal(
          cluster.host.nodeAttributes.get('postgres-db-data')?.get('hatwo'),
          'outdated',
          when,
        );
        await ask('haone', 'monitor', 8);
      }
      await notify('post');
      await pair.untilRecorded(cluster, 'hatwo', 'complete');
    });

    await t.test('commits keep waiting if the cluster refuses the record', async () => {
      await ask('hatwo', 'stop', 0);
      cluster.refusal = 'hatwo could not store the change (ENOSPC)';
      const warnings = [{ code: 'commits-blocked', message: /ENOSPC/ }];
      t.match(await pair.ask(cluster, 'haone', 'monitor'), { code: 8, warnings });
      t.match(await pair.sql('haone', 'show synchronous_standby_names'), /hatwo/);
      cluster.nodes.delete('hatwo');
      await ask('haone', 'monitor', 8);
      t.equal(
        await pair.sql('haone', 'show synchronous_standby_names'),
        '',
        'the node was deleted',
      );
      cluster.refusal = undefined;
      cluster.nodes.add('hatwo');
      await pair.untilRecorded({ ...cluster, members: new Set(['haone']) }, 'hatwo', 'outdated');
      await ask('hatwo', 'start', 0);
      await pair.untilRecorded(cluster, 'hatwo', 'complete');
      await ask('hatwo', 'monitor', 0);
    });

    await t.test('the standby takes over, and the old primary follows', async () => {
      process.kill(pair.serverPid('haone'), 'SIGKILL');
      removeMember(cluster, 'haone');
      await ask('hatwo', 'promote', 0);
      t.equal(cluster.host.nodeAttributes.get('postgres-db-data')?.get('haone'), 'outdated');
      await pair.sql('hatwo', 'insert into n values (2)');
      cluster.members.add('haone');
      await ask('haone', 'start', 0);
      await pair.untilRecorded(cluster, 'haone', 'complete');
      t.equal(await pair.sql('haone', 'select count(*) from n'), '2');
      t.match(await pair.ask(cluster, 'haone', 'monitor'), { code: 0 }, 'nothing was lost');
    });

    await t.test('an outdated standby is not promoted', async () => {
      await ask('haone', 'stop', 0);
      await pair.untilRecorded(cluster, 'haone', 'outdated');
      await pair.sql('hatwo', 'insert into n values (3)');
      removeMember(cluster, 'hatwo');
      await ask('haone', 'start', 0);
      t.match(await pair.ask(cluster, 'haone', 'monitor'), { code: 190, reason: /lacks commits/ });
      t.equal(cluster.host.nodeAttributes.get('master-db')?.get('haone'), undefined);
      t.match(await pair.ask(cluster, 'haone', 'promote'), { code: 1, reason: /lacks commits/ });
      cluster.members.add('hatwo');
      await pair.untilRecorded(cluster, 'haone', 'complete');
    });

    /** Promotes haone in the other partition of a split brain without fencing, and returns that partition. */
    const split = async (): Promise<FakeCluster> => {
      const half = fakeCluster();
      clusters.push(half);
      half.members.delete('hatwo');
      half.host.nodeAttributes.set('postgres-db-data', new Map([['haone', 'complete']]));
      t.match(await pair.ask(half, 'haone', 'promote'), { code: 0 });
      for (let n = 100; n < 120; n += 1) await pair.sql('haone', `insert into n values (${n})`);
      await pair.untilRecorded({ ...cluster, members: new Set(['hatwo']) }, 'haone', 'outdated');
      return half;
    };

    await t.test('with two primaries, all commits of the demoted one are saved', async () => {
      const half = await split();
      await pair.sql('hatwo', 'insert into n values (4)');

      t.match(await pair.ask(half, 'haone', 'stop'), { code: 0 });
      await ask('haone', 'start', 0);
      await pair.untilRecorded(cluster, 'haone', 'complete');
      t.equal(
        await pair.sql('haone', 'select count(*) from n'),
        '4',
        'the data matches the primary',
      );
      const newestTimeline =
        'select max(substr(name, 1, 8)) from pg_ls_waldir() where length(name) = 24';
      t.equal(
        await pair.sql('haone', newestTimeline),
        await pair.sql('hatwo', newestTimeline),
        'no segment of the abandoned timeline is left',
      );
      const said = pair.logged.findLast((line) => line.includes('committed here since')) ?? '';
      t.ok(Number(/(\d+) transactions/.exec(said)?.[1]) >= 20, said);
      const folders = readdirSync(`${pair.data('haone')}.saved`);
      const folder = folders.find((name) => !name.endsWith('unconfirmed')) ?? '';
      t.ok(existsSync(join(`${pair.data('haone')}.saved`, folder, 'data/PG_VERSION')));
    });

    await t.test('the remaining primary keeps serving if the other record survives', async () => {
      await split();
      const record = new Map(Object.entries({ haone: 'complete', hatwo: 'outdated' }));
      cluster.host.nodeAttributes.set('postgres-db-data', record);
      await ask('haone', 'demote', 0);
      t.match(await pair.ask(cluster, 'hatwo', 'monitor'), { code: 8 });
      t.equal(cluster.host.nodeAttributes.get('master-db')?.get('hatwo'), '101000');
      await pair.untilRecorded(cluster, 'haone', 'complete');
      t.equal(await pair.sql('haone', 'select count(*) from n'), '4');
    });
  },
);
