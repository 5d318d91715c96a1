/**
 * Records the behavior of a built 0.1.0 checkout. `node test/dist-test/compatibility/record-main.js CHECKOUT` writes
 * the state directories, the requests with the shapes of their responses, and the command lines to `released/`.
 */
import { copyFileSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { connect, MethodName } from '@holdfast/ipc';
import { faultCodes } from './fault-codes.ts';
import {
  askUntil,
  fenceSecond,
  NODES,
  type Pair,
  preparePair,
  parameterNames,
  RELEASED,
  runCheckoutProgram,
  startNode,
  stateOf,
  readPersistentState,
  waitForPair,
} from './pair.ts';
import { writeRecording } from './recordings.ts';
import {
  CLUSTER_LINES,
  type CommandLine,
  HOST_LINES,
  LAST_LINES,
  type RecordedCommand,
  type RecordedRequest,
  requests,
  SETUP,
} from './scenario.ts';
import { shapeOf } from './shape.ts';

const ASK_MS = 60_000;

/**
 * Records the state of a cluster with some history (fencing, failures, and permanent and transient attributes) after
 * a simulated power loss.
 */
async function recordState(pair: Pair): Promise<void> {
  for (const name of NODES) startNode(pair, name);
  await waitForPair(pair);
  const done = await runCheckoutProgram(pair, ['packages/crm/dist/main.js'], SETUP);
  if (done.code !== 0) throw new Error(done.err);
  await waitForPair(pair);
  process.stdout.write(`hatwo ended with ${await fenceSecond(pair)}\n`);
  startNode(pair, 'hatwo');
  await waitForPair(pair);
  const votes = { votes: 3, user: 'recorder' };
  await askUntil(pair, 'quorum.expect', (text) => text.includes('"outcome"'), votes);
  await askUntil(pair, 'cluster.status', (text) => text.includes('"expectedVotes":3'));
  // Give both nodes time to write the change to disk.
  await sleep(1000);
  for (const name of NODES) {
    await pair.cluster.node(name).stop('SIGKILL');
    const target = join(RELEASED, 'state', name);
    rmSync(target, { recursive: true, force: true });
    mkdirSync(target, { recursive: true });
    const source = stateOf(pair.folder, name);
    for (const file of readdirSync(source)) copyFileSync(join(source, file), join(target, file));
  }
}

/** Records the line that the checkout's own client sends for each request, together with the response. */
async function recordRequests(pair: Pair): Promise<void> {
  const lines: string[] = [];
  const tap = join(pair.folder, 'tap.sock');
  const server = createServer((client) => {
    const daemon = createConnection({ path: pair.cluster.node('haone').socket });
    client.on('data', (chunk) => lines.push(String(chunk).trim())).pipe(daemon);
    daemon.pipe(client);
  }).listen(tap);
  const ipc = (await import(join(pair.checkout, 'packages/ipc/dist/index.js'))) as {
    readonly connect: typeof connect;
  };
  const client = await ipc.connect(tap, ASK_MS);
  const call = (method: string, params: object): Promise<Outcome> =>
    client.call(method as MethodName, params, ASK_MS);
  const whole = await call('cib.query', {});
  const { xml = '', version = '' } = whole.value as { xml?: string; version?: string };
  const recorded: RecordedRequest[] = [];
  for (const [method, params] of requests(version, xml)) {
    lines.length = 0;
    const { ok, value, fault } = await call(method, params);
    if (method === 'quorum.expect') await waitForPair(pair);
    const answer = ok ? { result: shapeOf(value) } : { fault: fault?.code };
    const { xml: text = '' } = (value ?? {}) as { xml?: string };
    recorded.push({ request: lines.join(''), ...answer, parameters: parameterNames(text) });
    if (!ok) process.stdout.write(`${method}: ${fault?.message ?? ''}\n`);
  }
  client.close();
  server.close();
  writeRecording('requests.json', recorded);
}

type Outcome = {
  readonly ok: boolean;
  readonly value?: unknown;
  readonly fault?: { readonly code: string; readonly message: string };
};

async function recordCommands(
  pair: Pair,
  lines: readonly CommandLine[],
): Promise<readonly RecordedCommand[]> {
  const recorded = [];
  for (const { line, input = '' } of lines) {
    const { code, out, err } = await runCheckoutProgram(pair, line, input);
    if (code !== 0) process.stdout.write(`${line.join(' ')}: ${code}\n${err}`);
    const isJson = line.includes('--json') || line.includes('json');
    recorded.push({ line, input, code, ...(isJson ? { json: shapeOf(JSON.parse(out)) } : {}) });
  }
  return recorded;
}

async function withPair(pair: Pair, work: (pair: Pair) => Promise<void>): Promise<void> {
  try {
    await work(pair);
  } finally {
    await pair.cluster.close();
  }
}

const [, , checkout = ''] = process.argv;
await withPair(preparePair(checkout, false), recordState);
await withPair(preparePair(checkout, true), async (pair) => {
  for (const name of NODES) startNode(pair, name);
  await waitForPair(pair);
  writeRecording('state.json', await readPersistentState(pair));
  await recordRequests(pair);
  writeRecording('cluster-commands.json', await recordCommands(pair, CLUSTER_LINES));
  process.stdout.write(`hatwo ended with ${await fenceSecond(pair)}\n`);
  writeRecording('last-commands.json', await recordCommands(pair, LAST_LINES));
});
await withPair(preparePair(checkout, false), async (pair) => {
  writeRecording('host-commands.json', await recordCommands(pair, HOST_LINES));
  writeRecording('fault-codes.json', await faultCodes(pair));
});
