/** The periods in which a service was not known to be served. They are in order, and do not overlap. */
import type { ServiceRecord } from '@holdfast/ipc';

type Totals = Pick<ServiceRecord, 'count' | 'downMs' | 'unknownMs'>;

export type Period = {
  /** Nothing was observed in a `gap`, so another node may know better. A `summary` replaces several old periods. */
  readonly kind: 'down' | 'unknown' | 'gap' | 'summary';
  readonly fromMs: number;
  readonly toMs: number | null;
  readonly cause: string;
  readonly totals?: Totals;
};

export type History = {
  readonly sinceMs: number;
  /** True until the first start has succeeded or failed. */
  readonly isNew: boolean;
  readonly periods: readonly Period[];
};

export type Condition = Omit<Period, 'toMs' | 'totals'>;

/** `condition` is undefined if nothing is wrong at `atMs`. With `revises`, it may know more about the open period's cause. */
export type Change = {
  readonly atMs: number;
  readonly condition: Condition | undefined;
  readonly revises?: boolean;
};

/** Two conversions of one monotonic time can differ by this much. */
const JITTER_MS = 50;
const RESUME_MS = 2000;
const DAY_MS = 86_400_000;
const KEPT_MS = 90 * DAY_MS;
const SUMMARY_MS_MAX = 10 * DAY_MS;

export function gapFrom(fromMs: number): Period {
  return { kind: 'gap', fromMs, toMs: null, cause: 'no node was running, or none had quorum' };
}

export function openPeriod(history: History | undefined): Period | undefined {
  const last = history?.periods.at(-1);
  return last?.toMs === null ? last : undefined;
}

/** Opens, backdates or closes the last period. */
export function withChange(history: History, { condition, atMs, revises }: Change): History {
  const open = openPeriod(history);
  const periods = history.periods.filter((each) => each !== open);
  let continued = open?.kind === condition?.kind ? open : undefined;
  if (open !== undefined && continued === undefined)
    periods.push({ ...open, toMs: Math.max(open.fromMs, atMs) });
  if (condition === undefined) return { ...history, periods };
  const last = periods.at(-1);
  if (continued === undefined && last !== undefined && isResumed(last, condition)) {
    continued = { ...last, toMs: null };
    periods.pop();
  }
  const fromMs = Math.max(condition.fromMs, endOf({ ...history, periods }));
  periods.push(openedPeriod({ ...condition, fromMs, toMs: null }, continued, revises));
  return { ...history, periods };
}

/** A period that is continued keeps its beginning, unless the new one is clearly earlier. */
function openedPeriod(period: Period, continued: Period | undefined, revises = false): Period {
  if (continued === undefined) return period;
  const laterMs = period.fromMs - continued.fromMs;
  if (laterMs < -JITTER_MS) return period;
  return revises && laterMs <= JITTER_MS ? { ...continued, cause: period.cause } : continued;
}

/** A service that has been started, but has yet to pass its check, was not served in between. */
function isResumed({ kind, toMs }: Period, condition: Condition): boolean {
  return kind === 'down' && condition.kind === 'down' && condition.fromMs - (toMs ?? 0) < RESUME_MS;
}

/** Returns the end of the last closed period, or else the beginning of the history. */
export function endOf({ periods, sinceMs }: History): number {
  return periods.findLast(({ toMs }) => toMs !== null)?.toMs ?? sinceMs;
}

function between(periods: readonly Period[], startMs: number, endMs: number): readonly Period[] {
  return periods.flatMap((period) => {
    const fromMs = Math.max(period.fromMs, startMs);
    const toMs = Math.min(period.toMs ?? Infinity, endMs);
    if (fromMs === period.fromMs && toMs === period.toMs) return period;
    if (toMs <= fromMs) return [];
    // A summary cannot be divided.
    const part = period.kind === 'summary' ? gapFrom(fromMs) : period;
    return { ...part, fromMs, toMs: toMs === Infinity ? null : toMs };
  });
}

