/** Rejects the two addresses of an IPv4 subnet that no host may use. */
import { isIPv4 } from 'node:net';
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
  if (!isIPv4(ip) || (prefix ?? 0) > PREFIX_MAX) return undefined;
  const subnets = addressesInSubnetOf(network, ip).filter(({ peer }) => peer === undefined);
  const value = ip.split('.').reduce((sum, byte) => sum * 256 + Number(byte), 0);
  for (const length of [prefix, ...subnets.map((each) => each.prefix)]) {
    if (length === undefined || length > PREFIX_MAX) continue;
    const size = 2 ** (32 - length);
    const host = value % size;
    if (host !== 0 && host !== size - 1) continue;
    const base = [24, 16, 8, 0].map((shift) => ((value - host) >>> shift) & 255).join('.');
    const role = host === 0 ? 'network' : 'broadcast';
    return `ip=${ip} is the ${role} address of ${base}/${length}; choose an unused address in the subnet`;
  }
  return undefined;
}
