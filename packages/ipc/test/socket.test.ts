import { chmod, mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fail, ok } from '@holdfast/base';
import { connect, type Handler, IpcError, type Methods, serve, socketPath } from '@holdfast/ipc';
import t, { type Test } from 'tap';
import { RPC_SERVER_LIMITS } from '#src/clients.js';
import { newRpcLineFraming, splitRpcLines } from '#src/framing.js';
import { raw } from './support/raw-client.js';

/** A mock daemon that handles a few methods. One returns an invalid result, and one never responds. */
const handler: Handler = (method) => {
  const answers: Partial<{ [Name in keyof Methods]: unknown }> = {
    'cib.query': { xml: '<cib/>', version: '0.1.0' },
    'fence.history': { entries: [{ id: 'f1' }] },
    'fence.confirm': { outcome: 'confirmed' },
    explain: { lines: ['a'.repeat(300_000)] },
  };
  if (method === 'cib.replace') {
    return Promise.resolve(
      fail({
        code: 'stale',
        message: 'The configuration is now 0.9.0.',
        details: ['read it again'],
      }),
    );
  }
  if (method === 'cluster.status') return new Promise(() => undefined);
  return Promise.resolve(ok(answers[method] as never));
};

async function directory(t: Test): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'holdfast-ipc-'));
  t.teardown(() => rm(path, { recursive: true }));
  return path;
}

async function reason(promise: Promise<unknown>): Promise<string> {
  try {
    await promise;
    return 'it was not refused';
  } catch (error) {
    return error instanceof IpcError ? `${error.fault.code}: ${error.message}` : String(error);
  }
}

void t.test('requests, results and errors make the round trip', async (t) => {
  const path = join(await directory(t), 'a.sock');
  const server = await serve({ path, handler });
  t.teardown(() => server.close());
  t.equal((await stat(path)).mode & 0o777, 0o600, 'only the owner may open the socket');
  const client = await connect(path, 2000);
  t.teardown(() => {
    client.close();
  });
  t.same(await client.call('cib.query', {}), ok({ xml: '<cib/>', version: '0.1.0' }));
  t.same(
    await client.call('cib.replace', { base: '0.1.0', xml: '<cib/>', user: 'root' }),
    fail({ code: 'stale', message: 'The configuration is now 0.9.0.', details: ['read it again'] }),
  );
  const long = await client.call('explain', { subject: 'web' });
  t.equal(
    long.ok && long.value.lines[0]?.length,
    300_000,
    'a response that spans many packets is complete',
  );
  const [first, second] = await Promise.all([
    client.call('cib.query', {}),
    client.call('fence.confirm', { node: 'hatwo', user: 'root' }),
  ]);
  t.ok(first.ok && second.ok, 'two concurrent calls each get their own response');
  t.match(
    await client.call('cluster.status', {}, 50),
    { ok: false, fault: { code: 'timeout', message: /cluster.status within 0.05 s/ } },
    'a call times out if the daemon never responds',
  );
});

void t.test(
  'a message that violates its schema is rejected by the side that detects it',
  async (t) => {
    const path = join(await directory(t), 'a.sock');
    const server = await serve({ path, handler });
    t.teardown(() => server.close());
    const client = await connect(path, 2000);
    t.teardown(() => {
      client.close();
    });
    t.match(await client.call('explain', { subject: 7 } as never), {
      fault: { code: 'invalid', message: /Invalid parameters for explain: subject must be string/ },
    });
    t.match(await client.call('explain', { subject: 'a', sbject: 'b' } as never), {
      fault: { code: 'invalid', message: /\(sbject\)/ },
    });
    t.match(await client.call('cib.qery' as never, {} as never), {
      fault: {
        code: 'unknown-method',
        message: 'There is no method cib.qery. Did you mean cib.query?',
      },
    });
    t.match(
      await client.call('fence.history', {}),
      { fault: { code: 'failed', message: /produced a malformed response to fence.history/ } },
      'the daemon does not send what its own schema forbids',
    );
  },
);

