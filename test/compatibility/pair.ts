/**
 * Runs two daemons of a given checkout on loopback addresses in a temporary directory, and provides common user
 * operations on them.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { removePlace } from '@holdfast/daemon/test/support/daemons.js';

export const CHECKOUT = join(import.meta.dirname, '../../..');
/** Data recorded from 0.1.0. It is generated and must not be edited. */
export const RELEASED = join(CHECKOUT, 'test/compatibility/released');
export const NODES = ['haone', 'hatwo'] as const;

const LAB = '{"name":"small","machines":[{"name":"haone"}],"devices":[]}';

export type Pair = {
  readonly checkout: string;
  readonly folder: string;
  readonly daemons: Map<string, ChildProcess>;
};

/**
 * Creates the root directories of both nodes, including the released state if `hasState` is set. Does not start the
 * daemons.
 */
export function preparePair(checkout: string, hasState: boolean): Pair {
  const folder = mkdtempSync(join(tmpdir(), 'hfc-'));
  const net = `127.${randomInt(100, 250)}.${randomInt(1, 250)}`;
  const conf = readFileSync(join(RELEASED, 'corosync.conf'), 'utf8').replaceAll('NET', net);
  for (const name of NODES) {
    const root = join(folder, name);
    const agent = join(root, 'usr/sbin/fence_folder');
    for (const path of ['etc/corosync', 'usr/sbin'])
      mkdirSync(join(root, path), { recursive: true });
    writeFileSync(join(root, 'etc/corosync/corosync.conf'), conf);
    cpSync(join(RELEASED, 'fence_folder'), agent);
    chmodSync(agent, 0o755);
    if (hasState) cpSync(join(RELEASED, 'state', name), stateOf(folder, name), { recursive: true });
  }
  writeFileSync(join(folder, 'disk'), Buffer.alloc(1 << 20));
  writeFileSync(join(folder, 'lab.json'), LAB);
  writeFileSync(join(folder, 'script.crm'), 'help\n');
  return { checkout, folder, daemons: new Map() };
}

export function stateOf(folder: string, name: string): string {
  return join(folder, name, 'var/lib/holdfast');
}

export function socketOf({ folder }: Pair, name: string): string {
  return join(folder, name, 'run/holdfast/holdfast.sock');
}

export function startNode(pair: Pair, name: string): void {
  const main = join(pair.checkout, 'packages/daemon/dist/main.js');
  const args = [main, '--root', join(pair.folder, name), '--node', name, '--quiet'];
  pair.daemons.set(name, spawn(process.execPath, args, { stdio: 'ignore' }));
}

/** Sends `signal` if given, waits for the daemon to exit, and returns its exit code. */
export async function endOf(
  { daemons }: Pair,
  name: string,
  signal?: NodeJS.Signals,
): Promise<number | null> {
  const child = daemons.get(name);
  if (child === undefined) return null;
  if (child.exitCode === null && child.signalCode === null) {
    const ended = new Promise((resolve) => child.once('exit', resolve));
    if (signal !== undefined) child.kill(signal);
    await ended;
  }
  return child.exitCode;
}

export async function removePair(pair: Pair): Promise<void> {
  await Promise.all(NODES.map((name) => endOf(pair, name, 'SIGKILL')));
  removePlace(pair);
}

/** Sends one line to a socket and returns the parsed response line. */
export function exchange(path: string, line: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    let text = '';
    const socket = createConnection({ path }, () => socket.write(`${line}\n`));
    socket.setEncoding('utf8');
    socket.setTimeout(30_000, () => socket.destroy(new Error(`no answer to ${line}`)));
    socket.on('data', (chunk: string) => {
      text += chunk;
      if (text.endsWith('\n')) socket.end();
    });
    socket.on('error', reject);
    socket.on('close', () => {
      if (text === '') reject(new Error(`no answer to ${line}`));
      else resolve(JSON.parse(text));
    });
  });
}

export type Answer = {
  readonly result?: Readonly<Record<string, unknown>>;
  readonly error?: { readonly code: number; readonly data?: { readonly code?: string } };
};

export async function ask(pair: Pair, name: string, method: string, params = {}): Promise<Answer> {
  const line = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  return (await exchange(socketOf(pair, name), line)) as Answer;
}

/** Repeats the request until `isWanted` accepts the response. On timeout, the error includes the last response. */
export async function askUntil(
  pair: Pair,
  method: string,
  isWanted: (text: string) => boolean,
  params = {},
): Promise<void> {
  const read = async (): Promise<string> =>
    JSON.stringify(await ask(pair, 'haone', method, params).catch(String));
  await eventuallyValue(`${method} gives the expected answer`, read, isWanted);
}

/** Waits until both nodes are members and the cluster is idle. */
export function untilSettled(pair: Pair): Promise<void> {
  return askUntil(
    pair,
    'cluster.status',
    (text) => text.includes('"members":["haone","hatwo"]') && text.includes('"controller":"idle"'),
  );
}

/**
 * Fences the running second node and waits until the first is the only member. Returns the exit code of the fenced
 * daemon.
 */
export async function fenceSecond(pair: Pair): Promise<number | null> {
  await ask(pair, 'haone', 'fence.request', { node: 'hatwo', action: 'off', user: 'recorder' });
  const code = await endOf(pair, 'hatwo');
  await askUntil(
    pair,
    'cluster.status',
    (text) => text.includes('"members":["haone"]') && text.includes('"controller":"idle"'),
  );
  return code;
}

/** Returns the persistent state that a cluster has restored from its state directories. */
export async function tellState(pair: Pair): Promise<Readonly<Record<string, unknown>>> {
  const read = async (method: string, params = {}): Promise<Answer['result']> =>
    (await ask(pair, 'haone', method, params)).result;
  const { xml } = (await read('cib.query', { section: 'configuration' })) ?? {};
  const { entries } = (await read('fence.history')) ?? {};
  const { paths } = (await read('fence.status')) ?? {};
  const { quorum } = (await read('cluster.status')) ?? {};
  const { expectedVotes } = quorum as { readonly expectedVotes: number };
  return { configuration: xml, fences: entries, provenPaths: paths, expectedVotes };
}

/** Returns the parameter names in an agent's metadata. */
export function parameterNames(xml: string): readonly string[] {
  return [...xml.matchAll(/<parameter name="([^"]+)"/g)].map(([, name = '']) => name);
}

/** Runs a program from the checkout as a user on the first node would. */
export function runCheckoutProgram(
  { checkout, folder }: Pair,
  [main = '', ...args]: readonly string[],
  input = '',
): Promise<EndedProgram> {
  const env = { ...process.env, HOLDFAST_ROOT: join(folder, 'haone') };
  return runProgram([process.execPath, join(checkout, main), ...args], { env, cwd: folder }, input);
}
