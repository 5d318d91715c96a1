/** Sets up and tears down the demonstration's environment: directory, network, relay and power devices. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { installDrbdPair } from '@holdfast/drbd-lab';
import { askLabControl, OUTLET_PROCESS_MARK } from '@holdfast/lab';
import { findLoopbackNetwork } from '@holdfast/playground';
import {
  corosyncConf,
  HOST_NUMBERS,
  type DemoNetwork,
  RING_PORT,
  SERVICE_PORT,
} from './corosync-conf.ts';
import { labScenario } from './devices.ts';
import { installLabHost } from './host/install.ts';
import {
  absolutePath,
  BUNDLE_MAIN,
  type DemoDirectory,
  type DemoNodeName,
  LAB_MAIN,
  PROJECT_DIRECTORY,
  RELAY_MAIN,
  SEED_CONF,
} from './paths.ts';
import { endRun, identifyProcess, type RunRecord, writeRunRecord } from './record.ts';
import type { RelayProcessConfig } from './address-relay.ts';
import { waitForCondition } from './waits.ts';

const KEY_BYTES = 256;

/** An expected error that prevents the demonstration from running. Only its message is shown, without a stack trace. */
export class DemoRefusal extends Error {}

export type ClusterOptions = {
  /** Whether the cluster may continue to run after this process has exited. */
  readonly isDetached: boolean;
  readonly volumeBytes: number;
  readonly tokenMs?: number;
  readonly drbdBug?: 'acknowledge-early' | 'promote-outdated';
};

export type DemoCluster = {
  readonly folder: DemoDirectory;
  readonly net: DemoNetwork;
  readonly mark: string;
  /** Terminates every process. Returns the number of leftover processes found afterward, which should be zero. */
  close(): Promise<number>;
  /** Detaches from the cluster and leaves it running. */
  leave(): void;
};

/**
 * Wipes the directory, writes the configurations, and starts the relay and the lab. The nodes are not powered on yet.
 */
export async function startCluster(
  folder: DemoDirectory,
  options: ClusterOptions,
): Promise<DemoCluster> {
  const { isDetached } = options;
  process.chdir(PROJECT_DIRECTORY);
  wipe(folder);
  const net = await findLoopbackNetwork(Object.values(HOST_NUMBERS), () => RING_PORT);
  const mark = randomBytes(8).toString('hex');
  const demo = identifyProcess(process.pid);
  if (demo === null)
    throw new Error('/proc does not show this process: the demonstration needs Linux');
  writeNodes(folder, net, options);
  writeFileSync(folder.scenario, JSON.stringify(labScenario(folder, net, mark)));
  let record: RunRecord = { mark, demo, lab: null, relay: null };
  writeRunRecord(folder.record, record);
  const close = (): Promise<number> => endRun(folder.record, record);
  try {
    const start = starter(folder, mark, isDetached);
    const mode = isDetached ? [] : ['--ends-with-parent'];
    const relay = start('relay', [
      RELAY_MAIN,
      folder.relayControl,
      JSON.stringify(relayConfig(folder, net)),
      ...mode,
    ]);
    const lab = start('lab', [LAB_MAIN, folder.scenario, ...mode]);
    record = {
      ...record,
      lab: identifyProcess(lab.pid),
      relay: identifyProcess(relay.pid),
    };
    writeRunRecord(folder.record, record);
    await Promise.all([
      ready('the relay', relay, folder.relayControl),
      ready('the lab', lab, folder.labControl),
      // A daemon starts several times faster from a bundle than from the files of a checkout.
      bundled(start('bundle', [BUNDLE_MAIN, '--quick', '--to', folder.bundle]), folder),
    ]);
  } catch (cause) {
    await close();
    throw cause;
  }
  const leave = (): void => {
    // Do not record an owner, so that the next run can clean up this cluster.
    record = { ...record, demo: { pid: 0, startedAtTicks: 0 } };
    writeRunRecord(folder.record, record);
  };
  return { folder, net, mark, close, leave };
}

/**
 * Empties the directory, but only if it belongs to the demonstration: the user may have named another one by mistake.
 */
function wipe(directory: DemoDirectory): void {
  if (
    existsSync(directory.path) &&
    readdirSync(directory.path).length > 0 &&
    !existsSync(directory.badge)
  ) {
    throw new DemoRefusal(`${directory.path} contains other files; specify another directory`);
  }
  rmSync(directory.path, { recursive: true, force: true });
  mkdirSync(directory.path, { recursive: true });
  writeFileSync(
    directory.badge,
    'Created by the demonstration. The next run will delete this directory.\n',
  );
}

function writeNodes(directory: DemoDirectory, net: DemoNetwork, options: ClusterOptions): void {
  const { tokenMs, volumeBytes, drbdBug } = options;
  const seed = readFileSync(SEED_CONF, 'utf8');
  const describe = (name: DemoNodeName) => ({
    name,
    root: absolutePath(directory.root(name)),
    address: `${net.prefix}.${HOST_NUMBERS[name]}`,
  });
  const nodes = [describe('haone'), describe('hatwo')] as const;
  const key = randomBytes(KEY_BYTES);
  for (const node of nodes) {
    const path = join(node.root, 'etc/corosync/corosync.conf');
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, corosyncConf(seed, net, tokenMs));
    writeFileSync(join(dirname(path), 'authkey'), key, { mode: 0o400 });
    installLabHost({
      ...node,
      serviceJournal: absolutePath(directory.journal),
      addressJournal: absolutePath(directory.addressJournal),
    });
  }
  installDrbdPair({
    nodes,
    sizeBytes: volumeBytes,
    ...(drbdBug === undefined ? {} : { injectedBug: drbdBug }),
  });
}

function relayConfig(directory: DemoDirectory, { prefix }: DemoNetwork): RelayProcessConfig {
  const address = (host: keyof typeof HOST_NUMBERS): string => `${prefix}.${HOST_NUMBERS[host]}`;
  return {
    port: RING_PORT,
    nodes: [address('haone'), address('hatwo')],
    aliases: [address('haoneByRelay'), address('hatwoByRelay')],
    floatingAddress: {
      ip: address('service'),
      port: SERVICE_PORT,
      journal: absolutePath(directory.addressJournal),
      machines: { haone: address('haone'), hatwo: address('hatwo') },
    },
  };
}

function starter(directory: DemoDirectory, mark: string, isDetached: boolean) {
  return (name: string, args: readonly string[]): ChildProcess => {
    const output = openSync(join(directory.path, `${name}.out`), 'a');
    const child = spawn(process.execPath, args, {
      detached: isDetached,
      // An unused pipe on stdin lets the child detect that this process has exited, for whatever reason.
      stdio: [isDetached ? 'ignore' : 'pipe', output, output],
      env: { ...process.env, [OUTLET_PROCESS_MARK]: `${mark}/${name}` },
    });
    closeSync(output);
    if (isDetached) child.unref();
    return child;
  };
}

async function bundled(child: ChildProcess, directory: DemoDirectory): Promise<void> {
  await waitForCondition(
    'Holdfast is installed on the nodes',
    () => (child.exitCode ?? child.signalCode) !== null,
  );
  if (child.exitCode !== 0)
    throw new DemoRefusal(`the bundle could not be built; see ${directory.path}/bundle.out`);
}

async function ready(what: string, child: ChildProcess, control: string): Promise<void> {
  await waitForCondition(`${what} is ready`, async () => {
    if (child.exitCode !== null) throw new Error(`${what} exited with code ${child.exitCode}`);
    const answer = await askLabControl(control, { do: 'status' }).catch(() => undefined);
    return answer !== undefined;
  });
}