void t.test('a client rejects malformed responses', async (t) => {
  const path = join(await directory(t), 'liar.sock');
  const answers = [
    (id: number) => JSON.stringify({ jsonrpc: '2.0', id, result: { xml: 5 } }),
    () => 'hello',
  ];
  const liar = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => {
      const { id } = JSON.parse(chunk.toString()) as { id: number };
      socket.write(`${answers.shift()?.(id) ?? ''}\n`);
    });
  }).listen(path);
  t.teardown(() => liar.close());
  await once(liar, 'listening');
  const client = await connect(path, 2000);
  t.match(await client.call('cib.query', {}), { fault: { code: 'garbled' } });
  t.match(await client.call('cib.query', {}), { fault: { code: 'garbled' } });
  t.match(
    await client.call('cib.query', {}),
    { fault: { code: 'garbled' } },
    'the connection stays closed',
  );
});

void t.test('a client drops unknown fields from a newer daemon', async (t) => {
  const path = join(await directory(t), 'a.sock');
  const receipt = { version: '0.2.0', storedOn: ['haone'], durable: true, warnings: [] };
  const newer = createServer((socket) => {
    socket.on('data', () => {
      const result = { ...receipt, tookMs: 3 };
      socket.write(`${JSON.stringify({ jsonrpc: '2.0', id: 1, result })}\n`);
    });
  });
  newer.listen(path);
  await once(newer, 'listening');
  const client = await connect(path, 1000);
  t.same(await client.call('resource.cleanup', { user: 'root' }), ok(receipt));
  client.close();
  newer.close();
});

void t.test('garbage disconnects only the client that sent it', async (t) => {
  const path = join(await directory(t), 'a.sock');
  const server = await serve({ path, handler });
  t.teardown(() => server.close());
  const good = await connect(path, 2000);
  t.teardown(() => {
    good.close();
  });
  t.match(await raw(path, 'GET / HTTP/1.1\r\n\r\n'), /not a JSON object/);
  t.match(await raw(path, '{"jsonrpc":"2.0","method":"x"}\n'), /no id/);
  t.match(await raw(path, '[]\n'), /not a JSON object/);
  t.match(await raw(path, 'x'.repeat(17 * 1024 * 1024)), /exceeds the maximum size/);
  t.ok((await good.call('cib.query', {})).ok, 'the other client is still served');
});

void t.test('a client is disconnected when it exceeds the limit of pending requests', async (t) => {
  const path = join(await directory(t), 'a.sock');
  const server = await serve({ path, handler });
  t.teardown(() => server.close());
  const request = '{"jsonrpc":"2.0","id":1,"method":"cluster.status","params":{}}\n';
  t.match(await raw(path, request.repeat(65)), /too many requests/);
});

void t.test(
  'idle clients do not lock out new ones, and the most recently active one stays',
  async (t) => {
    const path = join(await directory(t), 'a.sock');
    const limits = { ...RPC_SERVER_LIMITS, clientsMax: 3 };
    const server = await serve({ path, handler, limits });
    t.teardown(() => server.close());
    const clients = [];
    for (let index = 0; index < 3; index += 1) clients.push(await connect(path, 2000));
    t.match(await clients[0]?.call('cib.query', {}), { ok: true });
    for (let index = 0; index < 4; index += 1) {
      const late = await connect(path, 2000);
      t.match(await late.call('cib.query', {}), { ok: true }, 'a new client is served');
      late.close();
      t.match(
        await clients[0]?.call('cib.query', {}),
        { ok: true },
        'the active client is still served',
      );
    }
    t.match(await clients[1]?.call('cib.query', {}), {
      ok: false,
      fault: { message: /had been idle/ },
    });
    for (const client of clients) client.close();
  },
);

void t.test('a new client gets an error if all slots have pending requests', async (t) => {
  const path = join(await directory(t), 'a.sock');
  const server = await serve({ path, handler, limits: { ...RPC_SERVER_LIMITS, clientsMax: 1 } });
  const busy = await connect(path, 2000);
  const never = busy.call('cluster.status', {}, 60_000);
  t.match(await busy.call('cib.query', {}), { ok: true }, 'the daemon has received both requests');
  t.match(await raw(path, ''), /too many clients are waiting for a response/);
  await server.close();
  t.match(await never, { ok: false });
});

