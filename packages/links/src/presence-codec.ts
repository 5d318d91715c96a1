/**
 * The datagrams of `presence.ts`. They are not encrypted. An answer is as long as the probe, and repeats its fields.
 *
 * 0x50 · kind u8 · ID of the asking node u32 · ID of the asked node u32 · nonce f64
 */

const MAGIC = 0x50;
const BYTES = 18;
const KINDS = ['probe', 'listed', 'unlisted'] as const;

export type PresenceDatagram = {
  readonly kind: (typeof KINDS)[number];
  readonly asker: number;
  readonly asked: number;
  readonly nonce: number;
};

export function encodePresence({ kind, asker, asked, nonce }: PresenceDatagram): Uint8Array {
  const to = new DataView(new ArrayBuffer(BYTES));
  to.setUint8(0, MAGIC);
  to.setUint8(1, KINDS.indexOf(kind));
  to.setUint32(2, asker);
  to.setUint32(6, asked);
  to.setFloat64(10, nonce);
  return new Uint8Array(to.buffer);
}

/** Returns undefined for any other datagram. */
export function decodePresence(bytes: Uint8Array): PresenceDatagram | undefined {
  if (bytes.length !== BYTES || bytes[0] !== MAGIC) return undefined;
  const from = new DataView(bytes.buffer, bytes.byteOffset, BYTES);
  const kind = KINDS[from.getUint8(1)];
  if (kind === undefined) return undefined;
  return { kind, asker: from.getUint32(2), asked: from.getUint32(6), nonce: from.getFloat64(10) };
}
