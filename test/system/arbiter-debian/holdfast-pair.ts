/** Two real daemons that use Debian's corosync-qnetd, with three methods of establishing trust in it. */
import { isDeepStrictEqual } from 'node:util';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { corosyncConf } from '@holdfast/harness/corosync-conf.js';
import { HOST_WAIT, type SystemdHost, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import type { ClusterStatus } from '@holdfast/ipc';

export type NodeName = 'haone' | 'hatwo';

/** A node's vote count and the vote that it received from the arbitrator. */
export type Count = {
  readonly isQuorate: boolean;
  readonly total: number;
  readonly expected: number;
  readonly word: string;
};

const QNETD_DATABASE = '/etc/corosync/qnetd/nssdb';
const NODE_DATABASE = '/etc/corosync/qdevice/net/nssdb';

/** Installs corosync-qnetd. With `req`, it accepts only clients that have a certificate for their cluster name. */
export async function startQnetd(host: SystemdHost, tls: 'off' | 'req'): Promise<void> {
  await host.install('corosync-qnetd');
  await host.write('/etc/default/corosync-qnetd', `COROSYNC_QNETD_OPTIONS="-s ${tls}"\n`);
  await host.must('systemctl restart corosync-qnetd');
}

export class HoldfastPair {
  readonly hosts: SystemdHosts;

  constructor(hosts: SystemdHosts) {
    this.hosts = hosts;
  }

  /**
   * Writes corosync.conf with short timeouts. `net` is appended to the `net` section. If it is undefined, the quorum
   * device has no arbitrator configured yet.
   */
  async writeConf(net: string | undefined): Promise<void> {
    const { one, two, three } = this.hosts;
    const named = net === undefined ? '' : `net {\nhost: ${three.address}\n${net}\n}\n`;
    const device = `device {\nmodel: net\nvotes: 1\ntimeout: 2500\nsync_timeout: 20000\n${named}}\n`;
    const addressOf = (nodeId: number): string => (nodeId === 1 ? one : two).address;
    const conf = corosyncConf([one.name, two.name], addressOf, {
      clusterName: 'spec',
      quorum: device,
    });
    for (const host of [one, two]) await host.write('/etc/holdfast/corosync.conf', conf);
  }

  /**
   * Creates the NSS databases as described in corosync-qdevice-net-certutil(8): hatwo imports the certificate that
   * haone exports.
   */
  async makeNssSet(): Promise<void> {
    const { one, two, three } = this.hosts;
    const tool = 'qdevice/usr/sbin/corosync-qdevice-net-certutil';
    await three.must(`cp ${QNETD_DATABASE}/qnetd-cacert.crt /srv/share`);
    for (const host of [one, two]) {
      await host.install('libnss3-tools');
      // Installing the package would also start Corosync.
      await host.must(`dpkg -x /srv/debian/corosync-qdevice_*.deb qdevice
        mkdir -p /etc/corosync/qdevice/net; ${tool} -i -c /srv/share/qnetd-cacert.crt`);
    }
    await one.must(`${tool} -r -n spec; cp ${NODE_DATABASE}/*.crq /srv/share`);
    await three.must(`corosync-qnetd-certutil -s -c /srv/share/*.crq -n spec
      cp ${QNETD_DATABASE}/cluster-spec.crt /srv/share`);
    await one.must(
      `${tool} -M -c /srv/share/cluster-spec.crt; cp ${NODE_DATABASE}/*.p12 /srv/share`,
    );
    await two.must(`${tool} -m -c /srv/share/*.p12`);
    // Remove this file on one node so that both methods of reading the certificates are tested.
    await one.must(`rm ${NODE_DATABASE}/cert9.db`);
  }

  async start(node: NodeName): Promise<void> {
    await this.hosts.host(node).must('systemctl start holdfast');
  }

  /**
   * Resets the host and deletes the daemon's state, including the stored expected votes, so that the next start is like a
   * first start.
   */
  async killAndForget(node: NodeName): Promise<void> {
    const host = this.hosts.host(node);
    await host.powerOff();
    await host.powerOn();
    await host.must('rm -r /var/lib/holdfast/*');
  }

  /** Waits until the node reports this vote count, and returns it. */
  waitForCount(node: NodeName, wanted: Count): Promise<Count | undefined> {
    return eventuallyValue(
      `${node} counts ${JSON.stringify(wanted)}`,
      () => this.#countOf(node),
      (count) => isDeepStrictEqual(count, wanted),
      HOST_WAIT,
    );
  }

  async #countOf(node: NodeName): Promise<Count | undefined> {
    const host = this.hosts.host(node);
    const status = await host.crm('cluster status --json');
    const { quorum } = JSON.parse(status.out || '{}') as Partial<ClusterStatus>;
    if (quorum === undefined) return undefined;
    const { out } = await host.crm('corosync status qdevice');
    const { quorate: isQuorate, totalVotes: total, expectedVotes: expected } = quorum;
    return { isQuorate, total, expected, word: /Response: +(\w+)/.exec(out)?.[1] ?? 'none' };
  }
}
