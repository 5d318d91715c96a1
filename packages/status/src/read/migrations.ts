/**
 * Interprets live migrations from the histories of the source and target nodes (A2.7.12 to A2.7.14). The other node
 * and its history are always looked up by exact name.
 */
import { appendItem, OCF, OCF_OPERATION_STATUS } from '@holdfast/base';
import type { HistoryEntry, ResourceHistory } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { recordActiveNode } from './active.ts';
import { compareEntryAge, sortHistoryEntries } from './history-order.ts';
import type { HistoryReading } from './history-reading.ts';

const DONE = OCF_OPERATION_STATUS.done;
const MOVING: ReadonlySet<string> = new Set(['start', 'stop', 'migrate_to', 'migrate_from']);

type Ends = { readonly source: string; readonly target: string };

/** Returns the histories of a resource on a node, matching both names exactly. */
function historiesOn(cluster: Cluster, name: string, resource: string): readonly ResourceHistory[] {
  return cluster.cib.status.nodes
    .filter((state) => state.name === name)
    .flatMap(({ history }) => history.filter((each) => each.resource === resource));
}

/** Returns the only entry that satisfies `test`, or undefined if there are none or several (A2.7.14). */
function onlyEntry(
  histories: readonly ResourceHistory[],
  test: (entry: HistoryEntry) => boolean,
): HistoryEntry | undefined {
  const found = histories.flatMap(({ ops }) => ops.filter(test));
  return found.length === 1 ? found[0] : undefined;
}

/** An entry to compare against, and whether that entry comes from the node whose histories are being searched. */
type Than = { readonly entry: HistoryEntry; readonly isHere: boolean };

/** Returns the number of the transition that ordered an operation, and the DC that numbered it. */
function originOf({
  transitionKey,
}: HistoryEntry): readonly [number: number, dc: string | undefined] {
  const [, number, , dc] = transitionKey.split(':');
  return [Number(number), dc];
}

/**
 * Returns true if `each` is newer. The clocks of two nodes differ, so the order of the transitions takes precedence. A
 * probe precedes the other operations of its transition.
 */
function isNewer(each: HistoryEntry, { entry, isHere }: Than): boolean {
  const [[own, ownDc], [other, otherDc]] = [originOf(each), originOf(entry)];
  const isOrdered = !isHere && each.intervalMs === 0 && ownDc === otherDc && own >= 0 && other >= 0;
  if (isOrdered && (own !== other || each.task === 'monitor')) return own > other;
  return compareEntryAge(each, entry, isHere) > 0;
}

function hasNewerMove(histories: readonly ResourceHistory[], than: Than): boolean {
  const [only, second] = histories;
  if (only === undefined || second !== undefined) return false;
  return only.ops.some(
    (each) => each !== than.entry && MOVING.has(each.task) && isNewer(each, than),
  );
}

function isStoppedMonitor(histories: readonly ResourceHistory[], than: Than): boolean {
  const monitor = onlyEntry(histories, ({ task }) => task === 'monitor');
  return monitor?.rc === OCF.notRunning && monitor.opStatus === DONE && isNewer(monitor, than);
}

function hasNewerState(histories: readonly ResourceHistory[], than: Than): boolean {
  return hasNewerMove(histories, than) || isStoppedMonitor(histories, than);
}

/** Returns the entry for the other half of the migration if it is known, otherwise the current entry. */
function latest(there: HistoryEntry | undefined, entry: HistoryEntry): Than {
  return there === undefined ? { entry, isHere: false } : { entry: there, isHere: true };
}

/**
 * Returns true if `from` is left over from an earlier migration between the same nodes: another transition ordered it,
 * and the resource has left the target since. Taking it for the second half of `to` would hide that the resource is
 * now active on the target again.
 */
function isOfEarlierMigration(
  there: readonly ResourceHistory[],
  from: HistoryEntry,
  to: HistoryEntry,
): boolean {
  const transitionOf = ({ transitionKey }: HistoryEntry): string =>
    transitionKey.replace(/^\d+:(\d+):\d+:/, '$1:');
  const mayBeEarlier = from.rc === OCF.ok || compareEntryAge(from, to, false) < 0;
  return (
    mayBeEarlier &&
    transitionOf(from) !== transitionOf(to) &&
    hasNewerMove(there, { entry: from, isHere: true })
  );
}

/**
 * Returns true if the latest start, stop or migration in these histories is a successful start, or if a cleanup has
 * erased them and the resource was found running.
 */
function isStartedOn(histories: readonly ResourceHistory[]): boolean {
  const [only, second] = histories;
  if (only === undefined || second !== undefined) return false;
  const last = sortHistoryEntries(only.ops).findLast(({ task }) => MOVING.has(task));
  if (last === undefined)
    return only.ops.some(({ rc, opStatus }) => rc === OCF.ok && opStatus === DONE);
  return last.task === 'start' && last.rc === OCF.ok && last.opStatus === DONE;
}

/** Returns true if these histories contain no completed operation. */
function isUnknownOn(histories: readonly ResourceHistory[]): boolean {
  return !histories.some(({ ops }) => ops.some(({ rc }) => rc !== OCF.pending));
}

function endsOf({ migrateSource, migrateTarget }: HistoryEntry): Ends | undefined {
  if (migrateSource === undefined || migrateTarget === undefined) return undefined;
  return { source: migrateSource, target: migrateTarget };
}

function mustRestart(resource: ClusterResource): void {
  resource.isFailed = true;
  resource.mustStop = true;
  resource.isMigratable = false;
}

