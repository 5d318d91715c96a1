/** Runs two nodes and their arbitrator as real processes in network namespaces. Every link can be cut. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { TestCluster, PAIR } from '@holdfast/harness/cluster.js';
import { createNamespaceHosts } from '@holdfast/harness/namespaces.js';
import type { TestNode } from '@holdfast/harness/node.js';
import { cutPower } from '@holdfast/harness/processes.js';
import { configureWatchdog, firedAt } from '@holdfast/harness/watchdog.js';
import type { ClusterStatus } from '@holdfast/ipc';

/** Host number of the arbitrator. */
const ARBITRATOR = 3;

/** Short timeouts to keep the tests fast. The server drops a silent node after three seconds. */
const DEVICE = { timeoutMs: 2500, syncTimeoutMs: 8000 } as const;
const WATCHDOG_S = 3;

export const PORT = 5403;

/** Returns the command for a server that listens on `PORT` and keeps its files in `folder`. */
export type ArbiterCommand = (folder: string) => readonly string[];

/** A link between the two nodes (`nodes`), or between the named node and the arbitrator. */
export type TriangleLink = 'nodes' | 'haone' | 'hatwo';

const ENDS: Readonly<Record<TriangleLink, readonly [number, number]>> = {
  nodes: [1, 2],
  haone: [1, ARBITRATOR],
  hatwo: [2, ARBITRATOR],
};

type Quorum = { readonly isQuorate: boolean; readonly members: number };

export type Triangle = {
  /** Silently drops all traffic on these links. */
  readonly cut: (links: readonly TriangleLink[]) => void;
  readonly killArbiter: () => void;
  readonly startArbiter: () => void;
  /** Returns the node's quorum state, or undefined if the node is no longer running. */
  readonly quorumOf: (node: number) => Promise<Quorum | undefined>;
  readonly isReset: (node: number) => boolean;
  readonly log: (node: number) => string;
  readonly close: () => Promise<void>;
};

/**
 * Starts the three hosts, and resolves once both nodes form a quorate ring that has the arbitrator's vote. If
 * `isLate` is set, the nodes start without an arbitrator and add it by reloading corosync.conf.
 */
export async function makeTriangle(command: ArbiterCommand, isLate = false): Promise<Triangle> {
  const hosts = createNamespaceHosts(ARBITRATOR, 1);
  const cluster = new TestCluster({ hosts });
  const nodeOf = (id: number): TestNode => cluster.node(PAIR[id - 1] ?? '');
  const statusOf = (id: number): Promise<ClusterStatus | undefined> => nodeOf(id).status();
  const withDevice = cluster.conf({
    clusterName: 'triangle',
    quorum: deviceSection(hosts.addressOf(ARBITRATOR, 0)),
  });
  let arbiter: ChildProcess | undefined;
  const startArbiter = (): void => {
    const folder = join(cluster.directory, 'arbiter');
    mkdirSync(folder, { recursive: true });
    const [program = '', ...args] = [...hosts.enter(ARBITRATOR), ...command(folder)];
    arbiter = spawn(program, args, { stdio: 'ignore', detached: true });
  };
  const killArbiter = (): void => {
    if (arbiter !== undefined) cutPower(arbiter);
  };
  const close = (): Promise<void> => {
    process.off('exit', killArbiter);
    killArbiter();
    return cluster.close();
  };
  process.prependListener('exit', killArbiter);
  const quorumOf = async (node: number): Promise<Quorum | undefined> => {
    const status = await statusOf(node);
    if (status === undefined) return undefined;
    const { ring, quorum } = status;
    // Until the members have agreed on a new ring, the vote count is that of the previous ring.
    const isAgreed = ring.state === 'operational' && status.controller !== 'joining';
    const isQuorate = quorum.quorate && isAgreed;
    return { isQuorate, members: ring.members.length };
  };
  try {
    startArbiter();
    const sbdSettings = `SBD_WATCHDOG_DEV=stand-in\nSBD_WATCHDOG_TIMEOUT=${WATCHDOG_S}\n`;
    configureWatchdog(cluster, sbdSettings, ['stonith-watchdog-timeout', '-1']);
    cluster.writeConf(isLate ? cluster.conf({ clusterName: 'triangle' }) : withDevice);
    for (const node of cluster.nodes) node.start({ isProcessGroup: true });
    // Connect now, because a node that has been reset no longer accepts connections.
    for (const node of cluster.nodes) await node.client();
    if (isLate) {
      await eventuallyValue(
        'the nodes are a pair',
        async () => (await statusOf(1))?.quorum.totalVotes,
        (seen) => seen === 2,
      );
      cluster.writeConf(withDevice);
      const client = await nodeOf(1).client();
      const reloaded = await client.call('corosync.reload', { dry: false, user: 'root' });
      if (!reloaded.ok) throw new Error(JSON.stringify(reloaded));
    }
    await eventually('both nodes and the arbitrator vote', async () => {
      const quorum = (await statusOf(1))?.quorum;
      return (quorum?.device?.counted === true && quorum.totalVotes === 3) || quorum;
    });
  } catch (cause) {
    await close();
    throw cause;
  }
  return {
    cut: (links) => {
      for (const host of [1, 2, ARBITRATOR]) {
        const others = links.flatMap((link) => {
          const ends = ENDS[link];
          return ends.includes(host) ? ends.filter((end) => end !== host) : [];
        });
        hosts.filter(
          host,
          others.map((other) => `ip saddr ${hosts.addressOf(other, 0)} drop`),
        );
      }
    },
    startArbiter,
    killArbiter,
    quorumOf,
    isReset: (node) => firedAt(nodeOf(node)) !== undefined,
    log: (node) => nodeOf(node).log(),
    close,
  };
}

function deviceSection(host: string): string {
  const net = `    net {\n      host: ${host}\n      port: ${PORT}\n      algorithm: ffsplit\n      tls: off\n    }\n`;
  return `  device {\n    model: net\n    votes: 1\n    timeout: ${DEVICE.timeoutMs}\n    sync_timeout: ${DEVICE.syncTimeoutMs}\n${net}  }\n`;
}

export function pause(ms: number): Promise<void> {
  return sleep(ms);
}
