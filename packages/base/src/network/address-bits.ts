/** Converts between an IP address and a string of 32 or 128 binary digits. */

export function addressBits(address: string): string {
  if (!address.includes(':'))
    return address
      .split('.')
      .map((part) => bitsOf(Number(part), 8))
      .join('');
  const [plain = ''] = address.split('%');
  const [head = '', tail] = plain.split('::');
  const first = head === '' ? [] : head.split(':');
  const last = tail === undefined || tail === '' ? [] : tail.split(':');
  const gap = Array.from({ length: Math.max(0, 8 - first.length - last.length) }, () => '0');
  return [...first, ...gap, ...last].map((part) => bitsOf(Number.parseInt(part, 16), 16)).join('');
}

export function addressOfBits(bits: string): string {
  const isIpv4 = bits.length === 32;
  const parts = bits.match(isIpv4 ? /.{8}/g : /.{16}/g) ?? [];
  const numbers = parts.map((part) => Number.parseInt(part, 2));
  return isIpv4 ? numbers.join('.') : numbers.map((each) => each.toString(16)).join(':');
}

export function bitsOf(value: number, length: number): string {
  return value.toString(2).padStart(length, '0');
}
