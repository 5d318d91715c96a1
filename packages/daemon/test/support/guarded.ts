/** Helpers for daemons with a simulated watchdog. Each daemon leads a process group, which represents its machine. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { encodeCibFile, parseXml } from '@holdfast/cib';
import { logOf, type Place, rootOf, writeConf } from './daemons.ts';

const MAIN = programPath('holdfastd');
/** A preloaded module that blocks the event loop forever on SIGUSR2. */
const BLOCKED_BY_USR2 = "data:text/javascript,process.on('SIGUSR2',()=>{for(;;);})";

const CIB = `<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="2" num_updates="0">
  <configuration><crm_config><cluster_property_set id="o">
    <nvpair id="o-stonith" name="stonith-enabled" value="false"/>
  </cluster_property_set></crm_config><nodes/>
  <resources><primitive id="shop" class="ocf" provider="holdfast" type="dummy"/></resources>
  <constraints/></configuration><status/></cib>`;

/** Configures a cluster of these nodes without `two_node`, so that a node that is left alone loses quorum. */
export function writeGuarded(place: Place, names: readonly string[], guard: string): void {
  const nodes = names.map(
    (name, index) =>
      `  node {\n    ring0_addr: ${place.net}.${index + 1}\n    name: ${name}\n    nodeid: ${index + 1}\n  }\n`,
  );
  const conf = `totem {\n  version: 2\n  cluster_name: t\n  transport: udpu\n  token: 1000\n}\nnodelist {\n${nodes.join('')}}\nquorum {\n  provider: corosync_votequorum\n}\n`;
  const root = parseXml(CIB);
  if (!root.ok) throw new Error('the configuration is XML');
  for (const name of names) {
    writeConf(place, name, conf);
    const folder = rootOf(place, name);
    mkdirSync(join(folder, 'etc/holdfast'), { recursive: true });
    mkdirSync(join(folder, 'var/lib/holdfast'), { recursive: true });
    writeFileSync(join(folder, 'etc/holdfast/sbd'), guard);
    writeFileSync(
      join(folder, 'var/lib/holdfast/cib.xml'),
      encodeCibFile({ root: root.value, term: 0 }),
    );
  }
}

export function startGuarded(
  place: Place,
  name: string,
  stderr: 'ignore' | 'pipe' = 'ignore',
): ChildProcess {
  const args = ['--import', BLOCKED_BY_USR2, MAIN, '--root', rootOf(place, name), '--node', name];
  return spawn(process.execPath, [...args, '--quiet'], {
    stdio: ['ignore', 'ignore', stderr],
    detached: true,
  });
}

/** Waits until the daemon has run an agent. From then on, only a clean shutdown prevents a watchdog reset. */
export async function untilItRuns(place: Place, name: string): Promise<void> {
  const marker = join(rootOf(place, name), 'run/holdfast/watchdog-armed');
  await eventually(`${name} runs something: ${logOf(place, name)}`, () => existsSync(marker), {
    describe: () => logOf(place, name),
  });
}

/**
 * Returns the time at which the simulated watchdog fired, in milliseconds since the epoch, or undefined if it has
 * not.
 */
export function firedAt(place: Place, name: string): number | undefined {
  const path = join(rootOf(place, name), 'var/log/holdfast/watchdog.log');
  const lines = existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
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

/** Simulates a power loss by killing the daemon's process group. */
export function cutPower({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // The processes have already exited.
  }
}
