/**
 * The datagrams of `presence.ts`. They are not encrypted. An answer is as long as the probe, and repeats its fields.
 *
 * 0x50 · kind u8 · ID of the requester u32 · ID of the target u32 · nonce f64
 */

const MAGIC = 0x50;
const BYTES = 18;
const KINDS = ['probe', 'listed', 'unlisted'] as const;

export type PresenceDatagram = {
  readonly kind: (typeof KINDS)[number];
  readonly requester: number;
  readonly target: number;
  readonly nonce: number;
};

export function encodePresence({ kind, requester, target, nonce }: PresenceDatagram): Uint8Array {
  const to = new DataView(new ArrayBuffer(BYTES));
  to.setUint8(0, MAGIC);
  to.setUint8(1, KINDS.indexOf(kind));
  to.setUint32(2, requester);
  to.setUint32(6, target);
  to.setFloat64(10, nonce);
  return new Uint8Array(to.buffer);
}

/** Returns undefined for any other datagram. */
export function decodePresence(bytes: Uint8Array): PresenceDatagram | undefined {
  if (bytes.length !== BYTES || bytes[0] !== MAGIC) return undefined;
  const from = new DataView(bytes.buffer, bytes.byteOffset, BYTES);
  const kind = KINDS[from.getUint8(1)];
  if (kind === undefined) return undefined;
  return {
    kind,
    requester: from.getUint32(2),
    target: from.getUint32(6),
    nonce: from.getFloat64(10),
  };
}
