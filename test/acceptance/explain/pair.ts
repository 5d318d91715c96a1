/** Two machines in network namespaces, powered by a simulated PDU. Each has its own small `/var` file system. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { TestCluster } from '@holdfast/harness/cluster.js';
import { type NamespaceHosts, createNamespaceHosts } from '@holdfast/harness/namespaces.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { startPowerLab, type PowerLab } from '@holdfast/harness/power-lab.js';
import { OUTLET_PROCESS_MARK } from '@holdfast/lab';

const PDU_HOST = 3;
const LOG_LINES_SHOWN = 6;

export const PAIR_NODES = ['haone', 'hatwo'] as const;
export type PairNodeName = (typeof PAIR_NODES)[number];

/** A resource agent whose stop fails while the file `busy` exists in the node's root directory. */
const WEB_AGENT = `#!/bin/sh
root=\${0%/usr/lib/*}
state=$root/run/web.state
case $1 in
  start) touch "$state" ;;
  stop)
    if [ -e "$root/busy" ]; then echo "ocf-exit-reason:a backup still has /srv/www open" >&2; exit 1; fi
    rm -f "$state" ;;
  monitor) [ -e "$state" ] || exit 7 ;;
  meta-data) echo '<resource-agent name="web"><version>1.1</version><parameters/><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>' ;;
  *) exit 3 ;;
esac
`;

/**
 * A two-node cluster in which link 0 carries the ring and link 1 connects to the PDU. Call `close` to release its
 * processes, mounts and namespaces.
 */
export class PoweredPair {
  readonly #hosts: NamespaceHosts = createNamespaceHosts(PDU_HOST, 2);
  readonly #cluster = new TestCluster({ hosts: this.#hosts });
  readonly #mark = `explain-${process.pid}`;
  readonly #key = randomBytes(128).toString('hex');
  readonly #mounts: string[] = [];
  #lab: PowerLab | undefined;

  get pduAddress(): string {
    return this.#hosts.addressOf(PDU_HOST, 1);
  }

  rootOf(node: PairNodeName): string {
    return this.#cluster.node(node).root;
  }

  async start(): Promise<void> {
    for (const node of PAIR_NODES) this.#install(node);
    this.#lab = startPowerLab(
      this.#cluster.directory,
      this.#hosts.enter(PDU_HOST),
      this.#scenario(),
    );
    await eventually('the PDU is ready', () =>
      this.#askLab({ do: 'status' }).then(
        () => true,
        () => false,
      ),
    );
  }

  /**
   * Returns the arguments that run a shell command on this machine. Processes that it starts are killed when the
   * machine loses power.
   */
  shellOn(node: PairNodeName, line: string): readonly string[] {
    const environment = [
      `HOLDFAST_ROOT=${this.rootOf(node)}`,
      `PATH=${join(CHECKOUT, 'bin')}:${process.env['PATH'] ?? ''}`,
      `${OUTLET_PROCESS_MARK}=${this.#mark}/${node}`,
      'NO_COLOR=1',
    ];
    return [
      ...this.#hosts.enter(PAIR_NODES.indexOf(node) + 1),
      'env',
      ...environment,
      'sh',
      '-c',
      line,
    ];
  }

  /** Sets whether holdfastd starts when the machine boots. */
  enableAtBoot(node: PairNodeName, isEnabled: boolean): void {
    const path = join(this.rootOf(node), 'enabled');
    if (isEnabled) writeFileSync(path, '');
    else rmSync(path, { force: true });
  }

  /** Plugs in or unplugs the power cord at the machine, which the PDU does not notice. */
  async plugPower(node: PairNodeName, isIn: boolean): Promise<void> {
    await this.#askLab({ do: 'press', machine: node, button: isIn ? 'on' : 'off' });
  }

  plugRingCable(node: PairNodeName, isIn: boolean): void {
    this.#hosts.plug(PAIR_NODES.indexOf(node) + 1, 0, isIn);
  }

  async silencePdu(isSilent: boolean): Promise<void> {
    await this.#askLab({ do: 'fault', device: 'pdu', silent: isSilent });
  }

  /** Returns the last lines of both logs, to diagnose a failed row. */
  logTails(): string {
    return PAIR_NODES.map((node) =>
      this.#cluster.node(node).log().split('\n').slice(-LOG_LINES_SHOWN).join('\n'),
    ).join('\n');
  }

  async close(): Promise<void> {
    await this.#lab?.stop();
    for (const path of this.#mounts.splice(0)) execFileSync('umount', ['--lazy', path]);
    await this.#cluster.close();
  }

  async #askLab(request: Parameters<PowerLab['request']>[0]): Promise<unknown> {
    if (this.#lab === undefined) throw new Error('the pair has not been started');
    return this.#lab.request(request);
  }

  #install(node: PairNodeName): void {
    const host = this.#cluster.node(node);
    const conf = this.#cluster.conf({
      clusterName: 'shop',
      transport: 'knet',
      totem: '  secauth: on\n',
    });
    host.write('etc/holdfast/corosync.conf', conf);
    host.write('etc/holdfast/authkey', this.#key, 0o400);
    host.write('usr/lib/ocf/resource.d/shop/web', WEB_AGENT, 0o755);
    this.enableAtBoot(node, true);
    const disk = join(this.rootOf(node), 'var');
    mkdirSync(disk);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=16m', 'tmpfs', disk]);
    this.#mounts.push(disk);
  }

  #scenario(): object {
    const boot = (name: string): string =>
      `[ ! -e "$HOLDFAST_ROOT/enabled" ] || holdfastd --quiet --root "$HOLDFAST_ROOT" --node ${name}; exec sleep infinity`;
    return {
      name: 'explain',
      mark: this.#mark,
      machines: PAIR_NODES.map((name) => ({
        name,
        restore: 'last',
        forgets: [join(this.rootOf(name), 'run')],
        command: this.shellOn(name, boot(name)),
      })),
      devices: [
        { name: 'pdu', kind: 'snmp', address: this.pduAddress, port: 161, feeds: PAIR_NODES },
      ],
    };
  }
}
