/**
 * Finds the devices that cut a node's redundant connections: two power supplies, storage paths or sets of disks. A
 * level that cuts only some of them would confirm fencing while the node keeps writing.
 */
import type { NodeName } from '@holdfast/base';
import type { DeviceLevel, FenceDevice } from './fencer-types.ts';
import {
  deviceAddress,
  deviceKindOf,
  hasNumberedPlugs,
  isNetworkSwitch,
  outletsOf,
} from './hardware.ts';

/** A kind of connection of which a node may have several, any one of which is enough for it to continue. */
export type Redundancy = {
  readonly name: string;
  readonly verb: string;
  readonly isCutBy: (device: FenceDevice) => boolean;
};

const POWER_SUPPLIES: Redundancy = {
  name: 'power supplies',
  verb: 'switched off',
  isCutBy: (device) => deviceKindOf(device) === 'pdu',
};

export const REDUNDANCIES: readonly Redundancy[] = [
  POWER_SUPPLIES,
  { name: 'storage paths', verb: 'switched off', isCutBy: isNetworkSwitch },
  { name: 'shared disks', verb: 'cut off', isCutBy: usesReservations },
];

function usesReservations(device: FenceDevice): boolean {
  return deviceKindOf(device) === 'fabric' && !isNetworkSwitch(device);
}

/**
 * The numbered plugs of an unknown agent count as supplies, but only together with those of the same agent. Another
 * agent may operate a BMC, which could not confirm the level once the supplies are off.
 */
export function redundancyOf(device: FenceDevice): Redundancy | undefined {
  if (deviceKindOf(device) === 'unknown' && hasNumberedPlugs(device))
    return {
      ...POWER_SUPPLIES,
      isCutBy: (other) => other.agent === device.agent && hasNumberedPlugs(other),
    };
  return REDUNDANCIES.find(({ isCutBy }) => isCutBy(device));
}

/** A reservation agent without `devices` finds its disks itself, and these need not include those of another device. */
function connectionsOf(device: FenceDevice, node: NodeName): readonly string[] {
  if (usesReservations(device))
    return device.parameters['devices']?.match(/[^\s,]+/g) ?? [`found by ${device.agent}`];
  return outletsOf(device, node).map((outlet) => `${deviceAddress(device)} ${outlet}`);
}

/** Returns true if the level has several devices for redundant connections of the same kind. */
export function cutsRedundantConnections(level: DeviceLevel): boolean {
  return level.some((device) =>
    level.some((other) => other !== device && redundancyOf(device)?.isCutBy(other)),
  );
}

/** Appends those of the `wired` devices that cut a connection of the node which the level would leave intact. */
export function withAllConnections(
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

/** Omits each level that has the same devices as an earlier one. */
export function distinctLevels(levels: readonly DeviceLevel[]): readonly DeviceLevel[] {
  const isSame = (one: DeviceLevel, other: DeviceLevel): boolean =>
    one.length === other.length && one.every((device) => other.includes(device));
  return levels.filter((level, at) => levels.findIndex((each) => isSame(each, level)) === at);
}
