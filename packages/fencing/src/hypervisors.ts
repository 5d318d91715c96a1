/** Infers from the addresses of the fence devices which virtual machines share a hypervisor. */
import { fenceAgentFacts, type NodeName } from '@holdfast/base';
import type { FenceDevice, FencingConfig } from './fencer-types.ts';
import { deviceAddress, deviceHost, isWiredTo } from './hardware.ts';

/** Returns the nodes that are fenced through the device's hypervisor, or none if the device names no hypervisor. */
export function hypervisorGuests(
  fencing: FencingConfig,
  device: FenceDevice,
  nodes: readonly NodeName[],
): readonly NodeName[] {
  if (fenceAgentFacts(device.agent).variant !== 'hypervisor' || deviceHost(device) === undefined)
    return [];
  const siblings = fencing.devices.filter((each) => deviceAddress(each) === deviceAddress(device));
  return nodes.filter((node) => siblings.some((each) => isWiredTo(fencing, each, node)));
}

/** Returns true if the device's hypervisor hosts only one of several nodes. It then loses power with it, like a BMC. */
export function isOwnHypervisor(
  fencing: FencingConfig,
  device: FenceDevice,
  nodes: readonly NodeName[],
): boolean {
  return nodes.length > 1 && hypervisorGuests(fencing, device, nodes).length === 1;
}
