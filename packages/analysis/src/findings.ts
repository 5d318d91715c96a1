/** Finds faults without a simulation: fencing that does not match the wiring, and missing constraints. */
import { listOf, type NodeName } from '@holdfast/base';
import { clusterOption, untiedVolumeUsers } from '@holdfast/cib';
import {
  type DeviceLevel,
  type FenceDevice,
  fencePlanFor,
  switchingDevicesOf,
  deviceKindOf,
  outletsOf,
} from '@holdfast/fencing';
import { addSecondMethod, correctHostMap, type Fix, switchAllSupplies } from './advice/fixes.ts';
import type { Design } from './design/design.ts';
import { findPart, ownerOf, type Part, supplyName } from './layout/model.ts';

/** The codes of the findings about cables and switches, which `crm cluster health` reports too. */
export const CABLING_KINDS = ['replication-shares-cable', 'single-link', 'single-switch'] as const;

type CablingKind = (typeof CABLING_KINDS)[number];

export type Finding = {
  readonly kind:
    | 'crossed-plug'
    | 'unused-plug'
    | 'unswitched-supply'
    | 'bmc-only'
    | 'untied-volume'
    | CablingKind;
  /** True if the cluster can consider a running node to be off. */
  readonly isUnsafe: boolean;
  /** Empty if the finding concerns no particular node. */
  readonly node: string;
  readonly text: string;
  readonly fix: Fix;
};

export function wiringFindings(design: Design): readonly Finding[] {
  if (!clusterOption(design.configuration, 'stonith-enabled')) return [];
  const all = design.nodes.flatMap((node) => {
    const levels = fencePlanFor(design.fencing, { target: node, action: 'off' });
    return [
      ...levels.flatMap((level) => levelFindings(design, node, level)),
      ...bmcFindings(design, node, levels),
    ];
  });
  return all.filter(({ text }, index) => all.findIndex((each) => each.text === text) === index);
}

/** A simulated filesystem starts anywhere, so no row would show this fault. */
export function volumeFindings({ configuration }: Design): readonly Finding[] {
  return untiedVolumeUsers(configuration).map(({ text, commands }) => ({
    kind: 'untied-volume',
    isUnsafe: false,
    node: '',
    text: `${text}.`,
    fix: { text: 'Start it only where and after the volume has been promoted.', commands },
  }));
}

function levelFindings(design: Design, node: NodeName, level: DeviceLevel): readonly Finding[] {
  const wrong = level.flatMap((device) => plugFindings(design, node, device));
  if (wrong.length > 0) return wrong;
  const switching = switchingDevicesOf(level);
  if (!switching.every((device) => ownerOf(design.layout, device)?.kind === 'pdu')) return [];
  const switched = switching.flatMap((device) => switchedOutlets(design, node, device));
  const live = (findPart(design.layout, node)?.power ?? [])
    .map(supplyName)
    .filter((name) => hasBattery(design, name) || !isCutBy(design, name, switched));
  if (live.length === 0) return [];
  const text = `${listOf(switching.map(({ id }) => id))} would report ${node} as off while it still has power from ${listOf(live)}.`;
  return [
    { kind: 'unswitched-supply', isUnsafe: true, node, text, fix: switchAllSupplies(design, node) },
  ];
}

function switchedOutlets(
  { layout }: Design,
  node: NodeName,
  device: FenceDevice,
): readonly string[] {
  return outletsOf(device, node).map(
    (outlet) => `${ownerOf(layout, device)?.name ?? ''}:${outlet}`,
  );
}

/** Returns true if the element has no power once the given outlets are off. */
export function isCutBy(design: Design, element: string, outlets: readonly string[]): boolean {
  const upstream = new Set([element]);
  for (const each of upstream) {
    if (outlets.includes(each)) continue;
    const sources = design.wiring.elements.find(({ name }) => name === each)?.poweredBy ?? [];
    if (sources.length === 0) return false;
    for (const source of sources) upstream.add(source);
  }
  return true;
}

/** A UPS between a switched outlet and the node keeps the node running while the outlet is off. */
function hasBattery(design: Design, supply: string): boolean {
  const upstream = new Set([supply]);
  for (const name of upstream) {
    const part = findPart(design.layout, name);
    if (part?.kind === 'ups') return true;
    if (part?.kind === 'feed') for (const each of part.power) upstream.add(supplyName(each));
  }
  return false;
}

/** Returns the nodes and other parts of which at least one supply depends on the outlet. */
function partsOnOutlet(design: Design, outlet: string): readonly Part[] {
  return design.layout.parts.filter(
    ({ kind, power }) =>
      kind !== 'feed' &&
      kind !== 'ups' &&
      power.some((supply) => isCutBy(design, supplyName(supply), [outlet])),
  );
}

function plugFindings(design: Design, node: NodeName, device: FenceDevice): readonly Finding[] {
  const owner = ownerOf(design.layout, device);
  const finding = (kind: Finding['kind'], problem: string): Finding => ({
    ...{ kind, isUnsafe: true, node, fix: correctHostMap(design, device) },
    text: `To fence ${node}, ${device.id} switches off ${problem}.`,
  });
  if (owner?.kind === 'bmc' && owner.node !== node)
    return [
      finding('crossed-plug', `${owner.node ?? ''}, because ${owner.name} is that node's BMC`),
    ];
  if (owner?.kind !== 'pdu') return [];
  return switchedOutlets(design, node, device).flatMap((outlet) => {
    const parts = partsOnOutlet(design, outlet).map(({ name }) => name);
    const others = parts.filter((name) => name !== node);
    if (others.length > 0)
      return [finding('crossed-plug', `${outlet}, which supplies ${listOf(others)}`)];
    return parts.length === 0 ? [finding('unused-plug', `${outlet}, which supplies nothing`)] : [];
  });
}

function bmcFindings(
  design: Design,
  node: NodeName,
  levels: readonly DeviceLevel[],
): readonly Finding[] {
  const needsBmc = (level: DeviceLevel): boolean =>
    level.some((device) => ownerOf(design.layout, device)?.node === node);
  const working = levels.filter(
    (level) => !level.some((device) => ['passive', 'login'].includes(deviceKindOf(device))),
  );
  if (working.length === 0 || !working.every(needsBmc)) return [];
  const text = `Only its BMC can fence ${node}. The BMC shares the node's power, so it cannot confirm a power failure.`;
  return [{ kind: 'bmc-only', isUnsafe: false, node, text, fix: addSecondMethod(design) }];
}
