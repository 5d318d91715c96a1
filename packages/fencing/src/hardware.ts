/** Determines from a fence device's agent and parameters what kind of hardware it operates. */
import { fenceAgentFacts, type FenceAgentKind, type NodeName } from '@holdfast/base';
import { fenceLevelsFor } from './configuration.ts';
import { fenceDeviceParametersFor } from './device.ts';
import type { DeviceLevel, FenceDevice, FencingConfig } from './fencer-types.ts';
import { deviceKnowsTarget, isListed, parseHostMap } from './hosts.ts';

export function deviceKindOf({ agent }: Pick<FenceDevice, 'agent'>): FenceAgentKind {
  return fenceAgentFacts(agent).kind;
}

/** Returns true if the device's plugs are numbered like the outlets of a PDU. */
export function hasNumberedPlugs(device: FenceDevice): boolean {
  const { plug, port, pcmk_host_map: map = '' } = device.parameters;
  const plugs = [plug ?? port ?? '', ...parseHostMap(map).values()];
  return plugs.some((each) => NUMBERED_PLUGS.test(each));
}

/** Matches plugs such as `5`, `1,5`, `1.2` and `A3`. */
const NUMBERED_PLUGS = /^[a-d]?\d{1,2}([.:,][a-d]?\d{1,2})*$/i;

/** Returns true for a device that disables ports of an Ethernet or Fibre Channel switch. */
export function isNetworkSwitch(device: FenceDevice): boolean {
  return deviceKindOf(device) === 'fabric' && fenceAgentFacts(device.agent).variant !== 'storage';
}

/**
 * Returns true if an executable receives the action once for each plug of a list. A reboot is not split, because the
 * plugs must be off at the same time.
 */
export function isSentPerPlug(device: FenceDevice, action: string): boolean {
  const hasSeparatePlugs = deviceKindOf(device) === 'pdu' || isNetworkSwitch(device);
  return hasSeparatePlugs && ['off', 'on', 'status'].includes(action);
}

export function ignoresPlug({ agent }: FenceDevice): boolean {
  const { kind, hasBays } = fenceAgentFacts(agent);
  return kind === 'bmc' && hasBays !== true;
}

/** Returns true if the device operates the same switch whichever node it is asked to fence. */
export function hasFixedSwitch(device: FenceDevice): boolean {
  const { plug, port } = device.parameters;
  return ignoresPlug(device) || ![undefined, 'dynamic'].includes(plug ?? port);
}

/** Returns the devices of a level without those that only check a condition. */
export function switchingDevicesOf(level: DeviceLevel): DeviceLevel {
  return level.filter((device) => deviceKindOf(device) !== 'condition');
}

/** The ports of SSH, Telnet, HTTP, SNMP and HTTPS. Any other port may be forwarded to separate hardware. */
const STANDARD_PORTS = ['22', '23', '80', '161', '443'];

export function deviceHost({ parameters }: Pick<FenceDevice, 'parameters'>): string | undefined {
  return parameters['ip'] ?? parameters['ipaddr'];
}

/** Returns a key that is equal for two devices that send their commands to the same hardware. */
export function deviceAddress({ id, parameters }: FenceDevice): string {
  const address = deviceHost({ parameters });
  if (address === undefined) return `device ${id}`;
  const port = parameters['ipport'] ?? parameters['udpport'] ?? '';
  return `${address.toLowerCase()} ${STANDARD_PORTS.includes(port) ? '' : port}`;
}

/** Returns the nodes against which the cluster may use the device. */
export function targetsOf(
  fencing: FencingConfig,
  device: FenceDevice,
  nodes: readonly NodeName[],
): readonly NodeName[] {
  return nodes.filter((node) => {
    if (deviceKnowsTarget(device, node) === 'no') return false;
    const levels = fenceLevelsFor(fencing, node);
    return levels.length === 0 || levels.some(({ devices }) => devices.includes(device.id));
  });
}

/** Returns true if the device may be used against the node, or lists it although the node's levels omit the device. */
export function isWiredTo(fencing: FencingConfig, device: FenceDevice, node: NodeName): boolean {
  return isListed(device, node) || targetsOf(fencing, device, [node]).length > 0;
}

/**
 * Returns true if the device is a PDU or smart plug whose own power loss would take down the target and no other
 * node. Its silence is then the only sign of that loss.
 */
export function failsTogetherWith(
  fencing: FencingConfig,
  device: FenceDevice,
  target: NodeName,
  others: readonly NodeName[],
): boolean {
  const isOnlySupplyOf = (node: NodeName): boolean => {
    const supplies = fencing.devices.filter(
      (each) => deviceKindOf(each) === 'pdu' && isWiredTo(fencing, each, node),
    );
    const addresses = new Set(supplies.map(deviceAddress));
    return addresses.size === 1 && addresses.has(deviceAddress(device));
  };
  return deviceKindOf(device) === 'pdu' && isOnlySupplyOf(target) && !others.some(isOnlySupplyOf);
}

/** Splits a list of plugs at the device's `plug_separator`, which is a comma by default. */
export function splitPlugs(
  { parameters }: Pick<FenceDevice, 'parameters'>,
  list: string,
): readonly string[] {
  const separator = parameters['plug_separator'] ?? ',';
  return separator === '' ? [list] : list.split(separator);
}

/** Returns the plugs that the device receives for a target, as written in the CIB. */
export function plugsOf(device: FenceDevice, target: NodeName): readonly string[] {
  return splitPlugs(device, fenceDeviceParametersFor(device, target).plug);
}

export function outletsOf(device: FenceDevice, target: NodeName): readonly string[] {
  return plugsOf(device, target).map(normalizeOutlet);
}

/** Returns an outlet's name in a form that can be compared: `1.2.05` and `1:2:5` are the same outlet. */
export function normalizeOutlet(outlet: string): string {
  const text = outlet.trim().toLowerCase();
  return /^\d+([.:]\d+)*$/.test(text) ? text.split(/[.:]/).map(Number).join(':') : text;
}
