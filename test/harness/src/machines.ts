/**
 * Two simulated machines powered by a simulated PDU, each with its own network, processes, host name and disk.
 * holdfastd runs on them as it would after an installation, with fencing enabled.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { type ConfOptions, corosyncConf } from './corosync-conf.ts';
import { enterMachine, type MachineLab, startMachineLab, withCachedPids } from './machine-lab.ts';
import { makeSwitchNetwork, networkAddress, type SwitchNetwork } from './switch-network.ts';
import { CHECKOUT } from './paths.ts';

const MACHINE = join(CHECKOUT, 'test/harness/scripts/machine.sh');
const PATH = `${dirname(process.execPath)}:/usr/sbin:/usr/bin:/sbin:/bin`;

export const MACHINE_NAMES = ['haone', 'hatwo'] as const;
export type MachineName = (typeof MACHINE_NAMES)[number];
/** Polling options for checks that start a program on a machine. Agents can be slow on a busy host. */
export const MACHINE_WAIT = { timeoutMs: 180_000, intervalMs: 200 } as const;
const PDU_PORT = 1161;

export type Ended = { readonly code: number | null; readonly said: string };

export type Machines = {
  /** Address of a host outside the cluster. */
  readonly outside: string;
  /** Runs a command as root on the machine, and returns its exit code and trimmed output. */
  readonly run: (name: MachineName, command: string) => Promise<Ended>;
  /** Like `run`, but returns only the output and throws if the command fails. */
  readonly must: (name: MachineName, command: string) => Promise<string>;
  readonly runOutside: (command: string) => Promise<Ended>;
  /** Command prefix that runs a long-lived command on the outside host. */
  readonly enterOutside: readonly string[];
  /** Passes the lines to `crm configure` on haone. */
  readonly configure: (lines: string) => Promise<void>;
  /** Simulates a power loss. The cluster then fences the machine, which powers it on again. */
  readonly cutPower: (name: MachineName) => Promise<void>;
  readonly switchOn: (name: MachineName) => Promise<void>;
  readonly hasPower: (name: MachineName) => Promise<boolean>;
  /** Returns false if the machine has no power, or if its init process has exited. */
  readonly isRunning: (name: MachineName) => Promise<boolean>;
  /** Waits until both machines are members and the cluster is idle. */
  readonly settled: () => Promise<void>;
  readonly disk: (name: MachineName) => string;
};

export function machineAddress(name: MachineName): string {
  return networkAddress(MACHINE_NAMES.indexOf(name) + 1);
}

export function otherMachine(name: MachineName): MachineName {
  return name === 'haone' ? 'hatwo' : 'haone';
}

export type MachineOptions = Pick<ConfOptions, 'tokenMs' | 'quorum'> & {
  /** Makes /srv a filesystem of this size, which a test can fill. */
  readonly srvMegabytes?: number;
};

export async function withMachines(
  act: (machines: Machines) => Promise<void>,
  { srvMegabytes, ...conf }: MachineOptions = {},
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'hf-agents-'));
  chmodSync(folder, 0o755);
  const network = makeSwitchNetwork();
  const mounts = MACHINE_NAMES.flatMap((name) =>
    srvMegabytes === undefined ? [] : [join(folder, name, 'srv')],
  );
  let lab: MachineLab | undefined;
  try {
    mkdirSync(join(folder, 'media'));
    for (const name of MACHINE_NAMES) writeDisk(join(folder, name), conf);
    for (const srv of mounts)
      execFileSync('mount', [
        '-t',
        'tmpfs',
        '-o',
        `size=${srvMegabytes ?? 0}m,mode=755`,
        'srv',
        srv,
      ]);
    lab = startMachineLab({
      ...{ name: 'agents', folder, network, machines: MACHINE_NAMES, pduPort: PDU_PORT },
      script: MACHINE,
      words: (name) => [join(folder, name), CHECKOUT],
      environment: { PATH },
    });
    const machines = machinesOf(folder, network, withCachedPids(lab));
    await machines.settled();
    await machines.configure(fencing(network));
    await act(machines).catch((cause: unknown) => {
      keepLogs(folder);
      throw cause;
    });
  } finally {
    await lab?.end();
    network.close();
    for (const srv of mounts) spawnSync('umount', ['--lazy', srv]);
    rmSync(folder, { recursive: true, force: true });
  }
}

