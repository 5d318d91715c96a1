/** Compares the ring IDs and node lists that nodes report. */
import type { QdeviceRingId, QdeviceTieBreaker } from '../wire/values.ts';

export function sameRing(a: QdeviceRingId, b: QdeviceRingId): boolean {
  return a.nodeId === b.nodeId && a.seq === b.seq;
}

export function sameIds(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}

/** Returns true if `id` is the tie-breaker node among `ids`. */
export function isTieBreakNode(
  tieBreaker: QdeviceTieBreaker,
  ids: readonly number[],
  id: number,
): boolean {
  switch (tieBreaker.mode) {
    case 'lowest':
      return id === Math.min(...ids);
    case 'highest':
      return id === Math.max(...ids);
    case 'node':
      return id === tieBreaker.nodeId;
  }
}

export function sameTieBreaker(a: QdeviceTieBreaker, b: QdeviceTieBreaker): boolean {
  if (a.mode !== b.mode) return false;
  return a.mode !== 'node' || b.mode !== 'node' || a.nodeId === b.nodeId;
}
