/** Checks the names in a wiring file against each other, corosync.conf and the CIB. */
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import {
  findPart,
  type Layout,
  type Link,
  type Part,
  type PartKind,
  partsOf,
  supplyName,
  type WiringError,
} from './model.ts';
import { quote, suggest } from './parse.ts';

const SUPPLY_LAYERS_MAX = 16;

/** The objects of the cluster to which a wiring file may refer. */
export type ClusterNames = {
  readonly nodes: readonly string[];
  readonly links: readonly number[];
  readonly devices: readonly string[];
  /** The resources that a link can carry. */
  readonly carried: readonly string[];
  readonly hasArbitrator: boolean;
  readonly disks: number;
};

/** Returns the layout with every node name spelled as in corosync.conf, or the errors in the order of their lines. */
export function checkLayout(
  written: Layout,
  names: ClusterNames,
): Result<Layout, readonly WiringError[]> {
  const spell = (name: string): string =>
    names.nodes.find((each) => sameNodeName(each, name)) ?? name;
  const parts = written.parts.map((part) => ({
    ...part,
    name: part.kind === 'node' ? spell(part.name) : part.name,
    node: part.node === undefined ? undefined : spell(part.node),
    network: part.kind === 'bmc' ? part.network.map(spell) : part.network,
  }));
  const layout = { ...written, parts };
  const errors = [
    ...parts.map((part) => ({ line: part.line, text: partError(layout, part, names) })),
    ...layout.links.map((link) => ({ line: link.line, text: linkError(layout, link, names) })),
  ].flatMap(({ line, text }) => (text === undefined ? [] : [{ line, text }]));
  return errors.length === 0
    ? ok(layout)
    : fail(errors.sort((a, b) => (a.line ?? 0) - (b.line ?? 0)));
}

function partError(layout: Layout, part: Part, names: ClusterNames): string | undefined {
  return (
    nameError(layout, part, names) ??
    presenceError(layout, part, names) ??
    nodeError(part, names) ??
    powerError(layout, part) ??
    networkError(layout, part) ??
    deviceError(layout, part, names)
  );
}

function nameError(layout: Layout, part: Part, { nodes }: ClusterNames): string | undefined {
  const { kind, name } = part;
  const first = findPart(layout, name);
  if (first !== part)
    return `${quote(name)} is already defined on line ${first?.line ?? 0}; merge the two lines, or rename one part`;
  if (kind === 'node')
    return nodes.includes(name)
      ? undefined
      : `corosync.conf has no node ${quote(name)}; ${suggest(name, nodes)}`;
  const isReserved =
    nodes.includes(name) || /^link\d$/.test(name) || (name === 'arbitrator' && kind !== name);
  return isReserved
    ? `${quote(name)} is the name of a node, a link or the arbitrator; rename the ${kind}`
    : undefined;
}

/** Returns an error if the cluster does not use the arbitrator or disk that the line describes. */
function presenceError(layout: Layout, part: Part, names: ClusterNames): string | undefined {
  if (part.kind === 'arbitrator' && !names.hasArbitrator)
    return 'corosync.conf has no quorum device; add one with "crm cluster init qdevice", or remove this line';
  if (partsOf(layout, 'disk').indexOf(part) >= names.disks)
    return `the cluster has no shared disk for ${quote(part.name)}: it uses ${names.disks}; add the disk to SBD_DEVICE, or remove this line`;
  return undefined;
}

function nodeError({ kind, name, node, power }: Part, { nodes }: ClusterNames): string | undefined {
  if (node === undefined)
    return kind === 'bmc'
      ? `the BMC ${quote(name)} needs its node, as in node=${nodes[0] ?? ''}`
      : undefined;
  if (!nodes.includes(node))
    return `corosync.conf has no node ${quote(node)}; ${suggest(node, nodes)}`;
  return power.length > 0
    ? `an arbitrator on ${node} uses that node's power; remove power= or node=`
    : undefined;
}

