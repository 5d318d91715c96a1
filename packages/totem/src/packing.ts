/**
 * Packs payloads into messages and unpacks them. Small payloads share a message, and large ones are fragmented.
 *
 * A message's payload is a sequence of chunks, each with flags (1 = first, 2 = last), a length (u16) and the data. A
 * payload interrupted by a ring change is resent from the beginning, and all members discard incomplete payloads when
 * a ring is installed. This ensures that all members that deliver the payload deliver the same bytes (T2.12).
 */
import type { NodeId } from '@holdfast/base';
import { FRAME_OVERHEAD_BYTES, DEFAULT_PAYLOAD_BYTES } from './codec.ts';
import {
  dropFirstPayload,
  isSendQueueEmpty,
  RING_PAYLOAD_BYTES_MAX,
  type SendQueue,
} from './queue.ts';
import { cutFromSlab, type Slab } from './slab.ts';

const CHUNK_HEADER = 3;
const FIRST = 1;
const LAST = 2;

/**
 * Minimum size of a fragment that is created only to fill the remaining space in a message. Shorter fragments cost
 * more than they save.
 */
const PIECE_MIN = 64;
/** Limits of the configurable message size. A smaller size would split payloads into too many fragments. */
export const MESSAGE_ROOM_MIN = 1100;
export const MESSAGE_ROOM_MAX = 60_000;
/** Default message size. */
export const DEFAULT_MESSAGE_ROOM = DEFAULT_PAYLOAD_BYTES;
/**
 * Maximum number of fragments per payload, assuming that messages have the minimum size and that the first fragment
 * only fills the remaining space in a message.
 */
const PIECES_MAX = Math.ceil(RING_PAYLOAD_BYTES_MAX / (MESSAGE_ROOM_MIN - CHUNK_HEADER)) + 1;

/** The content of one message. It is safe if any of its payloads is. */
export type PackedMessage = {
  readonly payload: Uint8Array;
  readonly isSafe: boolean;
  /** Buffer with space for the frame header followed by the payload, or undefined if the payload has its own buffer. */
  readonly frame?: Uint8Array;
};

/** Estimates how many messages of `bytesMax` bytes the queued payloads will fill. Returns 0 only if the queue is empty. */
export function messagesWaiting({ waiting, head, bytes }: SendQueue, bytesMax: number): number {
  return Math.ceil((bytes + (waiting.length - head) * CHUNK_HEADER) / bytesMax);
}

/** Packs as much as possible into a message of up to `bytesMax` bytes. Returns undefined if the queue is empty. */
export function packNextMessage(
  queue: SendQueue,
  bytesMax: number,
  from: Slab,
): PackedMessage | undefined {
  if (isSendQueueEmpty(queue)) return undefined;
  const frame = cutFromSlab(
    from,
    FRAME_OVERHEAD_BYTES + Math.min(bytesMax, bytesWaiting(queue, bytesMax)),
  );
  const packed = frame.subarray(FRAME_OVERHEAD_BYTES);
  let at = 0;
  let isSafe = false;
  while (packed.length - at >= CHUNK_HEADER) {
    const first = queue.waiting[queue.head];
    if (first === undefined) break;
    const { offset } = queue;
    const left = first.payload.length - offset;
    const free = packed.length - at - CHUNK_HEADER;
    if (left > free && at > 0 && free < PIECE_MIN) break;
    const length = Math.min(left, free);
    packed[at] = (offset === 0 ? FIRST : 0) | (length === left ? LAST : 0);
    packed[at + 1] = length >> 8;
    packed[at + 2] = length;
    packed.set(piece(first.payload, offset, length), at + CHUNK_HEADER);
    at += CHUNK_HEADER + length;
    isSafe ||= first.isSafe;
    if (length === left) dropFirstPayload(queue, first);
    else queue.offset += length;
  }
  if (at === packed.length) return { payload: packed, isSafe, frame };
  return {
    payload: packed.subarray(0, at),
    isSafe,
    frame: frame.subarray(0, FRAME_OVERHEAD_BYTES + at),
  };
}

function piece(payload: Uint8Array, offset: number, length: number): Uint8Array {
  return length === payload.length ? payload : payload.subarray(offset, offset + length);
}

/** Returns the packed size of the queued payloads. Counting stops once they fill a message. */
function bytesWaiting({ waiting, head, offset }: SendQueue, bytesMax: number): number {
  let bytes = -offset;
  for (let index = head; index < waiting.length && bytes < bytesMax; index += 1)
    bytes += CHUNK_HEADER + (waiting[index]?.payload.length ?? 0);
  return bytes;
}

/** Incomplete payloads by sender. There is at most one per member, and none exceeds the maximum payload size. */
export type PayloadAssembly = Map<NodeId, { readonly pieces: Uint8Array[]; bytes: number }>;

/** Unpacks one message and calls `deliver` for each payload that it completes. */
export function unpackMessage(
  assembly: PayloadAssembly,
  from: NodeId,
  packed: Uint8Array,
  deliver: (payload: Uint8Array) => void,
): void {
  let at = 0;
  while (at + CHUNK_HEADER <= packed.length) {
    const flags = packed[at] ?? 0;
    const length = ((packed[at + 1] ?? 0) << 8) | (packed[at + 2] ?? 0);
    const end = at + CHUNK_HEADER + length;
    // The sender is using a different format. All members see the same bytes, so they all stop at the same point.
    if (end > packed.length) return;
    const part = packed.subarray(at + CHUNK_HEADER, end);
    at = end;
    if ((flags & (FIRST | LAST)) === (FIRST | LAST)) deliver(part);
    else {
      const whole = addPiece(assembly, from, part, flags);
      if (whole !== undefined) deliver(whole);
    }
  }
}

/** Adds a fragment and returns the payload if it is now complete. */
function addPiece(
  assembly: PayloadAssembly,
  from: NodeId,
  piece: Uint8Array,
  flags: number,
): Uint8Array | undefined {
  if ((flags & FIRST) !== 0) assembly.set(from, { pieces: [], bytes: 0 });
  const open = assembly.get(from);
  if (open === undefined) return undefined;
  open.pieces.push(piece);
  open.bytes += piece.length;
  const isTooLarge = open.bytes > RING_PAYLOAD_BYTES_MAX || open.pieces.length > PIECES_MAX;
  if (isTooLarge || (flags & LAST) !== 0) assembly.delete(from);
  return isTooLarge || (flags & LAST) === 0 ? undefined : join(open.pieces, open.bytes);
}

function join(pieces: readonly Uint8Array[], bytes: number): Uint8Array {
  const whole = new Uint8Array(bytes);
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}
