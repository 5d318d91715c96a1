/** Checks that need a live cluster: a second way to fence, names of nodes, and what fails together. */
import { nearestWord, type NodeName, sameNodeName } from '@holdfast/base';
import type { CibFault, Configuration } from '@holdfast/cib';
import { parseHostList, parseHostMap, deviceKnowsTarget } from './hosts.ts';
import type { FenceDevice, FencingConfig } from './fencer-types.ts';
import { supportsFenceStatus, isSbdFenceDevice } from './proof.ts';
import { fenceLevelsFor, fencePlanFor } from './topology.ts';

/** What a live cluster knows beyond its configuration; needed to see what fails together. */
export type FencingSurroundings = {
  /** Every address the ring runs on, as written. */
  readonly ringAddresses: readonly string[];
};

export function checkLiveFencing(
  configuration: Configuration,
  fencer: FencingConfig,
  { ringAddresses }: FencingSurroundings,
  members: readonly NodeName[],
): readonly CibFault[] {
  const { devices } = fencer;
  const known = configuration.nodes.map(({ name }) => name);
  return [
    ...devices.flatMap((device) => checkNetwork(device, ringAddresses)),
    ...devices.flatMap(checkNames),
    ...devices.flatMap((device) => checkTargets(device, known)),
    ...checkLevelTargets(configuration, known),
    ...members.flatMap((node) => checkSecond(fencer, node)),
  ];
}

const ADDRESSES = ['ip', 'ipaddr', 'ipaddress', 'address', 'hostname'];

/** The switch that parts the nodes must not be the one that fencing goes over. */
function checkNetwork(device: FenceDevice, ringAddresses: readonly string[]): readonly CibFault[] {
  return ADDRESSES.flatMap((attribute): readonly CibFault[] => {
    const value = device.parameters[attribute];
    const network = networkOf(value);
    if (value === undefined || network === undefined) return [];
    const shared = ringAddresses.find((each) => networkOf(each) === network);
    if (shared === undefined) return [];
    const what = `the device is on the same network as the ring (${shared}): if that network fails, the nodes are separated and cannot be fenced; move the device to its own network, or add a second ring link`;
    return [{ severity: 'warning', element: device.id, attribute, value, what }];
  });
}

/** The first 24 bits of an IPv4 address, the first 64 of an IPv6 one: as networks are mostly cut. */
function networkOf(address: string | undefined): string | undefined {
  const four = /^(\d{1,3}\.\d{1,3}\.\d{1,3})\.\d{1,3}$/.exec(address ?? '');
  if (four !== null) return four[1];
  if (address?.includes(':') !== true) return undefined;
  const [head = '', tail] = address.toLowerCase().replace(/%.*$/, '').split('::');
  const left = head.split(':').filter(Boolean);
  const right = (tail ?? '').split(':').filter(Boolean);
  const gap =
    tail === undefined ? [] : Array<string>(Math.max(0, 8 - left.length - right.length)).fill('0');
  return [...left, ...gap, ...right]
    .slice(0, 4)
    .map((part) => part.replace(/^0+(?=.)/, ''))
    .join(':');
}

/** A device that switches one machine and names nobody would vouch for every node. */
function checkNames(device: FenceDevice): readonly CibFault[] {
  const names = ['pcmk_host_list', 'pcmk_host_map', 'pcmk_host_check'];
  if (names.some((name) => device.parameters[name] !== undefined)) return [];
  if (isSbdFenceDevice(device) || !supportsFenceStatus(device)) return [];
  const what =
    "it names no node (pcmk_host_list, pcmk_host_map); it is queried for a list, and without one it is assumed to fence every node, even through another node's outlet";
  return [{ severity: 'warning', element: device.id, attribute: '', value: '', what }];
}

/** A name that nobody has is most often a typing error: the node meant is not fenced by this device. */
function checkTargets(
  { id: element, parameters }: FenceDevice,
  known: readonly NodeName[],
): readonly CibFault[] {
  const { pcmk_host_map: map = '', pcmk_host_list: list = '' } = parameters;
  const { pcmk_delay_base: delays = '' } = parameters;
  const named = [
    { attribute: 'pcmk_host_map', value: map, names: [...parseHostMap(map).keys()] },
    { attribute: 'pcmk_host_list', value: list, names: parseHostList(list) },
    { attribute: 'pcmk_delay_base', value: delays, names: [...parseHostMap(delays).keys()] },
  ];
  return named.flatMap(({ attribute, value, names }) =>
    names
      .flatMap((name) => strangerFault(name, known))
      .map((what): CibFault => ({ severity: 'warning', element, attribute, value, what })),
  );
}

function strangerFault(name: string, known: readonly NodeName[]): readonly string[] {
  if (known.some((each) => sameNodeName(each, name))) return [];
  const near = nearestWord(name, known);
  const hint = near === undefined ? '' : `; did you mean ${near}?`;
  return [`there is no node ${name}${hint}`];
}

function checkLevelTargets(
  { fencingLevels }: Configuration,
  known: readonly NodeName[],
): readonly CibFault[] {
  return fencingLevels.flatMap(({ id: element, target }) =>
    target.kind !== 'name'
      ? []
      : strangerFault(target.name, known).map((what): CibFault => ({
          severity: 'warning',
          element,
          attribute: 'target',
          value: target.name,
          what,
        })),
  );
}

/** One device is one cable, one login, one power supply away from a cluster that cannot recover. */
function checkSecond(fencer: FencingConfig, node: NodeName): readonly CibFault[] {
  const { devices } = fencer;
  if (devices.length === 0) return [];
  const hasLevels = fenceLevelsFor(fencer, node).length > 0;
  const ways = hasLevels
    ? fencePlanFor(fencer, { target: node, action: 'off' }).map((level) =>
        level.map(({ id }) => id),
      )
    : devices.filter((device) => deviceKnowsTarget(device, node) !== 'no').map(({ id }) => [id]);
  const [only, second] = ways;
  if (second !== undefined) return [];
  const what =
    only === undefined
      ? `no fence device can fence this node, so its resources are not recovered if it is lost`
      : `${only.join(' and ')} is the only way to fence this node: if that fails too, nothing is recovered; add a second device or level (fencing_topology)`;
  return [{ severity: 'warning', element: node, attribute: '', value: '', what }];
}