function powerError(layout: Layout, part: Part): string | undefined {
  for (const supply of part.power) {
    const { source, outlet } = supply;
    const unknown = referenceError(layout, source, ['pdu', 'feed', 'ups']);
    if (unknown !== undefined) return unknown;
    if (outlet === undefined) continue;
    if (outlet === '')
      return `the outlet is missing in "${source}:"; add its number, as in ${source}:1`;
    if (findPart(layout, source)?.kind !== 'pdu')
      return `${quote(supplyName(supply))} names an outlet, but only a PDU has outlets; write power=${source}`;
    const user = layout.parts.find(({ power }) =>
      power.some((each) => supplyName(each) === supplyName(supply)),
    );
    if (user !== part)
      return `the outlet ${quote(supplyName(supply))} already supplies ${user?.name ?? ''}; use another outlet, or put a feed between the outlet and both parts`;
  }
  return supplyChainError(layout, part);
}

/** Only the parts in a cycle and the first parts beyond the limit are reported, not all that they supply. */
function supplyChainError(layout: Layout, part: Part): string | undefined {
  const supplies = new Map(layout.parts.map(({ name, power }) => [name, power]));
  const sourcesOf = (name: string): readonly string[] =>
    supplies.get(name)?.map(({ source }) => source) ?? [];
  const upstream = new Set(sourcesOf(part.name));
  for (const name of upstream) for (const source of sourcesOf(name)) upstream.add(source);
  if (upstream.has(part.name))
    return `${quote(part.name)} supplies itself, directly or through other parts; correct power=`;
  let layer = [part.name];
  for (let depth = 0; depth <= SUPPLY_LAYERS_MAX; depth += 1)
    layer = [...new Set(layer.flatMap(sourcesOf))];
  return layer.length > 0 && layer.flatMap(sourcesOf).length === 0
    ? `the power of ${quote(part.name)} passes through too many parts (the limit is ${SUPPLY_LAYERS_MAX}); describe parts in series as one feed`
    : undefined;
}

function networkError(layout: Layout, { kind, name, node, network }: Part): string | undefined {
  if (kind === 'cable' && network.length !== 2)
    return `the cable ${quote(name)} needs two different switches, as in between=switch1,switch2`;
  if (network.includes(name)) return `${quote(name)} is connected to itself; correct network=`;
  // A BMC may share the network ports of its node.
  const switches = network.filter((each) => kind !== 'bmc' || each !== node);
  return switches.map((each) => referenceError(layout, each, ['switch'])).find(isDefined);
}

function deviceError(layout: Layout, part: Part, { devices }: ClusterNames): string | undefined {
  for (const id of part.devices) {
    if (!devices.includes(id)) {
      const fix = devices.length === 0 ? 'configure it, or remove device=' : suggest(id, devices);
      return `the CIB has no fence device ${quote(id)}; ${fix}`;
    }
    const first = layout.parts.find((each) => each.devices.includes(id));
    if (first !== part)
      return `the fence device ${id} already belongs to ${first?.name ?? ''}; list it on one line only`;
  }
  return undefined;
}

function linkError(
  layout: Layout,
  link: Link,
  { links, carried }: ClusterNames,
): string | undefined {
  const { number, via } = link;
  if (!links.includes(number))
    return `corosync.conf has no link ${number}; add ring${number}_addr to each node, or remove this line`;
  const first = layout.links.find((each) => each.number === number);
  if (first !== link)
    return `link ${number} is already defined on line ${first?.line ?? 0}; merge the two lines`;
  const unknown = link.carries.find((id) => !carried.includes(id));
  if (unknown !== undefined)
    return `${quote(unknown)} is not a volume, database, floating address or guest; ${carried.length === 0 ? 'remove it' : suggest(unknown, carried)}`;
  return via.map((name) => referenceError(layout, name, ['switch', 'cable'])).find(isDefined);
}

function referenceError(
  layout: Layout,
  name: string,
  kinds: readonly [PartKind, ...PartKind[]],
): string | undefined {
  const known = partsOf(layout, ...kinds).map((part) => part.name);
  if (known.includes(name)) return undefined;
  const define =
    findPart(layout, name) === undefined ? `add the line "${kinds[0]} NAME"` : `name a ${kinds[0]}`;
  const fix = known.length === 0 ? define : suggest(name, known);
  return `there is no ${kinds.join(' or ')} named ${quote(name)}; ${fix}`;
}

function isDefined(text: string | undefined): boolean {
  return text !== undefined;
}
