/**
 * A benchmarked Holdfast cluster. Each node is a process that runs the ring in its own thread and the measurement in
 * the main thread, with the daemon's settings for V8 and the allocator.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { DAEMON_MALLOC_TUNABLES } from '@holdfast/base/installation';
import type {
  BenchmarkCluster,
  BenchmarkClusterChoice,
  BenchmarkTokenRotations,
} from './cluster.ts';
import { benchmarkMemoryKb } from './memory.ts';
import type { BenchmarkNetwork } from './network.ts';
import type { BenchmarkNodeChoice } from './node-main.ts';
import {
  type BenchmarkNodeAnswer,
  benchmarkNowUs,
  type BenchmarkRun,
  type BenchmarkRunResult,
  type BenchmarkNodeStatus,
} from './orders.ts';

const NODE_MAIN = fileURLToPath(new URL('./node-main.js', import.meta.url));
const PORT = 5405;
export const TOKEN_MS = 1000;
const FORM_MS_MAX = 60_000;

/** A node's process and the state that it has reported. */
class Node {
  readonly child: ChildProcess;
  readonly troubles: string[] = [];
  memberCount = 0;
  memberAtUs = 0;
  readonly #seen: ((answer: BenchmarkRunResult) => void)[] = [];
  readonly #status: ((answer: BenchmarkNodeStatus) => void)[] = [];

  constructor(network: BenchmarkNetwork, choice: BenchmarkNodeChoice) {
    const words = [
      ...network.enter(choice.self),
      process.execPath,
      NODE_MAIN,
      JSON.stringify(choice),
    ];
    const [command = '', ...args] = words;
    this.child = spawn(command, args, {
      env: { GLIBC_TUNABLES: DAEMON_MALLOC_TUNABLES, ...process.env },
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    this.child.on('message', (answer: BenchmarkNodeAnswer) => {
      this.#hear(answer);
    });
  }

  run(order: BenchmarkRun): Promise<BenchmarkRunResult> {
    return new Promise((resolve) => {
      this.#seen.push(resolve);
      this.child.send(order);
    });
  }

  /** Returns the node's status. May be called during a run. */
  status(): Promise<BenchmarkNodeStatus> {
    return new Promise((resolve) => {
      this.#status.push(resolve);
      this.child.send({ kind: 'status' });
    });
  }

  #hear(answer: BenchmarkNodeAnswer): void {
    switch (answer.kind) {
      case 'member':
        this.memberCount = answer.count;
        this.memberAtUs = answer.atUs;
        return;
      case 'trouble':
        this.troubles.push(answer.text);
        return;
      case 'seen':
        this.#seen.shift()?.(answer);
        return;
      case 'status':
        this.#status.shift()?.(answer);
        return;
    }
  }
}

type Nodes = {
  readonly nodes: readonly Node[];
  readonly formedMs: number;
  readonly close: () => Promise<void>;
};

/** Starts a process for each node, and waits until they are in one ring. */
export async function startBenchmarkNodes(
  network: BenchmarkNetwork,
  { nodes: count, isSealed }: Pick<BenchmarkClusterChoice, 'nodes' | 'isSealed'>,
  messageBytes?: number,
): Promise<Nodes> {
  const folder = mkdtempSync(join(tmpdir(), 'hf-bench-'));
  const key = isSealed ? randomBytes(256).toString('hex') : undefined;
  const begunUs = benchmarkNowUs();
  const nodes = network.addresses.slice(0, count).map((_, index) => {
    const { addresses } = network;
    const ring = { addresses: addresses.slice(0, count), port: PORT, tokenMs: TOKEN_MS };
    const choice = { ...ring, self: index + 1, folder, key, messageBytes, wantsPriority: true };
    return new Node(network, choice);
  });
  const close = async (): Promise<void> => {
    await killBenchmarkNodes(nodes);
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    return { nodes, formedMs: await waitForBenchmarkRing(nodes, begunUs), close };
  } catch (cause) {
    await close();
    throw cause;
  }
}

/** Kills the nodes that are still running, as a power cut would. */
export async function killBenchmarkNodes(nodes: readonly Node[]): Promise<void> {
  const running = nodes.filter(({ child }) => child.exitCode === null && child.signalCode === null);
  const ends = running.map(({ child }) => new Promise((resolve) => child.once('exit', resolve)));
  for (const { child } of running) child.kill('SIGKILL');
  await Promise.all(ends);
}

/** Waits until exactly these nodes are in one ring, and returns the milliseconds since `sinceUs`. */
export async function waitForBenchmarkRing(
  nodes: readonly Node[],
  sinceUs: number,
): Promise<number> {
  while (!nodes.every(({ memberCount }) => memberCount === nodes.length)) {
    if (benchmarkNowUs() - sinceUs > FORM_MS_MAX * 1000)
      throw new Error(`${nodes.length} nodes did not form a ring within ${FORM_MS_MAX / 1000} s`);
    await sleep(5);
  }
  return (Math.max(...nodes.map(({ memberAtUs }) => memberAtUs)) - sinceUs) / 1000;
}

export async function startBenchmarkedHoldfast(
  network: BenchmarkNetwork,
  choice: BenchmarkClusterChoice,
  messageBytes?: number,
): Promise<BenchmarkCluster> {
  const { nodes, formedMs, close } = await startBenchmarkNodes(network, choice, messageBytes);
  return {
    product: 'holdfast',
    formedMs,
    run: (orders) => runAll(nodes, orders),
    rotations: (forMs) => rotations(nodes, forMs),
    memoryKb: () => nodes.reduce((sum, { child }) => sum + benchmarkMemoryKb(child.pid), 0),
    remarks: () => [...new Set(nodes.flatMap(({ troubles }) => troubles))],
    close,
  };
}

function runAll(
  nodes: readonly Node[],
  orders: readonly BenchmarkRun[],
): Promise<readonly BenchmarkRunResult[]> {
  return Promise.all(
    nodes.map((node, index) => {
      const order = orders[index];
      if (order === undefined) throw new Error('every node has a command');
      return node.run(order);
    }),
  );
}

async function rotations(
  nodes: readonly Node[],
  forMs: number,
): Promise<BenchmarkTokenRotations | undefined> {
  const [first] = nodes;
  if (first === undefined) return undefined;
  const before = await first.status();
  await sleep(forMs);
  const now = await first.status();
  const seconds = (now.atUs - before.atUs) / 1e6;
  return {
    perSecond: (now.rotations - before.rotations) / seconds,
    retransmitted: now.retransmitted - before.retransmitted,
    datagramBytes: now.datagramBytes,
  };
}
