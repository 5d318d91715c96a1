/**
 * The plaintext header of every datagram: the sender, its incarnation (epoch), and the datagram's counter.
 *
 * 0 magic (0x53)
 * 1 version (1)
 * 2 key ID
 * 3 flags
 * 4 sender
 * 8 epoch
 * 16 counter
 * 24 filter
 * 28 ciphertext, followed by the 16-byte tag
 *
 * Each field is listed with its byte offset. The whole header is authenticated. Numbers are in network byte order.
 */
import type { NodeId } from '@holdfast/base';

const MAGIC = 0x53;
const VERSION = 1;
export const DATAGRAM_HEADER_BYTES = 28;
/** Number of header bytes that the filter covers. */
export const FILTERED_BYTES = 24;
export const TAG_BYTES = 16;
/** Number of bytes that the header and the tag add to a plaintext. */
export const CRYPTO_OVERHEAD_BYTES = DATAGRAM_HEADER_BYTES + TAG_BYTES;

const SEALED = 1;
const CHACHA = 2;
const DIRECTED = 4;
const FLAGS_KNOWN = SEALED | CHACHA | DIRECTED;
const HALF = 2 ** 32;

export type CipherName = 'aes-256-gcm' | 'chacha20-poly1305';

export type DatagramHeader = {
  /** Undefined if the datagram is not encrypted. */
  readonly cipher: CipherName | undefined;
  /** The lowest byte of the key's fingerprint, or 0 if the datagram is not encrypted. */
  readonly keyId: number;
  /** Whether the datagram is addressed to a single node. If so, the receiver's ID is authenticated too. */
  readonly isDirected: boolean;
  readonly sender: number;
  /** The sender's incarnation, which increases with every start. */
  readonly epoch: number;
  /** Starts at 1 and increases with each datagram that the sender sends, across all links and receivers. */
  readonly counter: number;
  /** Keyed checksum of the preceding bytes, or 0 if the datagram is not encrypted. */
  readonly filter: number;
};

/** Writes the header with a zero filter, because the filter is computed from the other fields. */
export function putHeader(to: Buffer, header: Omit<DatagramHeader, 'filter'>): void {
  const { cipher, isDirected } = header;
  to[0] = MAGIC;
  to[1] = VERSION;
  to[2] = header.keyId;
  to[3] =
    (cipher === undefined ? 0 : SEALED) |
    (cipher === 'chacha20-poly1305' ? CHACHA : 0) |
    (isDirected ? DIRECTED : 0);
  to.writeUInt32BE(header.sender, 4);
  put64(to, header.epoch, 8);
  put64(to, header.counter, 16);
  putFilter(to, 0);
}

export function putFilter(to: Buffer, filter: number): void {
  to.writeUInt32BE(filter, FILTERED_BYTES);
}

/** Returns the header, or undefined if the datagram is not in Holdfast's format. */
export function getHeader(from: Buffer): DatagramHeader | undefined {
  if (from.length < DATAGRAM_HEADER_BYTES || from[0] !== MAGIC || from[1] !== VERSION)
    return undefined;
  const [, , keyId = 0, flags = 0] = from;
  const cipher = cipherOf(flags);
  const epoch = get64(from, 8);
  const counter = get64(from, 16);
  if ((flags & ~FLAGS_KNOWN) !== 0 || counter === 0) return undefined;
  if (!Number.isSafeInteger(epoch) || !Number.isSafeInteger(counter)) return undefined;
  if (cipher !== undefined && from.length < CRYPTO_OVERHEAD_BYTES) return undefined;
  return {
    cipher,
    keyId,
    isDirected: (flags & DIRECTED) !== 0,
    sender: from.readUInt32BE(4),
    epoch,
    counter,
    filter: from.readUInt32BE(FILTERED_BYTES),
  };
}

function cipherOf(flags: number): CipherName | undefined {
  if ((flags & SEALED) === 0) return undefined;
  return (flags & CHACHA) !== 0 ? 'chacha20-poly1305' : 'aes-256-gcm';
}

/** Reused for every datagram. */
const additional = Buffer.alloc(DATAGRAM_HEADER_BYTES + 4);

/**
 * Returns the additional authenticated data: the header as sent and the receiver's ID (0 for all nodes). The buffer
 * is valid until the next call.
 */
export function additionalData(header: Buffer, to: NodeId | 'all'): Buffer {
  header.copy(additional, 0, 0, DATAGRAM_HEADER_BYTES);
  additional.writeUInt32BE(to === 'all' ? 0 : to, DATAGRAM_HEADER_BYTES);
  return additional;
}

function put64(to: Buffer, value: number, at: number): void {
  to.writeUInt32BE(Math.floor(value / HALF), at);
  to.writeUInt32BE(value % HALF, at + 4);
}

function get64(from: Buffer, at: number): number {
  return from.readUInt32BE(at) * HALF + from.readUInt32BE(at + 4);
}
