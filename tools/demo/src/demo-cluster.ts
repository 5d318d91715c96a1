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
import {
  demoCorosyncConf,
  DEMO_HOST_NUMBERS,
  type DemoNetwork,
  DEMO_RING_PORT,
} from './corosync-conf.ts';
import { demoLabScenario } from './devices.ts';
import { findFreeNetwork } from './network.ts';
import {
  type DemoFolder,
  DEMO_LAB_MAIN,
  DEMO_NODE_NAMES,
  PROJECT_FOLDER,
  DEMO_RELAY_MAIN,
  DEMO_SEED_CONF,
} from './paths.ts';
import {
  endDemoRun,
  identifyDemoProcess,
  type DemoRunRecord,
  writeDemoRunRecord,
} from './record.ts';
import type { DemoRelayConfig } from './relay.ts';
import { waitForDemoCondition } from './until.ts';

export const DEMO_SERVICE_PORT = 8080;
const READY_LIMIT_MS = 15_000;

/** An expected refusal to run. Only its message is shown, without a stack trace. */
export class DemoRefusal extends Error {}

export type DemoCluster = {
  readonly folder: DemoFolder;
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
export async function startDemoCluster(
  folder: DemoFolder,
  outlivesUs: boolean,
): Promise<DemoCluster> {
  process.chdir(PROJECT_FOLDER);
  wipe(folder);
  const net = await findFreeNetwork();
  const mark = randomBytes(8).toString('hex');
  const demo = identifyDemoProcess(process.pid);
  if (demo === null)
    throw new Error('/proc does not show this process: the demonstration needs Linux');
  writeNodes(folder, net);
  writeFileSync(folder.scenario, JSON.stringify(demoLabScenario(folder, net, mark)));
  let record: DemoRunRecord = { mark, demo, lab: null, relay: null };
  writeDemoRunRecord(folder.record, record);
  const close = (): Promise<number> => endDemoRun(folder.record, record);
  try {
    const start = starter(folder, mark, outlivesUs);
    const mode = outlivesUs ? [] : ['--ends-with-parent'];
    const relay = start('relay', [
      DEMO_RELAY_MAIN,
      folder.relayControl,
      JSON.stringify(relayConfig(net)),
      ...mode,
    ]);
    const lab = start('lab', [DEMO_LAB_MAIN, folder.scenario, ...mode]);
    record = {
      ...record,
      lab: identifyDemoProcess(lab.pid),
      relay: identifyDemoProcess(relay.pid),
    };
    writeDemoRunRecord(folder.record, record);
    await Promise.all([
      ready('the relay', relay, folder.relayControl),
      ready('the lab', lab, folder.labControl),
    ]);
  } catch (cause) {
    await close();
    throw cause;
  }
  const leave = (): void => {
    // Record no owner, so that the next run may clean up this cluster.
    record = { ...record, demo: { pid: 0, startedAtTicks: 0 } };
    writeDemoRunRecord(folder.record, record);
  };
  return { folder, net, mark, close, leave };
}

/**
 * Empties the directory, but only if it belongs to the demonstration: the user may have named another one by mistake.
 */
function wipe(folder: DemoFolder): void {
  if (existsSync(folder.path) && readdirSync(folder.path).length > 0 && !existsSync(folder.badge)) {
    throw new DemoRefusal(`${folder.path} contains other files; specify another directory`);
  }
  rmSync(folder.path, { recursive: true, force: true });
  mkdirSync(folder.path, { recursive: true });
  writeFileSync(
    folder.badge,
    'Created by the demonstration. The next run deletes this directory.\n',
  );
}

function writeNodes(folder: DemoFolder, net: DemoNetwork): void {
  const seed = readFileSync(DEMO_SEED_CONF, 'utf8');
  for (const name of DEMO_NODE_NAMES) {
    const path = join(folder.root(name), 'etc/corosync/corosync.conf');
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, demoCorosyncConf(seed, net));
  }
}

function relayConfig({ prefix }: DemoNetwork): DemoRelayConfig {
  return {
    port: DEMO_RING_PORT,
    nodes: [`${prefix}.${DEMO_HOST_NUMBERS.haone}`, `${prefix}.${DEMO_HOST_NUMBERS.hatwo}`],
    aliases: [
      `${prefix}.${DEMO_HOST_NUMBERS.haoneByRelay}`,
      `${prefix}.${DEMO_HOST_NUMBERS.hatwoByRelay}`,
    ],
  };
}

function starter(folder: DemoFolder, mark: string, outlivesUs: boolean) {
  return (name: string, args: readonly string[]): ChildProcess => {
    const output = openSync(join(folder.path, `${name}.out`), 'a');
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
  await waitForDemoCondition(`${what} is ready`, READY_LIMIT_MS, async () => {
    if (child.exitCode !== null) throw new Error(`${what} exited with code ${child.exitCode}`);
    const answer = await askLabControl(control, { do: 'status' }).catch(() => undefined);
    return answer !== undefined;
  });
}