void t.test(
  'incomplete requests share a memory limit, and an active request is accepted',
  async (t) => {
    const path = join(await directory(t), 'a.sock');
    const limits = { ...RPC_SERVER_LIMITS, heldBytesMax: 1_000_000 };
    const server = await serve({ path, handler, limits });
    t.teardown(() => server.close());
    const stalled = Array.from({ length: 5 }, () => raw(path, 'x'.repeat(400_000)));
    t.match(await Promise.race(stalled), /its request was incomplete/);
    const asking = await connect(path, 2000);
    const change = { base: '0.1.0', xml: 'y'.repeat(900_000), user: 'root' };
    t.match(await asking.call('cib.replace', change), { ok: false, fault: { code: 'stale' } });
    asking.close();
  },
);

void t.test('the read-only socket serves queries and refuses changes', async (t) => {
  const path = join(await directory(t), 'a-read.sock');
  const server = await serve({ path, handler, caller: { readOnly: true } });
  t.teardown(() => server.close());
  const client = await connect(path, 2000);
  t.teardown(() => {
    client.close();
  });
  t.ok((await client.call('cib.query', {})).ok);
  t.match(await client.call('fence.confirm', { node: 'a', user: 'b' }), {
    fault: { code: 'forbidden', message: /read-only access/ },
  });
});

void t.test('a stale socket is replaced, but a socket in use is not', async (t) => {
  const path = join(await directory(t), 'a.sock');
  const script = `require('net').createServer().listen(${JSON.stringify(path)}, () => console.log('up'))`;
  const other = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(other.stdout, 'data');
  t.match(await reason(serve({ path, handler })), /another daemon is listening there/);
  other.kill('SIGKILL');
  await once(other, 'exit');
  t.ok((await stat(path)).isSocket(), 'the dead daemon left its socket behind');
  const server = await serve({ path, handler });
  const client = await connect(path, 2000);
  t.ok((await client.call('cib.query', {})).ok);
  const ended = client.call('cluster.status', {});
  await server.close();
  t.match(
    await ended,
    { fault: { code: 'unreachable' } },
    'a pending call fails when the daemon exits',
  );
  t.match(
    await reason(connect(path, 500)),
    /unreachable: Cannot connect to the daemon at .*ENOENT/,
  );

  await writeFile(path, 'precious');
  t.match(await reason(serve({ path, handler })), /it is not a socket/);
  await chmod(path, 0o600);
});

void t.test('the root, socket and environment settings select the cluster', (t) => {
  const rows = [
    { environment: {}, choice: {}, expected: '/run/holdfast/holdfast.sock', why: 'the default' },
    {
      environment: { HOLDFAST_ROOT: '/n1' },
      choice: {},
      expected: '/n1/run/holdfast/holdfast.sock',
      why: 'a root',
    },
    {
      environment: { HOLDFAST_ROOT: '/n1', HOLDFAST_SOCKET: '/s' },
      choice: {},
      expected: '/s',
      why: 'a socket is more exact than a root',
    },
    {
      environment: { HOLDFAST_SOCKET: '/s' },
      choice: { root: '/n2' },
      expected: '/n2/run/holdfast/holdfast.sock',
      why: 'the command line wins',
    },
  ];
  for (const row of rows) t.equal(socketPath(row.environment, row.choice), row.expected, row.why);
  t.end();
});

void t.test('lines are reassembled regardless of how the bytes are split', (t) => {
  const bytes = Buffer.from('{"a":"ü"}\n{}\n');
  for (let cut = 0; cut <= bytes.length; cut += 1) {
    const state = newRpcLineFraming();
    const first = splitRpcLines(state, bytes.subarray(0, cut));
    const second = splitRpcLines(state, bytes.subarray(cut));
    t.same(
      [...(first.ok ? first.value : []), ...(second.ok ? second.value : [])],
      ['{"a":"ü"}', '{}'],
      `split at ${String(cut)}`,
    );
  }
  const state = newRpcLineFraming();
  t.ok(splitRpcLines(state, Buffer.from('abc'), 5).ok);
  t.notOk(splitRpcLines(state, Buffer.from('def'), 5).ok, 'buffered bytes count toward the limit');
  t.end();
});
