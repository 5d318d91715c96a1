/** Bounds the loops of tests that run in virtual time, where no timer could interrupt them. */
const ITERATIONS_MAX = 10_000_000;

/**
 * Returns a function to call once for each iteration. It returns true, so that it can be part of
 * the loop's condition, and throws after `max` calls.
 */
export function loopLimit(what: string, max = ITERATIONS_MAX): () => boolean {
  let iterations = 0;
  return () => {
    iterations += 1;
    if (iterations > max) throw new Error(`gave up after ${max} iterations: ${what}`);
    return true;
  };
}