/** Fills the gaps of a history, and the time before it, with what another node has observed until `untilMs`. */
export function filledHistory(own: History, other: History, untilMs: number): History {
  const sinceMs = Math.min(own.sinceMs, other.sinceMs);
  const known = [
    { ...gapFrom(-Infinity), toMs: other.sinceMs },
    ...between(other.periods, other.sinceMs, untilMs),
    gapFrom(untilMs),
  ];
  const parts = [{ ...gapFrom(sinceMs), toMs: own.sinceMs }, ...own.periods].flatMap((each) =>
    each.kind === 'gap' ? between(known, each.fromMs, each.toMs ?? Infinity) : each,
  );
  const periods: Period[] = [];
  for (const part of parts) {
    const last = periods.at(-1);
    if (last?.kind === part.kind && last.toMs === part.fromMs && part.kind !== 'summary')
      periods[periods.length - 1] = { ...last, toMs: part.toMs };
    else periods.push(part);
  }
  return { sinceMs, isNew: own.isNew && other.isNew, periods };
}

/** Drops what is older than 90 days, and summarizes all but the last `listed` periods. */
export function boundedHistory(history: History, nowMs: number, listed: number): History {
  // A limit that moves once a day leaves an idle cluster's record unchanged.
  const limitMs = Math.ceil((nowMs - KEPT_MS) / DAY_MS) * DAY_MS;
  const expired = history.periods.findLast(
    ({ kind, fromMs }) => kind === 'summary' && fromMs < limitMs,
  );
  const sinceMs = Math.max(history.sinceMs, limitMs, expired?.toMs ?? limitMs);
  const kept = between(history.periods, sinceMs, Infinity);
  const summaries: Period[] = [];
  for (const period of kept.slice(0, -listed)) {
    const isNear =
      (period.toMs ?? nowMs) - (summaries.at(-1)?.fromMs ?? -Infinity) <= SUMMARY_MS_MAX;
    const parts = [...(isNear ? summaries.splice(-1) : []), period];
    const { fromMs } = parts[0] ?? period;
    summaries.push({
      kind: 'summary',
      fromMs,
      toMs: period.toMs,
      cause: '',
      totals: totalsOf(parts, nowMs),
    });
  }
  return { ...history, sinceMs, periods: [...summaries, ...kept.slice(-listed)] };
}

function totalsOf(periods: readonly Period[], nowMs: number): Totals {
  const sum = { count: 0, downMs: 0, unknownMs: 0 };
  for (const { kind, fromMs, toMs, totals } of periods) {
    if (totals === undefined) {
      sum.count += Number(kind === 'down');
      sum[kind === 'down' ? 'downMs' : 'unknownMs'] += Math.max(0, (toMs ?? nowMs) - fromMs);
    } else for (const key of ['count', 'downMs', 'unknownMs'] as const) sum[key] += totals[key];
  }
  return sum;
}

/** Moves the times from `startMs` on. */
export function shiftedHistory(history: History, byMs: number, startMs = -Infinity): History {
  const shifted = (ms: number): number => (ms >= startMs ? ms + byMs : ms);
  const periods = history.periods.map((each) => ({
    ...each,
    fromMs: shifted(each.fromMs),
    toMs: each.toMs === null ? null : shifted(each.toMs),
  }));
  return { ...history, sinceMs: shifted(history.sinceMs), periods };
}

/**
 * Follows a step of the clock to `nowMs`. The open period keeps its length. The closed ones keep their times, unless the
 * clock has been set back so far that they would be out of order.
 */
export function steppedHistory(history: History, byMs: number, nowMs: number): History {
  let [startMs, limitMs] = [Infinity, nowMs];
  for (const { fromMs, toMs } of history.periods.toReversed()) {
    if (toMs !== null && toMs <= limitMs) break;
    [startMs, limitMs] = [fromMs, fromMs + byMs];
  }
  const moved = history.periods.filter(({ fromMs }) => fromMs >= startMs);
  const { periods } = shiftedHistory({ ...history, periods: moved }, byMs);
  return {
    ...history,
    sinceMs: history.sinceMs > limitMs ? history.sinceMs + byMs : history.sinceMs,
    periods: [...history.periods.slice(0, history.periods.length - moved.length), ...periods],
  };
}

/** A clock that was reset to 1970 moves the past below zero, which the schema does not allow. */
export function serviceRecord(
  service: string,
  { sinceMs, periods }: History,
  nowMs: number,
): ServiceRecord {
  const outages = periods
    .filter(({ kind, fromMs }) => kind !== 'summary' && fromMs >= 0)
    .map(({ kind, fromMs, toMs, cause }): ServiceRecord['outages'][number] => ({
      state: kind === 'down' ? 'down' : 'unknown',
      beganAtMs: fromMs,
      endedAtMs: toMs,
      cause,
    }));
  return {
    service,
    sinceMs: Math.max(0, sinceMs),
    ...totalsOf(periods, nowMs),
    outages: outages.reverse(),
  };
}
