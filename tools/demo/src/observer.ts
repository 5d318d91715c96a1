/** Samples the state of the lab for the live picture and the timeline page. It never queries a daemon. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { DrbdNodeStatus } from '@holdfast/drbd-lab';
import { askLabControl, type LabStatus, readLabProcess } from '@holdfast/lab';
import type { DemoContext, LinkName } from './demo-context.ts';
import { readKernelState } from './host/lab-host.ts';
import { absolutePath, type DemoNodeName } from './paths.ts';
import { isProcessStopped } from './record.ts';
import { countSales, readVolumeStatus } from './volume-view.ts';

const INTERVAL_MS = 200;

export type NodeSnapshot = {
  /** `crashed` means that the daemon has exited but the machine is still running. */
  readonly state: 'off' | 'on' | 'frozen' | 'crashed';
  readonly volume: Pick<DrbdNodeStatus, 'role' | 'disk' | 'connection' | 'isSuspended'> | undefined;
  readonly isMounted: boolean;
  readonly hasAddress: boolean;
  readonly hasTill: boolean;
  /** The number of sales on the node's disk. */
  readonly sales: number;
};

export type Snapshot = {
  /** The time since the start of the run. */
  readonly atMs: number;
  readonly nodes: Readonly<Record<DemoNodeName, NodeSnapshot>>;
  readonly cutLinks: readonly LinkName[];
  readonly receipts: number;
  /** Whether the customer's last attempt got a receipt. */
  readonly isServed: boolean;
};

/** Calls `onSnapshot` five times a second. Returns a function that stops the sampling. */
export function observeLab(
  stage: DemoContext,
  onSnapshot: (snapshot: Snapshot) => void,
): () => Promise<void> {
  const controller = new AbortController();
  const readMachines = followMachines(stage);
  const sample = async (): Promise<void> => {
    while (!controller.signal.aborted) {
      // If the lab does not respond, the current step fails and reports the reason.
      const machines = await readMachines().catch(() => undefined);
      if (machines !== undefined) onSnapshot(takeSnapshot(stage, machines));
      await sleep(INTERVAL_MS);
    }
  };
  const sampling = sample();
  return () => {
    controller.abort();
    return sampling;
  };
}

/** The lab scans /proc for its status, so the status is requested only after a machine's power has changed. */
function followMachines({ pdu, world }: DemoContext): () => Promise<LabStatus['machines']> {
  let machines: LabStatus['machines'] = [];
  let cursor = 0;
  return async () => {
    const events = await pdu.events(cursor);
    if (events.some(({ kind }) => kind === 'machine'))
      ({ machines } = (await askLabControl(world.folder.labControl, {
        do: 'status',
      })) as LabStatus);
    cursor = events.at(-1)?.seq ?? cursor;
    return machines;
  };
}

function takeSnapshot(stage: DemoContext, machines: LabStatus['machines']): Snapshot {
  const node = (name: DemoNodeName): NodeSnapshot =>
    readNode(stage, name, machines.find((each) => each.name === name)?.pid ?? undefined);
  return {
    atMs: stage.timeline.elapsedMs(),
    nodes: { haone: node('haone'), hatwo: node('hatwo') },
    cutLinks: [...stage.cutLinks],
    receipts: stage.customer.receipts.length,
    isServed: stage.customer.attempts.at(-1)?.isServed === true,
  };
}

/** `daemon` is the PID with which the machine booted, or undefined if the machine has no power. */
function readNode(
  stage: DemoContext,
  name: DemoNodeName,
  daemon: number | undefined,
): NodeSnapshot {
  const { folder } = stage.world;
  const sales = countSales(folder, name);
  if (daemon === undefined)
    return {
      state: 'off',
      volume: undefined,
      isMounted: false,
      hasAddress: false,
      hasTill: false,
      sales,
    };
  const root = absolutePath(folder.root(name));
  const till = stage.journal().findLast(({ node }) => node === name);
  const running = isProcessStopped(daemon) ? 'frozen' : 'on';
  return {
    state: readLabProcess(daemon) === undefined ? 'crashed' : running,
    volume: readVolumeStatus(folder, name),
    isMounted: readKernelState(root, 'mount') !== undefined,
    hasAddress: readKernelState(root, 'address') !== undefined,
    hasTill: till !== undefined && readLabProcess(till.pid) !== undefined,
    sales,
  };
}
