/** Byte encoding and decoding helpers. IPMI numbers are little-endian. */

import { concatBytes as concat } from '@holdfast/base';

export { concat };

export function ipmiBytes(...values: readonly number[]): Uint8Array {
  return Uint8Array.from(values);
}

export function encodeUint16(value: number): Uint8Array {
  return ipmiBytes(value & 0xff, (value >>> 8) & 0xff);
}

export function encodeUint32(value: number): Uint8Array {
  return concat(encodeUint16(value & 0xffff), encodeUint16(value >>> 16));
}

/** Returns the byte, or zero beyond the end; callers check the length first. */
export function readByte(from: Uint8Array, at: number): number {
  return from[at] ?? 0;
}

export function readUint16(from: Uint8Array, at: number): number {
  return readByte(from, at) | (readByte(from, at + 1) << 8);
}

export function readUint32(from: Uint8Array, at: number): number {
  return (readUint16(from, at) | (readUint16(from, at + 2) << 16)) >>> 0;
}

const encoder = new TextEncoder();

export function encodeUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Returns `from` zero-padded or truncated to `length` bytes. */
export function padBytes(from: Uint8Array, length: number): Uint8Array {
  const whole = new Uint8Array(length);
  whole.set(from.subarray(0, length));
  return whole;
}

/** Returns the checksum byte, which makes the sum of all bytes including itself zero modulo 256 (IPMI v2.0 §13.8). */
export function checksum(over: Uint8Array): number {
  return -over.reduce((sum, value) => sum + value, 0) & 0xff;
}
