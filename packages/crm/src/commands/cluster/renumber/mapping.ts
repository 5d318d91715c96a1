/** Translates addresses according to the OLD=NEW arguments. Applying a mapping twice equals applying it once. */
import { fail, ok, type Result } from '@holdfast/base';
import { addressBits, addressOfBits, canonicalAddress } from '@holdfast/base/addresses';

/** The leading bits of the addresses in a subnet, after the digit of their family: `400001010` is 10.0.0.0/8. */
type Prefix = string;

export type AddressRule = { readonly text: string; readonly from: Prefix; readonly to: Prefix };

/** The most specific rule comes first. */
export type AddressMapping = readonly AddressRule[];

const RESERVED = ['0.0.0.0/8', '127.0.0.0/8', '224.0.0.0/3', '::/8', 'ff00::/8'];

export function parseMapping(words: readonly string[]): Result<AddressMapping, string> {
  const rules: AddressRule[] = [];
  for (const word of [...new Set(words)].sort()) {
    const rule = parseRule(word);
    if (!rule.ok) return fail(`${word}: ${rule.fault}`);
    rules.push(rule.value);
  }
  const [conflict] = rules.flatMap((one) => rules.flatMap((other) => conflicts(one, other)));
  return conflict === undefined
    ? ok(rules.sort((a, b) => b.from.length - a.from.length))
    : fail(conflict);
}

function parseRule(text: string): Result<AddressRule, string> {
  const sides = text.split('=');
  const invalid = sides.find((side) => side !== '' && parsePrefix(side) === undefined);
  if (sides.length === 2 && invalid !== undefined) return fail(describeInvalid(invalid));
  const [from, to] = sides.map(parsePrefix);
  if (from === undefined || to === undefined || sides.length > 2)
    return fail(
      'expected two addresses or two subnets, as in 192.0.2.1=198.51.100.7 or 192.0.2.0/24=198.51.100.0/24',
    );
  if (from.startsWith('4') !== to.startsWith('4'))
    return fail('an address cannot change between IPv4 and IPv6');
  if (from.length !== to.length)
    return fail('the subnets differ in size; use equal prefix lengths, or list each address');
  const reserved = RESERVED.find((each) =>
    [from, to].some((side) => overlap(side, parsePrefix(each) ?? '')),
  );
  return reserved === undefined ? ok({ text, from, to }) : fail(`${reserved} is reserved`);
}

function describeInvalid(side: string): string {
  const [address = ''] = side.split('/');
  return parsePrefix(address) === undefined
    ? `${side} is not an IP address or a subnet`
    : `${side} is not a subnet; write ${address} for one address, or a network address and its prefix length, as in 192.0.2.0/24`;
}

function conflicts(one: AddressRule, other: AddressRule): readonly string[] {
  const both = `${one.text} and ${other.text}`;
  if (one.from === other.from && one.to !== other.to) return [`${both} contradict each other`];
  return one.from !== one.to && other.from !== other.to && overlap(one.to, other.from)
    ? [
        `${both} use an address as both old and new; renumber in two steps, through unused addresses`,
      ]
    : [];
}

function overlap(one: Prefix, other: Prefix): boolean {
  return one.startsWith(other) || other.startsWith(one);
}

/** Returns undefined if the text is neither an address nor a subnet without host bits. */
export function parsePrefix(text: string): Prefix | undefined {
  const [, address = '', length] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const bits = prefixOf(address);
  if (bits === undefined || length === undefined) return bits;
  const end = Number(length) + 1;
  return end > bits.length || bits.includes('1', end) ? undefined : bits.slice(0, end);
}

/** Returns undefined for a host name, and for an IPv6 address in dotted notation. */
function prefixOf(address: string): Prefix | undefined {
  const bits = addressBits(address);
  if (bits.length === 32) return `4${bits}`;
  return bits === '' || address.includes('.') ? undefined : `6${bits}`;
}

/** Returns the new address. Any other text, such as a host name, is returned unchanged. */
export function mapAddress(mapping: AddressMapping, address: string): string {
  const bits = prefixOf(address) ?? '';
  const rule = mapping.find(({ from }) => bits.startsWith(from));
  return rule === undefined || rule.from === rule.to
    ? address
    : canonicalAddress(addressOfBits(rule.to.slice(1) + bits.slice(rule.to.length)));
}

export function reverseMapping(mapping: AddressMapping): AddressMapping {
  return mapping.map(({ text, from, to }) => ({ text, from: to, to: from }));
}

/** Returns true if the address is on either side of the rule. */
export function isInRule({ from, to }: AddressRule, address: string): boolean {
  const bits = prefixOf(address) ?? '';
  return bits.startsWith(from) || bits.startsWith(to);
}
