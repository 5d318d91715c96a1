/** Tests clients and daemons of different versions against the recorded schemas of each release. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createConnection, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ok } from '@holdfast/base';
import { installedVersion } from '@holdfast/base/installation';
import { connect, isMethodName, METHOD_NAMES, type MethodName, serve } from '@holdfast/ipc';
import { Ajv } from 'ajv';
import t, { type Test } from 'tap';
import { readRpcResult } from '#src/check.js';
import { openSchema, reduceToShape, shapeOfSchema } from '#src/result-shape.js';
import type { RpcSchema } from '#src/schema-parts.js';
import { RPC_METHOD_SCHEMAS } from '#src/schemas.js';
import { unversionedResult } from '#src/unversioned-results.js';
import { paramsValidator } from '#src/validators.js';
import { readRpcRequest } from '#src/wire.js';
import { samplesOf, withNewFields } from './schema-samples.ts';

type Recording = Readonly<Record<string, RpcSchema>>;

function recording(name: string): Recording {
  const path = `../../../test/compatibility/released/${name}.json`;
  return JSON.parse(readFileSync(new URL(path, import.meta.url), 'utf8')) as Recording;
}

/** Released versions and their result schemas, oldest first. */
const RELEASES = ['0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0'].map((version) => ({
  version,
  schemas: recording(`results-${version}`),
}));
/** The clients of these releases announce no version. Later clients tolerate additions. */
const UNVERSIONED = RELEASES.slice(0, 2);
const ajv = new Ajv({ validateSchema: false, meta: false, code: { optimize: false } });

const resultsOf = (method: MethodName): readonly unknown[] =>
  samplesOf(RPC_METHOD_SCHEMAS[method].result);
const paramsOf = (method: MethodName): unknown => samplesOf(RPC_METHOD_SCHEMAS[method].params)[0];

/** Returns the reasons for which unversioned clients would reject the result. */
function rejections(method: MethodName, result: unknown): readonly string[] {
  return UNVERSIONED.flatMap(({ version, schemas: { [method]: schema } }) =>
    schema === undefined || ajv.validate(schema, result)
      ? []
      : [`${version} rejects ${JSON.stringify(result)}: ${ajv.errorsText()}`],
  );
}

function socketIn(t: Test): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-ipc-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  return join(directory, 'a.sock');
}

/** Starts a server that returns `next.result` for every request. */
async function startServer(t: Test, next: { result: unknown }): Promise<string> {
  const path = socketIn(t);
  const server = await serve({ path, handler: () => Promise.resolve(ok(next.result as never)) });
  t.teardown(() => server.close());
  return path;
}

void t.test('0.1.0 and 0.2.0 accept every response to an unversioned request', async (t) => {
  const next = { result: undefined as unknown };
  const socket = createConnection(await startServer(t, next));
  const lines = createInterface(socket);
  t.teardown(() => socket.destroy());
  for (const method of METHOD_NAMES) {
    const oldest = UNVERSIONED.map(({ schemas }) => schemas[method]).find(Boolean);
    const request = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params: paramsOf(method) });
    const rejected: string[] = [];
    const received: unknown[] = [];
    for (next.result of resultsOf(method)) {
      socket.write(`${request}\n`);
      const [line] = (await once(lines, 'line')) as [string];
      const { result } = JSON.parse(line) as { readonly result?: unknown };
      rejected.push(...rejections(method, result));
      received.push(result);
    }
    t.strictSame(rejected, [], method);
    const known = resultsOf(method).map((each) => reduceToShape(shapeOfSchema(oldest ?? {}), each));
    t.strictSame(received, known, `${method} keeps all fields of its first release`);
  }
  for (const { version, schemas } of RELEASES)
    t.ok(Object.keys(schemas).every(isMethodName), `every method of ${version} still exists`);
});

void t.test('the samples include a degraded cluster, whose full status 0.1.0 would reject', (t) => {
  const [status] = resultsOf('cluster.status');
  const nodes = [{ node: String }];
  t.match(status, {
    lost: nodes,
    disks: nodes,
    quorum: { strangers: nodes, device: { votes: Number } },
  });
  t.match(rejections('cluster.status', status), [/^0\.1\.0 rejects/]);
  t.match(resultsOf('fence.status')[0], { targets: [{ attempts: { failures: Number } }] });
  t.match(resultsOf('quorum.device')[0], { device: { heuristics: { failure: String } } });
  for (const state of ['pending', 'done', 'failed', 'withdrawn'])
    t.match(JSON.stringify(resultsOf('fence.history')), `"state":"${state}"`);
  t.end();
});

