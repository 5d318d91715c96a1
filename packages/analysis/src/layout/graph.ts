/** Converts a layout to the graph that the simulation uses. */
import { type NodeName, ok, type Result } from '@holdfast/base';
import {
  type FenceDevice,
  type FencingConfig,
  normalizeOutlet,
  deviceKindOf,
  plugsOf,
  targetsOf,
} from '@holdfast/fencing';
import type { ElementKind, Plug, Wiring, WiringElement } from '@holdfast/world';
import {
  findPart,
  type Layout,
  ownerOf,
  type Part,
  type PartKind,
  supplyName,
  type WiringError,
} from './model.ts';
import { cablesOf, directCablesOf, routesOf } from './routes.ts';

const ELEMENT_KINDS: Readonly<Record<PartKind, ElementKind>> = {
  feed: 'feed',
  ups: 'feed',
  pdu: 'pdu',
  switch: 'switch',
  cable: 'cable',
  node: 'node',
  bmc: 'bmc',
  controller: 'bmc',
  arbitrator: 'arbitrator',
  disk: 'disk',
};

/** A PDU that supplies nothing. It receives the commands of devices that always succeed without switching anything. */
const CONDITION_PDU = '(condition)';

export function wiringOf(
  layout: Layout,
  fencing: FencingConfig,
  nodes: readonly NodeName[],
): Result<Wiring, WiringError> {
  const routes = routesOf(layout);
  if (!routes.ok) return routes;
  const plugs = fencing.devices.flatMap((device) =>
    plugsOfDevice(layout, device, targetsOf(fencing, device, nodes)),
  );
  const cables = [
    ...cablesOf(layout),
    ...layout.links.flatMap((link) => directCablesOf(layout, link)),
  ];
  const all: readonly WiringElement[] = [
    ...layout.parts.map((part) => ({
      name: part.name,
      kind: ELEMENT_KINDS[part.kind],
      poweredBy: suppliesOf(layout, part),
    })),
    ...cables.map(({ name }) => ({ name, kind: 'cable' as const, poweredBy: [] })),
    ...layout.parts.flatMap(({ power }) =>
      power
        .filter(({ outlet }) => outlet !== undefined)
        .map((supply) => outletElement(supplyName(supply), supply.source)),
    ),
    // A PDU switches an outlet and reports its state even if nothing is plugged into it.
    ...plugs.flatMap(({ controller, switches }) => [
      { name: controller, kind: 'pdu' as const, poweredBy: [] },
      outletElement(switches, controller),
    ]),
  ];
  const elements = all.filter(
    ({ name }, index) => all.findIndex((each) => each.name === name) === index,
  );
  return ok({ elements, routes: routes.value, plugs });
}

function outletElement(name: string, pdu: string): WiringElement {
  return { name, kind: 'outlet', poweredBy: [pdu] };
}

function suppliesOf(layout: Layout, { kind, node, power }: Part): readonly string[] {
  if (node === undefined) return power.map(supplyName);
  // A BMC runs on standby power, which is present while its node is switched off.
  return kind === 'bmc' ? (findPart(layout, node)?.power.map(supplyName) ?? []) : [node];
}

function plugsOfDevice(
  layout: Layout,
  device: FenceDevice,
  targets: readonly NodeName[],
): readonly Plug[] {
  const owner = ownerOf(layout, device);
  if (owner === undefined)
    return deviceKindOf(device) === 'condition'
      ? [
          {
            device: device.id,
            plug: undefined,
            controller: CONDITION_PDU,
            switches: `${CONDITION_PDU}:1`,
          },
        ]
      : [];
  const common = { device: device.id, controller: owner.name };
  if (owner.node !== undefined) return [{ ...common, plug: undefined, switches: owner.node }];
  return targets.flatMap((target) =>
    plugsOf(device, target).map((plug) => ({
      ...common,
      plug,
      switches: owner.kind === 'pdu' ? `${owner.name}:${normalizeOutlet(plug)}` : target,
    })),
  );
}
