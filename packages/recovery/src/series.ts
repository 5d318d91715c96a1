/** The attempts of one check while a service stays on its nodes. */
import type { CheckAnswer, CheckNotice } from '@holdfast/base';

const INTERVAL_MS = 5000;
/** A service that has just been started is usually about to answer. */
const EARLY_INTERVAL_MS = 1000;
/** Reviews are a second apart, and one that is a little early must not postpone the attempt to the next. */
const SLACK_MS = 500;
/** A second attempt may begin while one hangs, so that a single lost request is not a failure. */
const ATTEMPTS = 2;
/** Fewer inconclusive attempts in a row change nothing, so they neither raise an alarm nor interrupt a failure. */
const UNKNOWN_ATTEMPTS = 3;

type Failures = {
  readonly since: number;
  readonly until: number;
  readonly count: number;
  readonly reason: string;
  readonly isDefinite: boolean;
};

export type CheckSeries = {
  /** The start times of the attempts in progress, by their number. */
  readonly running: Map<number, number>;
  attemptedAt: number;
  /** An attempt that began before the last pass says nothing about the time since. */
  countsFrom: number;
  passedAt: number | undefined;
  failures: Failures | undefined;
  /** The number of inconclusive attempts since the last one that passed or failed. */
  unknownCount: number;
  /** The reason why the earlier results have expired. Only a pass clears it. */
  unknown: string | undefined;
  /** Set once an attempt has passed, or has received a response that it could not judge. */
  hasResponded: boolean;
  notices: readonly CheckNotice[];
};

export function newSeries(): CheckSeries {
  return {
    running: new Map(),
    attemptedAt: -Infinity,
    countsFrom: -Infinity,
    passedAt: undefined,
    failures: undefined,
    unknownCount: 0,
    unknown: undefined,
    hasResponded: false,
    notices: [],
  };
}

/** One attempt is made when the failures have lasted `timeoutMs`, so that the verdict does not wait for the interval. */
export function isAttemptDue(series: CheckSeries, timeoutMs: number, now: number): boolean {
  const { running, attemptedAt, failures, unknownCount } = series;
  if (running.size >= ATTEMPTS) return false;
  if (now - attemptedAt >= INTERVAL_MS - SLACK_MS) return true;
  if (running.size > 0) return false;
  if (isEarly(series, now)) return now - attemptedAt >= EARLY_INTERVAL_MS - SLACK_MS;
  if (failures === undefined || unknownCount > 0) return false;
  return failures.until - failures.since < timeoutMs && now - failures.since >= timeoutMs;
}

function isEarly({ passedAt, unknown, unknownCount, failures }: CheckSeries, now: number): boolean {
  if (passedAt !== undefined || unknown !== undefined) return false;
  return unknownCount > 0 || now - (failures?.since ?? -Infinity) < INTERVAL_MS;
}

export function beginAttempt(series: CheckSeries, attempt: number, now: number): void {
  series.attemptedAt = now;
  series.running.set(attempt, now);
}

export function endAttempt(
  series: CheckSeries,
  attempt: number,
  answer: CheckAnswer,
  now: number,
): void {
  const startedAt = series.running.get(attempt) ?? -Infinity;
  series.running.delete(attempt);
  if (answer.result === 'passed') {
    series.failures = undefined;
    series.unknown = undefined;
    series.countsFrom = startedAt;
    series.passedAt = now;
    series.hasResponded = true;
  } else if (startedAt < series.countsFrom) return;
  series.unknownCount = answer.result === 'unknown' ? series.unknownCount + 1 : 0;
  if (answer.result === 'failed') {
    const { reason, isDefinite = false } = answer;
    const { since = startedAt, count = 0 } = series.failures ?? {};
    series.failures = { since, until: now, count: count + 1, reason, isDefinite };
  } else {
    series.notices = answer.notices ?? [];
    if (answer.result === 'unknown') noteUnknown(series, answer);
  }
}

function noteUnknown(series: CheckSeries, answer: CheckAnswer & { result: 'unknown' }): void {
  series.hasResponded ||= answer.hasResponded === true;
  if (series.unknownCount < UNKNOWN_ATTEMPTS) return;
  series.unknown = answer.reason;
  series.passedAt = undefined;
  series.failures = undefined;
}

/** Returns a reason if the check has passed before, but not for this long. Attempts that still hang count too. */
export function lapseFor(
  { passedAt = Infinity, failures }: CheckSeries,
  durationMs: number,
  now: number,
): string | undefined {
  if (now - passedAt < durationMs) return undefined;
  return failures?.reason ?? `no response within ${durationMs / 1000} s`;
}

/** Returns the latest reason if all attempts have failed for at least this long. */
export function failureFor({ failures }: CheckSeries, durationMs: number): string | undefined {
  const { since = 0, until = 0, count = 0, reason } = failures ?? {};
  return count >= ATTEMPTS && until - since >= durationMs ? reason : undefined;
}

/** Returns the beginning of the first attempt that has failed or still hangs. */
export function failingSince({ failures, running }: CheckSeries): number | undefined {
  return failures?.since ?? [...running.values()][0];
}

/** Returns a reason if one attempt has timed out, and the next has been hanging for most of that time. */
export function hangOf({ failures, running }: CheckSeries, timeoutMs: number): string | undefined {
  if (failures === undefined || failures.until - failures.since < timeoutMs - SLACK_MS)
    return undefined;
  const isHanging = [...running.values()].some((at) => failures.until - at > timeoutMs / 2);
  return isHanging ? failures.reason : undefined;
}
