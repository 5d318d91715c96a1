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
import { askLabControl, OUTLET_PROCESS_MARK } from '@holdfast/lab';
import { corosyncConf, HOST_NUMBERS, type DemoNetwork, RING_PORT } from './corosync-conf.ts';
import { labScenario } from './devices.ts';
import { findFreeNetwork } from './network.ts';
import {
  type DemoDirectory,
  LAB_MAIN,
  NODE_NAMES,
  PROJECT_DIRECTORY,
  RELAY_MAIN,
  SEED_CONF,
} from './paths.ts';
import { endRun, identifyProcess, type RunRecord, writeRunRecord } from './record.ts';
import type { RelayConfig } from './relay.ts';
import { waitForCondition } from './until.ts';

export const SERVICE_PORT = 8080;
const READY_LIMIT_MS = 15_000;

/** An expected error that prevents the demonstration from running. Only its message is shown, without a stack trace. */
export class DemoRefusal extends Error {}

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
  outlivesUs: boolean,
): Promise<DemoCluster> {
  process.chdir(PROJECT_DIRECTORY);
  wipe(folder);
  const net = await findFreeNetwork();
  const mark = randomBytes(8).toString('hex');
  const demo = identifyProcess(process.pid);
  if (demo === null)
    throw new Error('/proc does not show this process: the demonstration needs Linux');
  writeNodes(folder, net);
  writeFileSync(folder.scenario, JSON.stringify(labScenario(folder, net, mark)));
  let record: RunRecord = { mark, demo, lab: null, relay: null };
  writeRunRecord(folder.record, record);
  const close = (): Promise<number> => endRun(folder.record, record);
  try {
    const start = starter(folder, mark, outlivesUs);
    const mode = outlivesUs ? [] : ['--ends-with-parent'];
    const relay = start('relay', [
      RELAY_MAIN,
      folder.relayControl,
      JSON.stringify(relayConfig(net)),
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

function writeNodes(directory: DemoDirectory, net: DemoNetwork): void {
  const seed = readFileSync(SEED_CONF, 'utf8');
  for (const name of NODE_NAMES) {
    const path = join(directory.root(name), 'etc/corosync/corosync.conf');
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, corosyncConf(seed, net));
  }
}

function relayConfig({ prefix }: DemoNetwork): RelayConfig {
  return {
    port: RING_PORT,
    nodes: [`${prefix}.${HOST_NUMBERS.haone}`, `${prefix}.${HOST_NUMBERS.hatwo}`],
    aliases: [`${prefix}.${HOST_NUMBERS.haoneByRelay}`, `${prefix}.${HOST_NUMBERS.hatwoByRelay}`],
  };
}

function starter(directory: DemoDirectory, mark: string, outlivesUs: boolean) {
  return (name: string, args: readonly string[]): ChildProcess => {
    const output = openSync(join(directory.path, `${name}.out`), 'a');
    const child = spawn(process.execPath, args, {
      detached: outlivesUs,
      // An unused pipe on stdin lets the child detect that this process has exited, for whatever reason.
      stdio: [outlivesUs ? 'ignore' : 'pipe', output, output],
      env: { ...process.env, [OUTLET_PROCESS_MARK]: `${mark}/${name}` },
    });
    closeSync(output);
    if (outlivesUs) child.unref();
    return child;
  };
}

async function ready(what: string, child: ChildProcess, control: string): Promise<void> {
  await waitForCondition(`${what} is ready`, READY_LIMIT_MS, async () => {
    if (child.exitCode !== null) throw new Error(`${what} exited with code ${child.exitCode}`);
    const answer = await askLabControl(control, { do: 'status' }).catch(() => undefined);
    return answer !== undefined;
  });
}
