/**
 * Reads and writes datagram fields in network byte order. A reader that runs past the end sets `isBad` and returns
 * zeros.
 */
import { type NodeId, nodeId } from '@holdfast/base';
import type { RingId } from './ring-interface.ts';

/** Maximum number of nodes in a list. A longer list is malformed. */
export const RING_NODES_MAX = 384;

export type WireWriter = { readonly bytes: Uint8Array; at: number };
export type WireReader = { readonly bytes: Uint8Array; at: number; isBad: boolean };

// Bytes are shifted manually because creating a DataView per datagram costs more than handling all of its fields.
const TWO_32 = 0x1_0000_0000;

export function wireWriter(bytes: Uint8Array): WireWriter {
  return { bytes, at: 0 };
}

export function wireReader(bytes: Uint8Array): WireReader {
  return { bytes, at: 0, isBad: false };
}

/** Writes length-prefixed bytes, skipping the copy if they are already in place. */
export function putBytes(to: WireWriter, bytes: Uint8Array): void {
  putUint16(to, bytes.length);
  const isThere =
    bytes.buffer === to.bytes.buffer && bytes.byteOffset === to.bytes.byteOffset + to.at;
  if (!isThere) to.bytes.set(bytes, to.at);
  to.at += bytes.length;
}

/** Returns a view of the received bytes, not a copy. The caller must not modify them afterward. */
export function getBytes(from: WireReader): Uint8Array {
  const length = getUint16(from);
  if (!has(from, length)) return new Uint8Array(0);
  from.at += length;
  return from.bytes.subarray(from.at - length, from.at);
}

export function putUint8(to: WireWriter, value: number): void {
  to.bytes[to.at] = value;
  to.at += 1;
}

export function putUint16(to: WireWriter, value: number): void {
  const { bytes, at } = to;
  bytes[at] = value >>> 8;
  bytes[at + 1] = value;
  to.at = at + 2;
}

export function putUint32(to: WireWriter, value: number): void {
  const { bytes, at } = to;
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
  to.at = at + 4;
}

/** Writes an integer from 0 to 2^53 - 1. */
export function putUint64(to: WireWriter, value: number): void {
  putUint32(to, Math.floor(value / TWO_32));
  putUint32(to, value % TWO_32);
}

export function putRingId(to: WireWriter, { representative, seq }: RingId): void {
  putUint32(to, representative);
  putUint64(to, seq);
}

export function putNodeIds(to: WireWriter, nodes: readonly NodeId[]): void {
  putUint16(to, nodes.length);
  for (const node of nodes) putUint32(to, node);
}

function has(from: WireReader, count: number): boolean {
  if (from.at + count <= from.bytes.length) return true;
  from.isBad = true;
  return false;
}

export function getUint8(from: WireReader): number {
  if (!has(from, 1)) return 0;
  from.at += 1;
  return from.bytes[from.at - 1] ?? 0;
}

export function getUint16(from: WireReader): number {
  if (!has(from, 2)) return 0;
  const { bytes, at } = from;
  from.at = at + 2;
  return ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
}

export function getUint32(from: WireReader): number {
  if (!has(from, 4)) return 0;
  const { bytes, at } = from;
  from.at = at + 4;
  const high = ((bytes[at] ?? 0) << 24) | ((bytes[at + 1] ?? 0) << 16);
  return (high | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0)) >>> 0;
}

export function getUint64(from: WireReader): number {
  const value = getUint32(from) * TWO_32 + getUint32(from);
  if (value <= Number.MAX_SAFE_INTEGER) return value;
  from.isBad = true;
  return 0;
}

export function getNodeId(from: WireReader): NodeId | undefined {
  const value = getUint32(from);
  return value === 0 ? undefined : nodeId(value);
}

export function getRingId(from: WireReader): RingId | undefined {
  const representative = getNodeId(from);
  const seq = getUint64(from);
  return representative === undefined ? undefined : { representative, seq };
}

/** Reads a node list. Returns undefined unless it is strictly ascending. */
export function getNodeIds(from: WireReader): readonly NodeId[] | undefined {
  const count = getUint16(from);
  if (count > RING_NODES_MAX) return undefined;
  const nodes: NodeId[] = [];
  for (let index = 0; index < count; index += 1) {
    const node = getNodeId(from);
    const last = nodes.at(-1);
    if (node === undefined || (last !== undefined && node <= last)) return undefined;
    nodes.push(node);
  }
  return nodes;
}
