/** Shares the scheduler's explanation between calls of `crm status`, which is repeated throughout an outage. */
import { isDeepStrictEqual } from 'node:util';
import { hasDateRules } from '@holdfast/cib';
import { schedule, type Schedule, type ScheduleInput } from '@holdfast/scheduler';

/** The scheduler announces when its decision expires, but not when one of its trials does. */
const AGE_MS_MAX = 10_000;

type Known = {
  readonly input: ScheduleInput;
  readonly untilMs: number;
  /** The trials of a large cluster take much memory. */
  readonly result: WeakRef<Schedule>;
};

/** Returns a `schedule` that repeats its last result for as long as a new run would give the same one. */
export function reusingSchedule(): typeof schedule {
  let known: Known | undefined;
  return (input) => {
    const reused = known !== undefined && appliesTo(known, input) && known.result.deref();
    if (reused) return reused;
    const result = schedule(input);
    const { cib, now } = input;
    // The recheck time does not cover every date expression.
    const ageMs = hasDateRules(cib.configuration) ? 0 : AGE_MS_MAX;
    const untilMs = Math.min(now + ageMs, result.recheckAt ?? Infinity);
    known = { input, untilMs, result: new WeakRef(result) };
    return result;
  };
}

function appliesTo({ input, untilMs }: Known, { now, ...rest }: ScheduleInput): boolean {
  const { now: since, ...earlier } = input;
  return now >= since && now < untilMs && isDeepStrictEqual(rest, earlier);
}
