/** Tests a real standby whose cluster or whose WAL replay does not make progress. */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { fakeCluster, PROBE, RealPair } from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

void t.test('a standby survives a slow cluster and a stalled replay', { skip }, async (t) => {
  const pair = new RealPair({ synchronous: 'false', port: '5563', stop_timeout: '1s' });
  const cluster = fakeCluster();
  await pair.open();
  t.teardown(() => pair.close([cluster]));
  const onStandby = (sql: string): Promise<string> => pair.sql('hatwo', sql, 5563);
  await pair.ask(cluster, 'hatwo', 'monitor', PROBE);
  await pair.must(cluster, 'haone', 'start');
  cluster.slowMs = 12_000;
  const promoted = await pair.ask(cluster, 'haone', 'promote', { CRM_meta_timeout: '120000' });
  t.match(promoted, { code: 0 }, 'a promotion waits for a slow change of the record');

  cluster.slowMs = Infinity;
  t.match(await pair.ask(cluster, 'hatwo', 'start'), { code: 0 }, 'a start waits for the cluster');
  cluster.slowMs = 0;
  await pair.untilRecorded(cluster, 'hatwo', 'complete');

  // Only the startup process can request a new WAL receiver.
  const startup = Number(
    await onStandby("select pid from pg_stat_activity where backend_type = 'startup'"),
  );
  const stalledPid = pair.serverPid('hatwo');
  process.kill(startup, 'SIGSTOP');
  process.kill(Number(await onStandby('select pid from pg_stat_wal_receiver')));
  await pair.monitorUntil(cluster, 'the stall is reported', (text) =>
    text.includes('hatwo does not replicate'),
  );
  await pair.ask(cluster, 'hatwo', 'monitor');
  t.equal(pair.serverPid('hatwo'), stalledPid, 'the standby is not restarted at once');

  pair.skippedMs = 31_000;
  await pair.monitorUntil(cluster, 'the standby replicates again', (text) => text === '');
  t.not(pair.serverPid('hatwo'), stalledPid);
});
