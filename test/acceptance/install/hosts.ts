/** Two fresh Debian hosts with the packages installed, connected to a switch and a simulated PDU. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { enterMachine, type MachineLab, startMachineLab } from '@holdfast/harness/machine-lab.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { makeSwitchNetwork, type SwitchNetwork } from '@holdfast/harness/switch-network.js';
import { CHECKOUT } from '../packages/npm-project.ts';
import { type TerminalRun, typeAtTerminal, type TypedAnswer } from './terminal.ts';

export const HOSTS = ['haone', 'hatwo'] as const;
export type Host = (typeof HOSTS)[number];

const SCRIPTS = join(CHECKOUT, 'test/acceptance/install');
const ENVIRONMENT =
  'env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root TERM=xterm LC_ALL=C.UTF-8';

export type Hosts = {
  readonly lab: MachineLab;
  readonly pduAddress: string;
  /** The command prefix for running a command on a host outside the cluster. */
  readonly enterOutside: readonly string[];
  /** Runs a command as root, and returns its output and whether it succeeded. */
  readonly run: (host: Host, command: string) => Promise<{ text: string; isOk: boolean }>;
  /** Runs a command on a terminal and prints what the user sees. Throws if the command fails. */
  readonly type: (
    host: Host,
    command: string,
    answers?: readonly TypedAnswer[],
  ) => Promise<TerminalRun>;
  readonly untilBooted: (host: Host) => Promise<unknown>;
};

export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Keeps the Debian base system between runs. */
export const DEBIAN_CACHE = process.env['HOLDFAST_DEB_FOLDER'] ?? '/var/tmp/holdfast-deb';

/** `packages` is the directory of the .deb files. If it is undefined, the hosts get Python instead of Holdfast. */
export async function withFreshHosts(
  packages: string | undefined,
  act: (hosts: Hosts) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(DEBIAN_CACHE, 'install.'));
  const network = makeSwitchNetwork();
  let lab: MachineLab | undefined;
  try {
    print('preparing two fresh hosts …');
    const roots = HOSTS.map((name) => join(folder, name));
    const script = join(SCRIPTS, 'debian.sh');
    const done = spawnSync(script, [DEBIAN_CACHE, packages ?? '', ...roots], { encoding: 'utf8' });
    if (done.status !== 0) throw new Error(done.stderr.split('\n').slice(-15).join('\n'));
    lab = startMachineLab({
      ...{ name: 'install', folder, network, machines: HOSTS, pduPort: 161 },
      script: join(SCRIPTS, 'host.sh'),
      words: (host) => [join(folder, host)],
    });
    const hosts = hostsOf(folder, lab, network);
    for (const host of HOSTS) await hosts.untilBooted(host);
    await act(hosts);
  } finally {
    await lab?.end();
    network.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function hostsOf(directory: string, lab: MachineLab, network: SwitchNetwork): Hosts {
  const onHost = async (host: Host, command: string): Promise<readonly string[] | undefined> => {
    const pid = await lab.pidOf(host);
    if (pid === undefined) return undefined;
    const root = ['chroot', join(directory, host), ...ENVIRONMENT.split(' ')];
    return [...enterMachine(pid), ...root, 'sh', '-ec', command];
  };
  const run: Hosts['run'] = async (host, command) => {
    const [program, ...rest] = (await onHost(host, command)) ?? [];
    if (program === undefined) return { text: `${host} has no power`, isOk: false };
    const { stdout, stderr, status } = spawnSync(program, rest, { encoding: 'utf8' });
    return { text: `${stdout}${stderr}`, isOk: status === 0 };
  };
  const type: Hosts['type'] = async (host, command, answers = []) => {
    print(`\nroot@${host}:~# ${command}`);
    const quoted = command.replaceAll("'", `'\\''`);
    const words = await onHost(host, `script -qec '${quoted}' /dev/null`);
    if (words === undefined) throw new Error(`${host} has no power`);
    const ran = await typeAtTerminal(words, answers);
    print(ran.screen.trimEnd());
    if (ran.code !== 0) throw new Error(`${command}: exit code ${ran.code ?? 'none'}`);
    return ran;
  };
  const untilBooted: Hosts['untilBooted'] = (host) =>
    eventuallyValue(
      `${host} has booted`,
      () => run(host, 'test -e /run/sshd.pid'),
      ({ isOk }) => isOk,
      MACHINE_WAIT,
    );
  return { lab, pduAddress: network.outside, enterOutside: network.enter, run, type, untilBooted };
}
