/** Predicts from daily measurements when a disk or a quota will be exhausted. */

/** `atMs` is a monotonic time. */
export type SpaceSample = { readonly atMs: number; readonly freeBytes: number };

export type SpaceTrend = {
  readonly samples: readonly SpaceSample[];
  /** The days until no space is left, if they are few enough for a warning. */
  readonly daysLeft: number | undefined;
};

const DAY_MS = 86_400_000;
const SAMPLES_MIN = 7;
const SAMPLES_MAX = 15;
/** Leaves 60 days even if a reboot has just discarded the samples. */
const NOTICE_DAYS = 70;

/** The slower half of the period determines the rate, so that a single import does not count as growth. */
export function nextSpaceTrend(before: SpaceTrend | undefined, now: SpaceSample): SpaceTrend {
  const earlier = before?.samples ?? [];
  const isDue = earlier.every(({ atMs }) => now.atMs - atMs >= DAY_MS);
  const samples = isDue ? [...earlier, now].slice(-SAMPLES_MAX) : earlier;
  if (samples.length < SAMPLES_MIN) return { samples, daysLeft: undefined };
  const [first = now, middle = now, last = now] = [0, Math.floor(samples.length / 2), -1].map(
    (index) => samples.at(index),
  );
  const rate = Math.min(bytesPerDay(first, middle), bytesPerDay(middle, last));
  const days = rate > 0 ? Math.max(1, Math.ceil(now.freeBytes / rate)) : Infinity;
  return { samples, daysLeft: days <= NOTICE_DAYS ? days : undefined };
}

export function describeSpaceTrend(subject: string, daysLeft: number): string {
  return `${subject} will be full in about ${daysLeft} day${daysLeft === 1 ? '' : 's'} at its current rate of growth`;
}

function bytesPerDay(from: SpaceSample, to: SpaceSample): number {
  return (from.freeBytes - to.freeBytes) / ((to.atMs - from.atMs) / DAY_MS);
}
