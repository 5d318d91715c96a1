/**
 * The host's monotonic and wall clocks. No other file reads a clock directly, because a duration measured with the
 * wall clock is wrong if that clock is set, and the monotonic clock of Node.js stops while the machine is suspended.
 */
import { uptime } from 'node:os';
import { epochMs, type EpochMs, instant, type Instant } from './time.ts';

/** The underlying clocks, in milliseconds. */
export type ClockSources = {
  /** CLOCK_MONOTONIC, which is never set and stops while the machine is suspended. */
  readonly monotonic: () => number;
  /** The wall clock. Administrators and NTP can set it, and the kernel advances it on resume from suspend. */
  readonly wall: () => number;
  /**
   * CLOCK_BOOTTIME, the time since boot including suspension. It is expensive to read and has a resolution of only 10
   * ms.
   */
  readonly uptime: () => number;
};

/** Differences below this threshold are caused by the limited resolution of the clocks. */
const NOISE_MS = 50;

/**
 * Creates a clock that returns the milliseconds since boot, including time spent suspended. The uptime is read only
 * when the wall clock has shifted relative to the monotonic clock, which means that the wall clock was set or the
 * machine was suspended.
 */
export function monotonicClock(sources: ClockSources): () => Instant {
  const { monotonic, wall, uptime } = sources;
  const suspended = (): number => uptime() - monotonic();
  let wallOffset = wall() - monotonic();
  let suspendedMs = suspended();
  return () => {
    const now = monotonic();
    const offset = wall() - now;
    if (Math.abs(offset - wallOffset) > NOISE_MS) {
      wallOffset = offset;
      const found = suspended();
      if (found - suspendedMs > NOISE_MS) suspendedMs = found;
    }
    return instant(now + suspendedMs);
  };
}

/**
 * The clock for all durations, delays and deadlines. It keeps running while the machine is suspended, is never set,
 * and agrees to within 20 ms across all processes and threads of a host.
 */
export const monotonicNow: () => Instant = monotonicClock({
  monotonic: () => Number(process.hrtime.bigint() / 1000n) / 1000,
  wall: () => Date.now(),
  uptime: () => uptime() * 1000,
});

/** Returns the wall clock time. Use it for display, records and date rules, never to measure a duration. */
export function wallClockNow(): EpochMs {
  return epochMs(Date.now());
}
