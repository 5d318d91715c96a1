/** Rate-limits warnings, because a link that is down would otherwise flood the log. */
import { performance } from 'node:perf_hooks';

/** Minimum time between two warnings, in ms. */
const TROUBLE_EVERY_MS = 1000;

/** Reports the first warning immediately, then at most one per second with a count of those suppressed. */
export function throttleWarnings(tell: (what: string) => void): (what: string) => void {
  let toldAt = -Infinity;
  let passedOver = 0;
  return (what) => {
    const now = performance.now();
    if (now - toldAt < TROUBLE_EVERY_MS) {
      passedOver += 1;
      return;
    }
    toldAt = now;
    tell(passedOver === 0 ? what : `${what} (${passedOver} earlier failures suppressed)`);
    passedOver = 0;
  };
}
