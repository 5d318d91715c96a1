/**
 * Two simulated machines with a standard installation of either product. Each has its own network, processes, host
 * name and disk, and is powered by a simulated PDU. Both products are driven with the same Pacemaker commands.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { enterMachine, type MachineLab, startMachineLab } from '@holdfast/harness/machine-lab.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { makeSwitchNetwork, type SwitchNetwork } from '@holdfast/harness/switch-network.js';
import { type LabProcess, readLabProcess } from '@holdfast/lab';
import {
  installHoldfast,
  type RingSettings,
  RUNTIME_SOURCES,
  writeMachineDisks,
} from './installation.ts';

const MONITOR = 'crm_mon --one-shot --output-as=xml';
const PDU_PORT = 1161;
const SYSTEM_PATH = '/usr/sbin:/usr/bin:/sbin:/bin';
/**
 * `PATH` for commands. The daemons, and therefore the agents, get the system `PATH`, as they would from a service
 * manager.
 */
const PATHS = {
  holdfast: `/mnt/holdfast/sbin:/mnt/holdfast/bin:${SYSTEM_PATH}`,
  pacemaker: SYSTEM_PATH,
};

export type BenchmarkedProduct = keyof typeof PATHS;

/**
 * The time at which a resource's start operation began (in milliseconds since the epoch), and the machine on which it
 * ran.
 */
export type ResourceStart = {
  readonly atMs: number;
  readonly machine: string;
  readonly resource: string;
};

export type BenchmarkedPair = {
  readonly product: BenchmarkedProduct;
  /** Directory that is mounted at `/mnt` on both machines. */
  readonly folder: string;
  readonly machines: readonly [string, string];
  /** The command prefix for running a command on a host outside the cluster. */
  readonly enterOutside: readonly string[];
  readonly pdu: { readonly address: string; readonly port: number };
  readonly lab: MachineLab;
  /** Runs a command as root on the machine and returns its output. Rejects if the command fails. */
  readonly run: (machine: string, command: string) => Promise<string>;
  /** Applies these `crm configure` lines in one commit. */
  readonly configure: (lines: string) => Promise<void>;
  /** Waits until both machines are members and the cluster is idle. */
  readonly settled: () => Promise<void>;
  readonly designatedController: () => Promise<string>;
  /** Simulates a power loss. The cluster then fences the machine, which powers it on again. */
  readonly cutPower: (machine: string) => Promise<void>;
  readonly starts: () => readonly ResourceStart[];
  /** Returns the PID namespaces of the named machines, by default of both. */
  readonly processNamespaces: (names?: readonly string[]) => Promise<ReadonlySet<string>>;
  /** Powers off the machines and removes their files. */
  readonly close: () => Promise<void>;
};

type Place = {
  readonly product: BenchmarkedProduct;
  readonly machines: readonly [string, string];
  readonly folder: string;
  readonly network: SwitchNetwork;
  readonly arbitrator: ChildProcess | undefined;
};

export type PairOptions = Pick<RingSettings, 'totem'> & {
  /** Runs `holdfast arbiter` on the host outside the cluster. For Holdfast only. */
  readonly hasArbitrator?: boolean;
  /** Additional scenario fields of the lab's PDU. */
  readonly pdu?: object;
};

const UNENCRYPTED: PairOptions = {
  totem: ['crypto_cipher: none', 'crypto_hash: none', 'token: 1000'],
};

/** Powers on two machines with an empty cluster configuration. The caller must call `close`. */
export function startBenchmarkedPair(
  product: BenchmarkedProduct,
  { totem, pdu, hasArbitrator = false }: PairOptions,
): BenchmarkedPair {
  const machines = [`${product}1`, `${product}2`] as const;
  const folder = mkdtempSync(join(tmpdir(), 'hf-runtime-'));
  try {
    if (product === 'holdfast') installHoldfast(folder);
    const network = makeSwitchNetwork();
    writeMachineDisks(folder, machines, {
      totem,
      arbitrator: hasArbitrator ? network.outside : undefined,
    });
    const lab = startMachineLab({
      ...{ name: 'bench', folder, network, machines, pduPort: PDU_PORT, pdu },
      script: join(RUNTIME_SOURCES, 'machine.sh'),
      words: () => [product, folder],
      environment: { PATH: SYSTEM_PATH },
    });
    const arbitrator = hasArbitrator ? startArbitrator(folder, network) : undefined;
    return pairAt({ product, machines, folder, network, arbitrator }, lab);
  } catch (cause) {
    rmSync(folder, { recursive: true, force: true });
    throw cause;
  }
}

function startArbitrator(folder: string, { enter }: SwitchNetwork): ChildProcess {
  const [program, ...words] = [...enter, join(folder, 'holdfast/sbin/holdfast'), 'arbiter'];
  const paths = ['--folder', join(folder, 'arbiter'), '--socket', join(folder, 'arbiter.sock')];
  return spawn(program, [...words, '--tls', 'off', ...paths], { stdio: 'ignore' });
}

