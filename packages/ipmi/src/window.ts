/** The replay window, which ensures that each packet of a session is accepted only once. */

export type IpmiSequenceWindow = {
  /** The highest sequence number received so far. */
  highest: number;
  /** Bitmap of the 32 numbers below `highest`. A bit is set if its number has been received. Bit 0 is `highest` - 1. */
  seen: number;
};

const WINDOW = 32;

export function makeIpmiSequenceWindow(): IpmiSequenceWindow {
  return { highest: 0, seen: 0 };
}

/**
 * Returns true if a packet with this sequence number is not a replay.
 *
 * A number above `highest` is accepted no matter how far ahead it is, because only the peer could have signed the
 * packet. The specification allows a gap of only 16, but with that limit a console that missed many packets would
 * reject all later ones. Each of the 32 numbers below `highest` is accepted once.
 */
export function isFreshIpmiSequence(
  { highest, seen }: IpmiSequenceWindow,
  sequence: number,
): boolean {
  if (sequence === 0) return false;
  if (sequence > highest) return true;
  const below = highest - sequence;
  return below > 0 && below <= WINDOW && ((seen >>> (below - 1)) & 1) === 0;
}

/** Records a sequence number as received. Call this only for authenticated packets. */
export function recordIpmiSequence(window: IpmiSequenceWindow, sequence: number): void {
  const { highest, seen } = window;
  if (sequence <= highest) {
    window.seen = (seen | (1 << (highest - sequence - 1))) >>> 0;
    return;
  }
  const ahead = sequence - highest;
  const below = ahead >= WINDOW ? 0 : seen << ahead;
  const last = highest === 0 || ahead > WINDOW ? 0 : 1 << (ahead - 1);
  window.seen = (below | last) >>> 0;
  window.highest = sequence;
}
