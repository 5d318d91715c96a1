/** Checks that need a live cluster: redundant fencing paths, node names, and shared points of failure. */
import { didYouMean, type NodeName, sameNodeName } from '@holdfast/base';
import { probableSubnetOf } from '@holdfast/base/addresses';
import type { CibFault, Configuration } from '@holdfast/cib';
import { parseHostList, parseHostMap } from '../hosts.ts';
import type { FenceDevice, FencingConfig } from '../fencer-types.ts';
import { deviceKindOf } from '../hardware.ts';
import { cutsRedundantConnections } from '../redundancy.ts';
import { fencePlanFor } from '../topology.ts';

/** Facts about a live cluster that are not in its CIB, needed to find shared points of failure. */
export type FencingSurroundings = {
  /** All ring addresses, as configured. */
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

/**
 * Warns if a device is on the ring's network. Fencing must not depend on the switch whose failure separates the
 * nodes.
 */
function checkNetwork(device: FenceDevice, ringAddresses: readonly string[]): readonly CibFault[] {
  return ADDRESSES.flatMap((attribute): readonly CibFault[] => {
    const value = device.parameters[attribute];
    const network = probableSubnetOf(value ?? '');
    if (value === undefined || network === undefined) return [];
    const shared = ringAddresses.find((each) => probableSubnetOf(each) === network);
    if (shared === undefined) return [];
    const what = `the device is on the same network as the ring (${shared}): if that network fails, the nodes will lose contact and be unable to fence each other; move the device to its own network, or add a second ring link`;
    return [{ severity: 'warning', element: device.id, attribute, value, what }];
  });
}

/**
 * Warns about a device of an unknown agent that lists no nodes. If it controls a single machine, it would falsely
 * confirm any node as off. For the known agents, that is an error (`misassigned.ts`).
 */
function checkNames(device: FenceDevice): readonly CibFault[] {
  const names = ['pcmk_host_list', 'pcmk_host_map', 'pcmk_host_check'];
  if (names.some((name) => device.parameters[name] !== undefined)) return [];
  if (deviceKindOf(device) !== 'unknown') return [];
  const what =
    "the device lists no nodes (pcmk_host_list, pcmk_host_map), so it will be queried for a list; if it provides none, the cluster will assume that it can fence every node, and may use another node's outlet";
  return [{ severity: 'warning', element: device.id, attribute: '', value: '', what }];
}

/** Warns about unknown node names. These are usually typos, which prevent the device from fencing the intended node. */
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
  const hint = didYouMean(name, known);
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

/**
 * Warns about a node without a second fencing path. With only one, a single failed cable, login or power supply
 * prevents recovery. A level for redundant supplies is exempt, because the advice would lead to splitting it.
 */
function checkSecond(fencer: FencingConfig, node: NodeName): readonly CibFault[] {
  if (fencer.devices.length === 0) return [];
  const [only, second] = fencePlanFor(fencer, { target: node, action: 'off' });
  if (second !== undefined || cutsRedundantConnections(only ?? [])) return [];
  const what =
    only === undefined
      ? `no fence device can fence this node, so its resources will not be recovered if it is lost`
      : `${only.map(({ id }) => id).join(' and ')} is the only way to fence this node: if it fails along with the node, no resources will be recovered; add a second device or level (fencing_topology)`;
  return [{ severity: 'warning', element: node, attribute: '', value: '', what }];
}
