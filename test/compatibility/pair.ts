/**
 * Runs two daemons of a given checkout on loopback addresses in a temporary directory, and provides common user
 * operations on them.
 */
import { cpSync, readFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { TestCluster } from '@holdfast/harness/cluster.js';
import { waitForMembers, type MembershipStatus } from '@holdfast/harness/membership.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';

/** Data recorded from the releases. It is generated and must not be edited. */
export const RELEASED = join(CHECKOUT, 'test/compatibility/released');
export const NODES = ['haone', 'hatwo'] as const;
export const CRM = 'packages/crm/dist/main.js';
export const HOLDFASTD = 'packages/daemon/dist/main.js';

export type Pair = {
  readonly checkout: string;
  readonly folder: string;
  readonly cluster: TestCluster;
};

/**
 * Creates the root directories of both nodes, including the released state if `hasState` is set. Does not start the
 * daemons.
 */
export function preparePair(checkout: string, hasState: boolean): Pair {
  const cluster = new TestCluster();
  const folder = cluster.directory;
  cluster.writeConf(
    readFileSync(join(RELEASED, 'corosync.conf'), 'utf8').replaceAll('NET', cluster.net),
  );
  for (const node of cluster.nodes) {
    node.write('usr/sbin/fence_folder', readFileSync(join(RELEASED, 'fence_folder')), 0o755);
    if (hasState)
      cpSync(join(RELEASED, 'state', node.name), stateOf(folder, node.name), { recursive: true });
  }
  return { checkout, folder, cluster };
}

export function stateOf(folder: string, name: string): string {
  return join(folder, name, 'var/lib/holdfast');
}

/** Starts the daemon of the pair's checkout. */
export function startNode({ checkout, cluster }: Pair, name: string): void {
  const program = checkout === CHECKOUT ? programPath('holdfastd') : join(checkout, HOLDFASTD);
  cluster.node(name).start({ command: [process.execPath, program] });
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
  readonly error?: {
    readonly code: number;
    readonly message: string;
    readonly data?: { readonly code?: string };
  };
};

export async function ask(pair: Pair, name: string, method: string, params = {}): Promise<Answer> {
  const line = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  return (await exchange(pair.cluster.node(name).socket, line)) as Answer;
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

/**
 * Waits until a node reports these members and is idle. The status is read without the current client, which would
 * validate the response of an earlier release against the current schema.
 */
export function waitForPair(
  pair: Pair,
  name = 'haone',
  members: readonly string[] = NODES,
): Promise<void> {
  const status = async (): Promise<MembershipStatus | undefined> => {
    const response = await ask(pair, name, 'cluster.status').catch(() => undefined);
    return response?.result as MembershipStatus | undefined;
  };
  return waitForMembers({ status }, members, { ignore: 'quorum' });
}

/**
 * Fences the running second node and waits until the first is the only member. Returns the exit code of the fenced
 * daemon.
 */
export async function fenceSecond(pair: Pair): Promise<number | null> {
  await ask(pair, 'haone', 'fence.request', { node: 'hatwo', action: 'off', user: 'recorder' });
  const code = await pair.cluster.node('hatwo').stop();
  await waitForPair(pair, 'haone', ['haone']);
  return code;
}

/** Returns the persistent state that a cluster has restored from its state directories. */
export async function readPersistentState(pair: Pair): Promise<Readonly<Record<string, unknown>>> {
  const read = async (method: string, params = {}): Promise<Answer['result']> =>
    (await ask(pair, 'haone', method, params)).result;
  const { xml } = (await read('cib.query', { section: 'configuration' })) ?? {};
  const { entries } = (await read('fence.history')) ?? {};
  const { paths } = (await read('fence.status')) ?? {};
  const { quorum } = (await read('cluster.status')) ?? {};
  const { expectedVotes } = quorum as { readonly expectedVotes: number };
  return { configuration: xml, fences: entries, provenPaths: paths, expectedVotes };
}

/** Runs a program from the checkout as a user on the first node would. */
export function runCheckoutProgram(
  { checkout, folder }: Pair,
  [main = '', ...args]: readonly string[],
  input = '',
): Promise<EndedProgram> {
  const env = { ...process.env, HOLDFAST_ROOT: join(folder, 'haone') };
  const program = checkout === CHECKOUT && main === CRM ? programPath('crm') : join(checkout, main);
  return runProgram([process.execPath, program, ...args], { env, cwd: folder }, input);
}
