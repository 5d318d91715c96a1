/** Tests the watch over the queues of a service without a check, with real sockets and a server that can be frozen. */
import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import type { Operation, OperationResult } from '@holdfast/executor';
import t, { type Test } from 'tap';
import { StallWatch } from '#src/queues/stall-watch.js';

const STALL_MS = 1000;
const MONITOR = { resource: 'app', task: 'monitor', intervalMs: 10_000 } as Operation;
const RUNNING = { rc: 0, status: 'done' } as OperationResult;

/** Serves one client at a time, and needs 50 ms for each. It never reads its second UDP socket. */
const SERVER = `
import os, select, socket, time
tcp = socket.create_server(('127.0.0.1', 0), backlog=8)
udp, unread = (socket.socket(type=socket.SOCK_DGRAM) for _ in 'ab')
for each in udp, unread: each.bind(('127.0.0.1', 0))
os.write(1, b'%d %d %d' % tuple(each.getsockname()[1] for each in (tcp, udp, unread)))
while True:
    for each in select.select([tcp, udp], [], [])[0]:
        client = each.accept() if each is tcp else each.recv(100)
        end = time.process_time() + 0.02
        while time.process_time() < end: pass
        time.sleep(0.03)
`;

/** Reads the frames of the loopback interface. It only reserves its TCP port. */
const PACKET_SERVER = `
import os, socket
tcp = socket.socket()
tcp.bind(('127.0.0.1', 0))
frames = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
frames.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE := 33, 1 << 26)
frames.bind(('lo', 0x800))
os.write(1, b'%d' % tcp.getsockname()[1])
while True: frames.recv(100)
`;

async function watchedServer(t: Test, isUnchecked = true, program = SERVER) {
  const server = spawn('/usr/bin/python3', ['-c', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [tcp = 0, ...udp] = String(await once(server.stdout, 'data'))
    .split(' ')
    .map(Number);
  const sender = createSocket('udp4');
  const changes: string[] = [];
  const watch = new StallWatch({
    processesOf: () => [server.pid ?? 0],
    isUnchecked: () => isUnchecked,
    onChange: (resource) => changes.push(resource),
    stallMs: STALL_MS,
  });
  const monitor = (): string => watch.attend(MONITOR, RUNNING).warnings?.[0]?.message ?? '';
  const timer = setInterval(() => {
    monitor();
    const client = connect(tcp, '127.0.0.1').on('error', () => undefined);
    setTimeout(() => client.destroy(), 300).unref();
    for (const port of udp) sender.send('query', port, '127.0.0.1');
  }, 20);
  t.teardown(() => {
    clearInterval(timer);
    watch.close();
    sender.close();
    server.kill('SIGKILL');
  });
  return { server, tcp, udp, monitor, changes };
}

void t.test('an overloaded server is not reported, a frozen one until it continues', async (t) => {
  const { server, tcp, udp, monitor, changes } = await watchedServer(t);
  await sleep(3 * STALL_MS);
  t.same(changes, []);
  server.kill('SIGSTOP');
  await eventually('a stall of TCP', () => monitor().includes(`TCP port ${tcp}`));
  await eventually('a stall of UDP', () => monitor().includes(`UDP port ${udp[0] ?? 0}`));
  t.match(monitor(), /^clients are waiting, but the service has taken none of them for 1 s/);
  server.kill('SIGCONT');
  await eventually('the end of the stall', () => monitor() === '');
});

void t.test(
  'a frozen server with a packet socket is reported',
  { skip: missing({ root: true }) },
  async (t) => {
    const { server, monitor, changes } = await watchedServer(t, true, PACKET_SERVER);
    await sleep(2 * STALL_MS);
    t.same(changes, []);
    server.kill('SIGSTOP');
    await eventually('a stall', () => monitor().endsWith('(packet socket)'));
    server.kill('SIGCONT');
    await eventually('the end of the stall', () => monitor() === '');
  },
);

void t.test('a service with a check is left to that check', async (t) => {
  const { server, monitor } = await watchedServer(t, false);
  server.kill('SIGSTOP');
  await sleep(2 * STALL_MS);
  t.equal(monitor(), '');
});
