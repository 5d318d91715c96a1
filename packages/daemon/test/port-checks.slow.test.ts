/** Tests port checks against real sockets whose server is frozen, overloaded or merely silent. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { readProcessStat } from '@holdfast/base/processes';
import { eventually } from '@holdfast/base/test/eventually.js';
import t, { type Test } from 'tap';
import { verdict } from './support/checked-servers.ts';

const TIMEOUT_MS = 2000;
const FROZEN = 'failed: the server accepted no waiting connection within 2 s';

/** Takes one client at a time, and neither answers nor closes a connection. */
const SERVER = `
import os, socket, sys, time
host, pause, defer = sys.argv[1], float(sys.argv[2]), int(sys.argv[3])
server = socket.create_server((host, 0), backlog=16)
server.setsockopt(socket.IPPROTO_TCP, socket.TCP_DEFER_ACCEPT, defer)
os.write(1, b'%d' % server.getsockname()[1])
clients = []
while True:
    clients.append(server.accept())
    time.sleep(pause)
`;

async function startServer(t: Test, { host = '127.0.0.1', pauseS = 0, deferS = 0 } = {}) {
  const args = ['-c', SERVER, host, `${pauseS}`, `${deferS}`];
  const server = spawn('/usr/bin/python3', args, { stdio: ['ignore', 'pipe', 'inherit'] });
  t.teardown(() => server.kill('SIGKILL'));
  return { server, port: Number(String(await once(server.stdout, 'data'))) };
}

/** On a busy host, the server can still accept a connection before the signal takes effect. */
async function freeze(server: ChildProcess): Promise<void> {
  server.kill('SIGSTOP');
  await eventually('the server is frozen', () => readProcessStat(server.pid ?? 0)?.state === 'T');
}

/** Keeps the queue full with clients that give up. */
async function overload(t: Test, port: number): Promise<void> {
  const timer = setInterval(() => {
    const client = connect(port, '127.0.0.1').on('error', () => undefined);
    setTimeout(() => (client.connecting ? client.destroy() : client.resetAndDestroy()), 400);
  }, 5);
  t.teardown(() => {
    clearInterval(timer);
  });
  await sleep(500);
}

for (const [name, options] of Object.entries({
  'a server': {},
  'a server on all addresses': { host: '0.0.0.0' },
  'a server that defers its accept': { deferS: 30 },
}))
  void t.test(`${name} passes although it is silent, and fails once it is frozen`, async (t) => {
    const { server, port } = await startServer(t, options);
    t.equal(await verdict(`${port}`), 'passes');
    await freeze(server);
    t.equal(await verdict(`${port}`, TIMEOUT_MS), FROZEN);
    server.kill('SIGCONT');
    t.equal(await verdict(`127.0.0.1:${port}`), 'passes');
  });

void t.test('a URL has no result while its request waits in a queue that moves', async (t) => {
  const { server, port } = await startServer(t, { pauseS: 0.25 });
  const url = `http://127.0.0.1:${port}/`;
  t.equal(
    await verdict(url, TIMEOUT_MS),
    'failed: no response within 2 s',
    'accepted, but not answered',
  );
  await overload(t, port);
  t.match(await verdict(url, TIMEOUT_MS), /^unknown: the server is working/);
  await freeze(server);
  t.equal(await verdict(url, TIMEOUT_MS), 'failed: no response within 2 s');
});

void t.test('a full queue fails the check only if it does not move', async (t) => {
  const { server, port } = await startServer(t, { pauseS: 0.25 });
  await overload(t, port);
  t.equal(await verdict(`${port}`), 'passes');
  t.match(
    await verdict(`127.0.0.1:${port}#expect=220`, TIMEOUT_MS),
    /^unknown: the server is working/,
  );
  await freeze(server);
  t.equal(await verdict(`${port}`, TIMEOUT_MS), FROZEN);
  server.kill('SIGKILL');
  await once(server, 'exit');
  t.match(await verdict(`127.0.0.1:${port}`), /^failed: connect ECONNREFUSED/);
});
