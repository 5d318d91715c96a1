/**
 * A slab allocator for frames. Allocating a separate array for each frame costs more than filling it. Memory is never
 * reused, so no frame can expose the bytes of another.
 */

const SLAB_BYTES = 65_536;
/** Larger requests get their own array. */
const CUT_MAX = 8192;

export type Slab = { bytes: Uint8Array; at: number };

export function newSlab(): Slab {
  return { bytes: new Uint8Array(0), at: 0 };
}

/** Allocates `size` zero-filled bytes. */
export function cutFromSlab(from: Slab, size: number): Uint8Array {
  if (size > CUT_MAX) return new Uint8Array(size);
  if (from.at + size > from.bytes.length) {
    from.bytes = new Uint8Array(SLAB_BYTES);
    from.at = 0;
  }
  from.at += size;
  return from.bytes.subarray(from.at - size, from.at);
}
