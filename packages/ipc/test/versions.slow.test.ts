/** Tests clients and daemons of different versions against the recorded schemas of the previous release. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ok } from '@holdfast/base';
import { installedVersion } from '@holdfast/base/installation';
import { connect, isMethodName, METHOD_NAMES, type MethodName, serve } from '@holdfast/ipc';
import { Ajv } from 'ajv';
import t, { type Test } from 'tap';
import { readRpcResult } from '#src/check.js';
import { openSchema } from '#src/result-shape.js';
import type { RpcSchema } from '#src/schema-parts.js';
import { RPC_METHOD_SCHEMAS } from '#src/schemas.js';
import { paramsValidator } from '#src/validators.js';
import { readRpcRequest } from '#src/wire.js';
import { samplesOf, withNewFields } from './schema-samples.ts';

type Recording = Readonly<Record<string, RpcSchema>>;

function recording(name: string): Recording {
  const path = `../../../test/compatibility/released/${name}.json`;
  return JSON.parse(readFileSync(new URL(path, import.meta.url), 'utf8')) as Recording;
}

const PREVIOUS_RESULTS = recording('results-0.6.0');
const PREVIOUS_PARAMS = recording('params-0.6.0');
const ajv = new Ajv({ validateSchema: false, meta: false, code: { optimize: false } });

const resultsOf = (method: MethodName): readonly unknown[] =>
  samplesOf(RPC_METHOD_SCHEMAS[method].result);
const paramsOf = (method: MethodName): unknown => samplesOf(RPC_METHOD_SCHEMAS[method].params)[0];

/** The schemas of 0.6.0 call these fields optional, but its daemon always sends them. Remove in 0.8.0. */
const ALWAYS_SENT: Readonly<Partial<Record<MethodName, readonly string[]>>> = {
  'cluster.status': ['address', 'localAddress', 'sinceMs', 'lost', 'quorumSinceMs', 'disks'],
  'cluster.readiness': ['isProven', 'unproven'],
  'quorum.device': ['heuristics'],
  'fence.status': ['isMember'],
  'node.devices': ['isInSync'],
  'fence.race': ['changes', 'risk'],
  'watchdog.arm': ['wasArmed'],
};

function withAlwaysSent(schema: RpcSchema, method: MethodName): RpcSchema {
  const require = (
    _: string,
    value: { properties?: object; required?: string[] } | null,
  ): unknown => {
    const added = ALWAYS_SENT[method]?.filter((name) => name in (value?.properties ?? {})) ?? [];
    return added.length === 0
      ? value
      : { ...value, required: [...(value?.required ?? []), ...added] };
  };
  return JSON.parse(JSON.stringify(schema), require) as RpcSchema;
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

void t.test('a client receives every field', async (t) => {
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

void t.test('a client of the previous release accepts every full result', (t) => {
  for (const method of METHOD_NAMES.filter((name) => name in PREVIOUS_RESULTS)) {
    const accepts = ajv.compile(openSchema(PREVIOUS_RESULTS[method] ?? {}));
    const rejected = resultsOf(method).filter((result) => !accepts(result));
    t.strictSame(rejected, [], method);
  }
  t.end();
});

void t.test('fields of a later release are ignored at any depth', (t) => {
  for (const method of METHOD_NAMES) {
    const [today] = resultsOf(method);
    const later = withNewFields(RPC_METHOD_SCHEMAS[method].result, today);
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
    t.match(JSON.stringify(readRpcResult(method, later)), replacement);
  }
  t.end();
});

void t.test('the client accepts every result of the previous release', (t) => {
  for (const method of METHOD_NAMES.filter((name) => name in PREVIOUS_RESULTS)) {
    const read = samplesOf(withAlwaysSent(PREVIOUS_RESULTS[method] ?? {}, method)).map((each) =>
      readRpcResult(method, each),
    );
    t.strictSame(
      read.filter((each) => !each.ok),
      [],
      method,
    );
  }
  t.end();
});

void t.test('the daemon accepts every request of the previous release', (t) => {
  const requests = Object.entries(PREVIOUS_PARAMS).flatMap(([method, schema]) =>
    samplesOf(schema).map((params) => ({ method, params })),
  );
  const rejected = requests.filter(
    ({ method, params }) => !isMethodName(method) || !paramsValidator(method)(params),
  );
  t.strictSame(rejected, []);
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
