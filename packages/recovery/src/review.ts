/** The state of the service checks, and what the active node and the clients share when they review one. */
import type { CheckTarget } from '@holdfast/base';
import type { CheckedService } from '@holdfast/status';
import type { CheckSituation, ServiceCheckEffect, ServiceCheckRecord } from './protocol.ts';
import { beginAttempt, type CheckSeries, isAttemptDue } from './series.ts';
import type { WatchedService } from './watched.ts';

export type ServiceChecks = {
  watched: ReadonlyMap<string, WatchedService>;
  lastAttempt: number;
};

export type Review = {
  readonly state: ServiceChecks;
  readonly situation: CheckSituation;
  readonly service: CheckedService;
  readonly watched: WatchedService;
  /** The other members' reports about this service. */
  readonly records: readonly ServiceCheckRecord[];
  readonly now: number;
  readonly effects: ServiceCheckEffect[];
};

/** What this node's own attempts show. */
export type Verdict = Pick<ServiceCheckRecord, 'isPassing' | 'unknown'> & {
  readonly clientFailure?: string | null;
};

export const NO_VERDICT: Verdict = { isPassing: false };
export const REASON_MAX = 200;

export function unknownOf({ unknown }: CheckSeries): Pick<Verdict, 'unknown'> {
  return unknown === undefined ? {} : { unknown: unknown.slice(0, REASON_MAX) };
}

export function attempt(
  { state, service, watched, now, effects }: Review,
  target: CheckTarget,
): void {
  const { timeoutMs, resource } = service;
  if (!isAttemptDue(watched.series, timeoutMs, now)) return;
  state.lastAttempt += 1;
  beginAttempt(watched.series, state.lastAttempt, now);
  effects.push({
    kind: 'check',
    attempt: state.lastAttempt,
    resource: resource.xmlId,
    target,
    timeoutMs,
    client: service.client,
  });
}
