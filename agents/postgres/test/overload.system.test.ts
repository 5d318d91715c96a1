/** Tests a real primary whose backlog is full. */
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { OCF } from '@holdfast/agent';
import { hasErrorCode } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { fakeCluster, PROBE, RealPair } from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

/** Connects until the socket refuses a client. Each client disconnects at once, but stays in the backlog. */
async function fillBacklog(path: string): Promise<void> {
  for (let clients = 0; clients < 10_000; clients += 1) {
    const socket = createConnection(path);
    const error = await new Promise((resolve) =>
      socket.on('connect', resolve).on('error', resolve),
    );
    socket.destroy();
    if (hasErrorCode(error, 'EAGAIN')) return;
  }
  throw new Error('the backlog did not fill');
}

void t.test('a full backlog is a failure only if the server is frozen', { skip }, async (t) => {
  const pair = new RealPair({ synchronous: 'false', port: '5569', stop_timeout: '1s' });
  const cluster = fakeCluster();
  await pair.open();
  t.teardown(() => pair.close([cluster]));
  await pair.ask(cluster, 'hatwo', 'monitor', PROBE);
  await pair.must(cluster, 'haone', 'start');
  await pair.must(cluster, 'haone', 'promote');
  const pid = pair.serverPid('haone');
  const socket = join(pair.folder, 'haone', '.s.PGSQL.5569');
  const monitor = () => pair.ask(cluster, 'haone', 'monitor', { CRM_meta_role: 'Promoted' });
  const freezeWithFullBacklog = async (): Promise<void> => {
    process.kill(pid, 'SIGSTOP');
    await fillBacklog(socket);
  };

  await freezeWithFullBacklog();
  setTimeout(() => process.kill(pid, 'SIGCONT'), 1000);
  const afterBurst = await monitor();
  t.equal(afterBurst.code, OCF.promoted, 'a burst that passes');
  t.notMatch(JSON.stringify(afterBurst), /monitor-unknown/);

  // The postmaster runs for a moment at a time, so the queue moves far too slowly for the agent's turn to come.
  await freezeWithFullBacklog();
  const throttle = setInterval(() => {
    process.kill(pid, 'SIGCONT');
    setTimeout(() => process.kill(pid, 'SIGSTOP'), 2);
  }, 700);
  const overloaded = await monitor().finally(() => {
    clearInterval(throttle);
  });
  t.equal(overloaded.code, OCF.promoted, 'a queue that moves slowly');

  await freezeWithFullBacklog();
  const from = performance.now();
  t.match(await monitor(), { code: OCF.error, reason: /does not respond/ }, 'a frozen server');
  t.ok(performance.now() - from < 7000, 'is found after 5 s');
});
