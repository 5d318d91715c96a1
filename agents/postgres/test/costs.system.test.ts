/** Counts the work of the monitors, which run every few seconds, and of the notification that clients wait for. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { ArchivingPair } from './archiving-pair.js';
import type { NodeName } from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

const CLUSTER_CALL = /^(cibadmin|crm_|attrd_updater)/;
const RECORD_QUERY = /^cibadmin --query --scope nodes/;
const OWN_WAL_READ = /pg_waldump| od -An/;
const HAONE_PROMOTED = {
  CRM_meta_notify_active_uname: 'haone hatwo',
  ...{ CRM_meta_notify_type: 'post', CRM_meta_notify_operation: 'promote' },
  ...{ CRM_meta_notify_promote_resource: 'db:0', CRM_meta_notify_promote_uname: 'haone' },
};

type Count = (pattern: RegExp) => number;

void t.test('the work of routine operations', { skip }, async (t) => {
  const pair = new ArchivingPair({ port: '5567' });
  const { cluster } = pair;
  await pair.setUp(t);
  const observe = async (node: NodeName, task: string, told = {}): Promise<Count> => {
    pair.commands.length = 0;
    await pair.ask(cluster, node, task, told);
    const lines = pair.commands.map((words) => words.join(' '));
    return (pattern) => lines.filter((line) => pattern.test(line)).length;
  };
  const untilStreams = (count: string): Promise<void> =>
    eventually(
      `${count} streams`,
      async () => (await pair.sql('hatwo', 'select count(*) from pg_stat_wal_receiver')) === count,
    );

  for (const synchronous of ['false', 'true'])
    await t.test(`an idle monitor reads the view once, synchronous=${synchronous}`, async (t) => {
      Object.assign(pair.nodeParameters, { haone: { synchronous }, hatwo: { synchronous } });
      await pair.untilComplete();
      await pair.untilComplete();
      const primary = await observe('haone', 'monitor');
      t.same([primary(RECORD_QUERY), primary(CLUSTER_CALL)], [1, 11], 'on the primary');
      const standby = await observe('hatwo', 'monitor');
      t.same([standby(RECORD_QUERY), standby(CLUSTER_CALL)], [1, 10], 'on the standby');
    });

  await t.test('a standby that cannot stream reads its own WAL once', async (t) => {
    await pair.shell(`sed -i '1i host replication all all reject' haone/main/pg_hba.conf`);
    await pair.sql('haone', 'select pg_reload_conf()');
    await pair.sql('haone', 'select pg_terminate_backend(pid) from pg_stat_replication');
    await untilStreams('0');
    t.equal((await observe('hatwo', 'monitor'))(OWN_WAL_READ), 2);
    const next = await observe('hatwo', 'monitor');
    t.equal(next(OWN_WAL_READ), 0);
    t.equal(next(/select encode\(pg_read_binary_file/), 1, 'the primary may be rolled back');
    await pair.shell('sed -i 1d haone/main/pg_hba.conf');
    await pair.sql('haone', 'select pg_reload_conf()');
    await pair.untilComplete();
  });

  await t.test('a promotion waits for a WAL comparison only if commits do', async (t) => {
    await pair.stopBoth();
    await pair.startBoth(cluster);
    await pair.untilScored('haone');
    await pair.must(cluster, 'haone', 'promote');
    const ordinary = await observe('hatwo', 'notify', HAONE_PROMOTED);
    t.equal(ordinary(OWN_WAL_READ), 0);
    t.equal(await pair.sql('hatwo', 'show primary_conninfo'), '');
    await pair.untilComplete();

    await pair.stopBoth();
    await pair.startBoth(cluster);
    await pair.untilScored('haone');
    await pair.must(cluster, 'haone', 'promote');
    const told = { ...HAONE_PROMOTED, synchronous_strict: 'true' };
    t.equal((await observe('hatwo', 'notify', told))(OWN_WAL_READ), 2);
    await untilStreams('1');
  });
});
