/** Syntactic classification of addresses. Names are resolved by the daemon, never here. */
import { isIpv6Address } from '@holdfast/base/addresses';

export type AddressKind = 'ipv4' | 'ipv6' | 'name' | 'malformed';

export function addressKind(text: string): AddressKind {
  if (ipv4Number(text) !== undefined) return 'ipv4';
  if (/^[\d.]+$/.test(text)) return 'malformed';
  if (text.includes(':')) return isIpv6Address(text) ? 'ipv6' : 'malformed';
  return /^(?=.{1,253}$)[A-Za-z0-9_]([\w-]{0,62})(\.[A-Za-z0-9_][\w-]{0,62})*\.?$/.test(text)
    ? 'name'
    : 'malformed';
}

/**
 * Returns an IPv4 address as a 32-bit number with the first octet most significant, or undefined if the text is not
 * an IPv4 address.
 */
export function ipv4Number(text: string): number | undefined {
  const octets = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/.exec(text)?.slice(1).map(Number);
  if (octets?.every((octet) => octet <= 255) !== true) return undefined;
  return octets.reduce((number, octet) => number * 256 + octet, 0);
}
