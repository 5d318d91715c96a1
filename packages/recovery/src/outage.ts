/** What a node tells the others about a failing check: when it began to fail, and what the policy does next. */
import type { CheckPostponement, CheckRecovery } from '@holdfast/base';
import type { RecoveryPlan } from './policy.ts';
import type { CheckOutage } from './protocol.ts';
import { type CheckSeries, failingSince } from './series.ts';

export type WatchedOutage = {
  readonly since: number;
  /** `since` as a time of day. It is converted once, so that the report does not change with every review. */
  readonly sinceMs: number;
  isExcused: boolean;
  recoveries: number;
  /** The latest recovery. It is in progress until a new series begins. */
  latest?: { readonly recovery: CheckRecovery; readonly series: CheckSeries };
};

export function newOutage(series: CheckSeries, now: number, wallMs: number): WatchedOutage {
  const since = failingSince(series) ?? now;
  return { since, sinceMs: Math.round(wallMs - (now - since)), isExcused: false, recoveries: 0 };
}

export function outageReport(
  { since, sinceMs, isExcused, recoveries, latest }: WatchedOutage,
  {
    series,
    excusedAt,
    postponement,
  }: {
    readonly series: CheckSeries;
    readonly excusedAt: number;
    readonly postponement: CheckPostponement | undefined;
  },
  plan: RecoveryPlan | undefined,
): CheckOutage {
  const report = { sinceMs, recoveries, isExcused, next: null, atMs: null, isBackoff: false };
  if (latest?.series === series)
    return { ...report, recoveries: recoveries - 1, next: latest.recovery };
  if (plan === undefined || isExcused) return report;
  const from = Math.max(failingSince(series) ?? since, excusedAt);
  const due = Math.max(from + plan.afterMs, postponement?.until ?? -Infinity);
  const atMs = Math.round(sinceMs + due - since);
  return { ...report, next: plan.recovery, atMs, isBackoff: plan.tally.backoffs > 0 };
}
