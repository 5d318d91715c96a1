/**
 * Splits and reassembles payloads that exceed the ring's message size limit, such as the snapshot of a large cluster.
 * The parts from one sender arrive in order, possibly interleaved with messages from other senders. The first byte
 * distinguishes a part from a complete payload, which is JSON.
 */
import { concatBytes, type NodeId } from '@holdfast/base';

const MARK = 1;
/** Header layout: marker (1 byte), last-part flag (1 byte), part index (4 bytes). */
const HEADER_BYTES = 6;

/** Size of a part. Including its header, it is well below the ring's 1 MiB message limit. */
const PART_BYTES = 512 * 1024;

/** Maximum number of bytes collected per sender. It matches the limit of the ring's queue. */
const COLLECTED_BYTES_MAX = 16 * 1024 * 1024;

export function splitPayload(payload: Uint8Array): readonly Uint8Array[] {
  if (payload.length <= PART_BYTES) return [payload];
  const count = Math.ceil(payload.length / PART_BYTES);
  return Array.from({ length: count }, (_, index) => {
    const body = payload.subarray(index * PART_BYTES, (index + 1) * PART_BYTES);
    const part = new Uint8Array(HEADER_BYTES + body.length);
    part[0] = MARK;
    part[1] = index === count - 1 ? 1 : 0;
    new DataView(part.buffer).setUint32(2, index);
    part.set(body, HEADER_BYTES);
    return part;
  });
}

/** The parts received so far, by sender. */
export type CollectedParts = Map<NodeId, readonly Uint8Array[]>;

/**
 * Returns the complete payload when its last part arrives, and undefined until then. A payload whose first parts were
 * missed is discarded.
 */
export function collectPayload(
  collected: CollectedParts,
  from: NodeId,
  payload: Uint8Array,
): Uint8Array | undefined {
  if (payload[0] !== MARK || payload.length < HEADER_BYTES) return payload;
  const index = new DataView(payload.buffer, payload.byteOffset).getUint32(2);
  const before = index === 0 ? [] : (collected.get(from) ?? []);
  collected.delete(from);
  if (index !== before.length || index * PART_BYTES >= COLLECTED_BYTES_MAX) return undefined;
  // Copy the data, because the ring reuses its buffer.
  const parts = [...before, payload.slice(HEADER_BYTES)];
  if (payload[1] === 1) return concatBytes(...parts);
  collected.set(from, parts);
  return undefined;
}
