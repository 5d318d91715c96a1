/**
 * Pauses before a resource that keeps failing on a node is started there again.
 *
 * What is started, and where, is the scheduler's decision alone. Where no number of failures drives a
 * resource away (`migration-threshold` 0 or INFINITY), it would be tried several times a second for ever.
 * One that has a threshold moves when it is reached, and that must not wait.
 * Every member counts, for its own screens; a new view starts from zero.
 */
import {
  instantAfter,
  epochMs,
  formatDuration,
  INFINITY,
  type Instant,
  milliseconds,
  type NodeName,
} from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import { findResource, readClusterStatus as readStanding } from '@holdfast/status';
import type { GraphAction } from '@holdfast/transition';
import { cibSnapshot } from './dc/cib-snapshot.ts';
import { resourceBaseName, isFailedOperation } from './operations/operation-history.ts';
import { type ControllerState, type ResourceFailures, controllerWallClockMs } from './state.ts';
import { logControllerEvent } from './emit-effects.ts';

/** What has run for so long has recovered: its next failure is the first of a new row. */
const RECOVERED_MS = 5000;
const FIRST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 60_000;

const BEGINNINGS: ReadonlySet<string> = new Set(['start', 'promote']);

function keyOf(node: NodeName, resource: string): string {
  return `${node} ${resource}`;
}

/** Notes how an operation on `node` ended. */
export function countOperationResult(
  { failing }: ControllerState,
  where: { readonly node: NodeName; readonly resource: string },
  entry: HistoryEntry,
  now: Instant,
): void {
  const key = keyOf(where.node, where.resource);
  const before = failing.get(key);
  const isBeginning = BEGINNINGS.has(entry.task);
  if (!isFailedOperation(entry)) {
    if (before !== undefined && isBeginning) failing.set(key, { ...before, upSince: now });
    return;
  }
  // A second monitor that finds the same service dead tells nothing new.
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

/** A clean-up: the next try comes at once. `resource` null: of all. */
export function resetRetryPauses(
  { failing }: ControllerState,
  resource: string | null,
  node: NodeName | null,
): void {
  for (const [key, each] of failing) {
    const isMeant =
      resource === null || resourceBaseName(each.resource) === resourceBaseName(resource);
    if (isMeant && (node === null || each.node === node)) failing.delete(key);
  }
}

/** The first repeat comes at once, the next after 1 s, then 2 s, 4 s … up to a minute. */
function nextTryAt({ count, lastAt }: ResourceFailures): Instant {
  if (count < 2) return lastAt;
  return instantAfter(
    lastAt,
    milliseconds(Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** Math.min(count - 2, 10))),
  );
}

/** May it fail on a node as often as it likes, and is tried there again? */
function isEndless(state: ControllerState, now: Instant): (resource: string) => boolean {
  const standing = readStanding(cibSnapshot(state), epochMs(controllerWallClockMs(state, now)));
  return (resource) => {
    const threshold = findResource(standing, resource)?.threshold ?? INFINITY;
    return threshold === 0 || threshold >= INFINITY;
  };
}

/** Until when this action has to wait; undefined: it need not. Says so once in a row of failures. */
export function retryPauseUntil(
  state: ControllerState,
  action: GraphAction,
  now: Instant,
): Instant | undefined {
  if (action.kind !== 'resource' || !BEGINNINGS.has(action.task)) return undefined;
  const key = keyOf(action.node, action.resource);
  const known = state.failing.get(key);
  if (known === undefined) return undefined;
  const at = nextTryAt(known);
  if (at <= now || !isEndless(state, now)(action.resource)) return undefined;
  if (!known.isTold) {
    state.failing.set(key, { ...known, isTold: true });
    const text = `${action.resource} failed on ${action.node} ${known.count} times in a row: retrying with increasing delays of up to ${formatDuration(milliseconds(LONGEST_PAUSE_MS))}; fix the cause and run crm resource cleanup ${action.resource} to retry immediately`;
    logControllerEvent(state, 'warning', 'start-postponed', text);
  }
  return at;
}

type Retry = {
  readonly resource: string;
  readonly node: NodeName;
  readonly failures: number;
  readonly inMs: number;
};

/** What is not tried again yet, for screens. */
export function pausedRetries(state: ControllerState, now: Instant): readonly Retry[] {
  const waiting = [...state.failing.values()].filter(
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
