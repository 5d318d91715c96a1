/** Real servers that diverge without the agent's knowledge, because one is rolled back or is promoted by hand. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import { ArchivingPair } from './archiving-pair.js';
import { type NodeName, removeMember } from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });
const VALUES = "select string_agg(n::text, ' ' order by n) from n";
/** The snapshot includes the agent's marks. */
const SNAPSHOT = 'mkdir snapshot; cp -a haone/main* snapshot; rm -f snapshot/main/postmaster.pid';
const ROLL_BACK = 'rm -r haone/main*; mv snapshot/* haone';

/** Without an archive, two servers can choose the same timeline. */
async function pairFor(t: Test): Promise<ArchivingPair> {
  const pair = new ArchivingPair({ port: '5599' });
  await pair.setUp(t);
  for (const node of ['haone', 'hatwo'] as const) {
    await pair.sql(node, "alter system set archive_command = 'true'");
    await pair.shell(`sed -i /^restore_command/d ${node}/main/postgresql.conf`);
    await pair.sql(node, 'select pg_reload_conf()');
  }
  await pair.untilComplete();
  return pair;
}

async function crash(pair: ArchivingPair, node: NodeName): Promise<void> {
  process.kill(pair.serverPid(node), 'SIGKILL');
  await pair.must(pair.cluster, node, 'stop');
}

async function untilOpen(pair: ArchivingPair, node: NodeName): Promise<void> {
  await eventually(`${node} accepts connections`, () =>
    pair.sql(node, 'select 1').then(
      () => true,
      () => false,
    ),
  );
}

async function promoteHaoneAlone(pair: ArchivingPair): Promise<void> {
  removeMember(pair.cluster, 'hatwo');
  await pair.must(pair.cluster, 'haone', 'start');
  await pair.untilScored('haone');
  await pair.must(pair.cluster, 'haone', 'promote');
  await pair.untilRecorded(pair.cluster, 'hatwo', 'outdated');
}

/** Leaves the row 2 only on hatwo, and both instances stopped. */
async function rollBackToCleanStop(pair: ArchivingPair): Promise<void> {
  await pair.stopBoth();
  await pair.shell(SNAPSHOT);
  await pair.startBoth(pair.cluster);
  await pair.elect();
  await pair.sql('haone', 'insert into n values (2)');
  await pair.stopBoth();
  await pair.shell(ROLL_BACK);
}

async function promoteHatwoByHand(pair: ArchivingPair): Promise<void> {
  await pair.sql('hatwo', 'select pg_promote()');
  await pair.sql('hatwo', 'insert into n values (2)');
  await crash(pair, 'hatwo');
}

async function checkReturn(t: Test, pair: ArchivingPair): Promise<void> {
  await pair.sql('haone', 'insert into n values (3)');
  pair.cluster.members.add('hatwo');
  await pair.must(pair.cluster, 'hatwo', 'start');
  await checkSaved(t, pair);
}

/** Checks that hatwo reports and keeps its row 2, and then has the data of haone. */
async function checkSaved(t: Test, pair: ArchivingPair): Promise<void> {
  await pair.untilComplete();
  t.match(await pair.untilComplete(), /contains commits that existed only on this node/);
  await pair.rows();
  t.equal(await pair.sql('hatwo', VALUES), '1 3');
  const name = await pair.shell('ls hatwo/main.saved');
  t.notMatch(name, /unconfirmed/);
  const saved = `hatwo/main.saved/${name}/data`;
  await pair.shell(`rm -f ${saved}/standby.signal`);
  t.equal(await pair.runOutside(saved, VALUES), '1 2');
}

void t.test(
  'a primary that was rolled back gets the commits of its standby',
  { skip },
  async (t) => {
    const pair = await pairFor(t);
    await rollBackToCleanStop(pair);
    await pair.startBoth(pair.cluster);
    await pair.elect();
    t.same(await pair.rows(), ['2', '2']);
  },
);

