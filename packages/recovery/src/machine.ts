/**
 * Runs the service checks. The active node has the monitor fail if its check keeps failing for as long as the policy
 * allows. The other nodes run the check over the client network, and only report.
 */
import { type CheckTarget, isGuestAgent, note } from '@holdfast/base';
import {
  allowedStartMs,
  type CheckedService,
  type ClusterResource,
  topAncestorOf,
} from '@holdfast/status';
import { hasExitedUnit } from './auxiliary.ts';
import {
  countedThreshold,
  isCheckable,
  isExcused,
  isLastChance,
  mayBeLocal,
  startTimeoutMs,
} from './circumstances.ts';
import { newOutage, outageReport } from './outage.ts';
import { passIdOf } from './passes.ts';
import { NO_RECOVERIES, planRecovery, type RecoveryPlan, SETTLED_MS } from './policy.ts';
import type {
  CheckSituation,
  ServiceCheckEffect,
  ServiceCheckInput,
  ServiceCheckRecord,
} from './protocol.ts';
import { beginAttempt, endAttempt, failureFor, hangOf, isAttemptDue, lapseFor } from './series.ts';
import { followService, type WatchedService } from './watched.ts';

export type ServiceChecks = {
  watched: ReadonlyMap<string, WatchedService>;
  lastAttempt: number;
};

type Review = {
  readonly state: ServiceChecks;
  readonly situation: CheckSituation;
  readonly service: CheckedService;
  readonly watched: WatchedService;
  /** The other members' reports about this service. */
  readonly records: readonly ServiceCheckRecord[];
  readonly now: number;
  readonly effects: ServiceCheckEffect[];
};

const GUEST_REPORT_MS = 30_000;
const STARTING_REPORT_MS = 5000;
const REASON_MAX = 200;

export function newServiceChecks(): ServiceChecks {
  return { watched: new Map(), lastAttempt: 0 };
}

export function stepServiceChecks(
  state: ServiceChecks,
  input: ServiceCheckInput,
  now: number,
): readonly ServiceCheckEffect[] {
  if (input.kind === 'answer') {
    const owner = [...state.watched.values()].find(({ series }) =>
      series.running.has(input.attempt),
    );
    if (owner !== undefined) endAttempt(owner.series, input.attempt, input.answer, now);
    return [];
  }
  const { situation } = input;
  const effects: ServiceCheckEffect[] = [];
  const reviews = situation.services.map((service): Review => {
    const { xmlId } = service.resource;
    const watched = followService(state.watched.get(xmlId), service, situation);
    const records = situation.records.filter(({ resource }) => resource === xmlId);
    return { state, situation, service, watched, records, now, effects };
  });
  state.watched = new Map(reviews.map(({ service, watched }) => [service.resource.xmlId, watched]));
  const records = reviews.flatMap((each) => reviewService(each) ?? []);
  return [...effects, { kind: 'report', records }];
}

function reviewService(review: Review): ServiceCheckRecord | undefined {
  const { situation, service, watched, records, now } = review;
  const { series } = watched;
  const isHere = service.nodes.includes(situation.self);
  // A member reports nothing about a substitute before it has passed.
  watched.hasEverPassed ||= series.passedAt !== undefined || records.length > 0;
  const isPassing = isHere && checkHere(review);
  const isServing = isHere ? isPassing : records.some((each) => each.isPassing);
  watched.passingSince = isServing ? (watched.passingSince ?? now) : undefined;
  if (isServing) {
    watched.isOnTrial = false;
    watched.failure = null;
    watched.outage = undefined;
  }
  if (now - (watched.passingSince ?? now) >= SETTLED_MS) watched.tally = NO_RECOVERIES;
  const clientFailure = isHere ? null : checkAsClient(review, isServing);
  return withOutage(review, recordOf(review, isPassing, clientFailure));
}

function withOutage(
  review: Review,
  record: ServiceCheckRecord | undefined,
): ServiceCheckRecord | undefined {
  const {
    situation: { self },
    service,
    watched,
  } = review;
  if (record === undefined || watched.outage === undefined) return record;
  // The report outlasts a restart by a moment, so it keeps its plan while the service is stopped.
  const plan =
    service.nodes.includes(self) && !isCheckable(service, self) ? undefined : planOf(review);
  return { ...record, outage: outageReport(watched.outage, watched, plan) };
}

function recordOf(
  review: Review,
  isPassing: boolean,
  clientFailure: string | null,
): ServiceCheckRecord | undefined {
  const { situation, service, watched } = review;
  const { failure, tally, series } = watched;
  if (!isPassing && (failure ?? clientFailure) === null && tally.recoveries === 0) return undefined;
  const isStarting =
    failure !== null && watched.isStarting && service.nodes.includes(situation.self);
  const startLimitMs = isStarting ? planOf(review)?.afterMs : undefined;
  return {
    node: situation.self.name,
    resource: service.resource.xmlId,
    isPassing,
    ...(isPassing && { passId: passIdOf(service, situation.self) }),
    failure,
    clientFailure,
    ...tally,
    startLimitMs: startLimitMs ?? null,
    notices: isPassing ? series.notices : [],
  };
}

