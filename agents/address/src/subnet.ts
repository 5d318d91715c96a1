/** Explains why an address does not fit the node's subnets. */
import { reservedRole, subnetOf } from '@holdfast/base/addresses';
import { addressesInSubnetOf, type HostNetwork } from './host-addresses.ts';
import type { AddressPlace } from './ownership.ts';

/** Longer prefixes have no network or broadcast address (RFC 3021). */
const PREFIX_MAX = 30;

/**
 * Returns an error if `ip` is the network or broadcast address of the configured subnet, or of the node's subnet that
 * contains it. An explicit prefix length of 31 or 32 allows any address.
 */
export function findSubnetError(
  network: HostNetwork,
  { ip, prefix }: AddressPlace,
): string | undefined {
  if ((prefix ?? 0) > PREFIX_MAX) return undefined;
  const subnets = addressesInSubnetOf(network, ip).filter(({ peer }) => peer === undefined);
  for (const length of [prefix ?? [], ...subnets.map((each) => each.prefix)].flat()) {
    const role = reservedRole(ip, length);
    if (role !== undefined)
      return `ip=${ip} is the ${role} address of ${subnetOf(ip, length) ?? ''}; choose an unused address in the subnet`;
  }
  return undefined;
}

/** A network manager assigns no address to an interface without a link, so the configuration may be correct. */
export function describeMissingSubnet({ interfaces, addresses }: HostNetwork, ip: string): string {
  const waiting = interfaces
    .filter(({ isUnplugged }) => isUnplugged)
    .map(({ name }) => name)
    .filter((name) => addresses.every((each) => each.nic !== name || each.ip.startsWith('fe80:')));
  const cable =
    waiting.length === 0 ? '' : `restore the link of ${waiting.slice(0, 4).join(' or ')}, or `;
  return `no interface on this node is in the subnet of ${ip}; ${cable}set nic and cidr_netmask`;
}