for (const [standby, removed] of [
  ['an absent standby', 'main.holdfast-followed'],
  ['a new copy', 'main*'],
] as const)
  void t.test(`${standby} keeps what a recovered snapshot lacks`, { skip }, async (t) => {
    const pair = await pairFor(t);
    // No monitor of this standby sees it streaming.
    await pair.must(pair.cluster, 'hatwo', 'stop');
    await pair.shell(`rm -r hatwo/${removed}`);
    await pair.must(pair.cluster, 'hatwo', 'start');
    await untilOpen(pair, 'hatwo');
    await pair.shell(SNAPSHOT);
    await pair.sql('haone', 'insert into n values (2)');
    for (const node of ['haone', 'hatwo'] as const) await crash(pair, node);
    await pair.shell(ROLL_BACK);
    await promoteHaoneAlone(pair);
    await checkReturn(t, pair);
  });

void t.test('an absent standby notices a rollback on its own timeline', { skip }, async (t) => {
  const pair = await pairFor(t);
  await rollBackToCleanStop(pair);
  await promoteHaoneAlone(pair);
  await checkReturn(t, pair);
});

void t.test('a standby that was promoted by hand keeps its commits', { skip }, async (t) => {
  const pair = await pairFor(t);
  await promoteHatwoByHand(pair);
  await pair.untilRecorded(pair.cluster, 'hatwo', 'outdated');
  await checkReturn(t, pair);
});

void t.test('two promotions at the same location are told apart', { skip }, async (t) => {
  const pair = await pairFor(t);
  await crash(pair, 'haone');
  await promoteHatwoByHand(pair);
  await promoteHaoneAlone(pair);
  const [own, other] = await Promise.all(
    ['haone', 'hatwo'].map((node) => pair.shell(`cat ${node}/main/pg_wal/*.history`)),
  );
  t.equal(own, other, 'the histories are equal');
  await checkReturn(t, pair);
});

// After a clean stop, the elected node runs no server. After a crash, it is a standby that is ahead of hatwo.
for (const ending of ['demotion', 'crash'])
  void t.test(
    `a standby that waits after the primary's ${ending} compares its WAL too`,
    { skip },
    async (t) => {
      const pair = await pairFor(t);
      const { cluster } = pair;
      await crash(pair, 'haone');
      await promoteHatwoByHand(pair);
      await promoteHaoneAlone(pair);
      await pair.sql('haone', 'create table padding as select generate_series(1, 10000)');
      if (ending === 'demotion') await pair.must(cluster, 'haone', 'demote');
      else {
        await crash(pair, 'haone');
        await pair.must(cluster, 'haone', 'start');
      }
      cluster.members.add('hatwo');
      await pair.must(cluster, 'hatwo', 'start');
      await untilOpen(pair, 'hatwo');
      const positionOf = (node: string): string =>
        cluster.host.nodeAttributes.get('postgres-db')?.get(node) ?? '';
      await pair.monitorUntil(cluster, 'both nodes have published their positions', () =>
        ['haone', 'hatwo'].every((node) => positionOf(node).includes('/')),
      );
      await pair.untilScored('haone');
      t.equal(await pair.sql('hatwo', 'show primary_conninfo'), '', 'during the election');
      await pair.must(cluster, 'haone', 'promote');
      await pair.ask(cluster, 'hatwo', 'notify', {
        CRM_meta_notify_active_uname: 'haone hatwo',
        // Only in this mode does the notification connect a standby that has been away.
        synchronous_strict: 'true',
        ...{ CRM_meta_notify_type: 'post', CRM_meta_notify_operation: 'promote' },
        ...{ CRM_meta_notify_promote_resource: 'db:0', CRM_meta_notify_promote_uname: 'haone' },
      });
      t.equal(await pair.sql('hatwo', 'show primary_conninfo'), '');
      await pair.sql('haone', 'insert into n values (3)');
      await checkSaved(t, pair);
    },
  );

void t.test('a restarted standby gets the WAL that it lacks from another', { skip }, async (t) => {
  const pair = await pairFor(t);
  const { cluster } = pair;
  await crash(pair, 'hatwo');
  await pair.sql('haone', 'set synchronous_commit = local; insert into n values (2)');
  await crash(pair, 'haone');
  await pair.startBoth(cluster);
  await untilOpen(pair, 'hatwo');
  await pair.monitorUntil(
    cluster,
    'hatwo has the row without a primary',
    async () => (await pair.sql('hatwo', VALUES)) === '1 2',
  );
  t.equal(await pair.sql('haone', 'select pg_is_in_recovery()'), 't');
});
