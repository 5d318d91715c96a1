/** The duration and instant types that state machines use. This module reads no clock. */
import { assert } from '../errors/assert.ts';
import type { Brand } from '../values/brand.ts';

/** A duration in milliseconds. */
export type Milliseconds = Brand<number, 'Milliseconds'>;

/** A point on one node's monotonic clock, in milliseconds. Never compare instants from different nodes. */
export type Instant = Brand<number, 'Instant'>;

/** A wall clock time in milliseconds since 1970. Use it for display and history, never for deadlines. */
export type EpochMs = Brand<number, 'EpochMs'>;

export function milliseconds(value: number): Milliseconds {
  assert(Number.isFinite(value), 'a duration must be a finite number');
  return value as Milliseconds;
}

export function instant(value: number): Instant {
  return value as Instant;
}

export function epochMs(value: number): EpochMs {
  return value as EpochMs;
}

export function instantAfter(start: Instant, wait: Milliseconds): Instant {
  return (start + wait) as Instant;
}

/** Returns the earliest of the defined instants, or undefined if there is none. */
export function earliestInstant(
  ...instants: readonly (Instant | undefined)[]
): Instant | undefined {
  let soonest: Instant | undefined;
  for (const at of instants) {
    if (at !== undefined && (soonest === undefined || at < soonest)) soonest = at;
  }
  return soonest;
}

const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * Limits a delay to 24.8 days, the longest that a timer supports. Node.js fires a timer with a longer delay at once, so
 * every delay that comes from a setting or a request must pass through this function.
 */
export function timerDelayMs(delayMs: number): number {
  return Math.min(delayMs, TIMER_MS_MAX);
}
