/** Tests the defaults with real servers, beside an agent that has another one. */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { ArchivingPair } from './archiving-pair.js';
import { NODE_NAMES, type NodeName, removeMember } from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

void t.test('a pair with default parameters', { skip }, async (t) => {
  const pair = new ArchivingPair({ port: '5565' });
  const { cluster } = pair;
  const modeOn = (node: NodeName): Promise<string> =>
    pair.sql(node, 'select sync_state from pg_stat_replication');
  const untilMode = async (node: NodeName, mode: string): Promise<void> => {
    await pair.monitorUntil(cluster, mode, async () => (await modeOn(node)) === mode);
    await pair.untilComplete();
  };
  const promoting = (node: NodeName): Record<string, string> => ({
    CRM_meta_notify_active_uname: 'haone hatwo',
    CRM_meta_notify_promote_resource: 'db:1',
    CRM_meta_notify_promote_uname: node,
  });
  const promote = async (node: NodeName, other: NodeName): Promise<void> => {
    const notification = { CRM_meta_notify_type: 'pre', CRM_meta_notify_operation: 'promote' };
    await pair.ask(cluster, other, 'notify', { ...promoting(node), ...notification });
    await pair.must(cluster, node, 'promote');
  };
  pair.nodeParameters.haone = { synchronous: 'false' };
  await pair.setUp(t);

  await t.test('a failover fetches the commits that did not wait for the standby', async (t) => {
    await untilMode('haone', 'async');
    const sender = Number(await pair.sql('haone', 'select pid from pg_stat_replication'));
    process.kill(sender, 'SIGSTOP');
    await pair.sql('haone', 'insert into n values (2)');
    for (const pid of [pair.serverPid('haone'), sender]) process.kill(pid, 'SIGKILL');
    await pair.must(cluster, 'haone', 'stop');
    // This node now has the same default as the other, but its last commits did not wait.
    pair.nodeParameters.haone = {};
    await pair.ask(cluster, 'haone', 'start', promoting('hatwo'));
    await promote('hatwo', 'haone');
    t.equal(await pair.sql('hatwo', 'select count(*) from n'), '2');
  });

  await t.test('a standby that expects asynchronous replication takes over', async (t) => {
    pair.nodeParameters.haone = { synchronous: 'false' };
    await untilMode('hatwo', 'sync');
    await pair.sql('hatwo', 'insert into n values (3)');
    await pair.ask(cluster, 'hatwo', 'demote', promoting('haone'));
    await promote('haone', 'hatwo');
    await untilMode('haone', 'async');
    t.same(await pair.rows(), ['3', '3']);
  });

  await t.test('a running primary becomes synchronous without a restart', async (t) => {
    const pids = [pair.serverPid('haone'), pair.serverPid('hatwo')];
    pair.nodeParameters.haone = {};
    await untilMode('haone', 'sync');
    t.same([pair.serverPid('haone'), pair.serverPid('hatwo')], pids);
  });

  await t.test("the server's own synchronous_commit=off outranks only the default", async (t) => {
    await pair.sql('haone', 'alter system set synchronous_commit = off');
    await untilMode('haone', 'async');
    t.match(await pair.shell('cat haone/main/postgresql.auto.conf'), /synchronous_commit = 'off'/);
    pair.nodeParameters.haone = { synchronous: 'true' };
    await untilMode('haone', 'sync');
  });

  await t.test(
    'without a record, both nodes point to the copy that continues the other',
    async (t) => {
      await pair.sql('haone', 'insert into n values (4)');
      process.kill(pair.serverPid('haone'), 'SIGKILL');
      await pair.must(cluster, 'haone', 'stop');
      removeMember(cluster, 'haone');
      await pair.must(cluster, 'hatwo', 'promote');
      await pair.sql('hatwo', 'insert into n values (5)');
      await pair.must(cluster, 'hatwo', 'stop');
      await pair.shell('rm -f */main/standby.signal');
      cluster.host.nodeAttributes.clear();
      cluster.members.add('haone');
      for (const node of NODE_NAMES) pair.reboot(node);
      await pair.startBoth(cluster);
      const text = await pair.untilReported(/(hatwo has every commit of haone[^]*){2}/);
      t.match(text, /haone \(\d+ MB, timeline 3, last commit [\d :-]+ UTC\)/);
      t.match(text, 'its timeline 4 continues timeline 3');
      t.notMatch(text, '--node haone');
      await pair.adopt('hatwo');
      t.equal(await pair.elect(), 'hatwo');
      t.same(await pair.rows(), ['5', '5']);
    },
  );
});
