/** Finds every network path that the cluster uses: between the nodes on each link, and from a node to each device. */
import { fail, ok, type Result } from '@holdfast/base';
import type { Route } from '@holdfast/world';
import { findPart, type Layout, type Link, type Part, partsOf, type WiringError } from './model.ts';

/** The limits bound the search in a network in which many switches are connected to each other. */
const PATHS_MAX = 64;
const STEPS_MAX = 20_000;

export type Cable = { readonly name: string; readonly ends: readonly string[] };

/** Returns the named cables, and one cable for each connection that `network=` describes. */
export function cablesOf(layout: Layout): readonly Cable[] {
  const cables = new Map<string, Cable>();
  for (const { name, network } of partsOf(layout, 'cable'))
    cables.set(name, { name, ends: network });
  for (const { name, node, network } of layout.parts.filter(({ kind }) => kind !== 'cable'))
    for (const other of network) {
      const cable = { name: `${name}/${other}`, ends: [name, other] };
      if (other !== node && !cables.has(`${other}/${name}`)) cables.set(cable.name, cable);
    }
  return [...cables.values()];
}

/** Returns the cables of a link that uses no switch: a single cable between two nodes, or else one for each node. */
export function directCablesOf(layout: Layout, { number, via }: Link): readonly Cable[] {
  const nodes = partsOf(layout, 'node').map(({ name }) => name);
  if (via.length > 0 || nodes.length < 2) return [];
  return nodes.length === 2
    ? [{ name: `link${number}`, ends: nodes }]
    : nodes.map((node) => ({ name: `${node}/link${number}`, ends: [node] }));
}

export function routesOf(layout: Layout): Result<readonly Route[], WiringError> {
  const nodes = partsOf(layout, 'node');
  const devices = partsOf(layout, 'pdu', 'bmc', 'controller', 'arbitrator', 'disk');
  const found = nodes.flatMap((node, index) => [
    ...nodes
      .slice(index + 1)
      .flatMap((peer) => layout.links.map((link) => linkRoutes(layout, link, node, peer))),
    ...devices.map((device) => deviceRoutes(layout, node, device)),
  ]);
  const failed = found.find((each) => !each.ok);
  return failed ?? ok(found.flatMap((each) => (each.ok ? each.value : [])));
}

type Routes = Result<readonly Route[], WiringError>;

function linkRoutes(layout: Layout, link: Link, { name: from }: Part, { name: to }: Part): Routes {
  const own = directCablesOf(layout, link).filter(
    ({ ends }) => ends.includes(from) || ends.includes(to),
  );
  const paths =
    link.via.length === 0
      ? [own.map(({ name }) => name)]
      : pathsBetween(layout, linkCables(layout, link), from, to);
  if (paths === undefined) return tooManyPaths(from, to);
  if (paths.length > 0) return ok(paths.map((via) => ({ from, to, via, link: link.number })));
  const text = `link ${link.number} has no path from ${from} to ${to} via ${link.via.join(',')}; connect each node to one of these switches with network=, and list every switch in between`;
  return fail({ line: link.line, text });
}

/** A listed cable brings its two switches with it, and excludes the other cables between them. */
function linkCables(layout: Layout, { via }: Link): readonly Cable[] {
  const all = cablesOf(layout);
  const listed = all.filter(({ name }) => via.includes(name));
  const usable = new Set([
    ...via,
    ...listed.flatMap(({ ends }) => ends),
    ...partsOf(layout, 'node').map(({ name }) => name),
  ]);
  const isParallel = ({ ends }: Cable): boolean =>
    listed.some((each) => each.ends.every((end) => ends.includes(end)));
  return all.filter(
    (cable) =>
      listed.includes(cable) || (!isParallel(cable) && cable.ends.every((end) => usable.has(end))),
  );
}

/** Returns the part whose network ports the device uses: its node, or the device itself. */
function portOwnerOf(layout: Layout, device: Part): Part {
  const { kind, node, network } = device;
  if (node === undefined) return device;
  const usesNodePorts = kind === 'arbitrator' ? network.length === 0 : network.includes(node);
  return (usesNodePorts ? findPart(layout, node) : undefined) ?? device;
}

function deviceRoutes(layout: Layout, node: Part, device: Part): Routes {
  const [from, to] = [node.name, device.name];
  const end = portOwnerOf(layout, device);
  if (end === node || (end === device && device.network.length === 0)) return ok([]);
  if (end.network.length === 0) return routesOverLink(layout, node, end, to);
  const paths = pathsBetween(layout, cablesOf(layout), from, end.name);
  if (paths === undefined) return tooManyPaths(from, to);
  // A node never uses its own BMC, so it does not need a path to it.
  if (paths.length > 0 || device.node === from) return ok(paths.map((via) => ({ from, to, via })));
  const text = `${from} has no network path to ${to}; add network= to the node's line, or connect the switches`;
  return fail({ line: node.line ?? device.line, text });
}

/** A device on a node that is connected to no switch can be reached only over the cluster's first link. */
function routesOverLink(layout: Layout, node: Part, host: Part, to: string): Routes {
  const [link] = layout.links;
  const routes = link === undefined ? ok([]) : linkRoutes(layout, link, node, host);
  return routes.ok ? ok(routes.value.map(({ from, via }) => ({ from, to, via }))) : routes;
}

/** Returns the cables and switches of each path without a loop, or undefined if there are too many paths. */
function pathsBetween(
  layout: Layout,
  cables: readonly Cable[],
  from: string,
  to: string,
): readonly (readonly string[])[] | undefined {
  const switches = new Set(partsOf(layout, 'switch').map(({ name }) => name));
  const paths: string[][] = [];
  const open = [{ at: from, via: [] as string[] }];
  for (const { at, via } of open) {
    if (open.length > STEPS_MAX || paths.length > PATHS_MAX) return undefined;
    for (const { name, ends } of cables.filter((cable) => cable.ends.includes(at))) {
      const next = ends.find((end) => end !== at) ?? at;
      if (next === to) paths.push([...via, name]);
      else if (switches.has(next) && !via.includes(next))
        open.push({ at: next, via: [...via, name, next] });
    }
  }
  return paths;
}

function tooManyPaths(from: string, to: string): Routes {
  const text = `there are too many network paths from ${from} to ${to} (the limit is ${PATHS_MAX}); describe a redundant core network as one or two switches`;
  return fail({ line: undefined, text });
}
