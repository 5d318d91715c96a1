/** Derives the links and switches that the wiring file leaves out from the addresses in the configuration. */
import { type Cabling, listOf } from '@holdfast/base';
import { confArbitratorDevice, type CorosyncConf } from '@holdfast/corosync-conf';
import { type FencingConfig, deviceHost } from '@holdfast/fencing';
import { addPart, changePart, type LayoutDraft } from './draft.ts';
import { newPart, type Part, partsOf } from './model.ts';

export function deriveNetwork(
  draft: LayoutDraft,
  conf: CorosyncConf,
  fencing: FencingConfig,
  cabling: Cabling | undefined,
): void {
  const hasSwitches = partsOf(draft, 'switch').length > 0;
  for (const { link } of conf.totem.links) {
    if (draft.links.some(({ number }) => number === link)) continue;
    const subnet = subnetOfLink(conf, link);
    const neighbors = draft.parts.filter(
      (part) =>
        !hasSwitches &&
        subnet !== undefined &&
        part.network.length === 0 &&
        subnetOf(addressOf(part, conf, fencing)) === subnet,
    );
    const via = neighbors.length > 0 ? [addSwitch(draft, link, neighbors)] : [];
    const isBonded = cabling?.links.find(({ number }) => number === link)?.attachment.isBonded;
    const bond = isBonded === true ? via.map((first) => addBondSwitch(draft, link, first)) : [];
    draft.links.push({ number: link, line: undefined, via: [...via, ...bond], carries: [] });
    if (neighbors.length === 0 && conf.nodes.length > 1)
      draft.assumptions.push(`Link ${link} shares no switch or cable with anything else.`);
  }
  for (const link of draft.links) attachNodes(draft, link.via);
  const unattached = partsOf(draft, 'pdu', 'bmc', 'controller', 'arbitrator', 'disk').filter(
    ({ kind, node, network }) =>
      network.length === 0 && (kind !== 'arbitrator' || node === undefined),
  );
  if (unattached.length > 0)
    draft.assumptions.push(
      `The network path to ${listOf(unattached.map(({ name }) => name))} never fails.`,
    );
}

function addSwitch(draft: LayoutDraft, link: number, neighbors: readonly Part[]): string {
  const name = addPart(draft, newPart('switch', `switch${link}`));
  for (const part of neighbors) changePart(draft, part.name, { network: [name] });
  draft.assumptions.push(
    `One switch, ${name}, carries link ${link} and the traffic to ${listOf(neighbors.map((part) => part.name))}, because their addresses are in the same /24 network.`,
  );
  return name;
}

function addBondSwitch(draft: LayoutDraft, link: number, first: string): string {
  const second = addPart(draft, newPart('switch', `${first}b`, { network: [first] }));
  for (const name of [first, second]) attachNodes(draft, [name]);
  draft.assumptions.push(
    `Link ${link} is a bond, whose other port is on a second switch, ${second}.`,
  );
  return second;
}

/** If a link uses a single switch, every node must be connected to that switch. */
function attachNodes(draft: LayoutDraft, via: readonly string[]): void {
  const [only] = via;
  if (
    only === undefined ||
    via.length > 1 ||
    !partsOf(draft, 'switch').some(({ name }) => name === only)
  )
    return;
  for (const { name, network } of partsOf(draft, 'node'))
    if (!network.includes(only)) changePart(draft, name, { network: [...network, only] });
}

function addressOf(part: Part, conf: CorosyncConf, fencing: FencingConfig): string | undefined {
  if (part.kind === 'arbitrator')
    return part.node === undefined ? confArbitratorDevice(conf.quorum)?.net?.host : undefined;
  const device = fencing.devices.find(({ id }) => part.devices.includes(id));
  return device && deviceHost(device);
}

function subnetOfLink({ nodes }: CorosyncConf, link: number): string | undefined {
  const subnets = new Set(nodes.map(({ addresses }) => subnetOf(addresses[link])));
  return subnets.size === 1 ? [...subnets][0] : undefined;
}

/** Returns the first three bytes of an IPv4 address, or undefined for a loopback address or any other text. */
function subnetOf(address: string | undefined): string | undefined {
  return /^(?!127\.)(\d+\.\d+\.\d+)\.\d+$/.exec(address ?? '')?.[1];
}