/** Returns true if the check counts as passing. */
function checkHere(review: Review): boolean {
  const { situation, service, watched, effects } = review;
  const { series } = watched;
  const { xmlId: resource } = service.resource;
  if (service.isAgentsOwn || !isCheckable(service, situation.self)) return false;
  attempt(review, service.target);
  if (service.isSubstitute && !watched.hasEverPassed) return false;
  if (series.passedAt !== undefined) watched.isStarting = false;
  queryAgent(review);
  const reason = reportedFailure(review);
  followOutage(review, reason);
  if (reason === undefined) return series.passedAt !== undefined;
  if (watched.failure === null) {
    const text = watched.isStarting ? 'has not passed yet' : 'failed';
    effects.push(
      note('warning', 'service-check', `${resource}: the service check ${text}: ${reason}`, {
        resource,
      }),
    );
  }
  watched.failure = reason;
  recoverIfDue(review, reason);
  return false;
}

function followOutage(review: Review, reported: string | undefined): void {
  const { situation, service, watched, now } = review;
  const latest = failureFor(watched.series, 0);
  const cause = { reason: latest, failing: latest === undefined ? [] : failingResources(review) };
  const hasExcuse = isExcused(service, situation, cause, now);
  if (hasExcuse) watched.excusedAt = now;
  if (reported !== undefined && situation.wallMs !== undefined)
    watched.outage ??= newOutage(watched.series, now, situation.wallMs);
  if (watched.outage !== undefined) watched.outage.isExcused = hasExcuse;
}

function recoverIfDue(review: Review, reason: string): void {
  const { service, watched, now, effects } = review;
  const plan = planOf(review);
  if (plan === undefined || failureFor(watched.series, plan.afterMs) === undefined) return;
  if (now - watched.excusedAt < plan.afterMs) return;
  watched.tally = plan.tally;
  watched.excusedAt = now;
  if (watched.outage !== undefined) {
    watched.outage.recoveries += 1;
    watched.outage.latest = { recovery: plan.recovery, series: watched.series };
  }
  effects.push({
    kind: 'monitor-due',
    resource: service.resource.xmlId,
    failure: { reason: `the service check failed: ${reason}`, recovery: plan.recovery },
  });
}

function planOf({ situation, service, watched, records }: Review): RecoveryPlan | undefined {
  const { cluster, self } = situation;
  const { resource, timeoutMs } = service;
  return planRecovery({
    timeoutMs,
    startTimeoutMs: startTimeoutMs(cluster, resource),
    isStarting: watched.isStarting,
    isDefinite: watched.series.failures?.isDefinite === true,
    isCloned: topAncestorOf(resource).variant === 'clone',
    isOnTrial: watched.isOnTrial,
    threshold: countedThreshold(cluster, resource),
    isLastChance: isLastChance(resource, situation),
    own: watched.tally,
    others: cluster.nodes
      .filter((each) => each.isOnline && each !== self)
      .map(({ name }) => records.find(({ node }) => node === name) ?? NO_RECOVERIES),
  });
}

/** The monitor may know a cause that excuses the failure, or that the service has been restarted. */
function queryAgent({ service, watched, effects }: Review): void {
  const since = watched.series.failures?.since;
  if (since === undefined || since === watched.queriedFor || watched.isStarting) return;
  watched.queriedFor = since;
  effects.push({ kind: 'monitor-due', resource: service.resource.xmlId });
}

/** Returns the resources on this node whose check has been failing for less than their time to start. */
function failingResources({ state, situation, now }: Review): readonly ClusterResource[] {
  const { cluster, services, self } = situation;
  return services
    .filter(({ nodes }) => nodes.includes(self))
    .map(({ resource }) => resource)
    .filter((resource) => {
      const { series, isOnTrial = true } = state.watched.get(resource.xmlId) ?? {};
      const failingMs = now - (series?.failures?.since ?? -Infinity);
      return !isOnTrial && failingMs < allowedStartMs(startTimeoutMs(cluster, resource), 0);
    });
}

/** A guest's timeout allows for a reboot. That delays its recovery, but must not hide the outage. */
function reportedFailure({ situation, service, watched, now }: Review): string | undefined {
  const { series, isStarting, isOnTrial } = watched;
  // A unit's failed start already confirms the first failed attempt.
  if (isStarting && series.failures !== undefined && hasExitedUnit(service, situation))
    return series.failures.reason.slice(0, REASON_MAX);
  const isGuest = isGuestAgent(service.resource.agent);
  const earlyMs = isGuest ? GUEST_REPORT_MS : STARTING_REPORT_MS;
  const afterMs = Math.min(service.timeoutMs, isStarting && !isOnTrial ? earlyMs : Infinity);
  const lapse = isGuest
    ? lapseFor(series, GUEST_REPORT_MS, now)
    : hangOf(series, service.timeoutMs);
  return (failureFor(series, afterMs) ?? lapse)?.slice(0, REASON_MAX);
}

function checkAsClient(review: Review, isServing: boolean): string | null {
  const { situation, service, watched } = review;
  const { client, timeoutMs, resource } = service;
  if (client === undefined || !isCheckable(service, situation.self)) return null;
  // The guest may still be booting.
  if (isGuestAgent(resource.agent) && !isServing) return null;
  attempt(review, client);
  watched.hasReached ||= watched.series.passedAt !== undefined;
  if (mayBeLocal(service) && !watched.hasReached) return null;
  return failureFor(watched.series, timeoutMs)?.slice(0, REASON_MAX) ?? null;
}

function attempt({ state, service, watched, now, effects }: Review, target: CheckTarget): void {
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
  });
}
