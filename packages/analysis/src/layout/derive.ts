/** Completes a layout with everything that the wiring file leaves out, and records each assumption. */
import { listOf, ok, type Result, sameNodeName } from '@holdfast/base';
import { confArbitratorDevice, type CorosyncConf } from '@holdfast/corosync-conf';
import { type FencingConfig, isSbdFenceDevice, sbdDevicePaths } from '@holdfast/fencing';
import { WATCHDOG_FACTOR } from '@holdfast/watchdog';
import { ARBITRATOR } from '@holdfast/world';
import { seconds } from '../text.ts';
import { deriveFenceHardware } from './derive-fencing.ts';
import { deriveNetwork } from './derive-network.ts';
import { deriveTraffic, type Traffic } from './derive-traffic.ts';
import { addPart, changePart, type LayoutDraft } from './draft.ts';
import { findPart, type Layout, newPart, partsOf, type Times, type WiringError } from './model.ts';

/** The watchdog and shared disks of each node, and the sentence that states where this information comes from. */
export type SelfFencing = {
  readonly watchdogMs: number;
  readonly disks: readonly string[];
  readonly source: string;
};

export type CompleteLayout = LayoutDraft & {
  readonly times: Times;
  /** The path of each part of the kind `disk`, in the same order. */
  readonly diskPaths: readonly string[];
};

type Cluster = {
  readonly conf: CorosyncConf;
  readonly fencing: FencingConfig;
  readonly selfFencing: SelfFencing;
  readonly traffic: Traffic;
};

const DEFAULT_TIMES = { boot: 60_000, start: 1000, stop: 1000 };

export function completeLayout(
  written: Layout,
  { conf, fencing, selfFencing, traffic }: Cluster,
): Result<CompleteLayout, WiringError> {
  const draft: LayoutDraft = {
    parts: [...written.parts],
    links: [...written.links],
    times: written.times,
    assumptions: [],
    limitations: [],
  };
  const nodes = conf.nodes.map(({ name }) => name);
  for (const name of nodes)
    if (findPart(draft, name) === undefined) addPart(draft, newPart('node', name));
  deriveArbitrator(draft, conf);
  const derived = deriveFenceHardware(draft, fencing, nodes);
  if (!derived.ok) return derived;
  deriveSelfFencing(draft, selfFencing);
  notePower(draft);
  deriveNetwork(draft, conf, fencing, traffic.cabling);
  deriveTraffic(draft, conf, traffic);
  const slowestMs = Math.max(...partsOf(draft, 'node').map(({ watchdogMs }) => watchdogMs ?? 0));
  const times = { ...DEFAULT_TIMES, msgwait: WATCHDOG_FACTOR * slowestMs, ...written.times };
  if (selfFencing.disks.length > 0)
    draft.assumptions.push(`The msgwait of the shared disks is ${seconds(times.msgwait)}.`);
  noteUnwatchedDisks(draft, fencing, selfFencing);
  draft.assumptions.push(
    `A node boots in ${seconds(times.boot)} and then starts Holdfast. A resource starts in ${seconds(times.start)} and stops in ${seconds(times.stop)}. A crashed daemon is restarted in 1 s. A fence device acts within 1 s, or else uses up its timeout.`,
  );
  return ok({ ...draft, times, diskPaths: selfFencing.disks });
}

function deriveArbitrator(draft: LayoutDraft, { quorum, nodes }: CorosyncConf): void {
  const device = confArbitratorDevice(quorum);
  if (device === undefined) return;
  if (device.heuristics !== undefined)
    draft.limitations.push('The heuristics of the quorum device are simulated as always passing.');
  if (findPart(draft, ARBITRATOR) !== undefined) return;
  const host = device.net?.host ?? '';
  const node = nodes.find(({ name, addresses }) =>
    [name, ...addresses].some((each) => sameNodeName(each, host)),
  )?.name;
  addPart(draft, newPart('arbitrator', ARBITRATOR, { node }));
  if (node !== undefined)
    draft.assumptions.push(`The arbitrator runs on ${node}, because it has that node's address.`);
}

function deriveSelfFencing(draft: LayoutDraft, { watchdogMs, disks, source }: SelfFencing): void {
  const unknown = partsOf(draft, 'node')
    .filter((node) => node.watchdogMs === undefined)
    .map(({ name }) => name);
  for (const name of unknown) changePart(draft, name, { watchdogMs });
  const watchdog = watchdogMs === 0 ? 'no watchdog' : `a watchdog of ${seconds(watchdogMs)}`;
  if (unknown.length > 0)
    draft.assumptions.push(
      `${listOf(unknown)} ${unknown.length === 1 ? 'has' : 'have'} ${watchdog} (${source}).`,
    );
  for (let index = partsOf(draft, 'disk').length; index < disks.length; index += 1) {
    const name = addPart(draft, newPart('disk', `disk${index + 1}`));
    draft.assumptions.push(`${name} is the shared disk ${disks[index] ?? ''}.`);
  }
}

/** Two different paths may lead to the same disk, which only the disk's header would show. */
function noteUnwatchedDisks(
  draft: LayoutDraft,
  { devices }: FencingConfig,
  { disks }: SelfFencing,
): void {
  for (const { id, parameters } of devices.filter(isSbdFenceDevice)) {
    const unknown = sbdDevicePaths(parameters).filter((path) => !disks.includes(path));
    if (unknown.length > 0)
      draft.limitations.push(
        `${id} uses ${listOf(unknown)}, which SBD_DEVICE does not list. The simulated device cannot write to such a disk.`,
      );
  }
}

function notePower(draft: LayoutDraft): void {
  const own = partsOf(draft, 'pdu', 'switch', 'node', 'arbitrator', 'disk')
    .filter(({ power, node }) => power.length === 0 && node === undefined)
    .map(({ name }) => name);
  if (own.length > 0)
    draft.assumptions.push(
      `${listOf(own)} ${own.length === 1 ? 'has' : 'each have'} an independent power source.`,
    );
  if (partsOf(draft, 'ups').some(({ power }) => power.length > 0))
    draft.assumptions.push('A power failure lasts longer than the battery of any UPS.');
}
