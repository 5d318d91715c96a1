/**
 * A short keyed checksum of the plaintext header (HalfSipHash-2-4, 32 bits), verified before any expensive
 * cryptography. Each datagram in a flood of forgeries then costs a fraction of a microsecond instead of a key
 * derivation, a decryption and an exception. The filter provides no security by itself: datagrams that pass must
 * still be authenticated.
 */

/** The key, as two 32-bit words. */
export type FilterKey = readonly [number, number];

/** The four words of hash state. They can be shared by all calls because hashing is synchronous. */
let v0 = 0;
let v1 = 0;
let v2 = 0;
let v3 = 0;

/** Hashes the first `length` bytes. `length` must be a multiple of four. */
export function filterHash([k0, k1]: FilterKey, bytes: Buffer, length: number): number {
  v0 = k0;
  v1 = k1;
  v2 = 0x6c796765 ^ k0;
  v3 = 0x74656462 ^ k1;
  for (let at = 0; at < length; at += 4) take(bytes.readInt32LE(at));
  take(length << 24);
  v2 ^= 0xff;
  for (let count = 0; count < 4; count += 1) round();
  return (v1 ^ v3) >>> 0;
}

function take(word: number): void {
  v3 ^= word;
  round();
  round();
  v0 ^= word;
}

function round(): void {
  v0 = (v0 + v1) | 0;
  v1 = rotate(v1, 5) ^ v0;
  v0 = rotate(v0, 16);
  v2 = (v2 + v3) | 0;
  v3 = rotate(v3, 8) ^ v2;
  v0 = (v0 + v3) | 0;
  v3 = rotate(v3, 7) ^ v0;
  v2 = (v2 + v1) | 0;
  v1 = rotate(v1, 13) ^ v2;
  v2 = rotate(v2, 16);
}

function rotate(word: number, by: number): number {
  return (word << by) | (word >>> (32 - by));
}