void t.test('a client that announces its version receives every field', async (t) => {
  const next = { result: undefined as unknown };
  const client = await connect(await startServer(t, next), 60_000);
  t.teardown(() => {
    client.close();
  });
  for (const method of METHOD_NAMES) {
    const received = [];
    for (next.result of resultsOf(method))
      received.push(await client.call(method, paramsOf(method) as never));
    t.strictSame(received, resultsOf(method).map(ok), method);
  }
});

void t.test('released clients that announce their version accept every full result', (t) => {
  for (const { version, schemas } of RELEASES.slice(UNVERSIONED.length)) {
    for (const method of METHOD_NAMES.filter((name) => name in schemas)) {
      const accepts = ajv.compile(openSchema(schemas[method] ?? {}));
      const rejected = resultsOf(method).filter((result) => !accepts(result));
      t.strictSame(rejected, [], `${method} for ${version}`);
    }
  }
  t.end();
});

void t.test('fields of a later release are withheld or ignored at any depth', (t) => {
  for (const method of METHOD_NAMES) {
    const [today] = resultsOf(method);
    const later = withNewFields(RPC_METHOD_SCHEMAS[method].result, today);
    t.strictSame(rejections(method, unversionedResult(method, later)), [], method);
    t.strictSame(readRpcResult(method, later), ok(today), method);
  }
  t.end();
});

void t.test('enum values of a later release are replaced with a conservative value', (t) => {
  const cases = [
    ['fence.history', '"state":"pending"', '"state":"failed"'],
    ['cluster.status', '"state":"up"', '"state":"down"'],
    ['fence.status', '"kind":"asked"', '"kind":"asked"'],
    ['corosync.reload', '"effect":"now"', '"effect":"restart"'],
    ['cib.verify', '"severity":"error"', '"severity":"error"'],
  ] as const;
  for (const [method, field, replacement] of cases) {
    const text = JSON.stringify(resultsOf(method)[0]).replace(
      field,
      field.replace(/\w+"$/, 'new"'),
    );
    t.match(text, ':"new"');
    const later: unknown = JSON.parse(text);
    t.strictSame(rejections(method, unversionedResult(method, later)), [], method);
    t.match(JSON.stringify(unversionedResult(method, later)), replacement, 'by the daemon');
    t.match(JSON.stringify(readRpcResult(method, later)), replacement, 'by the client');
  }
  t.end();
});

void t.test('the client accepts every result of the released daemons', (t) => {
  for (const { version, schemas } of RELEASES) {
    for (const method of METHOD_NAMES.filter((name) => name in schemas)) {
      const read = samplesOf(schemas[method] ?? {}).map((each) => readRpcResult(method, each));
      t.strictSame(
        read.filter((each) => !each.ok),
        [],
        `${method} of ${version}`,
      );
    }
  }
  t.end();
});

void t.test('the daemon accepts every request of the released clients', (t) => {
  for (const { version } of RELEASES) {
    const requests = Object.entries(recording(`params-${version}`)).flatMap(([method, schema]) =>
      samplesOf(schema).map((params) => ({ method, params })),
    );
    const rejected = requests.filter(
      ({ method, params }) => !isMethodName(method) || !paramsValidator(method)(params),
    );
    t.strictSame(rejected, [], version);
  }
  t.end();
});

void t.test('the client skips notifications and reads a new error code as a failure', async (t) => {
  const path = socketIn(t);
  const requests: unknown[] = [];
  const error = { code: -31000, message: 'The quota is exceeded.', data: { code: 'quota', n: 1 } };
  const later = createServer((socket) => {
    createInterface(socket).on('line', (line) => {
      requests.push(JSON.parse(line));
      socket.write(`${JSON.stringify({ jsonrpc: '2.0', method: 'progress', params: {} })}\n`);
      socket.write(`${JSON.stringify({ jsonrpc: '2.0', id: 1, error, tookMs: 1 })}\n`);
    });
  }).listen(path);
  await once(later, 'listening');
  const client = await connect(path, 60_000);
  const outcome = await client.call('cib.query', {});
  client.close();
  later.close();
  t.strictSame(outcome, { ok: false, fault: { code: 'failed', message: error.message } });
  t.strictSame(requests, [
    { jsonrpc: '2.0', id: 1, method: 'cib.query', params: {}, clientVersion: installedVersion() },
  ]);
});

void t.test('a malformed client version is refused', (t) => {
  for (const clientVersion of [3, '', null, {}]) {
    const line = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'cib.query', clientVersion });
    t.match(readRpcRequest(line), { ok: false, fault: /"clientVersion" .* non-empty string/ });
  }
  t.end();
});
