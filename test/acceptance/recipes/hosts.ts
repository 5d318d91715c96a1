/** Two simulated hosts with Debian's PostgreSQL package, which form a cluster with `init` and `join`. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { enterMachine, type MachineLab, startMachineLab } from '@holdfast/harness/machine-lab.js';
import {
  MACHINE_NAMES,
  MACHINE_WAIT,
  machineAddress,
  type MachineName,
} from '@holdfast/harness/machines.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { makeSwitchNetwork, type SwitchNetwork } from '@holdfast/harness/switch-network.js';
import { newSshKey } from '@holdfast/remote/test/ssh-host.js';
import { type TerminalRun, typeAtTerminal, type TypedAnswer } from '../install/terminal.ts';

const PATH = `/mnt/bin:/mnt/libexec:${dirname(process.execPath)}:/usr/sbin:/usr/bin:/sbin:/bin`;
const INSTALL_POSTGRES = `install -d -o postgres -g postgres /var/lib/postgresql
install -d -m 1775 -g postgres /var/log/postgresql
pg_createcluster "$(ls /usr/lib/postgresql | sort -n | tail -n 1)" main --start`;

export type CommandResult = { readonly code: number | null; readonly output: string };

export type RecipeHosts = {
  /** The address of a host outside the cluster. */
  readonly outside: string;
  readonly run: (host: MachineName, command: string) => Promise<CommandResult>;
  /** Like `run`, but returns only the output and throws if the command fails. */
  readonly must: (host: MachineName, command: string) => Promise<string>;
  readonly runOutside: (command: string) => Promise<CommandResult>;
  /** Runs a command on a terminal and answers its prompts. */
  readonly type: (
    host: MachineName,
    command: string,
    answers: readonly TypedAnswer[],
  ) => Promise<TerminalRun>;
  readonly cutPower: (host: MachineName) => Promise<void>;
};

export async function withJoinedHosts(act: (hosts: RecipeHosts) => Promise<void>): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'hf-recipes-'));
  chmodSync(directory, 0o755);
  const network = makeSwitchNetwork();
  let lab: MachineLab | undefined;
  try {
    writeDisks(directory);
    lab = startMachineLab({
      ...{ name: 'recipes', folder: directory, network, machines: MACHINE_NAMES, pduPort: 161 },
      script: join(CHECKOUT, 'test/acceptance/recipes/host.sh'),
      words: (name) => [join(directory, name), CHECKOUT],
      environment: { PATH },
    });
    const hosts = hostsOf(lab, network);
    await formCluster(hosts);
    await act(hosts);
  } finally {
    await lab?.end();
    network.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Gives root on both hosts an SSH key that the other host accepts. */
function writeDisks(directory: string): void {
  const [host, user] = [newSshKey(), newSshKey()];
  const files = {
    host: host.private,
    'id.pub': user.public,
    id_ed25519: user.private,
    known_hosts: MACHINE_NAMES.map(
      (name) => `${name},${machineAddress(name)} ${host.public}\n`,
    ).join(''),
  };
  for (const name of MACHINE_NAMES) {
    const disk = join(directory, name);
    for (const path of ['etc', 'work', 'private/root/.ssh'])
      mkdirSync(join(disk, path), { recursive: true });
    const names = MACHINE_NAMES.map((each) => `${machineAddress(each)} ${each}\n`).join('');
    writeFileSync(join(disk, 'etc/hosts'), `127.0.0.1 localhost\n${names}`);
    for (const [file, text] of Object.entries(files))
      writeFileSync(join(disk, 'private/root/.ssh', file), text, { mode: 0o600 });
  }
}

async function formCluster({ run, must, outside }: RecipeHosts): Promise<void> {
  for (const name of MACHINE_NAMES) {
    const isUp = async (): Promise<boolean> => (await run(name, 'test -s /run/ssh.log')).code === 0;
    await eventually(`${name} has booted`, isUp, MACHINE_WAIT);
    await must(name, INSTALL_POSTGRES);
  }
  const fence = `--fence pdu --fence-address ${outside} --fence-plug`;
  // On a busy host, a new daemon may not be ready in time. Both commands continue when they are repeated.
  const twice = (command: string): string => `${command} || ${command}`;
  await must('haone', twice(`crm cluster init ${fence} 1`));
  await must('hatwo', twice(`crm cluster join haone ${fence} 2`));
}

function hostsOf(lab: MachineLab, network: SwitchNetwork): RecipeHosts {
  const enter = async (name: MachineName): Promise<readonly string[]> => {
    const pid = await lab.pidOf(name);
    const environment = ['env', '-i', `PATH=${PATH}`, 'HOME=/root', 'TERM=xterm'];
    return pid === undefined ? ['false'] : [...enterMachine(pid), ...environment];
  };
  const run: RecipeHosts['run'] = async (name, command) => runShell(await enter(name), command);
  return {
    outside: network.outside,
    run,
    must: async (name, command) => {
      const { code, output } = await run(name, `set -e; ${command}`);
      if (code !== 0)
        throw new Error(`${name}: ${command}: exit code ${code ?? 'none'}: ${output}`);
      return output;
    },
    runOutside: (command) => runShell(network.enter, command),
    type: async (name, command, answers) =>
      typeAtTerminal([...(await enter(name)), 'script', '-qec', command, '/dev/null'], answers),
    cutPower: lab.cutPower,
  };
}

async function runShell(enter: readonly string[], command: string): Promise<CommandResult> {
  const { code, out } = await runProgram([...enter, 'sh', '-c', `exec 2>&1; cd /; ${command}`]);
  return { code, output: out.trim() };
}
