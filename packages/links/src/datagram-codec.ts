/**
 * Encodes and decodes the contents of a decrypted datagram: a bundle of ring frames, a fragment of a frame that is
 * too large for one datagram, or a heartbeat. Numbers are in network byte order.
 *
 * bundle    1 · { length u16 · frame } …
 * fragment  2 · frame number u32 · index u16 · count u16 · bytes
 * ping      3 · link u8 (highest bit: `isHeard`) · salt f64 · sent at f64 · size u16 · length u8 · keys · padding
 * pong      4 · the same fields, echoed from the ping
 */

const BUNDLE = 1;
const FRAGMENT = 2;
const PING = 3;
const PONG = 4;

export const BUNDLE_HEADER_BYTES = 1;
/** Overhead per frame in a bundle. */
export const BUNDLE_FRAME_HEADER_BYTES = 2;
export const FRAGMENT_HEADER_BYTES = 9;
const HEARTBEAT_BYTES = 21;
const HEARD = 0x80;
/** Maximum number of fragments per frame. A higher count is treated as malformed. */
export const FRAGMENTS_MAX = 512;

export type LinkHeartbeat = {
  readonly kind: 'ping' | 'pong';
  readonly link: number;
  /**
   * A secret random number that identifies the incarnation that sent the ping. A pong meant for another incarnation
   * carries a different salt.
   */
  readonly salt: number;
  /** The ping sender's clock in milliseconds. The pong echoes it unchanged. */
  readonly sentAt: number;
  /** Whether the sender has verified the receiver's incarnation and therefore accepts its frames. */
  readonly isHeard: boolean;
  /** The size to which the datagram was padded, including headers, or 0 if it was not padded. */
  readonly size: number;
  readonly keyAnnouncement: Uint8Array;
};

export type Fragment = {
  readonly kind: 'fragment';
  readonly frame: number;
  readonly index: number;
  readonly count: number;
  readonly bytes: Uint8Array;
};

type Bundle = { readonly kind: 'bundle'; readonly frames: readonly Uint8Array[] };
type Inside = Bundle | Fragment | LinkHeartbeat;

function view(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Encodes `frames` as one datagram at the start of `into`, which must be large enough (see `bundledSize`). */
export function encodeFrameBundle(
  frames: readonly Uint8Array[],
  into: Uint8Array = new Uint8Array(bundledSize(frames)),
): Uint8Array {
  const bytes = into;
  bytes[0] = BUNDLE;
  let at = BUNDLE_HEADER_BYTES;
  for (const frame of frames) {
    bytes[at] = frame.length >> 8;
    bytes[at + 1] = frame.length & 0xff;
    bytes.set(frame, at + BUNDLE_FRAME_HEADER_BYTES);
    at += BUNDLE_FRAME_HEADER_BYTES + frame.length;
  }
  return bytes.subarray(0, at);
}

function bundledSize(frames: readonly Uint8Array[]): number {
  return frames.reduce(
    (sum, frame) => sum + BUNDLE_FRAME_HEADER_BYTES + frame.length,
    BUNDLE_HEADER_BYTES,
  );
}

export function encodeFragment({ frame, index, count, bytes }: Omit<Fragment, 'kind'>): Uint8Array {
  const whole = new Uint8Array(FRAGMENT_HEADER_BYTES + bytes.length);
  const to = view(whole);
  whole[0] = FRAGMENT;
  to.setUint32(1, frame);
  to.setUint16(5, index);
  to.setUint16(7, count);
  whole.set(bytes, FRAGMENT_HEADER_BYTES);
  return whole;
}

/** Encodes a heartbeat, padding it with zeros to at least `padded` bytes. */
export function encodeHeartbeat(beat: LinkHeartbeat, padded = 0): Uint8Array {
  const { keyAnnouncement: news } = beat;
  const whole = new Uint8Array(Math.max(padded, HEARTBEAT_BYTES + news.length));
  const to = view(whole);
  whole[0] = beat.kind === 'ping' ? PING : PONG;
  whole[1] = beat.link | (beat.isHeard ? HEARD : 0);
  to.setFloat64(2, beat.salt);
  to.setFloat64(10, beat.sentAt);
  to.setUint16(18, beat.size);
  whole[20] = news.length;
  whole.set(news, HEARTBEAT_BYTES);
  return whole;
}

/** Decodes a datagram, or returns undefined if it is malformed or of an unknown type. */
export function decodeDatagram(bytes: Uint8Array): Inside | undefined {
  const [kind = 0] = bytes;
  switch (kind) {
    case BUNDLE:
      return decodeBundle(bytes);
    case FRAGMENT:
      return decodeFragment(bytes);
    case PING:
    case PONG:
      return decodeHeartbeat(bytes);
    default:
      return undefined;
  }
}

function decodeBundle(bytes: Uint8Array): Bundle | undefined {
  const frames: Uint8Array[] = [];
  let at = BUNDLE_HEADER_BYTES;
  while (at + BUNDLE_FRAME_HEADER_BYTES <= bytes.length) {
    const length = ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
    at += BUNDLE_FRAME_HEADER_BYTES;
    if (at + length > bytes.length) return undefined;
    frames.push(bytes.subarray(at, at + length));
    at += length;
  }
  return at === bytes.length ? { kind: 'bundle', frames } : undefined;
}

function decodeFragment(bytes: Uint8Array): Fragment | undefined {
  if (bytes.length <= FRAGMENT_HEADER_BYTES) return undefined;
  const from = view(bytes);
  const index = from.getUint16(5);
  const count = from.getUint16(7);
  if (count > FRAGMENTS_MAX || index >= count) return undefined;
  const piece = bytes.subarray(FRAGMENT_HEADER_BYTES);
  return { kind: 'fragment', frame: from.getUint32(1), index, count, bytes: piece };
}

function decodeHeartbeat(bytes: Uint8Array): LinkHeartbeat | undefined {
  const length = bytes[20] ?? 0;
  if (bytes.length < HEARTBEAT_BYTES + length) return undefined;
  const from = view(bytes);
  const sentAt = from.getFloat64(10);
  if (!Number.isFinite(sentAt)) return undefined;
  return {
    kind: bytes[0] === PING ? 'ping' : 'pong',
    link: (bytes[1] ?? 0) & ~HEARD,
    isHeard: ((bytes[1] ?? 0) & HEARD) !== 0,
    salt: from.getFloat64(2),
    sentAt,
    size: from.getUint16(18),
    keyAnnouncement: bytes.subarray(HEARTBEAT_BYTES, HEARTBEAT_BYTES + length),
  };
}
