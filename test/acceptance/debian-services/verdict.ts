/** Compares what the status has shown for a service with what its client has received. */

export type Sample = { readonly atMs: number; readonly state: string };

/** A check has 20 s to fail, and the next monitor may follow 10 s later. The rest is for a busy machine. */
const DETECTION_MS = 45_000;
/** The time that the status gets to notice a recovery. */
const RECOVERY_MS = 20_000;
/** A client that writes every two seconds is served if it has no longer gap. */
const GAP_MS_MAX = 6000;

export const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;

/** Returns the longest time in a period without a receipt. */
export function longestGap(receiptTimes: readonly number[], fromMs: number, toMs: number): number {
  const times = [fromMs, ...receiptTimes.filter((atMs) => atMs > fromMs && atMs < toMs), toMs];
  return Math.max(...times.map((atMs, index) => atMs - (times[index - 1] ?? atMs)));
}

export const isServed = (receiptTimes: readonly number[], atMs: number, forMs: number): boolean =>
  longestGap(receiptTimes, atMs - forMs, atMs) <= GAP_MS_MAX;

/** With `mayBeBrief`, the service was interrupted, but perhaps between two of the client's requests. */
export function disagreement(
  receiptTimes: readonly number[],
  samples: readonly Sample[],
  mayBeBrief = false,
): string | undefined {
  let alarmAtMs = Infinity;
  for (const { atMs, state } of samples) {
    alarmAtMs = state === 'serving' ? Infinity : Math.min(alarmAtMs, atMs);
    // The status may show a recovery just before the client's next attempt has succeeded.
    const lastMs = receiptTimes.findLast((each) => each <= atMs + GAP_MS_MAX) ?? -Infinity;
    if (state === 'serving' && atMs - lastMs > DETECTION_MS)
      return `shown as serving after ${seconds(atMs - lastMs)} without an answer`;
    // The status may also show an outage before the client's gap has grown long.
    const isClientServed = isServed(receiptTimes, atMs + GAP_MS_MAX, RECOVERY_MS + GAP_MS_MAX);
    if (atMs - alarmAtMs >= (mayBeBrief ? RECOVERY_MS : 0) && isClientServed)
      return `shown as ${state} during ${seconds(RECOVERY_MS)} of answers`;
  }
  return undefined;
}
