/** Restores of real servers: outside the cluster, and of the pair to a point in time. */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { ArchivingPair } from './archiving-pair.js';
import { NODE_NAMES, scoreOf } from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

const COMMIT = `insert into n values (0);
  select concat(current_setting('synchronous_standby_names'), current_setting('primary_conninfo'), 'done')`;

void t.test('restores of base backups', { skip }, async (t) => {
  const pair = new ArchivingPair({ synchronous: 'true', port: '5582' });
  const { cluster } = pair;
  await pair.setUp(t);
  const restore = (node: string, settings: string): Promise<string> =>
    pair.shell(`rm -r ${node}/main; cp -a backup ${node}/main; cd ${node}/main; touch recovery.signal
      echo "recovery_target_timeline = 1\n${settings}" >>postgresql.auto.conf`);
  await pair.backUp('haone', 'backup');
  await pair.sql('haone', "select pg_create_restore_point('before'); insert into n values (2)");
  await pair.archiveAll('haone');

  await t.test('a backup of either node accepts commits outside the cluster', async (t) => {
    for (const node of NODE_NAMES) {
      await pair.backUp(node, `of-${node}`);
      if (node === 'hatwo') await pair.shell('rm of-hatwo/standby.signal');
      t.equal(await pair.runOutside(`of-${node}`, COMMIT, '-c archive_mode=off'), 'done');
    }
  });

  await t.test('a restore is not touched until it is adopted', async (t) => {
    await pair.stopBoth();
    await restore('hatwo', "recovery_target_name = 'misspelled'");
    const files = (): Promise<string> => pair.shell('ls -lR --full-time hatwo/main | cksum');
    const before = await files();
    await pair.startBoth(cluster);
    await pair.untilReported(/no node is promoted, because hatwo has .*recovery.signal/);
    for (const node of NODE_NAMES) {
      t.equal(scoreOf(cluster, node), undefined);
      t.match(await pair.ask(cluster, node, 'promote'), { code: 1 });
    }
    t.equal(await files(), before);
    await pair.adopt('hatwo');
    await pair.untilReported(/the recovery failed: recovery ended before/);
  });

  await t.test('the other node follows the adopted restore, and saves its data', async (t) => {
    await pair.stopBoth();
    await restore('hatwo', "recovery_target_name = 'before'");
    await pair.startBoth(cluster);
    await pair.untilReported(/paused at its recovery target/);
    const socket = ['-h', `${pair.folder}/hatwo`, '-p', '5582'];
    await pair.runProgram('psql', [...socket, '-c', 'select pg_wal_replay_resume()']);
    t.equal(await pair.elect(), 'hatwo');
    t.same(await pair.rows(), ['1', '1']);
    const saved = await pair.shell('echo haone/main.saved/replaced-*/data');
    t.equal(await pair.runOutside(saved, 'select count(*) from n', '-c archive_mode=off'), '2');
    await pair.stopBoth();
    await pair.startBoth(cluster);
    t.equal(await pair.elect(), 'hatwo', 'the target that is left over has no effect');
  });

  await t.test('a restore that was finished by hand must be adopted too', async (t) => {
    await pair.stopBoth();
    await restore('haone', '');
    await pair.runOutside('haone/main', 'insert into n values (3)');
    await pair.startBoth(cluster);
    await pair.adopt('haone');
    t.equal(await pair.elect(), 'haone');
    t.same(await pair.rows(), ['3', '3']);
  });
});

const withTool = { skip: missing({ root: true, packages: ['postgresql', 'pgbackrest'] }) };

void t.test('restores with pgBackRest', withTool, async (t) => {
  const pair = new ArchivingPair({ synchronous: 'true', port: '5582' });
  await pair.setUp(t);
  const tool = `pgbackrest --config=${pair.folder}/tool.conf --stanza=s`;
  const server = (index: number, node: string): string =>
    `--pg${index}-path=$PWD/${node}/main --pg${index}-socket-path=$PWD/${node} --pg${index}-port=5582`;
  await pair.shell(`printf '%s\\n' [global] repo1-path=$PWD/repo lock-path=$PWD/lock log-level-file=off \\
    compress-type=lz4 start-fast=y >tool.conf; ${tool} ${server(1, 'haone')} stanza-create`);
  for (const node of NODE_NAMES) {
    await pair.sql(
      node,
      `alter system set archive_command = '${tool} --pg1-path=$PWD archive-push %p'`,
    );
    await pair.sql(node, 'select pg_reload_conf()');
  }
  for (const option of ['--no-backup-standby', '--backup-standby']) {
    await pair.shell(`${tool} ${server(1, 'haone')} ${server(2, 'hatwo')} ${option} --type=full backup
      rm -rf trial; ${tool} --pg1-path=$PWD/trial --archive-mode=off restore`);
    t.equal(await pair.runOutside('trial', COMMIT), 'done', option);
  }

  await pair.sql('haone', "select pg_create_restore_point('before'); delete from n");
  await pair.stopBoth();
  const target = '--type=name --target=before --target-action=promote';
  for (const node of NODE_NAMES)
    await pair.shell(`${tool} --pg1-path=$PWD/${node}/main --delta ${target} restore`);
  await pair.startBoth(pair.cluster);
  await pair.adopt('haone');
  t.equal(await pair.elect(), 'haone');
  t.same(await pair.rows(), ['1', '1'], 'both nodes were restored, and one was adopted');

  await pair.must(pair.cluster, 'hatwo', 'stop');
  await pair.untilRecorded(pair.cluster, 'hatwo', 'outdated');
  await pair.sql('haone', 'insert into n values (2)');
  await pair.shell(`${tool} --pg1-path=$PWD/hatwo/main --delta --type=standby restore`);
  pair.logged.length = 0;
  await pair.must(pair.cluster, 'hatwo', 'start');
  await pair.untilComplete();
  t.same(await pair.rows(), ['2', '2']);
  t.notMatch(pair.logged.join('\n'), 'copying', 'a standby can be seeded from a backup');
});