/** Applies a successful `migrate_to` (A2.7.12). */
export function succeededMigrateTo(reading: HistoryReading, entry: HistoryEntry): void {
  const { cluster, resource, node, history } = reading;
  const ends = endsOf(entry);
  if (ends === undefined || ends.source !== node.name) return;
  const there = historiesOn(cluster, ends.target, history.resource);
  const here = historiesOn(cluster, ends.source, history.resource);
  const isSourceNewer = hasNewerMove(here, { entry, isHere: true });
  const from = onlyEntry(
    there,
    (each) =>
      each.task === 'migrate_from' &&
      each.migrateSource === ends.source &&
      (isSourceNewer || !isOfEarlierMigration(there, each, entry)),
  );
  const hasArrived = from !== undefined && isSuccessfulFrom(ends)(from);
  // A stop that is still pending must not make the resource count as active on both nodes.
  if (hasArrived) resource.role = 'Stopped';
  if (from !== undefined && isSourceNewer) return;
  // The migration is obsolete if the resource has since been stopped on the source and started normally on the
  // target.
  const isTargetNewer =
    hasNewerState(there, latest(from, entry)) || (isSourceNewer && isStartedOn(there));
  if (isSourceNewer && isTargetNewer) return;
  if (hasArrived) {
    addDangling(resource, node);
    return;
  }
  resource.role = 'Started';
  const target = cluster.nodeByName.get(ends.target.toLowerCase());
  const active = !isTargetNewer && target?.isOnline === true ? target : undefined;
  if (from !== undefined && from.opStatus !== OCF_OPERATION_STATUS.pending) {
    if (active !== undefined) recordActiveNode(cluster, resource, active, true);
    else mustRestart(resource);
    return;
  }
  applyUnfinished(reading, { active, target, there, isSourceNewer });
}

function applyUnfinished(
  { cluster, resource, node }: HistoryReading,
  {
    active,
    target,
    there,
    isSourceNewer,
  }: {
    readonly active: ClusterNode | undefined;
    readonly target: ClusterNode | undefined;
    readonly there: readonly ResourceHistory[];
    readonly isSourceNewer: boolean;
  },
): void {
  if (target?.isOnline === true && isUnknownOn(there)) return;
  if (active !== undefined) {
    recordActiveNode(cluster, resource, active, false);
    if (node.isOnline) {
      resource.partialSource = node;
      resource.partialTarget = active;
    }
    return;
  }
  if (!isSourceNewer) mustRestart(resource);
}

/** Applies a `migrate_to` that has left the resource running. It is shown as a failure, but causes no restart. */
export function canceledMigrateTo(reading: HistoryReading, entry: HistoryEntry): void {
  const { cluster, resource, node, history } = reading;
  if (hasNewerMove([history], { entry, isHere: true })) return;
  cluster.failures.push({ resource, node, entry });
  resource.role = 'Started';
  resource.canceledMigration = entry;
  // A process that waits for the rest of the migration may still hold the target's storage open.
  const target = cluster.nodeByName.get((entry.migrateTarget ?? '').toLowerCase());
  if (target?.isOnline !== true) return;
  const there = historiesOn(cluster, target.name, history.resource);
  if (!isUnknownOn(there) && !hasNewerState(there, { entry, isHere: false }))
    addDangling(resource, target);
}

/** Applies a failed `migrate_to` (A2.7.13). */
export function failedMigrateTo(reading: HistoryReading, entry: HistoryEntry): void {
  const { cluster, resource, node, history } = reading;
  const ends = endsOf(entry);
  if (ends === undefined || ends.source !== node.name) return;
  resource.role = 'Started';
  const there = historiesOn(cluster, ends.target, history.resource);
  const from = onlyEntry(
    there,
    (each) => isSuccessfulFrom(ends)(each) && !isOfEarlierMigration(there, each, entry),
  );
  const target = cluster.nodeByName.get(ends.target.toLowerCase());
  if (target !== undefined && !isUnknownOn(there) && !hasNewerState(there, latest(from, entry))) {
    if (target.isOnline) recordActiveNode(cluster, resource, target, false);
    return;
  }
  const here = historiesOn(cluster, ends.source, history.resource);
  if (!hasNewerMove(here, { entry, isHere: true })) addDangling(resource, node);
}

function isSuccessfulFrom({ source }: Ends): (entry: HistoryEntry) => boolean {
  return ({ task, migrateSource, rc, opStatus }) =>
    task === 'migrate_from' && migrateSource === source && rc === OCF.ok && opStatus === DONE;
}

/** Applies a failed `migrate_from` (A2.7.14). */
export function failedMigrateFrom(reading: HistoryReading, entry: HistoryEntry): void {
  const { cluster, resource, node, history } = reading;
  const ends = endsOf(entry);
  if (ends === undefined || ends.target !== node.name) return;
  resource.role = 'Started';
  const there = historiesOn(cluster, ends.source, history.resource);
  const to = onlyEntry(
    there,
    ({ task, migrateTarget, rc, opStatus }) =>
      task === 'migrate_to' && migrateTarget === ends.target && rc === OCF.ok && opStatus === DONE,
  );
  const source = cluster.nodeByName.get(ends.source.toLowerCase());
  if (source === undefined || isUnknownOn(there) || hasNewerState(there, latest(to, entry))) return;
  if (source.isOnline) recordActiveNode(cluster, resource, source, true);
}

function addDangling(resource: ClusterResource, node: ClusterNode): void {
  if (!resource.dangling.includes(node)) resource.dangling = appendItem(resource.dangling, node);
}
