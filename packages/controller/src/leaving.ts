/**
 * Node shutdown: reports what the node is waiting for, and forces the node to leave if it has waited too long (C6.3).
 */
import {
  assert,
  epochMs,
  formatDuration,
  instant,
  instantAfter,
  type Instant,
  milliseconds,
} from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { type ClusterResource, readClusterStatus } from '@holdfast/status';
import { announceClusterShutdown, announceShutdown } from './cluster-shutdown/announcements.ts';
import { answerOperatorRequest } from './configuration/proposals.ts';
import { cibSnapshot } from './dc/cib-snapshot.ts';
import { emitEffect, logEvent } from './emit-effects.ts';
import { pendingFences } from './fencing/fence-history.ts';
import { watchdogReleaseWait } from './goodbye.ts';
import { operationsUnderWay } from './operations/operations-under-way.ts';
import { type ControllerState, wallClockMs, localNodeName } from './state.ts';
import type { OperationUnderWay } from './view/view-state.ts';

/**
 * One reason for a delayed shutdown. `what` completes the phrase "waiting for". `ageMs` and `limitMs` are the elapsed
 * and maximum time, or null if unknown.
 */
export type ShutdownWait = {
  readonly what: string;
  readonly ageMs: number | null;
  readonly limitMs: number | null;
};

/** Multicasts the shutdown request. It is repeated in every view until the DC has approved it. */
export function requestShutdown(state: ControllerState, now: Instant): void {
  if (state.leavingSince === undefined) return;
  announceClusterShutdown(state);
  announceShutdown(state, state.config.self, now);
}

/** Returns the reasons why a requested shutdown has not completed, or an empty list if nothing blocks it. */
export function shutdownWaits(state: ControllerState, now: Instant): readonly ShutdownWait[] {
  if (state.leavingSince === undefined) return [];
  if (state.quorum.kind === 'pending') return [untimed('the members to agree on a new membership')];
  const fences = pendingFences(state.replica).map(({ target, progress }) =>
    untimed(`fencing of ${target}${progress === null ? '' : `: ${progress.words}`}`),
  );
  const operations = operationsUnderWay(state).map((each) => timedWait(each, now));
  const found = [...fences, ...operations];
  if (found.length > 0) return found;
  const wait = state.clusterShutdown?.wait;
  if (typeof wait === 'object') {
    const since = state.leavingSince;
    return [{ what: wait.what, ageMs: now - since, limitMs: wait.until - since }];
  }
  const release = watchdogReleaseWait(state);
  if (release !== undefined) return [untimed(release)];
  const here = localNodeName(state);
  return activeHere(state, now)
    .filter(({ isBlocked }) => isBlocked)
    .map(({ id }) =>
      untimed(
        `${id}, which could not be stopped on ${here}: stop it manually, then run crm resource cleanup ${id}`,
      ),
    );
}

function untimed(what: string): ShutdownWait {
  return { what, ageMs: null, limitMs: null };
}

function timedWait(operation: OperationUnderWay, now: Instant): ShutdownWait {
  const { task, resource, node, since, limitMs } = operation;
  return { what: `${task} of ${resource} on ${node}`, ageMs: now - since, limitMs };
}

function activeHere(state: ControllerState, now: Instant): readonly ClusterResource[] {
  const here = localNodeName(state);
  return activePrimitives(state, now).filter(({ active }) =>
    active.some(({ name }) => name === here),
  );
}

export function activePrimitives(state: ControllerState, now: Instant): readonly ClusterResource[] {
  const status = readClusterStatus(cibSnapshot(state), epochMs(wallClockMs(state, now)));
  const primitivesIn = (each: ClusterResource): readonly ClusterResource[] =>
    each.variant === 'primitive' ? [each] : each.children.flatMap(primitivesIn);
  return status.resources.flatMap(primitivesIn).filter(({ active }) => active.length > 0);
}

/**
 * Returns the time at which this node leaves even if resources are still active, or undefined if it is not shutting
 * down.
 */
export function shutdownEscalationAt({
  leavingSince,
  store,
  safeMode,
  clusterShutdown,
}: ControllerState): Instant | undefined {
  if (leavingSince === undefined) return undefined;
  // A node in safe mode stops nothing, so it has nothing to wait for.
  if (safeMode.own !== undefined) return leavingSince;
  if (clusterShutdown !== undefined)
    return instant(Math.max(leavingSince, clusterShutdown.since) + clusterShutdown.times.timeoutMs);
  const afterMs = clusterOption(store.configuration, 'shutdown-escalation');
  return instantAfter(leavingSince, milliseconds(afterMs));
}

/**
 * Leaves without a goodbye once `shutdown-escalation` has expired. The other nodes treat this node as lost and fence
 * it before they continue.
 */
export function escalateShutdown(state: ControllerState, now: Instant): void {
  const at = shutdownEscalationAt(state);
  if (at === undefined || at > now) return;
  assert(state.leavingSince !== undefined, 'only a requested shutdown is escalated');
  const here = localNodeName(state);
  const waited = formatDuration(milliseconds(now - state.leavingSince));
  const left = (): string =>
    activeHere(state, now)
      .map(({ id }) => id)
      .join(', ') || 'none';
  const [limit, when] =
    state.clusterShutdown === undefined
      ? ['shutdown-escalation', '']
      : ['the timeout of the cluster shutdown', ' if they continue without it'];
  const how =
    state.safeMode.own === undefined
      ? `after ${waited} (${limit}); resources still active here: ${left()}`
      : 'because it is in safe mode; its resources may still be active';
  const text = `${here} is leaving without the cluster's approval ${how}; the other nodes will fence ${here}${when}`;
  logEvent(state, 'error', 'shutdown-escalated', text);
  for (const [id, waiting] of state.waiting)
    if (waiting.kind === 'stopping') answerOperatorRequest(state, id, { kind: 'outcome', text });
  state.leavingSince = undefined;
  emitEffect(state, { kind: 'leave', isForced: true });
}