/**
 * Calls `act` with a cluster of two members that has fencing and one service configured. If `interrupted` rejects,
 * the machines are shut down immediately.
 */
export async function withBenchmarkedPair(
  product: BenchmarkedProduct,
  interrupted: Promise<never>,
  act: (pair: BenchmarkedPair) => Promise<void>,
): Promise<void> {
  const pair = startBenchmarkedPair(product, UNENCRYPTED);
  const prepareAndAct = async (): Promise<void> => {
    await pair.settled();
    await pair.configure(baseConfiguration(pair));
    await pair.settled();
    await act(pair);
  };
  await Promise.race([interrupted, prepareAndAct()]).finally(pair.close);
}

/** Returns the initial configuration: the fence devices and the resource that the benchmarks move, named `service`. */
function baseConfiguration({ machines, pdu }: BenchmarkedPair): string {
  const devices = machines.map(
    (name, index) => `primitive fence-${name} stonith:fence_bench \\
  params pcmk_host_map="${name}:${index + 1}" ip="${pdu.address}:${pdu.port}" op monitor interval=60s
location fence-${name}-elsewhere fence-${name} -inf: ${name}`,
  );
  return `${devices.join('\n')}
property stonith-enabled=true
rsc_defaults resource-stickiness=100
${dummyLines('service')}`;
}

export function dummyLines(id: string): string {
  return `primitive ${id} ocf:bench:Dummy \\
  op monitor interval=10s timeout=60s op start interval=0 timeout=120s op stop interval=0 timeout=120s`;
}

/** Remembers each machine's init process, because the lab scans all processes of the host to report its status. */
function machinePidFinder(lab: MachineLab): (machine: string) => Promise<number> {
  const known = new Map<string, LabProcess | undefined>();
  return async (machine) => {
    const last = known.get(machine);
    if (last !== undefined && readLabProcess(last.pid)?.startedAtTicks === last.startedAtTicks)
      return last.pid;
    const pid = await lab.pidOf(machine);
    if (pid === undefined) throw new Error(`${machine} has no power`);
    known.set(machine, readLabProcess(pid));
    return pid;
  };
}

function pairAt(place: Place, lab: MachineLab): BenchmarkedPair {
  const { product, machines, folder, network, arbitrator } = place;
  const pidOf = machinePidFinder(lab);
  const run: BenchmarkedPair['run'] = async (machine, command) => {
    const enter = enterMachine(await pidOf(machine));
    const environment = [`PATH=${PATHS[product]}`, 'HOME=/tmp', 'LANG=C.UTF-8', 'TERM=dumb'];
    const words = [...enter, 'env', '-i', ...environment, 'sh', '-c', command];
    const { code, out, err } = await runProgram(words);
    if (code === 0) return out;
    throw new Error(`${command}: exit code ${code ?? 'none'}: ${`${out}${err}`.trim()}`);
  };
  const [first] = machines;
  return {
    product,
    folder,
    machines,
    enterOutside: network.enter,
    pdu: { address: network.outside, port: PDU_PORT },
    lab,
    run,
    configure: async (lines) => {
      writeFileSync(join(folder, 'lines.crm'), `${lines}\n`);
      await run(first, 'crm -F configure load update /mnt/lines.crm');
    },
    settled: () => untilSettled(run, machines),
    designatedController: async () => {
      const [, name] =
        /<current_dc present="true"[^>]* name="([^"]+)"/.exec(await run(first, MONITOR)) ?? [];
      if (name === undefined) throw new Error('there is no DC');
      return name;
    },
    cutPower: lab.cutPower,
    starts: () => readStarts(readFileSync(join(folder, 'starts'), 'utf8')),
    processNamespaces: async (names = machines) => {
      const pids = await Promise.all(names.map(pidOf));
      return new Set(pids.map((pid) => readlinkSync(`/proc/${pid}/ns/pid_for_children`)));
    },
    close: async () => {
      arbitrator?.kill('SIGKILL');
      await lab.end();
      network.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

function untilSettled(
  run: BenchmarkedPair['run'],
  machines: BenchmarkedPair['machines'],
): Promise<void> {
  const [first] = machines;
  return eventually(
    'both machines are members and the cluster is idle',
    async () => {
      try {
        if (!areAllOnline(await run(first, MONITOR), machines)) return 'not all nodes are online';
        await run(first, 'crm_resource --wait');
        return true;
      } catch (cause) {
        return String(cause);
      }
    },
    { ...MACHINE_WAIT, intervalMs: 1000 },
  );
}

/** Returns true if the `crm_mon` output shows quorum and all nodes online and no longer pending. */
function areAllOnline(status: string, machines: readonly string[]): boolean {
  return (
    status.includes('with_quorum="true"') &&
    machines.every((name) =>
      new RegExp(`<node name="${name}"[^>]* online="true"[^>]* pending="false"`).test(status),
    )
  );
}

function readStarts(lines: string): readonly ResourceStart[] {
  return lines
    .split('\n')
    .slice(0, -1)
    .map((line) => {
      const [at = '', machine = '', resource = ''] = line.split(' ');
      return { atMs: Number(at), machine, resource };
    });
}
