/** Helpers for daemons with a simulated watchdog. Each daemon leads a process group, which represents its machine. */
import type { ChildProcess } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { encodeCibFile, parseXml } from '@holdfast/cib';
import type { TestCluster } from './cluster.ts';
import type { TestNode } from './node.ts';

const KEEPER_LOG = 'var/log/holdfast/watchdog.log';

/** A preloaded module that blocks the event loop forever on SIGUSR2. */
const BLOCKED_BY_USR2 = "data:text/javascript,process.on('SIGUSR2',()=>{for(;;);})";

/**
 * Writes the watchdog settings of every node, and a CIB with one resource and one cluster property. The corosync.conf
 * has no `two_node`, so that a node that is left alone loses quorum.
 */
export function configureWatchdog(
  cluster: TestCluster,
  sbdSettings: string,
  [property, value]: readonly [string, string] = ['stonith-enabled', 'false'],
): void {
  const cib =
    parseXml(`<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="2" num_updates="0">
  <configuration><crm_config><cluster_property_set id="o">
    <nvpair id="o-stonith" name="${property}" value="${value}"/>
  </cluster_property_set></crm_config><nodes/>
  <resources><primitive id="shop" class="ocf" provider="holdfast" type="dummy"/></resources>
  <constraints/></configuration><status/></cib>`);
  if (!cib.ok) throw new Error('the CIB of the test is not valid XML');
  cluster.writeConf(cluster.conf({ quorum: '' }));
  for (const node of cluster.nodes) {
    node.write('etc/holdfast/sbd', sbdSettings);
    node.write('var/lib/holdfast/cib.xml', encodeCibFile({ root: cib.value, term: 0 }));
  }
}

/** Starts a daemon in its own process group. SIGUSR2 makes it hang. */
export function startWithWatchdog(
  node: TestNode,
  stderr: 'ignore' | 'pipe' = 'ignore',
): ChildProcess {
  const command = [process.execPath, '--import', BLOCKED_BY_USR2, programPath('holdfastd')];
  return node.start({ command, stderr, isProcessGroup: true });
}

/**
 * Waits until the daemon has quorum or has started a resource. From then on, only a clean shutdown prevents a watchdog
 * reset. A failure shows the end of the logs of all `members`.
 */
export function waitUntilArmed(
  node: TestNode,
  members: readonly TestNode[] = [node],
): Promise<void> {
  const ending = (each: TestNode): string =>
    `${each.name}: ${each.log().slice(-700)}${each.read(KEEPER_LOG).slice(-500)}`;
  const marker = join(node.root, 'run/holdfast/watchdog-armed');
  return eventually(`the watchdog of ${node.name} is armed`, () => existsSync(marker), {
    describe: () => members.map(ending).join('\n'),
  });
}

/** Returns the time at which the simulated watchdog fired, in milliseconds since the epoch, or undefined. */
export function firedAt(node: TestNode): number | undefined {
  const lines = node.read(KEEPER_LOG).trim().split('\n');
  for (const line of lines) {
    const { event, time } = JSON.parse(line === '' ? '{}' : line) as {
      event?: string;
      time?: number;
    };
    if (event === 'stand-in-fired') return time;
  }
  return undefined;
}

/** Returns the PID of the daemon's watchdog keeper. */
export function keeperOf({ pid = 0 }: ChildProcess): number {
  const found = readdirSync('/proc').find((name) => {
    try {
      const parent = /^PPid:\s+(\d+)$/m.exec(readFileSync(`/proc/${name}/status`, 'utf8'))?.[1];
      const command = readFileSync(`/proc/${name}/cmdline`, 'utf8');
      return parent === String(pid) && command.includes('watchdog-keeper');
    } catch {
      return false;
    }
  });
  if (found === undefined) throw new Error(`daemon ${pid} has no keeper`);
  return Number(found);
}
