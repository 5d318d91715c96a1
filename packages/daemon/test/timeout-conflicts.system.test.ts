/**
 * Tests that the watchdog, token and arbitrator timeouts are checked against each other whenever one of them changes.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { stopProcess, cutPower } from '@holdfast/harness/processes.js';
import { startWithWatchdog, waitUntilArmed } from '@holdfast/harness/watchdog.js';
import { configureWatchdog } from '@holdfast/harness/watchdog.js';
import t from 'tap';

void t.test('timeout conflicts are detected at commit, reload and startup', async (t) => {
  const cluster = clusterFor(t, { names: ['haone'] });
  const guard = (seconds: number): string =>
    `SBD_WATCHDOG_DEV=stand-in\nSBD_WATCHDOG_TIMEOUT=${seconds}\n`;
  configureWatchdog(cluster, guard(5));
  const root = cluster.node('haone').root;
  // With two votes, the node has quorum even though the arbitrator does not respond.
  const plain = readFileSync(join(root, 'etc/corosync/corosync.conf'), 'utf8').replace(
    'nodeid: 1',
    'nodeid: 1\nquorum_votes: 2',
  );
  const writeTimes = (tokenMs: number, timeoutMs: number): void => {
    const device = `device {\nvotes: 1\ntimeout: ${timeoutMs}\nnet {\nhost: ${cluster.net}.9\n}\n}\n}\n`;
    const conf = plain.replace('token: 1000', `token: ${tokenMs}`).replace(/\}\n$/, device);
    cluster.node('haone').writeConf(conf);
  };
  writeTimes(1000, 10_000);
  const daemon = startWithWatchdog(cluster.node('haone'));
  await waitUntilArmed(cluster.node('haone'));
  const client = await cluster.node('haone').connect();
  const commitWait = async (seconds: number): Promise<unknown> => {
    const withinLimit = loopLimit('the change is based on the current version', 100);
    for (; ; withinLimit()) {
      const query = await client.call('cib.query', {});
      const { xml, version: base } = query.ok ? query.value : { xml: '', version: '' };
      const wait = `<nvpair id="o-wait" name="stonith-watchdog-timeout" value="${seconds}s"/>`;
      const change = xml
        .replace(/<nvpair id="o-stonith".*?\/>/, wait)
        .replace('</nodes>', '<node id="2" uname="hatwo"/></nodes>');
      const answer = await client.call('cib.replace', { base, xml: change, user: 'test' });
      // Retry, because the daemon may be adding its own node to the configuration concurrently.
      if (change.includes('hatwo') && (answer.ok || answer.fault.code !== 'stale')) return answer;
    }
  };
  t.match(await commitWait(10), { fault: { message: /device.timeout is 10s: .* at least 15s/ } });
  t.match(
    await commitWait(15),
    { ok: true },
    'with an arbitrator, two nodes may rely on watchdog fencing',
  );

  const reload = (): Promise<unknown> => client.call('corosync.reload', { dry: false, user: 't' });
  writeTimes(12_000, 10_000);
  t.match(await reload(), {
    fault: { message: /at least 17s .* or totem.token to at most 10000/ },
  });
  writeTimes(1000, 11_000);
  t.match(await reload(), { fault: { message: /at least 16s .*device.timeout to at most 10000/ } });
  writeTimes(2000, 10_000);
  t.match(await reload(), { ok: true });
  const status = await client.call('cluster.status', {});
  t.match(
    status.ok && status.value.warnings.join('\n'),
    /not connected to the arbitrator .*REFUSED/,
  );
  client.close();

  cutPower(daemon);
  await stopProcess(daemon, 'SIGKILL');
  rmSync(join(root, 'run'), { recursive: true });
  writeFileSync(join(root, 'etc/holdfast/sbd'), guard(6));
  const warned = startWithWatchdog(cluster.node('haone'));
  (await cluster.node('haone').connect()).close();
  t.match(
    cluster.node('haone').log(),
    /watchdog timeout is 6s and .* at least 16s.*until this is fixed, the cluster will automatically wait/,
    'a conflict with only the arbitrator is a warning, because fixing it needs a running daemon',
  );

  cutPower(warned);
  await stopProcess(warned, 'SIGKILL');
  rmSync(join(root, 'run'), { recursive: true });
  writeFileSync(join(root, 'etc/holdfast/sbd'), guard(8));
  const again = startWithWatchdog(cluster.node('haone'), 'pipe');
  const said = again.stderr === null ? '' : text(again.stderr);
  t.equal(await new Promise((resolve) => again.once('exit', resolve)), 78);
  t.match(await said, /watchdog timeout is 8s: .* at least 16s/);
});
