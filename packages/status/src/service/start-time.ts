/** The time that a service gets to start. The start operation and the wait for the first passing check share this rule. */

export const START_TIME_MS = 5 * 60_000;
const START_TIME_MS_MAX = 24 * 60 * 60_000;

/** `expiredMs` is the time after which the last start was given up, or 0. */
export function allowedStartMs(configuredMs: number | undefined, expiredMs: number): number {
  return Math.max(configuredMs ?? START_TIME_MS, Math.min(2 * expiredMs, START_TIME_MS_MAX));
}
