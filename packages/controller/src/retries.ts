/**
 * Backoff for restarting a resource that keeps failing on a node.
 *
 * The scheduler alone decides what is started and where. If failures never move a resource away (`migration-threshold`
 * is 0 or INFINITY), the resource would otherwise be retried several times a second indefinitely. A resource with a
 * threshold is not delayed, because it must move promptly when the threshold is reached; `failure-bans.ts` takes over
 * if no node is left. Every member keeps its own counts for status output and resets them in each new view.
 */
import {
  instantAfter,
  epochMs,
  formatDuration,
  INFINITY,
  type Instant,
  milliseconds,
  type Milliseconds,
  type NodeName,
} from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import { findResource, readClusterStatus as readStanding } from '@holdfast/status';
import type { GraphAction } from '@holdfast/transition';
import { cibSnapshot } from './dc/cib-snapshot.ts';
import { resourceBaseName, isFailedOperation } from './operations/operation-history.ts';
import { type ControllerState, wallClockMs } from './state.ts';
import { logEvent } from './emit-effects.ts';
import type { ResourceFailures } from './view/view-state.ts';

/** A resource that has run this long is considered recovered, and its next failure starts a new count. */
const RECOVERED_MS = 5000;
const FIRST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 60_000;

const BEGINNINGS: ReadonlySet<string> = new Set(['start', 'promote']);

export function retryKey(node: NodeName, resource: string): string {
  return `${node} ${resource}`;
}

/** Updates the consecutive failure count with the result of an operation on `node`. */
export function countOperationResult(
  { agreement: { failing } }: ControllerState,
  where: { readonly node: NodeName; readonly resource: string },
  entry: HistoryEntry,
  now: Instant,
): void {
  const key = retryKey(where.node, where.resource);
  const before = failing.get(key);
  const isBeginning = BEGINNINGS.has(entry.task);
  if (!isFailedOperation(entry)) {
    if (before !== undefined && isBeginning) failing.set(key, { ...before, upSince: now });
    return;
  }
  // Do not count a second monitor that detects the same failure.
  if (!isBeginning && (entry.intervalMs === 0 || isDown(before))) return;
  const hadRecovered = before?.upSince !== undefined && now - before.upSince >= RECOVERED_MS;
  const isInRow = before !== undefined && !hadRecovered;
  failing.set(key, {
    ...where,
    count: isInRow ? before.count + 1 : 1,
    lastAt: now,
    upSince: undefined,
    isTold: isInRow && before.isTold,
  });
}

function isDown(known: ResourceFailures | undefined): boolean {
  return known !== undefined && known.upSince === undefined;
}

/**
 * Resets the backoff after a cleanup, so that the next attempt is immediate. A null `resource` or `node` matches all.
 */
export function resetRetryPauses(
  { agreement: { failing, banRetries } }: ControllerState,
  resource: string | null,
  node: NodeName | null,
): void {
  for (const [key, each] of [...failing, ...banRetries]) {
    const isMeant =
      resource === null || resourceBaseName(each.resource) === resourceBaseName(resource);
    if (!isMeant || (node !== null && each.node !== node)) continue;
    failing.delete(key);
    banRetries.delete(key);
  }
}

/**
 * Returns the time of the next attempt. The first retry is immediate, and the delay then doubles from 1 s up to one
 * minute.
 */
function nextTryAt({ count, lastAt }: ResourceFailures): Instant {
  if (count < 2) return lastAt;
  return instantAfter(lastAt, backoffMs(FIRST_PAUSE_MS, count - 2, LONGEST_PAUSE_MS));
}

export function backoffMs(firstMs: number, doublings: number, longestMs: number): Milliseconds {
  return milliseconds(Math.min(longestMs, firstMs * 2 ** doublings));
}

/** Returns a predicate that tests whether a resource is retried on the same node regardless of how often it fails. */
function isEndless(state: ControllerState, now: Instant): (resource: string) => boolean {
  const standing = readStanding(cibSnapshot(state), epochMs(wallClockMs(state, now)));
  return (resource) => {
    const threshold = findResource(standing, resource)?.threshold ?? INFINITY;
    return threshold === 0 || threshold >= INFINITY;
  };
}

/**
 * Returns the time until which the action must be delayed, or undefined if it may run now. Logs one warning per
 * series of failures.
 */
export function retryPauseUntil(
  state: ControllerState,
  action: GraphAction,
  now: Instant,
): Instant | undefined {
  if (action.kind !== 'resource' || !BEGINNINGS.has(action.task)) return undefined;
  const key = retryKey(action.node, action.resource);
  const known = state.agreement.failing.get(key);
  if (known === undefined) return undefined;
  const at = nextTryAt(known);
  if (at <= now || !isEndless(state, now)(action.resource)) return undefined;
  if (!known.isTold) {
    state.agreement.failing.set(key, { ...known, isTold: true });
    const text = `${action.resource} failed on ${action.node} ${known.count} times in a row: retrying with increasing delays of up to ${formatDuration(milliseconds(LONGEST_PAUSE_MS))}; fix the cause and run crm resource cleanup ${action.resource} to retry immediately`;
    logEvent(state, 'warning', 'start-postponed', text);
  }
  return at;
}

type Retry = {
  readonly resource: string;
  readonly node: NodeName;
  readonly failures: number;
  readonly inMs: number;
};

/** Returns the retries that are currently delayed, for status output. */
export function pausedRetries(state: ControllerState, now: Instant): readonly Retry[] {
  const waiting = [...state.agreement.failing.values()].filter(
    (each) => isDown(each) && nextTryAt(each) > now,
  );
  if (waiting.length === 0) return [];
  const isPaused = isEndless(state, now);
  return waiting
    .filter(({ resource }) => isPaused(resource))
    .map((each) => ({
      resource: each.resource,
      node: each.node,
      failures: each.count,
      inMs: nextTryAt(each) - now,
    }));
}
