/**
 * Carries out `failure-retry`: if failures have banned a resource from every node that could run it, the DC cleans it
 * up after an increasing delay.
 *
 * The scheduler alone decides which nodes are eligible. A resource that is stopped although the current decision has no
 * action left for it has no node, whatever the reason. Every member keeps the delays on its own monotonic clock, and
 * resets them in each new view.
 */
import { earliestInstant, epochMs, type Instant, instantAfter, milliseconds } from '@holdfast/base';
import { type HistoryEntry, mayResourceBeActive } from '@holdfast/cib';
import {
  type Cluster,
  type FailureBan,
  primitivesOf,
  readClusterStatus,
  retriableFailureBans,
} from '@holdfast/status';
import { cibSnapshot } from './dc/cib-snapshot.ts';
import { activeDcWalks } from './dc/draining.ts';
import { logEvent, multicastClusterCommand } from './emit-effects.ts';
import { hasProbeFoundResource, isFailedOperation } from './operations/operation-history.ts';
import {
  relatedResources,
  resourceDependenciesOf,
  topLevelResource,
  visitReachable,
} from './operations/resource-dependencies.ts';
import { backoffMs, retryKey } from './retries.ts';
import { isSchedulingSuspended } from './safe-mode.ts';
import { type ControllerState, wallClockMs } from './state.ts';
import type { BanRetries } from './view/view-state.ts';

const FIRST_DELAY_MS = 10_000;
const SHORTEST_DELAY_MS = 1000;
/** A failure this long after the previous failure or attempt starts a new series. */
const RECOVERED_MS = 10 * 60_000;
/** After this many attempts on a node, those that would move healthy resources become ever rarer. */
const MOVING_ATTEMPTS = 6;
const LONGEST_MOVING_DELAY_MS = 24 * 60 * 60_000;
const BUSY_RECHECK_MS = milliseconds(5000);
const RECORDS_MAX = 10_000;

type Place = Pick<BanRetries, 'resource' | 'node'>;
type PlannedRetry = Place & { readonly at: Instant };

export function noteResultForBans(
  state: ControllerState,
  where: Place,
  entry: HistoryEntry,
  now: Instant,
): void {
  const { banRetries } = state.agreement;
  const key = retryKey(where.node, where.resource);
  const known = banRetries.get(key);
  // The rest of the transition may take long.
  if (known !== undefined && entry.task === 'stop') state.transitionRunner.banCheckAt = now;
  if (!isFailure(entry)) return;
  const isInRow = known !== undefined && now - entry.execMs - known.lastAt < RECOVERED_MS;
  if (banRetries.size >= RECORDS_MAX) banRetries.clear();
  banRetries.set(key, { ...(isInRow ? known : { ...where, count: 0, since: now }), lastAt: now });
}

export function countLiftedBan(
  { agreement: { banRetries } }: ControllerState,
  where: Place,
  now: Instant,
): void {
  const key = retryKey(where.node, where.resource);
  const { count = 0, since = now } = banRetries.get(key) ?? {};
  banRetries.set(key, { ...where, count: count + 1, since, lastAt: now });
}

/** Lifts the bans that are due, and sets the time of the next check. Only the DC calls this. */
export function liftDueBans(state: ControllerState, now: Instant): void {
  const { transitionRunner: runner } = state;
  if (runner.banCheckAt === undefined || runner.banCheckAt > now) return;
  runner.banCheckAt = undefined;
  // The scheduler's next result requests another check.
  if (!isDecisionCurrent(state)) return;
  const planned = plannedRetries(state, now);
  const due = planned.filter(({ resource, at }) => at <= now && !isBusy(state, resource));
  for (const { resource, node } of due) {
    const text = `clearing the failures of ${resource} on ${node} to try that node again (failure-retry)`;
    logEvent(state, 'notice', 'failure-retry', { text, node });
    multicastClusterCommand(state, { kind: 'cleanup', resource, node, isRetry: true });
  }
  runner.banCheckAt = earliestInstant(
    ...planned.map(({ at }) => (at > now ? at : instantAfter(now, BUSY_RECHECK_MS))),
  );
}

/** Returns the attempts that are waiting for their delay, for status output. */
export function upcomingBanRetries(
  state: ControllerState,
  now: Instant,
): readonly (Place & { readonly inMs: number })[] {
  return plannedRetries(state, now)
    .filter(({ at }) => at > now)
    .map(({ resource, node, at }) => ({ resource, node, inMs: at - now }));
}

function isDecisionCurrent({ transitionRunner, scheduling: { dirty } }: ControllerState): boolean {
  const { phase, rerunReason, isConfigurationNew, failures } = transitionRunner;
  const isOutdated = dirty !== undefined || rerunReason !== undefined || isConfigurationNew;
  return !isOutdated && failures === 0 && (phase.kind === 'idle' || phase.kind === 'walking');
}

