/** `@holdfast/base/time-limit` stops waiting for work that cannot be canceled. */
import { monotonicNow } from './time/clock.ts';

/** Resolves with undefined if the work takes longer than the limit. */
export async function within<Value>(
  work: Promise<Value>,
  limitMs: number,
): Promise<Value | undefined> {
  const until = monotonicNow() + limitMs;
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<undefined>((resolve) => {
    timer = setTimeout(resolve, limitMs, undefined);
  });
  try {
    const value = await Promise.race([work, timeout]);
    // If this process was frozen, a response from before the freeze can win against the timer.
    return monotonicNow() <= until ? value : undefined;
  } finally {
    clearTimeout(timer);
  }
}
