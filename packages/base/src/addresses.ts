/** IP addresses and subnets. A zone such as `%eth0` is ignored. */
import type { IPv4, IPv6 } from 'ipaddr.js';
import ipaddr from '../load-ipaddr.cjs';

type Ip = IPv4 | IPv6;

/** Rejects the abbreviated and octal forms of IPv4, as Node.js does. */
function parseIp(text: string): Ip | undefined {
  if (!text.includes(':'))
    return ipaddr().IPv4.isValidFourPartDecimal(text) ? ipaddr().IPv4.parse(text) : undefined;
  const bare = text.replace(/%.*/, '');
  return ipaddr().IPv6.isValid(bare) ? ipaddr().IPv6.parse(bare) : undefined;
}

function bitCount(ip: Ip): number {
  return ip.kind() === 'ipv4' ? 32 : 128;
}

/** Returns the notation that the kernel prints. Any other text, such as a host name, is returned unchanged. */
export function canonicalAddress(text: string): string {
  const ip = parseIp(text);
  return ip instanceof ipaddr().IPv6 && ip.isIPv4MappedAddress()
    ? `::ffff:${ip.toIPv4Address().toString()}`
    : (ip?.toString() ?? text);
}

/** Compares addresses regardless of notation, so `2001:db8::1` equals `2001:db8:0:0:0:0:0:1`. */
export function isSameAddress(one: string, other: string): boolean {
  const ip = parseIp(one);
  return ip !== undefined && ip.toString() === parseIp(other)?.toString();
}

export function isIpv6Address(text: string): boolean {
  return parseIp(text)?.kind() === 'ipv6';
}

/** Like `canonicalAddress`, but returns an IPv4-mapped address as IPv4. */
export function unmappedAddress(text: string): string {
  const ip = parseIp(text);
  return ip === undefined ? text : ipaddr().process(ip.toString()).toString();
}

export function isLoopbackAddress(text: string): boolean {
  return parseIp(unmappedAddress(text))?.range() === 'loopback';
}

/** Returns the subnet in the form `192.0.2.0/24`, or undefined if the address or the prefix length is invalid. */
export function subnetOf(address: string, prefix: number): string | undefined {
  const ip = parseIp(address);
  if (ip === undefined || !Number.isInteger(prefix) || prefix < 0 || prefix > bitCount(ip))
    return undefined;
  const family = ip.kind() === 'ipv4' ? ipaddr().IPv4 : ipaddr().IPv6;
  return `${family.networkAddressFromCIDR(`${ip.toString()}/${prefix}`).toString()}/${prefix}`;
}

/** Assumes the usual prefix lengths of 24 and 64. */
export function probableSubnetOf(address: string): string | undefined {
  return subnetOf(address, address.includes(':') ? 64 : 24);
}

/** `subnet` is any address in it, with a prefix length. Without one, the subnet contains only that address. */
export function isInSubnet(address: string, subnet: string): boolean {
  const [network = '', prefix] = subnet.split('/');
  const [ip, base] = [parseIp(address), parseIp(network)];
  if (ip === undefined || ip.kind() !== base?.kind()) return false;
  const length = prefix === undefined ? bitCount(ip) : Number.parseInt(prefix);
  return length >= 0 && length <= bitCount(ip) && ip.match(base, length);
}

/** Returns undefined for a host's address. Prefixes longer than 30 bits reserve none (RFC 3021), and nor does IPv6. */
export function reservedRole(address: string, prefix: number): 'network' | 'broadcast' | undefined {
  const subnet = prefix > 30 || address.includes(':') ? undefined : subnetOf(address, prefix);
  if (subnet === undefined) return undefined;
  if (subnet === `${address}/${prefix}`) return 'network';
  const broadcast = ipaddr().IPv4.broadcastAddressFromCIDR(subnet).toString();
  return broadcast === address ? 'broadcast' : undefined;
}

/** Returns an address as 32 or 128 binary digits, or an empty string for any other text. */
export function addressBits(text: string): string {
  const bytes = parseIp(text)?.toByteArray() ?? [];
  return bytes.map((byte) => byte.toString(2).padStart(8, '0')).join('');
}

export function addressOfBits(bits: string): string {
  return addressOfBytes((bits.match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2)));
}

/** The result lists all eight groups of an IPv6 address. */
export function addressOfBytes(bytes: Iterable<number>): string {
  return ipaddr()
    .fromByteArray([...bytes])
    .toNormalizedString();
}
