/** The power meter of one outlet. Like a real meter, it can report a change of the load with a delay. */

/** Maximum number of load changes that a meter keeps. */
const SAMPLES_MAX = 1000;

export type OutletMeter = {
  /** Records that the load draws `watts` from now on. */
  record(watts: number, nowMs: number): void;
  /** Returns the load at the given time, which is 0 before the first change. */
  wattsAt(timeMs: number): number;
};

export function makeOutletMeter(): OutletMeter {
  const samples: { readonly watts: number; readonly sinceMs: number }[] = [];
  return {
    record: (watts, nowMs) => {
      if (watts === (samples.at(-1)?.watts ?? 0)) return;
      samples.push({ watts, sinceMs: nowMs });
      if (samples.length > SAMPLES_MAX) samples.shift();
    },
    wattsAt: (timeMs) => samples.findLast(({ sinceMs }) => sinceMs <= timeMs)?.watts ?? 0,
  };
}
