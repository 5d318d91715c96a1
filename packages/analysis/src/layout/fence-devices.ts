/** Determines from a fence device's agent and parameters what kind of hardware it operates. */
import type { NodeName } from '@holdfast/base';
import {
  deviceKnowsTarget,
  type FenceDevice,
  fenceDeviceParametersFor,
  fenceLevelsFor,
  type FencingConfig,
  isSbdFenceDevice,
  isWatchdogFenceDevice,
} from '@holdfast/fencing';
import { normalizeOutlet } from './model.ts';

export type DeviceKind =
  | 'bmc'
  | 'pdu'
  /** A hypervisor, cloud or blade chassis, which switches any node and does not share its power. */
  | 'controller'
  /** Logs in to the node's operating system, and therefore works only while the node does. */
  | 'login'
  /** Cuts the node off from its storage, and leaves it running. */
  | 'fabric'
  /** Waits for a person or for a crash kernel. */
  | 'passive'
  /** Switches nothing, and only allows the other devices of its level to proceed. */
  | 'condition'
  | 'sbd'
  | 'watchdog'
  | 'unknown';

/** The patterns match the agent's name without the prefix `fence_`, `fence_holdfast_` or `external/`. */
const KINDS: readonly (readonly [RegExp, DeviceKind])[] = [
  [/^(ipmi|ilo(?!_moonshot)|i?drac|imm$|redfish|amt|rsa$|rsb$|alom|riloe|ibmrsa)/, 'bmc'],
  [
    /^(pdu|console|apc|eaton|wti|raritan|netio|emerson|cyberpower|tripplite|ipdu|eps|powerman|rackpdu|baytech)/,
    'pdu',
  ],
  [
    /^(virsh|virt|xvm|libvirt|vmware|vcenter|vbox|pve|rhevm|ovirt|xen|kubevirt|nutanix|openstack|aws|ec2|azure|gce|aliyun|ibm_|lpar|hmc|zvm|ldom|docker|bladecenter|ibmblade|hpblade|cisco_ucs|ilo_moonshot)/,
    'controller',
  ],
  [/^ssh$/, 'login'],
  [/^(scsi|mpath|brocade|sanbox|cisco_mds|ifmib|nvme)/, 'fabric'],
  [/^(manual|meatware|kdump)/, 'passive'],
  [/^heuristics_/, 'condition'],
];

export function deviceKindOf(device: FenceDevice): DeviceKind {
  if (isSbdFenceDevice(device)) return 'sbd';
  if (isWatchdogFenceDevice(device)) return 'watchdog';
  const name = device.agent.replaceAll('-', '_').replace(/^(fence_(holdfast_)?|external\/)/, '');
  return KINDS.find(([pattern]) => pattern.test(name))?.[1] ?? 'unknown';
}

/** Returns a key that is equal for two devices that send their commands to the same hardware. */
export function deviceAddress({ id, parameters }: FenceDevice): string {
  const address = parameters['ip'] ?? parameters['ipaddr'];
  return address === undefined ? `device ${id}` : `${address} ${parameters['ipport'] ?? ''}`;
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

/** Returns the plugs that the device receives for a target, as written in the CIB. */
export function plugsOf(device: FenceDevice, target: NodeName): readonly string[] {
  return fenceDeviceParametersFor(device, target).plug.split(',');
}

export function outletsOf(device: FenceDevice, target: NodeName): readonly string[] {
  return plugsOf(device, target).map(normalizeOutlet);
}
