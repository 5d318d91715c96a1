/** Payloads of simulated rings. Each contains its sender, its ordering information and a checksum. */

export type SimulatedPayload = {
  /** Number of the sending incarnation. */
  readonly life: number;
  /** Increases with each payload of the incarnation. */
  readonly number: number;
  readonly isSafe: boolean;
  /** Ring sequence number and position of the last message that the sender had delivered. */
  readonly afterRing: number;
  readonly afterSeq: number;
  readonly bytes: number;
};

const SAID_BYTES_MIN = 28;

/** Returns a key that is unique among all payloads. */
export function simulatedPayloadKey({ life, number }: SimulatedPayload): number {
  return life * 0x10_0000 + number;
}

export function encodeSimulatedPayload(said: SimulatedPayload): Uint8Array {
  const bytes = new Uint8Array(Math.max(SAID_BYTES_MIN, said.bytes));
  const view = new DataView(bytes.buffer);
  view.setUint32(0, said.life);
  view.setUint32(4, said.number);
  view.setUint32(8, said.isSafe ? 1 : 0);
  view.setUint32(12, said.afterRing);
  view.setUint32(16, said.afterSeq);
  view.setUint32(20, bytes.length);
  for (let at = SAID_BYTES_MIN; at < bytes.length; at += 1) bytes[at] = said.number + at;
  view.setUint32(24, sum(bytes));
  return bytes;
}

/** Decodes a payload, or returns undefined if it is corrupt. */
export function decodeSimulatedPayload(bytes: Uint8Array): SimulatedPayload | undefined {
  if (bytes.length < SAID_BYTES_MIN) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (view.getUint32(20) !== bytes.length || view.getUint32(24) !== sum(bytes)) return undefined;
  return {
    life: view.getUint32(0),
    number: view.getUint32(4),
    isSafe: view.getUint32(8) === 1,
    afterRing: view.getUint32(12),
    afterSeq: view.getUint32(16),
    bytes: bytes.length,
  };
}

/** Returns the FNV-1a hash of all bytes except the checksum field. */
function sum(bytes: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < bytes.length; at += 1) {
    if (at >= 24 && at < 28) continue;
    hash = Math.imul(hash ^ (bytes[at] ?? 0), 0x01000193);
  }
  return hash >>> 0;
}
