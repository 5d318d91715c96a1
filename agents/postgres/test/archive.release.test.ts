/** Restarts and failovers of real servers that share their WAL archive with others. */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { ArchivingPair } from './archiving-pair.js';
import { NODE_NAMES, recordOf } from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

void t.test('a pair with a WAL archive', { skip }, async (t) => {
  const pair = new ArchivingPair({ synchronous: 'true', port: '5581' });
  const { cluster } = pair;
  await pair.setUp(t);
  const timeline = 'select left(pg_walfile_name(pg_current_wal_lsn()), 8)';
  const inodes = (): Promise<string> => pair.shell('stat -c "%i %w" ha*/main');
  const before = await inodes();

  await t.test(
    'a clean restart keeps unlogged tables and ignores a foreign timeline',
    async (t) => {
      await pair.backUp('haone', 'trial');
      await pair.archiveAll('haone');
      await pair.shell('touch trial/recovery.signal');
      t.equal(await pair.runOutside('trial', timeline), '00000002');
      await pair.sql('haone', 'insert into n values (2); create unlogged table u as select 1');
      await pair.stopBoth();
      for (const node of NODE_NAMES) pair.reboot(node);
      await pair.startBoth(cluster);
      t.equal(await pair.elect(), 'haone');
      t.equal(await pair.sql('haone', 'table u'), '1');
      t.equal(await pair.sql('haone', timeline), '00000001');
      t.same(await pair.rows(), ['2', '2']);
    },
  );

  await t.test('after a crash of both nodes, the foreign timeline is skipped', async (t) => {
    await pair.sql('haone', 'insert into n values (3)');
    for (const node of NODE_NAMES) process.kill(pair.serverPid(node), 'SIGKILL');
    await pair.stopBoth();
    // Version 0.3.0 fetched the history, and a power cut can empty the PID file.
    await pair.shell('cp archive/*.history hatwo/main/pg_wal; : >hatwo/main/postmaster.pid');
    await pair.startBoth(cluster);
    await pair.untilScored('haone');
    await pair.must(cluster, 'haone', 'promote');
    await pair.untilComplete();
    t.same(await pair.rows(), ['3', '3']);
    t.equal(await pair.sql('haone', timeline), '00000003');
    await pair.archiveAll('haone');
  });

  await t.test('a standby catches up from the archive', async (t) => {
    await pair.must(cluster, 'hatwo', 'stop');
    await pair.untilRecorded(cluster, 'hatwo', 'outdated');
    await pair.sql('haone', "select pg_drop_replication_slot('holdfast_hatwo')");
    for (const n of [4, 5, 6]) {
      await pair.sql('haone', `insert into n values (${n})`);
      await pair.archiveAll('haone');
      await pair.sql('haone', 'checkpoint');
    }
    await pair.must(cluster, 'hatwo', 'start');
    await pair.untilComplete();
    t.match(pair.logged.join('\n'), 'no longer has the WAL');
    t.same(await pair.rows(), ['6', '6']);
  });

  await t.test('a silent archive does not prevent a failover', async (t) => {
    await pair.shell('cp archive/00000003.history archive/00000004.history');
    for (const task of ['stop', 'start']) await pair.must(cluster, 'hatwo', task);
    await pair.untilComplete();
    await pair.shell('touch down');
    process.kill(pair.serverPid('haone'), 'SIGKILL');
    await pair.must(cluster, 'haone', 'stop');
    const outcome = await pair.ask(cluster, 'hatwo', 'promote', { CRM_meta_timeout: '60000' });
    t.match(outcome, { code: 0, warnings: [{ code: 'archive' }] });
    await pair.must(cluster, 'haone', 'start');
    await pair.untilComplete();
    await pair.shell('rm down');
    t.equal(await pair.sql('hatwo', timeline), '00000005', 'a foreign timeline is remembered');
    t.same(await pair.rows(), ['6', '6']);
  });

  await t.test('the standby takes over if the stopped primary cannot start', async (t) => {
    await pair.stopBoth();
    await pair.shell('mv hatwo/main/pg_hba.conf .');
    await pair.startBoth(cluster);
    await pair.untilScored('hatwo');
    t.match(await pair.ask(cluster, 'hatwo', 'promote'), { code: 1, reason: /pg_hba/ });
    t.equal(recordOf(cluster, 'haone'), 'complete');
    await pair.shell('mv pg_hba.conf hatwo/main');
    for (const task of ['demote', 'stop', 'start']) await pair.must(cluster, 'hatwo', task);
    await pair.untilScored('haone');
    t.equal(await pair.elect(), 'haone');
    t.equal(await inodes(), before, 'no copy has been made');
  });

  await t.test('a copy of the stopped primary becomes a standby as it is', async (t) => {
    await pair.stopBoth();
    await pair.shell('rm -r hatwo/main*; cp -a haone/main hatwo/main');
    cluster.host.nodeAttributes.get('postgres-db-data')?.delete('hatwo');
    const seeded = await inodes();
    await pair.startBoth(cluster);
    t.equal(await pair.elect(), 'haone');
    t.equal(await inodes(), seeded);
  });

  await t.test('a snapshot that is rolled back does not continue its timeline', async (t) => {
    await pair.stopBoth();
    await pair.shell('cp -a haone/main snapshot');
    await pair.startBoth(cluster);
    await pair.sql(await pair.elect(), 'insert into n values (7)');
    await pair.stopBoth();
    await pair.shell('rm -r haone/main; mv snapshot haone/main');
    await pair.startBoth(cluster);
    await pair.elect();
    t.same(await pair.rows(), ['7', '7']);
  });
});
