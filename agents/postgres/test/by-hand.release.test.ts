/** Real servers whose administrator starts them, or changes their directories, outside the cluster. */
import { existsSync } from 'node:fs';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { ArchivingPair } from './archiving-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

void t.test('changes by hand', { skip }, async (t) => {
  const pair = new ArchivingPair({ synchronous: 'true', port: '5597' });
  const { cluster } = pair;
  await pair.setUp(t);

  await t.test('a standby that was restarted without its settings is not promoted', async (t) => {
    for (const [node, address] of [
      ['haone', '127.0.0.2'],
      ['hatwo', '127.0.0.3'],
    ] as const) {
      const options = `-p 5597 -h ${address} -k ${pair.folder}/${node}`;
      const data = pair.data(node);
      await pair.runProgram('pg_ctl', ['restart', '-D', data, '-l', `${data}.log`, '-o', options]);
    }
    await pair.sql('haone', 'insert into n values (2)');
    process.kill(pair.serverPid('haone'), 'SIGKILL');
    await pair.must(cluster, 'haone', 'stop');
    t.match(await pair.ask(cluster, 'hatwo', 'promote'), { code: 1, reason: /waiting for haone/ });
    await pair.must(cluster, 'hatwo', 'stop');
    await pair.startBoth(cluster);
    await pair.untilScored('haone');
    await pair.must(cluster, 'haone', 'promote');
    await pair.untilComplete();
    t.same(await pair.rows(), ['2', '2']);
  });

  await t.test('a primary that a unit would start keeps standby.signal', async (t) => {
    const signal = `${pair.data('haone')}/standby.signal`;
    // Debian's package enables postgresql.service.
    await pair.shell('echo auto >haone/main/start.conf');
    await pair.stopBoth();
    t.ok(existsSync(signal), 'after the stop');
    await pair.startBoth(cluster);
    await pair.untilScored('haone');
    await pair.must(cluster, 'haone', 'promote');
    t.ok(existsSync(signal), 'before the first monitor');
    await pair.shell('rm haone/main/start.conf');
    await pair.untilComplete();
  });

  await t.test('a file that is added during a base backup is kept', async (t) => {
    await pair.must(cluster, 'hatwo', 'stop');
    await pair.untilRecorded(cluster, 'hatwo', 'outdated');
    await pair.shell('rm -r hatwo/main/*');
    const sql = "select pid from pg_stat_activity where backend_type = 'checkpointer'";
    const checkpointer = Number(await pair.sql('haone', sql));
    process.kill(checkpointer, 'SIGSTOP');
    await pair.must(cluster, 'hatwo', 'start');
    await eventually('the backup', () => existsSync(`${pair.data('hatwo')}.holdfast-copy`));
    await pair.shell('echo late >hatwo/main/late.sql');
    process.kill(checkpointer, 'SIGCONT');
    await pair.untilComplete();
    t.equal(await pair.shell('cat hatwo/main/late.sql'), 'late');
  });

  await t.test('a WAL link into the data directory is reported and not rewound', async (t) => {
    await pair.must(cluster, 'hatwo', 'promote');
    await pair.shell('cd haone/main; mv pg_wal wal; ln -s wal pg_wal');
    await pair.ask(cluster, 'haone', 'demote');
    await pair.untilReported(/WAL directory .* is inside the data directory/);
    t.notOk(existsSync(`${pair.data('haone')}.incomplete`));
    await pair.shell('mkdir hatwo/main/space');
    await pair.sql('hatwo', `create tablespace s location '${pair.data('hatwo')}/space'`);
    await pair.untilReported(/setup-link: .*space is inside/);
  });
});
