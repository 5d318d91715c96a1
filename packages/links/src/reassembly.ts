/**
 * Reassembles the fragmented frames of one peer. Memory is bounded: an incomplete frame is eventually evicted by
 * newer ones.
 */
import type { Fragment } from './datagram-codec.ts';

/** Maximum number of frames per peer that are tracked at a time. */
const OPEN_MAX = 8;

type Open = { readonly pieces: (Uint8Array | undefined)[]; missing: number };

/** Frames by frame number, oldest first. Completed frames stay in the map so that duplicate fragments are ignored. */
export type FragmentReassembly = Map<number, Open>;

/** Adds a fragment. Returns the frame if it is now complete, otherwise undefined. */
export function addFragment(open: FragmentReassembly, fragment: Fragment): Uint8Array | undefined {
  const { frame, index, count, bytes } = fragment;
  const known = open.get(frame);
  if (known !== undefined && known.pieces.length !== count) open.delete(frame);
  const entry = open.get(frame) ?? begin(open, frame, count);
  if (entry.missing === 0 || entry.pieces[index] !== undefined) return undefined;
  entry.pieces[index] = bytes;
  entry.missing -= 1;
  if (entry.missing > 0) return undefined;
  const whole = join(entry.pieces);
  entry.pieces.fill(undefined);
  return whole;
}

function begin(open: FragmentReassembly, frame: number, count: number): Open {
  if (open.size >= OPEN_MAX) {
    const [oldest] = open.keys();
    if (oldest !== undefined) open.delete(oldest);
  }
  const entry = {
    pieces: new Array<Uint8Array | undefined>(count).fill(undefined),
    missing: count,
  };
  open.set(frame, entry);
  return entry;
}

function join(pieces: readonly (Uint8Array | undefined)[]): Uint8Array {
  const whole = new Uint8Array(pieces.reduce((sum, piece) => sum + (piece?.length ?? 0), 0));
  let at = 0;
  for (const piece of pieces) {
    if (piece === undefined) continue;
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}
