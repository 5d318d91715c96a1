/**
 * Tracks the current incarnation of each peer and the datagrams already received from it. Duplicates and datagrams
 * from an earlier incarnation are ignored (T4.43, T9.49).
 *
 * A later incarnation normally has a higher number. The exception is a node that has lost its disk and whose
 * previously incorrect clock has been corrected. The incarnation with the highest number therefore takes precedence
 * only while its datagrams keep arriving.
 */
import type { Instant, NodeId } from '@holdfast/base';

/**
 * Size of the replay window. A datagram that trails the newest one by more than this is treated as already received.
 */
const WINDOW = 4096;
const WORD = 32;

export type PeerIncarnation = {
  incarnation: number;
  /** Number of the newest datagram received. */
  newest: number;
  heardAt: Instant;
  /** Bitmap of which of the last `WINDOW` datagrams were received. */
  readonly heard: Uint32Array;
};

type Heard = 'new' | 'stale' | 'replayed';

/** The sender's incarnation, the datagram's number within it, and the arrival time. */
type DatagramOrigin = {
  readonly incarnation: number;
  readonly count: number;
  readonly now: Instant;
  /** An incarnation that has been silent since this time may have exited, even if its number is the highest. */
  readonly silentSince: Instant;
};

/** Returns true if the sender has restarted since its last datagram. */
export function isNewIncarnation(
  life: PeerIncarnation | undefined,
  place: DatagramOrigin,
): boolean {
  if (life === undefined || place.incarnation > life.incarnation) return true;
  return place.incarnation < life.incarnation && life.heardAt < place.silentSince;
}

/** Records a datagram as received and classifies it as new, stale or replayed. */
export function checkRingDatagram(
  lives: Map<NodeId, PeerIncarnation>,
  sender: NodeId,
  place: DatagramOrigin,
): Heard {
  const { incarnation, count, now } = place;
  let life = lives.get(sender);
  if (life === undefined) {
    life = { incarnation, newest: -1, heardAt: now, heard: new Uint32Array(WINDOW / WORD) };
    lives.set(sender, life);
  } else if (isNewIncarnation(life, place)) {
    life.incarnation = incarnation;
    life.newest = -1;
    life.heard.fill(0);
  }
  if (incarnation < life.incarnation) return 'stale';
  life.heardAt = now;
  return mark(life, count) ? 'new' : 'replayed';
}

/** Sets the datagram's bit. Returns false if the bit was already set or the datagram is outside the window. */
function mark(life: PeerIncarnation, count: number): boolean {
  const { newest, heard } = life;
  if (count <= newest - WINDOW) return false;
  if (count >= newest + WINDOW) heard.fill(0);
  else {
    for (let skipped = newest + 1; skipped <= count; skipped += 1) clear(heard, skipped);
  }
  if (count > newest) life.newest = count;
  const place = count % WINDOW;
  const word = place >>> 5;
  const bit = 1 << (place & 31);
  const before = heard[word] ?? 0;
  heard[word] = before | bit;
  return (before & bit) === 0;
}

function clear(heard: Uint32Array, count: number): void {
  const place = count % WINDOW;
  const word = place >>> 5;
  heard[word] = (heard[word] ?? 0) & ~(1 << (place & 31));
}
