/** Follows the accept queue of a real server for a connection that the kernel has not yet admitted. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, Socket } from 'node:net';
import t, { type Test } from 'tap';
import { probeOf, watchQueue } from '#src/checks/queue-probe.js';
import { readProcessStat } from '#src/processes.js';
import { eventually } from './eventually.ts';

const SERVER = `require('net').createServer().listen(0, '127.0.0.1', function () {
  process.stdout.write(String(this.address().port));
})`;

async function stalledServer(t: Test) {
  const server = spawn(process.execPath, ['-e', SERVER], { stdio: ['ignore', 'pipe', 'inherit'] });
  const port = Number(String(await once(server.stdout, 'data')));
  server.kill('SIGSTOP');
  await eventually('the server is frozen', () => readProcessStat(server.pid ?? 0)?.state === 'T');
  const waiting = connect(port, '127.0.0.1').on('error', () => undefined);
  await once(waiting, 'connect');
  const probe = probeOf(new Socket(), '127.0.0.1', port);
  const { stop } = watchQueue(probe, /moving/);
  t.teardown(() => {
    stop();
    waiting.destroy();
    server.kill('SIGKILL');
  });
  await eventually('the queue is stalled', () => probe.queue === 'stalled');
  return { server, probe };
}

void t.test('a queue that has been emptied has moved', async (t) => {
  const { server, probe } = await stalledServer(t);
  server.kill('SIGCONT');
  await t.resolves(eventually('the queue has moved', () => probe.queue === 'moving'));
});

void t.test('a queue that has ended with its server has not', async (t) => {
  const { server, probe } = await stalledServer(t);
  server.kill('SIGKILL');
  await t.rejects(eventually('it moves', () => probe.queue === 'moving', { timeoutMs: 1500 }));
});
