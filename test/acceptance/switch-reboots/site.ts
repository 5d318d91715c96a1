/** Two daemons and the PDU that powers them, each in a network namespace, connected by one switch. */
import { cpSync, existsSync, lstatSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { PAIR, TestCluster } from '@holdfast/harness/cluster.js';
import { hasMembers } from '@holdfast/harness/membership.js';
import { createNamespaceHosts } from '@holdfast/harness/namespaces.js';
import type { TestNode } from '@holdfast/harness/node.js';
import { type PowerLab, startPowerLab } from '@holdfast/harness/power-lab.js';
import { connect } from '@holdfast/ipc';
import type { PduEvent } from '@holdfast/lab';

export const [PROTECTED, UNPROTECTED] = PAIR;
/** Longer than a fencing operation plus 4 s, as docs/operate/fast-failover.md requires. */
export const DELAY_MS = 8000;
export const RELAY_MS = 1000;
export const WAIT = { timeoutMs: 120_000, intervalMs: 100 };

const TOKEN_MS = 3000;
const PDU_HOST = 3;
const PDU_PORT = 1161;
const STATUS_TIMEOUT_MS = 5000;

export type FenceSetup = {
  readonly agent: 'fence-pdu' | 'fence_apc_snmp';
  readonly delayParameter: 'pcmk_delay_base' | 'delay';
};

/** The hosts see the outage as a loss of carrier, or not at all if a second switch is between. */
export type SwitchFailure = 'no carrier' | 'no forwarding';

export class Site {
  readonly #hosts = createNamespaceHosts(PDU_HOST, 1);
  readonly #cluster = new TestCluster({ hosts: this.#hosts });
  readonly #lab: PowerLab;

  /** Powers on both nodes, which run the script `daemon`. */
  constructor(daemon: string) {
    const [cluster, hosts] = [this.#cluster, this.#hosts];
    cluster.writeConf(cluster.conf({ tokenMs: TOKEN_MS }));
    const address = hosts.addressOf(PDU_HOST, 0);
    this.#lab = startPowerLab(cluster.directory, hosts.enter(PDU_HOST), {
      name: 'switch-reboots',
      machines: cluster.nodes.map(({ name, root }, index) => ({
        name,
        forgets: [join(root, 'run')],
        command: [
          ...hosts.enter(index + 1),
          ...[process.execPath, daemon, '--root', root, '--node', name, '--quiet'],
        ],
      })),
      devices: [{ name: 'pdu', kind: 'snmp', address, port: PDU_PORT, feeds: PAIR }],
    });
  }

  /** The service prefers the unprotected node, so that it must be recovered if that node is fenced. */
  async configure({ agent, delayParameter }: FenceSetup): Promise<void> {
    await eventually('the cluster forms', () => this.#isSettled(), WAIT);
    await this.#lab.request({ do: 'fault', device: 'pdu', switchMs: RELAY_MS });
    const device = `stonith:${agent} params ip=${this.#hosts.addressOf(PDU_HOST, 0)} ipport=${PDU_PORT} community=private`;
    const script = `primitive fence-${PROTECTED} ${device} pcmk_host_map="${PROTECTED}:1" ${delayParameter}=${DELAY_MS / 1000}
primitive fence-${UNPROTECTED} ${device} pcmk_host_map="${UNPROTECTED}:2"
primitive shop ocf:holdfast:dummy op monitor interval=10s timeout=60s
location shop-home shop 100: ${UNPROTECTED}
commit
`;
    const { code, out, err } = await this.#cluster.node(PROTECTED).crm('configure', script);
    if (code !== 0) throw new Error(`crm configure: ${out}${err}`);
    await this.waitUntilHealthy();
  }

  /** The control case. If fencing did not work at all, every outage would pass. */
  async checkFencing(): Promise<void> {
    const from = Date.now();
    const host = PAIR.indexOf(UNPROTECTED) + 1;
    const isFenced = (): boolean => this.loggedAt(PROTECTED, 'fence-confirmed', from) !== undefined;
    this.#hosts.plug(host, 0, false);
    await eventually(`${UNPROTECTED} is fenced when its cable is pulled`, isFenced, WAIT);
    this.#hosts.plug(host, 0, true);
    await this.waitUntilHealthy();
  }

  setSwitch(failure: SwitchFailure, isUp: boolean): void {
    if (failure === 'no forwarding') this.#hosts.forward(0, isUp);
    else for (let host = 1; host <= PDU_HOST; host += 1) this.#hosts.plug(host, 0, isUp);
  }

  async powerEvents(sinceMs: number): Promise<readonly PduEvent[]> {
    const response = await this.#lab.request({ do: 'events', after: 0 });
    return (response as { events: PduEvent[] }).events.filter(({ at }) => at >= sinceMs);
  }

  /** Returns the time at which the node first logged the event after `sinceMs`. */
  loggedAt(name: string, event: string, sinceMs: number): number | undefined {
    return this.#cluster
      .node(name)
      .log()
      .split('\n')
      .filter((line) => line.includes(`"event":"${event}"`) && line.endsWith('}'))
      .map((line) => (JSON.parse(line) as { time: number }).time)
      .find((time) => time >= sinceMs);
  }

  waitUntilHealthy(): Promise<void> {
    const check = async (): Promise<true | string> => {
      if (!(await this.#isSettled())) return 'a node is absent or busy';
      const owners = this.#cluster.nodes.filter(({ root }) =>
        existsSync(join(root, 'run/resource-agents/dummy-shop.state')),
      );
      return owners.length === 1 || `the service runs on ${owners.length} nodes`;
    };
    return eventually('both nodes are online, and one runs the service', check, WAIT);
  }

  /** Copies the logs and the stored state of the nodes and the PDU. */
  saveFiles(directory: string): void {
    const filter = (path: string): boolean =>
      lstatSync(path, { throwIfNoEntry: false })?.isSocket() === false && !path.endsWith('/run');
    cpSync(this.#cluster.directory, directory, { recursive: true, filter });
  }

  async close(): Promise<void> {
    await this.#lab.stop();
    await this.#cluster.close();
  }

  async #isSettled(): Promise<boolean> {
    const checks = this.#cluster.nodes.map((node) => seesIdlePair(node).catch(() => false));
    return (await Promise.all(checks)).every(Boolean);
  }
}

/** Connects each time, because the PDU may have restarted the daemon. */
async function seesIdlePair({ socket }: TestNode): Promise<boolean> {
  const client = await connect(socket, STATUS_TIMEOUT_MS);
  try {
    const status = await client.call('cluster.status', {});
    return status.ok && hasMembers(status.value, PAIR);
  } finally {
    client.close();
  }
}