/** If `KEEP_LOGS=DIR` is set, copies the machines' disks to DIR after a row has failed. */
function keepLogs(folder: string): void {
  const cluster = process.env['KEEP_LOGS'];
  if (cluster === undefined) return;
  // Sockets cannot be copied.
  const filter = (path: string): boolean =>
    lstatSync(path, { throwIfNoEntry: false })?.isSocket() === false;
  cpSync(folder, join(cluster, basename(folder)), { recursive: true, filter });
}

function writeDisk(disk: string, options: ConfOptions): void {
  for (const path of ['etc/corosync', 'packages', 'srv', 'var/lib', 'var/log', 'tmp'])
    mkdirSync(join(disk, path), { recursive: true });
  chmodSync(join(disk, 'tmp'), 0o1777);
  const conf = corosyncConf(MACHINE_NAMES, networkAddress, { clusterName: 'agents', ...options });
  writeFileSync(join(disk, 'etc/corosync/corosync.conf'), conf);
}

function fencing(network: SwitchNetwork): string {
  const pdu = `ip=${network.outside} ipport=${PDU_PORT} community=private power_timeout=1s discharge_time=0`;
  return `primitive fence-haone stonith:fence-pdu params pcmk_host_map="haone:1" pcmk_delay_base=2s ${pdu}
primitive fence-hatwo stonith:fence-pdu params pcmk_host_map="hatwo:2" ${pdu}
property stonith-enabled=true
rsc_defaults resource-stickiness=100`;
}

function machinesOf(folder: string, network: SwitchNetwork, lab: MachineLab): Machines {
  const run: Machines['run'] = async (name, command) => {
    const pid = await lab.pidOf(name);
    if (pid === undefined) return { code: null, said: `${name} has no power` };
    const environment = ['env', '-i', `PATH=/mnt/bin:/mnt/libexec:${PATH}`];
    return runShell([...enterMachine(pid), ...environment], command);
  };
  const must: Machines['must'] = async (name, command) => {
    const { code, said } = await run(name, command);
    if (code !== 0) throw new Error(`${name}: ${command}: exit code ${code ?? 'none'}: ${said}`);
    return said;
  };
  const settled = (): Promise<void> =>
    eventually(
      'both machines are members and the cluster is idle',
      async () => {
        for (const name of MACHINE_NAMES) {
          const { said } = await run(name, 'crm_node -p && crm_resource --wait && echo settled');
          // Members are listed in the order in which they joined, so sort them.
          if (said.split(/\s+/).sort().join(' ') !== `${MACHINE_NAMES.join(' ')} settled`)
            return `${name}: ${said}`;
        }
        return true;
      },
      MACHINE_WAIT,
    );
  return {
    outside: network.outside,
    run,
    must,
    runOutside: (command) => runShell(network.enter, command),
    enterOutside: network.enter,
    configure: async (lines) => {
      await must('haone', `crm configure <<'END'\n${lines}\ncommit\nEND`);
    },
    cutPower: lab.cutPower,
    switchOn: lab.switchOn,
    hasPower: async (name) => (await lab.pidOf(name)) !== undefined,
    isRunning: async (name) => existsSync(`/proc/${(await lab.pidOf(name)) ?? 0}`),
    settled,
    disk: (name) => join(folder, name),
  };
}

async function runShell(enter: readonly string[], command: string): Promise<Ended> {
  const { code, out } = await runProgram([...enter, 'sh', '-c', `exec 2>&1; ${command}`]);
  return { code, said: out.trim() };
}
