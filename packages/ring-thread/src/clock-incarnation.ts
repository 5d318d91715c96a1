/** Generates an incarnation number for a node that has none stored on disk. */
import { randomInt } from 'node:crypto';

/** Upper bound (exclusive) of the random number that distinguishes incarnations started in the same millisecond. */
const IN_A_MILLISECOND = 1024;
/**
 * The latest plausible wall clock time. Any later value must be wrong and would produce a number that is too large for
 * a datagram.
 */
const WALL_MS_MAX = 2 ** 42;

/**
 * Derives an incarnation number from the wall clock, so that the number is usually greater than any earlier number
 * that was lost.
 *
 * A random part is added because a host without a clock battery boots with the same date every time. The number must
 * never repeat, because the sender's encryption key is derived from it.
 */
export function ringIncarnationFromClock(wallMs: number): number {
  const whole = Math.floor(Math.min(Math.max(0, wallMs), WALL_MS_MAX));
  return whole * IN_A_MILLISECOND + randomInt(IN_A_MILLISECOND);
}
