/** Encodes and decodes BER and DER elements, which make up certificates and SNMP messages (ITU-T X.690). */

export const DER_SEQUENCE = 0x30;
export const DER_SET = 0x31;
export const DER_INTEGER = 0x02;
export const DER_OCTETS = 0x04;
export const DER_OBJECT_ID = 0x06;

export function derElement(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size =
    length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

export function derBytes(...values: readonly number[]): Buffer {
  return Buffer.from(values);
}

type Span = { readonly from: number; readonly to: number };

/** Returns the span of the content of the element at `at`, or undefined if it has another tag or is truncated. */
export function derContentAt(data: Buffer, at: number, tag: number): Span | undefined {
  if (data[at] !== tag) return undefined;
  const first = data[at + 1] ?? 0;
  const more = first > 0x7f ? first & 0x7f : 0;
  if (more > 4 || at + 2 + more > data.length) return undefined;
  const from = at + 2 + more;
  const to = from + (more === 0 ? first : data.readUIntBE(at + 2, more));
  return to <= data.length ? { from, to } : undefined;
}
