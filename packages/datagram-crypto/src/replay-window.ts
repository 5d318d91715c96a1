/** Replay protection: a sliding window that records which recent counters of one incarnation have been seen. */

/** Number of counters that are tracked individually; older ones count as seen. Must be a power of two. */
export const REPLAY_WINDOW_SIZE = 4096;
const WORDS = REPLAY_WINDOW_SIZE / 32;

export type ReplayWindow = { highest: number; readonly bits: Uint32Array };

export function replayWindow(): ReplayWindow {
  return { highest: 0, bits: new Uint32Array(WORDS) };
}

/** Checks a counter without updating the window, because an unauthenticated datagram must not change any state. */
export function wasSeenInWindow({ highest, bits }: ReplayWindow, counter: number): boolean {
  if (counter > highest) return false;
  if (counter <= highest - REPLAY_WINDOW_SIZE) return true;
  return ((bits[wordOf(counter)] ?? 0) & maskOf(counter)) !== 0;
}

export function markSeenInWindow(window: ReplayWindow, counter: number): void {
  const { bits, highest } = window;
  if (counter > highest) {
    forget(window, Math.min(counter - highest, REPLAY_WINDOW_SIZE));
    window.highest = counter;
  }
  if (counter > window.highest - REPLAY_WINDOW_SIZE)
    bits[wordOf(counter)] = (bits[wordOf(counter)] ?? 0) | maskOf(counter);
}

/** Marks all counters up to and including `counter` as seen. */
export function advanceReplayWindow(window: ReplayWindow, counter: number): void {
  const last = Math.min(counter, window.highest);
  for (let each = Math.max(1, window.highest - REPLAY_WINDOW_SIZE + 1); each <= last; each += 1)
    markSeenInWindow(window, each);
  if (counter > window.highest) {
    window.bits.fill(0xffff_ffff);
    window.highest = counter;
  }
}

/** Clears the bits of the next `count` counters. */
function forget({ highest, bits }: ReplayWindow, count: number): void {
  if (count === REPLAY_WINDOW_SIZE) {
    bits.fill(0);
    return;
  }
  for (let each = highest + 1; each <= highest + count; each += 1)
    bits[wordOf(each)] = (bits[wordOf(each)] ?? 0) & ~maskOf(each);
}

function wordOf(counter: number): number {
  return Math.floor(counter / 32) % WORDS;
}

function maskOf(counter: number): number {
  return 1 << (counter % 32);
}
