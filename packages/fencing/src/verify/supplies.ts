/**
 * Finds fencing levels that cut only some of a node's redundant connections: one of two power supplies, storage
 * paths or sets of disks. Such a level confirms fencing while the node keeps writing.
 */
import { listOf, type NodeName, sameNodeName } from '@holdfast/base';
import type { CibFault } from '@holdfast/cib';
import type { FenceDevice, FencingConfig } from '../fencer-types.ts';
import {
  deviceAddress,
  deviceKindOf,
  isNetworkSwitch,
  isWiredTo,
  outletsOf,
  switchingDevicesOf,
} from '../hardware.ts';
import { type DeviceLevel, fenceLevelsFor, fencePlanFor } from '../topology.ts';

export const PARTIAL_LEVEL = 'partial-fencing-level';

/** A kind of connection of which a node may have several, any one of which is enough for it to continue. */
type Redundancy = {
  readonly name: string;
  readonly verb: string;
  readonly isCutBy: (device: FenceDevice) => boolean;
};

const REDUNDANCIES: readonly Redundancy[] = [
  {
    name: 'power supplies',
    verb: 'switched off',
    isCutBy: (device) => deviceKindOf(device) === 'pdu',
  },
  { name: 'storage paths', verb: 'switched off', isCutBy: isNetworkSwitch },
  { name: 'shared disks', verb: 'cut off', isCutBy: usesReservations },
];

function usesReservations(device: FenceDevice): boolean {
  return deviceKindOf(device) === 'fabric' && !isNetworkSwitch(device);
}

/** A reservation agent without `devices` finds its disks itself, and these need not include those of another device. */
function connectionsOf(device: FenceDevice, node: NodeName): readonly string[] {
  if (usesReservations(device))
    return device.parameters['devices']?.match(/[^\s,]+/g) ?? [`found by ${device.agent}`];
  return outletsOf(device, node).map((outlet) => `${deviceAddress(device)} ${outlet}`);
}

/** The IDs of the devices in each of a node's levels. */
type LevelIds = readonly (readonly string[])[];

/** `config` must include the disabled devices, because a cord still supplies power while its device is stopped. */
export function checkSupplies(
  config: FencingConfig,
  nodes: readonly NodeName[],
): readonly CibFault[] {
  return REDUNDANCIES.flatMap((redundancy): readonly CibFault[] => {
    const affected = nodes.flatMap((node) => {
      const wired = config.devices.filter(
        (device) => redundancy.isCutBy(device) && isWiredTo(config, device, node),
      );
      const levels =
        wired.length < 2
          ? undefined
          : completedFenceLevels(config, node, wired, redundancy.isCutBy);
      return levels === undefined ? [] : [{ node, levels, ids: wired.map(({ id }) => id) }];
    });
    if (affected.length === 0) return [];
    const names = listOf(affected.map(({ node, ids }) => `${node} (${ids.join(', ')})`));
    const command = fencingTopologyCommand(
      config,
      nodes,
      (node) => affected.find((each) => each.node === node)?.levels,
    );
    const what = `the ${redundancy.name} of ${names} are not ${redundancy.verb} together, so fencing can succeed while the node keeps writing, and resources can run twice; limit each device to the nodes that are connected to it (pcmk_host_map), or put the devices in one level: ${command}`;
    return [
      {
        code: PARTIAL_LEVEL,
        severity: 'warning',
        element: 'fencing_topology',
        attribute: '',
        value: '',
        what,
      },
    ];
  });
}

/** Returns true if the level has several devices for redundant connections of the same kind. */
export function cutsRedundantConnections(level: DeviceLevel): boolean {
  return REDUNDANCIES.some(({ isCutBy }) => level.filter(isCutBy).length > 1);
}

/**
 * Returns the node's levels, extended so that they cut every connection of the `wired` devices, or undefined if they
 * already do. A level that also has another kind of device, such as a BMC, needs no extension.
 */
export function completedFenceLevels(
  config: FencingConfig,
  node: NodeName,
  wired: readonly FenceDevice[],
  isSameKind: (device: FenceDevice) => boolean,
): LevelIds | undefined {
  const before = fencePlanFor(config, { target: node, action: 'off' });
  const after = before.map((level) =>
    switchingDevicesOf(level).every(isSameKind) ? withAllConnections(level, node, wired) : level,
  );
  if (after.flat().length === before.flat().length) return undefined;
  const levels = after.map((level) => level.map(({ id }) => id));
  const keys = levels.map((ids) => ids.toSorted().join(','));
  return levels.filter((_, index) => keys.indexOf(keys[index] ?? '') === index);
}

function withAllConnections(
  level: DeviceLevel,
  node: NodeName,
  wired: readonly FenceDevice[],
): DeviceLevel {
  return wired.reduce((devices, device) => {
    const cut = devices.flatMap((each) => connectionsOf(each, node));
    return connectionsOf(device, node).every((each) => cut.includes(each))
      ? devices
      : [...devices, device];
  }, level);
}

/**
 * Returns the command that gives nodes new levels. The command replaces the whole topology, so it repeats the levels
 * of every other target, and of each node for which `newLevelsOf` returns undefined.
 */
export function fencingTopologyCommand(
  config: FencingConfig,
  nodes: readonly NodeName[],
  newLevelsOf: (node: NodeName) => LevelIds | undefined,
): string {
  const targets = [...nodes, ...config.levels.map(({ target }) => target)]
    .filter((node, index, all) => all.findIndex((each) => sameNodeName(each, node)) === index)
    .flatMap((node) => {
      const changed = nodes.includes(node) ? newLevelsOf(node) : undefined;
      const levels = changed ?? fenceLevelsFor(config, node).map(({ devices }) => devices);
      return levels.length === 0 ? [] : [`${node}:`, ...levels.map((ids) => ids.join(','))];
    });
  return `crm configure fencing_topology ${targets.join(' ')}`;
}
