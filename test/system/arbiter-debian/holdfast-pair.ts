/** Two real daemons that use Debian's corosync-qnetd, with three methods of establishing trust in it. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Client } from '@holdfast/ipc';
import type { ThreeHosts } from '@holdfast/harness/three-hosts.js';

export type NodeName = 'haone' | 'hatwo';

/** A node's vote count and the vote that it received from the arbitrator. */
export type Count = {
  readonly isQuorate: boolean;
  readonly total: number;
  readonly expected: number;
  readonly word: string;
};

const QNETD_DATABASE = '/etc/corosync/qnetd/nssdb';
const NODE_FOLDER = 'etc/corosync/qdevice/net';

export class HoldfastPair {
  readonly hosts: ThreeHosts;
  readonly #clients = new Map<NodeName, Client>();

  constructor(hosts: ThreeHosts) {
    this.hosts = hosts;
  }

  /**
   * Writes corosync.conf with short timeouts. `net` is appended to the `net` section. If it is undefined, the quorum
   * device has no arbitrator configured yet.
   */
  writeConf(net: string | undefined): void {
    const { cluster, addressOf } = this.hosts;
    const named = net === undefined ? '' : `net {\nhost: ${addressOf('third')}\n${net}\n}\n`;
    const device = `device {\nmodel: net\nvotes: 1\ntimeout: 2500\nsync_timeout: 20000\n${named}}\n`;
    cluster.writeConf(cluster.conf({ clusterName: 'spec', quorum: device }));
  }

  /**
   * Creates the NSS databases as described in corosync-qdevice-net-certutil(8): hatwo imports the certificate that
   * haone exports.
   */
  async makeNssSet(): Promise<void> {
    const { must, cluster } = this.hosts;
    const there = `${cluster.node('third').root}${QNETD_DATABASE}`;
    const [first, second] = [cluster.node('haone').root, cluster.node('hatwo').root];
    const tool = 'corosync-qdevice-net-certutil';
    for (const root of [first, second]) mkdirSync(join(root, NODE_FOLDER), { recursive: true });
    await must('haone', `${tool} -i -c ${there}/qnetd-cacert.crt && ${tool} -r -n spec`);
    const request = join(first, NODE_FOLDER, 'nssdb/qdevice-net-node.crq');
    await must('third', `corosync-qnetd-certutil -s -c ${request} -n spec`);
    await must('haone', `${tool} -M -c ${there}/cluster-spec.crt`);
    const exported = join(first, NODE_FOLDER, 'nssdb/qdevice-net-node.p12');
    await must('hatwo', `${tool} -i -c ${there}/qnetd-cacert.crt && ${tool} -m -c ${exported}`);
    // Remove this file on one node so that both methods of reading the certificates are tested.
    rmSync(join(first, NODE_FOLDER, 'nssdb/cert9.db'));
  }

  async start(node: NodeName): Promise<void> {
    const daemon = `holdfastd --root "$HOLDFAST_ROOT" --node ${node} --quiet`;
    this.hosts.start(node, `echo $$ >"$HOLDFAST_ROOT/pid"; exec ${daemon}`);
    this.#clients.set(node, await this.hosts.cluster.node(node).connect());
  }

  /**
   * Kills the daemon and deletes its state, including the stored expected votes, so that the next start is like a
   * first start.
   */
  async killAndForget(node: NodeName): Promise<void> {
    this.#clients.get(node)?.close();
    const pid = '"$(cat "$HOLDFAST_ROOT/pid")"';
    await this.hosts.must(node, `kill -KILL ${pid}; while [ -d /proc/${pid} ]; do sleep 0.1; done`);
    rmSync(join(this.hosts.cluster.node(node).root, 'var/lib/holdfast'), { recursive: true });
  }

  /** Waits until the node reports this vote count, and returns it. */
  waitForCount(node: NodeName, wanted: Count): Promise<Count | undefined> {
    return eventuallyValue(
      `${node} counts ${JSON.stringify(wanted)}`,
      () => this.#countOf(node),
      (count) => isDeepStrictEqual(count, wanted),
    );
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
    this.hosts.close();
  }

  async #countOf(node: NodeName): Promise<Count | undefined> {
    const client = this.#clients.get(node);
    const status = await client?.call('cluster.status', {});
    const device = await client?.call('quorum.device', {});
    if (status?.ok !== true || device?.ok !== true) return undefined;
    const { quorate: isQuorate, totalVotes: total, expectedVotes: expected } = status.value.quorum;
    return { isQuorate, total, expected, word: device.value.device?.word ?? 'none' };
  }
}
