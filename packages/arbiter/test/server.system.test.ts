/** Tests the arbitrator on real sockets: TLS, certificates, limits and restarts. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Note } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { findFreePort } from '@holdfast/qdevice/test/support/qnetd-peer.js';
import { makeClusterCertificate } from '#src/certificate-set.js';
import { type ArbiterOptions, parseCommand } from '#src/options.js';
import { ArbiterServer } from '#src/server.js';
import { formatStatus } from '#src/status.js';
import t from 'tap';
import { happens, TestNode } from './test-node.ts';

type Started = {
  readonly server: ArbiterServer;
  readonly options: ArbiterOptions;
  readonly notes: Note[];
};

function newDirectory(t: Tap): string {
  const directory = mkdtempSync(join(tmpdir(), 'hf-arbiter-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true, force: true });
  });
  return directory;
}

type Tap = { readonly teardown: (end: () => void | Promise<void>) => void };

async function start(t: Tap, directory: string, words: readonly string[] = []): Promise<Started> {
  const port = String(await findFreePort());
  const places = ['--folder', directory, '--listen', '127.0.0.1', '--port', port];
  const parsed = parseCommand([...places, ...words]);
  if (!parsed.ok || parsed.value.kind !== 'serve') throw new Error('not a server');
  const notes: Note[] = [];
  const { options } = parsed.value;
  const server = new ArbiterServer(options, (told) => notes.push(told));
  await server.listen();
  t.teardown(() => server.close());
  return { server, options, notes };
}

void t.test('a node with the certificate of its cluster gets the vote', async (t) => {
  const directory = newDirectory(t);
  const pem = makeClusterCertificate(directory, 'ha');
  const { server, options } = await start(t, directory, ['--tls', 'required']);
  const node = await TestNode.connect(options.port);
  t.match(await node.preinit('ha'), { tlsSupport: 'required' });
  await node.secure(pem);
  node.introduce(1);
  t.match(await node.receive('init-reply'), { error: 0 });
  t.match(await node.receive('vote-info'), { vote: 'ack' }, 'after earlier votes have expired');
  t.match(formatStatus(server.status()), /Node 1\n.*\n +Vote: +ack[^]*with a cluster certificate/);
  t.match(readFileSync(join(directory, 'votes.json'), 'utf8'), '"name":"ha","partition":[1]');
  node.socket.destroy();
});

void t.test('a client without a valid certificate for its cluster is rejected', async (t) => {
  const directory = newDirectory(t);
  const { options, notes } = await start(t, directory);
  const other = makeClusterCertificate(directory, 'other');
  const authority = other.slice(other.lastIndexOf('-----BEGIN'));
  const foreign = makeClusterCertificate(newDirectory(t), 'ha');
  const rows = [
    { why: 'another cluster', pem: other, told: /for "other"/ },
    {
      why: 'another authority',
      pem: `${foreign.slice(0, foreign.lastIndexOf('-----BEGIN'))}${authority}`,
      told: /handshake/,
    },
  ];
  for (const { why, pem, told } of rows) {
    const node = await TestNode.connect(options.port);
    await node.preinit('ha');
    await node.secure(pem);
    node.introduce(1);
    t.equal(await node.receive('init-reply'), undefined, why);
    t.match(notes.at(-1)?.text, told);
  }
});

void t.test('a client without TLS is rejected if TLS is required', async (t) => {
  const { options } = await start(t, newDirectory(t), ['--tls', 'required']);
  const node = await TestNode.connect(options.port);
  await node.preinit('ha');
  node.introduce(1);
  t.match(await node.receive('init-reply'), { error: 3 });
});

void t.test(
  'by default, only a cluster without a certificate may connect without TLS',
  async (t) => {
    const directory = newDirectory(t);
    const pem = makeClusterCertificate(directory, 'ha');
    const { options } = await start(t, directory);
    const errorInPlainText = async (
      cluster: string,
      { port } = options,
    ): Promise<number | undefined> => {
      const node = await TestNode.connect(port);
      await node.preinit(cluster);
      node.introduce(1);
      const reply = await node.receive('init-reply');
      node.socket.destroy();
      return reply?.error;
    };
    t.equal(await errorInPlainText('ha'), 3);
    t.equal(await errorInPlainText('plain'), 0);
    t.equal(await errorInPlainText('ha', (await start(t, directory, ['--tls', 'on'])).options), 0);

    for (const name of readdirSync(directory))
      if (name.startsWith('enrolled-')) rmSync(join(directory, name));
    const member = await TestNode.connect(options.port);
    t.match(await member.preinit('ha'), { tlsSupport: 'supported' }, 'as after an upgrade');
    await member.secure(pem);
    member.introduce(2);
    t.match(await member.receive('init-reply'), { error: 0 });
    t.equal(await errorInPlainText('ha'), 3, 'the first verified connection has enrolled it');
  },
);

void t.test('misbehaving clients do not affect other clients', async (t) => {
  const { server, options } = await start(t, newDirectory(t), ['--tls', 'off']);
  const good = await TestNode.connect(options.port);
  await good.preinit('ha');
  // The flood below delays the heartbeats of this process.
  good.introduce(1, 60_000);
  await good.receive('init-reply');

  const long = await TestNode.connect(options.port);
  const header = Buffer.from([0, 8, 0x7f, 0xff, 0xff, 0xff]);
  long.socket.write(header);
  t.match(
    await long.receive('server-error'),
    { error: 5 },
    'a header that announces 2 GB is rejected',
  );

  const deaf = await TestNode.connect(options.port);
  await deaf.preinit('ha');
  deaf.socket.pause();
  const asking = setInterval(() => {
    for (let count = 0; count < 5000; count++) deaf.send({ kind: 'echo-request', seq: count });
  }, 1);
  await happens(deaf.socket, 'close');
  clearInterval(asking);
  t.pass('a client that does not read responses is disconnected');

  const strangers = [];
  for (let count = 0; count < 101; count++) strangers.push(await TestNode.connect(options.port));
  const [first] = strangers;
  if (first && !first.socket.destroyed) await happens(first.socket, 'close');
  t.pass('at most 100 silent connections are kept');
  good.send({ kind: 'echo-request', seq: 7 });
  await eventuallyValue(
    'the echo request is answered',
    () => good.receive('echo-reply'),
    (reply) => reply?.seq !== 0,
  );
  t.notOk(good.socket.destroyed, 'the node is still served');
  t.equal(server.status().clusters.length, 1);
  for (const { socket } of [good, long, ...strangers]) socket.destroy();
});

void t.test('after a restart, the vote of node 2 is not given to node 1 at once', async (t) => {
  const directory = newDirectory(t);
  const before = await start(t, directory, ['--tls', 'off']);
  const two = await TestNode.connect(before.options.port);
  await two.preinit('ha');
  two.introduce(2);
  t.match(await two.receive('vote-info'), { vote: 'ack' });
  const records = readFileSync(join(directory, 'votes.json'), 'utf8');
  const closed = happens(two.socket, 'close');
  await before.server.close();
  await closed;
  t.equal(
    readFileSync(join(directory, 'votes.json'), 'utf8'),
    records,
    'shutdown does not change the recorded votes',
  );

  const startedMs = performance.now();
  const after = await start(t, directory, ['--tls', 'off']);
  const one = await TestNode.connect(after.options.port);
  await one.preinit('ha');
  one.introduce(1);
  t.match(await one.receive('vote-info'), { vote: 'ack' });
  t.ok(performance.now() - startedMs > 1500, 'the vote was delayed by two heartbeats');
  one.socket.destroy();
});
