/** Derives the PDUs, BMCs and power cords that the wiring file leaves out from the fence devices in the CIB. */
import { fail, type NodeName, ok, type Result } from '@holdfast/base';
import {
  type FenceDevice,
  type FencingConfig,
  haveDifferentRedfishSystems,
  isOwnHypervisor,
  isWiredTo,
  deviceAddress,
  deviceKindOf,
  outletsOf,
  targetsOf,
} from '@holdfast/fencing';
import { addPart, changePart, type LayoutDraft } from './draft.ts';
import { newPart, ownerOf, type Part, partsOf, supplyName, type WiringError } from './model.ts';

/** Assigns each fence device to a PDU, BMC or controller, and adds these parts if they are missing. */
export function deriveFenceHardware(
  draft: LayoutDraft,
  fencing: FencingConfig,
  nodes: readonly NodeName[],
): Result<undefined, WiringError> {
  const wired = partsOf(draft, 'node')
    .filter(({ power }) => power.length > 0)
    .map(({ name }) => name);
  for (const device of fencing.devices) {
    if (ownerOf(draft, device) !== undefined) continue;
    const targets = targetsOf(fencing, device, nodes);
    const known =
      namedPart(draft, device) ??
      siblingPart(draft, fencing, device) ??
      obviousPart(draft, fencing, device, targets);
    if (known !== undefined) {
      changePart(draft, known.name, { devices: [...known.devices, device.id] });
      continue;
    }
    if (deviceKindOf(device) === 'pdu' && targets.some((node) => wired.includes(node))) {
      const text = `no PDU has the fence device ${device.id}; add device=${device.id} to the line of the PDU that it operates`;
      return fail({ line: undefined, text });
    }
    const supplied = nodes.filter(
      (node) => !wired.includes(node) && isWiredTo(fencing, device, node),
    );
    if (isOwnHypervisor(fencing, device, nodes)) addOwnHypervisor(draft, device, targets);
    else addHardware(draft, device, deviceKindOf(device) === 'pdu' ? supplied : targets);
  }
  for (const node of nodes) if (!wired.includes(node)) deriveSupplies(draft, fencing, node);
  return ok(undefined);
}

function namedPart(draft: LayoutDraft, { id }: FenceDevice): Part | undefined {
  return partsOf(draft, 'pdu', 'bmc', 'controller').find(({ name }) => name === id);
}

/** Returns the part of another fence device that has the same address and does not name another Redfish system. */
function siblingPart(
  draft: LayoutDraft,
  fencing: FencingConfig,
  device: FenceDevice,
): Part | undefined {
  return fencing.devices
    .filter((each) => deviceAddress(each) === deviceAddress(device))
    .filter((each) => !haveDifferentRedfishSystems(each, device))
    .flatMap((each) => ownerOf(draft, each) ?? [])[0];
}

/** Returns the part in the wiring file that the device must belong to, because there is no other candidate. */
function obviousPart(
  draft: LayoutDraft,
  fencing: FencingConfig,
  device: FenceDevice,
  targets: readonly NodeName[],
): Part | undefined {
  const kind = deviceKindOf(device);
  if (kind !== 'bmc' && kind !== 'pdu') return undefined;
  const node = kind === 'bmc' ? nodeOfBmc(device, targets) : undefined;
  const candidates = partsOf(draft, kind).filter(
    (part) => part.devices.length === 0 && part.node === node,
  );
  const addresses = fencing.devices
    .filter((each) => deviceKindOf(each) === 'pdu' && ownerOf(draft, each) === undefined)
    .map(deviceAddress);
  const [part] = candidates;
  if (
    part === undefined ||
    candidates.length > 1 ||
    (kind === 'pdu' && new Set(addresses).size > 1)
  )
    return undefined;
  draft.assumptions.push(`The fence device ${device.id} operates ${part.name}.`);
  return part;
}

/** A BMC switches one node, even if its device lists several. The device's ID may show which one. */
function nodeOfBmc({ id }: FenceDevice, targets: readonly NodeName[]): NodeName | undefined {
  const named = targets.filter((node) =>
    id.toLowerCase().includes(node.toLowerCase().replace(/\..*/, '')),
  );
  return named.sort((a, b) => b.length - a.length)[0] ?? targets[0];
}

function addOwnHypervisor(
  draft: LayoutDraft,
  { id }: FenceDevice,
  [node]: readonly NodeName[],
): void {
  if (node === undefined) return;
  const name = addPart(draft, newPart('bmc', id, { devices: [id], node }));
  draft.assumptions.push(
    `${name} is the hypervisor of ${node} alone and shares its power, so it is simulated as a BMC.`,
  );
}

function addHardware(draft: LayoutDraft, device: FenceDevice, targets: readonly NodeName[]): void {
  const { id, agent } = device;
  const add = (kind: Part['kind'], node?: string): string =>
    addPart(draft, newPart(kind, id, { devices: [id], node }));
  const kind = deviceKindOf(device);
  const node = nodeOfBmc(device, targets);
  if (node === undefined) return;
  switch (kind) {
    case 'bmc':
      draft.assumptions.push(`${add('bmc', node)} is the BMC of ${node} and shares its power.`);
      return;
    case 'pdu':
      add('pdu');
      return;
    case 'controller':
      draft.assumptions.push(
        `${add('controller')} can switch its nodes off and does not fail together with any of them.`,
      );
      return;
    case 'fabric':
      add('controller');
      draft.limitations.push(
        `${id} (${agent}) cuts a node off from its storage, but is simulated as a power switch.`,
      );
      return;
    case 'unknown':
      add('controller');
      draft.limitations.push(
        `The agent of ${id} (${agent}) is unknown, so it is simulated as an independent power switch. Describe it as a pdu, bmc or controller in a wiring file.`,
      );
      return;
    case 'login':
      draft.limitations.push(
        `${id} (${agent}) depends on the operating system of its target, and is simulated as always failing.`,
      );
      return;
    case 'passive':
      draft.assumptions.push(`${id} (${agent}) never confirms that a node is off.`);
      return;
    case 'condition':
      draft.assumptions.push(`The check of ${id} (${agent}) always succeeds.`);
      return;
    case 'sbd':
    case 'watchdog':
      return;
  }
}

/** Plugs the node into the outlets that the CIB assigns to it. */
function deriveSupplies(draft: LayoutDraft, fencing: FencingConfig, node: NodeName): void {
  const used = new Set(draft.parts.flatMap(({ power }) => power.map(supplyName)));
  const power = fencing.devices.flatMap((device) => {
    const pdu = ownerOf(draft, device);
    if (pdu?.kind !== 'pdu' || !isWiredTo(fencing, device, node)) return [];
    return outletsOf(device, node)
      .map((outlet) => ({ source: pdu.name, outlet }))
      .filter((supply) => !used.has(supplyName(supply)) && used.add(supplyName(supply)));
  });
  if (power.length === 0) return;
  changePart(draft, node, { power });
  draft.assumptions.push(
    `${node} is plugged into ${power.map(supplyName).join(' and ')}, as the CIB states, and into nothing else.`,
  );
}
