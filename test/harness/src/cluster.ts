/**
 * A cluster of real daemons in a temporary directory. The nodes use loopback addresses, which need no privileges, or
 * network namespaces, whose links can be cut.
 */
import { randomInt } from 'node:crypto';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ConfOptions, corosyncConf } from './corosync-conf.ts';
import { waitForMembers } from './membership.ts';
import type { NamespaceHosts } from './namespaces.ts';
import { TestNode } from './node.ts';

export const PAIR = ['haone', 'hatwo'] as const;

const REMOVE_ATTEMPTS = 20;

export type ClusterOptions = {
  /** The names of the nodes, in the order of their IDs. Default: haone and hatwo. */
  readonly names?: readonly string[];
  /** Runs node N on host N. The cluster removes the hosts when it is closed. */
  readonly hosts?: NamespaceHosts;
};

export class TestCluster {
  readonly names: readonly string[];
  /** Contains the root directory of each node. */
  readonly directory = mkdtempSync(join(tmpdir(), 'hfd-'));
  /** The first three bytes of the loopback addresses. They are random, so that clusters can run side by side. */
  readonly net = `127.${randomInt(100, 250)}.${randomInt(1, 250)}`;
  readonly #hosts: NamespaceHosts | undefined;
  readonly #nodes = new Map<string, TestNode>();

  constructor({ names = PAIR, hosts }: ClusterOptions = {}) {
    this.names = names;
    this.#hosts = hosts;
    // The meta-data action of an agent runs as an unprivileged user.
    chmodSync(this.directory, 0o755);
    process.on('exit', this.#closeAtExit);
  }

  get nodes(): readonly TestNode[] {
    return this.names.map((name) => this.node(name));
  }

  /** Returns a node. A name that is not in `names` gives a further node, for example one that joins later. */
  node(name: string): TestNode {
    const id = this.names.indexOf(name) + 1;
    const enter = id === 0 ? [] : (this.#hosts?.enter(id) ?? []);
    const node = this.#nodes.get(name) ?? new TestNode(name, join(this.directory, name), enter);
    this.#nodes.set(name, node);
    return node;
  }

  /** Returns a corosync.conf for these nodes. */
  conf(options: ConfOptions = {}): string {
    const addressOf = (id: number): string => this.#hosts?.addressOf(id, 0) ?? `${this.net}.${id}`;
    return corosyncConf(this.names, addressOf, options);
  }

  writeConf(text = this.conf()): void {
    for (const node of this.nodes) node.writeConf(text);
  }

  /** Writes an executable shell script below the root directory of every node. */
  install(path: string, script: string): void {
    for (const node of this.nodes) node.write(path, `#!/bin/sh\n${script}\n`, 0o755);
  }

  /** Writes corosync.conf, starts all daemons, and waits until the cluster accepts changes. */
  async start(options: ConfOptions = {}): Promise<void> {
    this.writeConf(this.conf(options));
    for (const node of this.nodes) node.start();
    for (const node of this.nodes) await waitForMembers(node, this.names);
  }

  /** Kills the daemons and removes the namespaces and files. */
  async close(): Promise<void> {
    process.off('exit', this.#closeAtExit);
    await this.#closeNodes();
    this.#remove();
  }

  readonly #closeAtExit = (): void => {
    void this.#closeNodes();
    this.#remove();
  };

  #closeNodes(): Promise<unknown> {
    return Promise.all([...this.#nodes.values()].map((node) => node.close()));
  }

  /** Retries, because agents outlive a killed daemon and may still create files. */
  #remove(): void {
    this.#hosts?.close();
    for (let attempt = 1; ; attempt += 1) {
      try {
        rmSync(this.directory, { recursive: true, force: true });
        return;
      } catch (cause) {
        const { code } = cause as NodeJS.ErrnoException;
        if (attempt === REMOVE_ATTEMPTS || code !== 'ENOTEMPTY') throw cause;
      }
    }
  }
}

/** Returns a cluster that is closed when the test ends. No daemon is started yet. */
export function clusterFor(
  test: { readonly teardown: (close: () => Promise<void>) => void },
  options: ClusterOptions = {},
): TestCluster {
  const cluster = new TestCluster(options);
  test.teardown(() => cluster.close());
  return cluster;
}

/** Calls `act` with a cluster, and closes the cluster afterwards. No daemon is started yet. */
export async function withCluster(
  act: (cluster: TestCluster) => Promise<void>,
  options: ClusterOptions = {},
): Promise<void> {
  const cluster = new TestCluster(options);
  try {
    await act(cluster);
  } finally {
    await cluster.close();
  }
}
