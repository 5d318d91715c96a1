/** Orders recorded operations by age (A2.6.4) and determines which recurring ones are still active (B1.7.2). */
import { OCF, OCF_OPERATION_STATUS } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import { stableMergeSort } from './merge-sort.ts';

/**
 * Returns a negative number if `a` is older than `b`. Call IDs are comparable only within one node. The caller passes
 * `isSameNode` for old histories that do not record the node.
 */
export function compareEntryAge(
  a: HistoryEntry,
  b: HistoryEntry,
  isSameNode = a.onNode === b.onNode,
): number {
  if (isSameNode && a.id === b.id) return 0;
  if (a.callId < 0 && b.callId < 0) return 0;
  if (isSameNode) {
    if (a.callId >= 0 && a.callId < b.callId) return -1;
    if (b.callId >= 0 && a.callId > b.callId) return 1;
  }
  if (a.callId >= 0 && b.callId >= 0) {
    if (a.lastRcChange > 0 && a.lastRcChange < b.lastRcChange) return -1;
    if (b.lastRcChange > 0 && a.lastRcChange > b.lastRcChange) return 1;
    return 0;
  }
  return compareTransitions(a, b);
}

/**
 * Compares two entries of which exactly one is pending. The pending entry is newer unless it belongs to an older
 * transition.
 */
function compareTransitions(a: HistoryEntry, b: HistoryEntry): number {
  const [left, right] = [transitionOf(a), transitionOf(b)];
  if (left === undefined || right === undefined) return 0;
  if (left.by !== right.by || left.number === right.number) return a.callId < 0 ? 1 : -1;
  if (left.number < 0) return 1;
  if (right.number < 0) return -1;
  return left.number < right.number ? -1 : 1;
}

type Transition = { readonly number: number; readonly by: string };

function transitionOf({ transitionKey }: HistoryEntry): Transition | undefined {
  const [action, transition, expected, by] = transitionKey.split(':');
  if (action === undefined || transition === undefined) return undefined;
  if (expected === undefined || by === undefined) return undefined;
  return { number: Number(transition), by };
}

/** Sorts history entries, oldest first. */
export function sortHistoryEntries(ops: readonly HistoryEntry[]): readonly HistoryEntry[] {
  if (ops.length < 2) return ops;
  return stableMergeSort([...ops].reverse(), compareEntryAge);
}

/** Returns the indexes of the last start and the last stop in sorted entries, or -1 if there is none. */
export function lastStartAndStop(entries: readonly HistoryEntry[]): {
  readonly start: number;
  readonly stop: number;
} {
  let start = -1;
  let stop = -1;
  let implied = -1;
  let cloned = -1;
  for (const [index, { task, rc, opStatus }] of entries.entries()) {
    if (task === 'stop' && opStatus === OCF_OPERATION_STATUS.done) stop = index;
    else if (task === 'start' || task === 'migrate_from') start = index;
    else if (implied <= stop && task === 'monitor') {
      if (rc === OCF.ok || rc === OCF.promoted) implied = index;
    } else if (task === 'promote' || task === 'demote') cloned = index;
  }
  if (start === -1) start = cloned === -1 ? implied : cloned;
  return { start, stop };
}
