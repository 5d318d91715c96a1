/** Tests a replication port between two loopback addresses. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { ok } from '@holdfast/base';
import type { RecipeNode } from '#src/change/nodes.js';
import { type PortTest, testPort } from '#src/workloads/common/port-test.js';
import { THIS_HOST } from '#src/host/cluster-hosts.js';
import t from 'tap';

const ADDRESSES = ['127.0.0.2', '127.0.0.3'] as const;
const PASSED = { errors: [], warnings: [] };

/** `result` replaces the outcome of the node's outgoing connection. */
function nodeOf(name: string, result?: string): RecipeNode {
  const run: RecipeNode['access']['run'] = (words, options) =>
    result !== undefined && words.some((word) => word.includes('localAddress'))
      ? Promise.resolve(ok({ code: 0, stdout: Buffer.from(`result=${result}\n`), stderr: '' }))
      : THIS_HOST.run(words, options);
  return { name, address: '', isLocal: true, access: { ...THIS_HOST, run } };
}

async function listenOn(host: string): Promise<{ server: Server; port: number }> {
  const server = createServer((socket) => socket.resume()).listen({ host, port: 0 });
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

async function freePort(): Promise<number> {
  const { server, port } = await listenOn(ADDRESSES[0]);
  server.close();
  return port;
}

async function test(more: Partial<PortTest>, ...results: readonly (string | undefined)[]) {
  const nodes = [nodeOf('a', results[0]), nodeOf('b', results[1])] as const;
  return testPort(nodes, { user: 'DRBD', port: await freePort(), addresses: ADDRESSES, ...more });
}

void t.test('an open port passes, and is unused afterwards', async (t) => {
  const port = await freePort();
  t.same(await test({ port }), PASSED);
  const socket = new RegExp(`: 0[23]00007F:${port.toString(16).padStart(4, '0')} `, 'i');
  const isUsed = (): boolean => socket.test(readFileSync('/proc/net/tcp', 'utf8'));
  for (let count = 0; count < 100 && isUsed(); count += 1) await THIS_HOST.run(['sleep', '0.02']);
  t.notOk(isUsed());
});

void t.test('each direction is judged', async (t) => {
  t.matchOnly(await test({}, 'ETIMEDOUT'), {
    errors: [/^a: cannot connect from 127.0.0.2 to TCP port \d+ of b \(127.0.0.3\).*firewalls/],
    warnings: [],
  });
  t.match((await test({}, undefined, 'ECONNREFUSED')).errors, [/^b: .* of a .*refused/]);
  t.matchOnly(await test({}, ''), { errors: [], warnings: [/^a: .*could not be tested/] });
});

void t.test('one open direction may suffice', async (t) => {
  const more = { needsOneDirection: true };
  t.matchOnly(await test(more, 'ETIMEDOUT'), { errors: [], warnings: [/^a: cannot connect/] });
  t.equal((await test(more, 'ETIMEDOUT', 'ETIMEDOUT')).errors.length, 2);
});

void t.test('a port that is taken is an error, unless its user is expected', async (t) => {
  const { server, port } = await listenOn(ADDRESSES[1]);
  t.teardown(() => void server.close());
  t.match((await test({ port })).errors, [/^b: DRBD needs TCP port \d+ of 127.0.0.3, but another/]);
  t.same(await test({ port, mayBeInUse: true }), PASSED);
  t.match((await test({ port, mayBeInUse: true }, 'ECONNREFUSED')).errors, [/^a: cannot/]);
});

void t.test('the port of a running program is not opened', async (t) => {
  t.same(await test({ runsOnFirst: true }), PASSED);
  t.match((await test({ runsOnFirst: true }, undefined, 'ETIMEDOUT')).errors, [/^b: cannot/]);
});