/**
 * A ban that is at least half over is lifted together with an earlier one of the same resource. Otherwise, the healthy
 * members of a group would move away and back in every round.
 */
function plannedRetries(state: ControllerState, now: Instant): readonly PlannedRetry[] {
  if (isSchedulingSuspended(state) || !hasStoppedAfterFailure(state)) return [];
  const cluster = readClusterStatus(cibSnapshot(state), epochMs(wallClockMs(state, now)));
  const bans = obstructingBans(state, cluster).map(({ resource, node, longestDelayMs }) => {
    const known = state.agreement.banRetries.get(retryKey(node, resource));
    if (known === undefined) return { resource, node, at: now, delayMs: 0 };
    const delayMs = backoffMs(
      FIRST_DELAY_MS,
      known.count,
      Math.max(SHORTEST_DELAY_MS, longestDelayMs),
    );
    const outageMs = Math.min(Math.round(known.lastAt - known.since), LONGEST_MOVING_DELAY_MS);
    if (known.count >= MOVING_ATTEMPTS && outageMs > delayMs && wouldMoveOthers(cluster, known))
      return { resource, node, at: instantAfter(known.lastAt, milliseconds(outageMs)), delayMs };
    return { resource, node, at: instantAfter(known.lastAt, delayMs), delayMs };
  });
  return bans.map(({ resource, node, at, delayMs }) => {
    const near = bans.filter((each) => each.resource === resource && each.at >= at - delayMs / 2);
    return { resource, node, at: earliestInstant(...near.map((each) => each.at)) ?? at };
  });
}

/** Returns true if the resource needs a group member, a colocated resource or a promoted role from another node. */
function wouldMoveOthers({ cib, resources }: Cluster, { resource, node }: Place): boolean {
  const constraints = cib.configuration.constraints.filter(({ kind }) => kind === 'colocation');
  const graph = resourceDependenciesOf({ ...cib.configuration, constraints });
  const own = topLevelResource(graph, resource);
  const needed = visitReachable(graph.prerequisites, own, new Set());
  return resources
    .filter(({ id }) => needed.includes(id))
    .flatMap((top) =>
      top.variant === 'primitive' || top.variant === 'group'
        ? primitivesOf(top)
        : primitivesOf(top).filter(({ role }) => role === 'Promoted' && top.id !== own),
    )
    .some(({ active }) => active.some(({ name }) => name !== node));
}

/**
 * Returns the bans of stopped resources, and those of their group members and prerequisites. For example, a service
 * that fails on one node cannot leave it while its address is banned from the other.
 */
function obstructingBans(state: ControllerState, cluster: Cluster): readonly FailureBan[] {
  const wasRetried = ({ node, resource }: Place): boolean =>
    (state.agreement.banRetries.get(retryKey(node, resource))?.count ?? 0) > 0;
  const bans = retriableFailureBans(cluster);
  const graph = resourceDependenciesOf(state.store.configuration);
  const needed = new Set<string>();
  for (const ban of bans)
    if (ban.isStopped && (!ban.isNotInstalled || wasRetried(ban)))
      visitReachable(graph.prerequisites, topLevelResource(graph, ban.resource), needed);
  return bans.filter(({ resource }) => needed.has(topLevelResource(graph, resource)));
}

/** Saves a healthy cluster the cost of reading its whole status. */
function hasStoppedAfterFailure({ replica }: ControllerState): boolean {
  return [...replica.nodes.values()].some(({ history }) =>
    history.some((record) => record.ops.some(isFailure) && !mayResourceBeActive(record)),
  );
}

function isFailure(entry: HistoryEntry): boolean {
  return isFailedOperation(entry) && !hasProbeFoundResource(entry);
}

/** Returns true if an unfinished action concerns the resource or a related one, which may be on its way to a node. */
function isBusy(state: ControllerState, resource: string): boolean {
  const graph = resourceDependenciesOf(state.store.configuration);
  const related = relatedResources(graph, resource);
  const { phase } = state.transitionRunner;
  const unfinished = activeDcWalks(state.transitionRunner).flatMap((walk) =>
    [...walk.transition.steps.values()]
      .filter(
        ({ standing }) => standing === 'in-flight' || (standing === 'waiting' && walk === phase),
      )
      .flatMap(({ action }) => (action.kind === 'resource' ? [action] : [])),
  );
  return [...unfinished, ...state.agreement.underWay.values()].some((each) =>
    related.has(topLevelResource(graph, each.resource)),
  );
}
