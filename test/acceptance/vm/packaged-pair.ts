/**
 * The two machines with Holdfast's Debian packages installed. Each runs a service that reveals whether it was ever
 * restarted.
 */
import { copyFileSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { copyPackages } from '@holdfast/harness/builds.js';
import { MACHINE_NAMES, type MachineName } from '@holdfast/harness/machines.js';
import {
  bmcFenceDevices,
  shareMembership,
  untilClusterRests,
  untilMachinesMeet,
} from './cluster.ts';
import { type Tell, untilSeen, type VirtualLab } from './lab.ts';

const CHECKOUT = fileURLToPath(new URL('../../../../', import.meta.url));
/** The service command of each machine, a process that runs indefinitely. */
export const SERVICE_COMMANDS = {
  haone: '/usr/bin/sleep 1000001',
  hatwo: '/usr/bin/sleep 1000002',
} as const;

export class PackagedPair {
  readonly lab: VirtualLab;
  readonly tell: Tell;

  constructor(lab: VirtualLab, tell: Tell) {
    this.lab = lab;
    this.tell = tell;
  }

  async install(): Promise<void> {
    await this.#fillShare();
    this.tell('installing the packages on both machines');
    await Promise.all(MACHINE_NAMES.map((name) => this.lab.must(name, 'sh /host/package.sh')));
  }

  /** Configures fencing and one service for each machine. */
  async configure(): Promise<void> {
    const lines = [
      'op_defaults timeout=120s',
      `primitive shop ocf:holdfast:service params command="${SERVICE_COMMANDS.haone}" op monitor interval=20s`,
      'primitive mail systemd:lab-mail op monitor interval=20s',
      'location shop-at-haone shop 100: haone',
      'location mail-at-hatwo mail 100: hatwo',
      bmcFenceDevices(),
      'property stonith-enabled=true',
    ];
    await this.lab.must('haone', `crm configure <<'END'\n${lines.join('\n')}\ncommit\nEND`);
  }

  /** Waits until each service runs exactly once, on its own machine, and the cluster is idle. */
  async settled(): Promise<void> {
    await untilMachinesMeet(this.lab);
    await untilSeen('each service runs on its machine', async () => {
      const running = await this.processes();
      const isThere = MACHINE_NAMES.every((name) => isOnly(name, running[name]));
      return isThere || JSON.stringify(running);
    });
    await untilClusterRests(this.lab);
  }

  /** Returns the service processes on each machine, with their PIDs. */
  async processes(): Promise<Readonly<Record<MachineName, string>>> {
    const ask = async (name: MachineName): Promise<string> =>
      (await this.lab.run(name, 'ps -C sleep -o pid=,args= | grep 100000 | sort')).said;
    return { haone: await ask('haone'), hatwo: await ask('hatwo') };
  }

  /** Returns how many times the cluster has powered off a machine. */
  fences(): number {
    return MACHINE_NAMES.reduce((sum, name) => sum + this.lab.fences(name), 0);
  }

  /** Writes the packages of this checkout, those of a next release, and the files for /etc to the share. */
  async #fillShare(): Promise<void> {
    this.tell('building the packages of this version and of a next one');
    const { share } = this.lab;
    const make = (folder: string, ...words: readonly string[]): Promise<void> => {
      rmSync(join(share, folder), { recursive: true, force: true });
      return copyPackages(join(share, folder), 'deb', '--uncompressed', ...words);
    };
    await make('packages');
    await make('next-packages', '--only', 'holdfast', '--version', nextVersion());
    for (const name of ['package.sh', 'lab-mail.service'])
      copyFileSync(join(CHECKOUT, 'test/acceptance/vm', name), join(share, name));
    shareMembership(this.lab);
  }
}

function isOnly(home: MachineName, running: string): boolean {
  return running.split('\n').length === 1 && running.endsWith(SERVICE_COMMANDS[home]);
}

/** Returns the version that `holdfastd --version` reports after the upgrade. */
export function nextVersion(): string {
  const manifest = readFileSync(join(CHECKOUT, 'packages/base/package.json'), 'utf8');
  const { version } = JSON.parse(manifest) as { readonly version: string };
  const [major = '0', minor = '0'] = version.split('.');
  return `${major}.${Number(minor) + 1}.0`;
}
