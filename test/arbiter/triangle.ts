/** Runs two nodes and their arbitrator as real processes in network namespaces. Every link can be cut. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { createNamespaceHosts } from '@holdfast/harness/namespaces.js';
import { encodeCibFile, parseXml } from '@holdfast/cib';
import {
  clientOf,
  newPlace,
  removePlace,
  writeConf,
} from '@holdfast/daemon/test/support/daemons.js';
import { cutPower, firedAt } from '@holdfast/daemon/test/support/guarded.js';
import type { Client, ClusterStatus } from '@holdfast/ipc';

const HOLDFASTD = programPath('holdfastd');
const NODES = ['haone', 'hatwo'] as const;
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
  readonly close: () => void;
};

const CIB = `<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="2" num_updates="0">
  <configuration><crm_config><cluster_property_set id="o">
    <nvpair id="o-wait" name="stonith-watchdog-timeout" value="-1"/>
  </cluster_property_set></crm_config><nodes/>
  <resources><primitive id="shop" class="ocf" provider="holdfast" type="dummy"/></resources>
  <constraints/></configuration><status/></cib>`;

/**
 * Starts the three hosts, and resolves once both nodes form a quorate ring that has the arbitrator's vote. If
 * `isLate` is set, the nodes start without an arbitrator and add it by reloading corosync.conf.
 */
export async function makeTriangle(command: ArbiterCommand, isLate = false): Promise<Triangle> {
  const hosts = createNamespaceHosts(ARBITRATOR, 1);
  const place = newPlace();
  const daemons = new Map<number, ChildProcess>();
  const clients = new Map<number, Client>();
  let arbiter: ChildProcess | undefined;
  const enter = (host: number, words: readonly string[]): ChildProcess => {
    const [program = '', ...args] = [...hosts.enter(host), ...words];
    return spawn(program, args, { stdio: 'ignore', detached: true });
  };
  const startArbiter = (): void => {
    const folder = join(place.folder, 'arbiter');
    mkdirSync(folder, { recursive: true });
    arbiter = enter(ARBITRATOR, command(folder));
  };
  const close = (): void => {
    process.off('exit', close);
    for (const client of clients.values()) client.close();
    for (const child of [...daemons.values(), ...(arbiter === undefined ? [] : [arbiter])])
      cutPower(child);
    hosts.close();
    removePlace(place);
  };
  process.on('exit', close);
  const nameOf = (node: number): string => NODES[node - 1] ?? '';
  const statusOf = async (node: number): Promise<ClusterStatus | undefined> => {
    const answer = await clients
      .get(node)
      ?.call('cluster.status', {})
      .catch(() => undefined);
    return answer?.ok === true ? answer.value : undefined;
  };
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
    for (const [index, name] of NODES.entries()) {
      const root = join(place.folder, name);
      writeConf(place, name, isLate ? pairConf(hosts.addressOf) : confOf(hosts.addressOf));
      writeHost(root);
      const words = [process.execPath, HOLDFASTD, '--root', root, '--node', name, '--quiet'];
      daemons.set(index + 1, enter(index + 1, words));
    }
    for (const [index, name] of NODES.entries())
      clients.set(index + 1, await clientOf(place, name));
    if (isLate) {
      await eventuallyValue(
        'the nodes are a pair',
        async () => (await statusOf(1))?.quorum.totalVotes,
        (seen) => seen === 2,
      );
      for (const name of NODES) writeConf(place, name, confOf(hosts.addressOf));
      const reloaded = await clients.get(1)?.call('corosync.reload', { dry: false, user: 'root' });
      if (reloaded?.ok !== true) throw new Error(JSON.stringify(reloaded));
    }
    await eventually('both nodes and the arbitrator vote', async () => {
      const quorum = (await statusOf(1))?.quorum;
      return (quorum?.device?.counted === true && quorum.totalVotes === 3) || quorum;
    });
  } catch (cause) {
    close();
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
    killArbiter: () => {
      if (arbiter !== undefined) cutPower(arbiter);
    },
    quorumOf,
    isReset: (node) => firedAt(place, nameOf(node)) !== undefined,
    log: (node) => {
      const path = join(place.folder, nameOf(node), 'var/log/holdfast/holdfast.log');
      return existsSync(path) ? readFileSync(path, 'utf8') : '';
    },
    close,
  };
}

/** Returns corosync.conf without a quorum device, as `crm cluster init` writes it. */
function pairConf(addressOf: AddressOf): string {
  return confOf(addressOf).replace(/ {2}device \{[^]*/, '  two_node: 1\n}\n');
}

type AddressOf = (node: number, link: number) => string;

function confOf(addressOf: AddressOf): string {
  const nodes = NODES.map(
    (name, index) =>
      `  node {\n    ring0_addr: ${addressOf(index + 1, 0)}\n    name: ${name}\n    nodeid: ${index + 1}\n  }\n`,
  );
  const net = `    net {\n      host: ${addressOf(ARBITRATOR, 0)}\n      port: ${PORT}\n      algorithm: ffsplit\n      tls: off\n    }\n`;
  const device = `  device {\n    model: net\n    votes: 1\n    timeout: ${DEVICE.timeoutMs}\n    sync_timeout: ${DEVICE.syncTimeoutMs}\n${net}  }\n`;
  return `totem {\n  version: 2\n  cluster_name: triangle\n  transport: udpu\n  token: 1000\n}\nnodelist {\n${nodes.join('')}}\nquorum {\n  provider: corosync_votequorum\n${device}}\n`;
}

function writeHost(root: string): void {
  const cib = parseXml(CIB);
  if (!cib.ok) throw new Error('the configuration is XML');
  mkdirSync(join(root, 'etc/holdfast'), { recursive: true });
  mkdirSync(join(root, 'var/lib/holdfast'), { recursive: true });
  const guard = `SBD_WATCHDOG_DEV=stand-in\nSBD_WATCHDOG_TIMEOUT=${WATCHDOG_S}\n`;
  writeFileSync(join(root, 'etc/holdfast/sbd'), guard);
  writeFileSync(
    join(root, 'var/lib/holdfast/cib.xml'),
    encodeCibFile({ root: cib.value, term: 0 }),
  );
}

export function pause(ms: number): Promise<void> {
  return sleep(ms);
}
