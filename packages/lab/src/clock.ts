/** The common clock for all timestamps that the lab records. */
import { performance } from 'node:perf_hooks';

/** Returns milliseconds since the epoch, rounded to 0.1 ms. Monotonic within a process. */
export function labNowMs(): number {
  return Math.round((performance.timeOrigin + performance.now()) * 10) / 10;
}
