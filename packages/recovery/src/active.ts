/** Reviews a check on the node that runs the service, and begins the recovery when it is due. */
import { isGuestAgent, note } from '@holdfast/base';
import { allowedStartMs, type ClusterResource, topAncestorOf } from '@holdfast/status';
import { hasExitedUnit } from './auxiliary.ts';
import {
  countedThreshold,
  isCheckable,
  isExcused,
  isLastChance,
  startTimeoutMs,
} from './circumstances.ts';
import { newOutage } from './outage.ts';
import { NO_RECOVERIES, planRecovery, type RecoveryPlan } from './policy.ts';
import { attempt, NO_VERDICT, REASON_MAX, type Review, unknownOf, type Verdict } from './review.ts';
import { failureFor, hangOf, lapseFor } from './series.ts';

const GUEST_REPORT_MS = 30_000;
const STARTING_REPORT_MS = 5000;

export function checkHere(review: Review): Verdict {
  const { situation, service, watched, effects } = review;
  const { series } = watched;
  const { xmlId: resource } = service.resource;
  if (service.isAgentsOwn || !isCheckable(service, situation.self)) return NO_VERDICT;
  attempt(review, service.target);
  if (service.isSubstitute && !watched.hasEverPassed) return NO_VERDICT;
  if (series.hasResponded) {
    watched.isStarting = false;
    watched.isOnTrial = false;
  }
  queryAgent(review);
  const reason = reportedFailure(review);
  followOutage(review, reason);
  if (reason === undefined)
    return { isPassing: series.passedAt !== undefined, ...unknownOf(series) };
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
  return NO_VERDICT;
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
  if (now - watched.excusedAt < plan.afterMs || watched.series.unknownCount > 0) return;
  if (now < (watched.postponement?.until ?? now)) return;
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

export function planOf({ situation, service, watched, records }: Review): RecoveryPlan | undefined {
  const { cluster, self } = situation;
  const { resource, timeoutMs } = service;
  return planRecovery({
    timeoutMs,
    startTimeoutMs: startTimeoutMs(cluster, resource),
    isStarting: watched.isStarting,
    isDefinite: watched.series.failures?.isDefinite === true,
    isCloned: topAncestorOf(resource).variant === 'clone',
    isPassingElsewhere: service.nodes.length > 1 && records.some(({ isPassing }) => isPassing),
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
  const { series, isStarting } = watched;
  // A unit's failed start already confirms the first failed attempt.
  if (isStarting && series.failures !== undefined && hasExitedUnit(service, situation))
    return series.failures.reason.slice(0, REASON_MAX);
  const isGuest = isGuestAgent(service.resource.agent);
  const earlyMs = isGuest ? GUEST_REPORT_MS : STARTING_REPORT_MS;
  const afterMs = Math.min(service.timeoutMs, isStarting ? earlyMs : Infinity);
  const lapse = isGuest
    ? lapseFor(series, GUEST_REPORT_MS, now)
    : hangOf(series, service.timeoutMs);
  return (failureFor(series, afterMs) ?? lapse)?.slice(0, REASON_MAX);
}
