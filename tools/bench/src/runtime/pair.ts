/**
 * Two simulated machines with a standard installation of either product. Each has its own network, processes, host
 * name and disk, and is powered by a simulated PDU. Both products are driven with the same Pacemaker commands.
 */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  constants,
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { enterMachine, type MachineLab, startMachineLab } from '@holdfast/harness/machine-lab.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import {
  makeSwitchNetwork,
  networkAddress,
  type SwitchNetwork,
} from '@holdfast/harness/switch-network.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';

const HERE = join(CHECKOUT, 'tools/bench/src/runtime');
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
  /** Returns the PID namespaces of both machines. */
  readonly processNamespaces: () => Promise<ReadonlySet<string>>;
};

type Place = {
  readonly product: BenchmarkedProduct;
  readonly machines: readonly [string, string];
  readonly folder: string;
  readonly network: SwitchNetwork;
};

/**
 * Calls `act` with a cluster of two members that has fencing and one service configured. If `interrupted` rejects,
 * the machines are shut down immediately.
 */
export async function withBenchmarkedPair(
  product: BenchmarkedProduct,
  interrupted: Promise<never>,
  act: (pair: BenchmarkedPair) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'hf-runtime-'));
  const network = makeSwitchNetwork();
  const machines = [`${product}1`, `${product}2`] as const;
  const place: Place = { product, machines, folder, network };
  let lab: MachineLab | undefined;
  try {
    install(place);
    lab = startMachineLab({
      ...{ name: 'bench', folder, network, machines, pduPort: PDU_PORT },
      script: join(HERE, 'machine.sh'),
      words: () => [product, folder],
      environment: { PATH: SYSTEM_PATH },
    });
    const pair = pairAt(place, lab);
    const prepareAndAct = async (): Promise<void> => {
      await pair.settled();
      await pair.configure(baseConfiguration(place));
      await pair.settled();
      await act(pair);
    };
    await Promise.race([interrupted, prepareAndAct()]);
  } finally {
    await lab?.end();
    network.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function install({ product, machines, folder }: Place): void {
  // Agents and daemons that run as other users need access to this directory.
  chmodSync(folder, 0o755);
  cpSync(join(HERE, 'agents'), join(folder, 'agents'), { recursive: true });
  writeFileSync(join(folder, 'starts'), '');
  // crmsh resolves the nodes by host name.
  const hosts = machines.map((name, index) => `${networkAddress(index + 1)} ${name}\n`);
  writeFileSync(join(folder, 'hosts'), `127.0.0.1 localhost\n${hosts.join('')}`);
  for (const machine of machines) {
    for (const path of ['etc/corosync', 'var/lib', 'var/log', 'tmp'])
      mkdirSync(join(folder, machine, path), { recursive: true });
    chmodSync(join(folder, machine, 'tmp'), 0o1777);
    writeFileSync(join(folder, machine, 'etc/corosync/corosync.conf'), corosyncConf(machines));
  }
  if (product === 'holdfast') installHoldfast(folder);
}

function installHoldfast(directory: string): void {
  const words = [join(CHECKOUT, 'tools/build/bundle.mjs'), '--to', join(directory, 'holdfast')];
  const { status, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`could not build the bundle: ${stderr}`);
  // Use a copy of the binary. Otherwise its pages would be shared with other processes on this host and only partly
  // counted.
  const runtime = join(directory, 'runtime/bin');
  mkdirSync(runtime, { recursive: true });
  copyFileSync(process.execPath, join(runtime, 'node'), constants.COPYFILE_FICLONE);
}

/** Returns the corosync.conf that both products use. */
function corosyncConf(machines: readonly string[]): string {
  const nodes = machines.map(
    (name, index) =>
      `  node {\n    ring0_addr: ${networkAddress(index + 1)}\n    name: ${name}\n    nodeid: ${index + 1}\n  }\n`,
  );
  return `totem {
  version: 2
  cluster_name: bench
  transport: knet
  crypto_cipher: none
  crypto_hash: none
  token: 1000
}
nodelist {
${nodes.join('')}}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
logging {
  to_syslog: no
  to_stderr: no
}
`;
}

/** Returns the initial configuration: the fence devices and the resource that the benchmarks move, named `service`. */
function baseConfiguration({ machines, network }: Place): string {
  const devices = machines.map(
    (name, index) => `primitive fence-${name} stonith:fence_bench \\
  params pcmk_host_map="${name}:${index + 1}" ip="${network.outside}:${PDU_PORT}" op monitor interval=60s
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

function pairAt({ product, machines, folder, network }: Place, lab: MachineLab): BenchmarkedPair {
  const pidOf = async (machine: string): Promise<number> => {
    const pid = await lab.pidOf(machine);
    if (pid !== undefined) return pid;
    throw new Error(`${machine} has no power`);
  };
  const run: BenchmarkedPair['run'] = async (machine, command) => {
    const enter = enterMachine(await pidOf(machine));
    const environment = [`PATH=${PATHS[product]}`, 'HOME=/tmp', 'LANG=C.UTF-8', 'TERM=dumb'];
    const words = [...enter, 'env', '-i', ...environment, 'sh', '-c', command];
    const { code, out, err } = await runProgram(words);
    if (code === 0) return out;
    throw new Error(`${command}: exit code ${code ?? 'none'}: ${`${out}${err}`.trim()}`);
  };
  const [first] = machines;
  const monitor = (): Promise<string> => run(first, 'crm_mon --one-shot --output-as=xml');
  return {
    product,
    folder,
    machines,
    enterOutside: network.enter,
    run,
    configure: async (lines) => {
      writeFileSync(join(folder, 'lines.crm'), `${lines}\n`);
      await run(first, 'crm -F configure load update /mnt/lines.crm');
    },
    settled: () =>
      eventually(
        'both machines are members and the cluster is idle',
        async () => {
          try {
            if (!areAllOnline(await monitor(), machines)) return 'not all nodes are online';
            await run(first, 'crm_resource --wait');
            return true;
          } catch (cause) {
            return String(cause);
          }
        },
        MACHINE_WAIT,
      ),
    designatedController: async () => {
      const [, name] = /<current_dc present="true"[^>]* name="([^"]+)"/.exec(await monitor()) ?? [];
      if (name === undefined) throw new Error('there is no DC');
      return name;
    },
    cutPower: lab.cutPower,
    starts: () => readStarts(readFileSync(join(folder, 'starts'), 'utf8')),
    processNamespaces: async () => {
      const pids = await Promise.all(machines.map(pidOf));
      return new Set(pids.map((pid) => readlinkSync(`/proc/${pid}/ns/pid_for_children`)));
    },
  };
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
