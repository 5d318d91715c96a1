/** Compares the current configuration with what is running and schedules the necessary actions (B3.5 to B3.7). */
import type { HistoryEntry, ResourceHistory } from '@holdfast/cib';
import {
  type ClusterNode,
  type ClusterResource,
  compareHistoryDigests,
  sortHistoryEntries,
  everyResourcePart,
  findConfiguredOperation,
  hasSameSecureDigest,
  hasAvailableNodeStatus,
  isReachedByHost,
  rawFailCount,
  lastStartAndStop,
  topAncestorOf,
} from '@holdfast/status';
import { orderActions } from '../constraints/deferred.ts';
import { rareScheduledActionFields } from '../work/action.ts';
import { scheduledOperationOf } from '../work/action-index.ts';
import { THEN_CANCELS_FIRST, FIRST_BEFORE_THEN } from '../work/relation.ts';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import { scheduleFailCountClearing } from './clear-failcount.ts';
import { scheduleCancel } from './recurring.ts';
import { triggerUnfencing } from './unfencing.ts';

export function scheduleForConfigChanges(work: SchedulerWork): void {
  const { cluster } = work;
  const byName = primitivesByName(cluster.resources);
  for (const node of cluster.nodes) {
    if (!node.isMaintenance && !hasAvailableNodeStatus(node)) continue;
    for (const history of node.state?.history ?? []) {
      if (history.ops.length === 0) continue;
      for (const resource of byName.get(history.resource) ?? []) {
        checkHistory(work, resource, node, history);
      }
    }
  }
}

/** Indexes primitives by ID and by history name. Resources later in the tree come first. */
function primitivesByName(
  resources: readonly ClusterResource[],
): ReadonlyMap<string, readonly ClusterResource[]> {
  const found = new Map<string, ClusterResource[]>();
  for (const part of everyResourcePart(resources)) {
    if (part.variant !== 'primitive') continue;
    const names = new Set([part.id, part.historyName ?? part.id]);
    for (const name of names) {
      const list = found.get(name) ?? [];
      list.unshift(part);
      found.set(name, list);
    }
  }
  return found;
}

function checkHistory(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  history: ResourceHistory,
): void {
  if (resource.isRemoved) {
    const top = topAncestorOf(resource);
    if (top.variant === 'clone' && !top.isUnique) return;
    deleteHistory(work, resource, node);
    return;
  }
  const isActive = resource.active.includes(node);
  if (hasOtherAgent(work, resource, node, history)) {
    if (isActive) {
      scheduleAction(work, { resource, task: 'stop', node, requiredBy: 'configuration' });
      resource.isStartPending = true;
    }
    deleteHistory(work, resource, node);
  }
  if (!isActive) return;
  const entries = sortHistoryEntries(history.ops);
  const { start, stop } = lastStartAndStop(entries);
  if (start < stop) return;
  const firsts = new Map<string, HistoryEntry>();
  for (const entry of entries.slice(Math.max(0, start))) {
    const operation = `${entry.task} ${entry.intervalMs}`;
    const first = firsts.get(operation) ?? entry;
    firsts.set(operation, first);
    checkEntry(work, resource, node, entry, first);
  }
}

function hasOtherAgent(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  { agent }: ResourceHistory,
): boolean {
  let differs = false;
  for (const part of ['type', 'class', 'provider'] as const) {
    if ((resource.agent?.[part] ?? '') === agent[part]) continue;
    triggerUnfencing(work, resource, node, 'Device definition changed');
    differs = true;
  }
  return differs;
}

/** Schedules the deletion of a resource's history on a node (B1.12.3). */
function deleteHistory(work: SchedulerWork, resource: ClusterResource, node: ClusterNode): void {
  if (resource.isFailed || node.isUnclean || !node.isOnline) return;
  scheduleAction(work, { resource, task: 'delete', node, requiredBy: 'configuration' });
  orderActions(
    work,
    scheduledOperationOf(resource, 'stop'),
    scheduledOperationOf(resource, 'delete'),
    FIRST_BEFORE_THEN,
  );
  orderActions(
    work,
    scheduledOperationOf(resource, 'delete'),
    scheduledOperationOf(resource, 'start'),
    FIRST_BEFORE_THEN,
  );
}

const CHECKED: ReadonlySet<string> = new Set(['monitor', 'start', 'promote', 'migrate_from']);

function checkEntry(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  entry: HistoryEntry,
  first: HistoryEntry,
): void {
  const recurs = entry.intervalMs > 0;
  if (recurs && (resource.isMaintenance || node.isMaintenance)) {
    cancelChanged(work, resource, node, entry);
    return;
  }
  if (!recurs && !CHECKED.has(entry.task)) return;
  if (isReachedByHost(work.cluster, resource)) {
    work.checkLater.push(() => {
      if (hasChanged(work, resource, node, entry, first)) {
        clearIfFailed(work, resource, node, 'action definition changed');
      }
    });
    return;
  }
  if (hasChanged(work, resource, node, entry, first)) {
    clearIfFailed(work, resource, node, 'action definition changed');
  }
}

function clearIfFailed(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  reason: string,
): void {
  if (rawFailCount(resource, node).count !== 0)
    scheduleFailCountClearing(work, resource, node, reason);
}

function cancelChanged(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  { task, intervalMs, callId }: HistoryEntry,
): void {
  const action = scheduleCancel(work, resource, node, { task, intervalMs, callId });
  orderActions(work, scheduledOperationOf(resource, 'stop'), action, FIRST_BEFORE_THEN);
}

/** Returns true if an operation's definition has changed, and schedules the resulting actions (B3.6). */
function hasChanged(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  entry: HistoryEntry,
  first: HistoryEntry,
): boolean {
  const { cluster } = work;
  const operations = resource.primitive?.operations ?? [];
  const isGone =
    entry.intervalMs > 0 &&
    findConfiguredOperation(operations, entry.task, entry.intervalMs, false) === undefined;
  if (isGone) {
    if (cluster.options.cancelsRemoved) cancelChanged(work, resource, node, entry);
    return true;
  }
  const comparison = compareHistoryDigests(cluster, resource, node, entry, first);
  if (comparison === 'match') return false;
  if (hasSameSecureDigest(cluster, resource, node, entry)) return false;
  if (comparison === 'restart') {
    forceRestart(work, resource, node, entry);
    return true;
  }
  if (entry.intervalMs > 0) resend(work, resource, node, entry);
  else if (entry.opRestartDigest !== undefined) {
    triggerUnfencing(work, resource, node, 'Device parameters changed (reload)');
    reload(work, resource, node);
  } else forceRestart(work, resource, node, entry);
  return true;
}

function resend(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  { task, intervalMs }: HistoryEntry,
): void {
  const action = scheduleAction(work, { resource, task, intervalMs, node, requiredBy: undefined });
  rareScheduledActionFields(action).isResent = true;
  triggerUnfencing(work, resource, node, 'Device parameters changed (reschedule)');
}

function forceRestart(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  { task, intervalMs }: HistoryEntry,
): void {
  const asStart = intervalMs === 0 && ['monitor', 'migrate_from', 'promote'].includes(task);
  const name = asStart ? 'start' : task;
  const action = scheduleAction(work, {
    resource,
    task: name,
    intervalMs,
    node: undefined,
    requiredBy: 'configuration',
  });
  action.reason = 'resource definition change';
  triggerUnfencing(work, resource, node, 'Device parameters changed');
}

/** Schedules a reload of the resource (B3.7). */
function reload(work: SchedulerWork, resource: ClusterResource, node: ClusterNode): void {
  if (!resource.isManaged || resource.isFailed) return;
  if (resource.isStartPending) {
    scheduleAction(work, { resource, task: 'stop', node, requiredBy: 'configuration' });
    return;
  }
  resource.isReloading = true;
  const action = scheduleAction(work, {
    resource,
    task: 'reload-agent',
    node,
    requiredBy: 'configuration',
  });
  action.reason = 'resource definition change';
  orderActions(
    work,
    action,
    scheduledOperationOf(resource, 'stop'),
    FIRST_BEFORE_THEN | THEN_CANCELS_FIRST,
  );
  orderActions(
    work,
    action,
    scheduledOperationOf(resource, 'demote'),
    FIRST_BEFORE_THEN | THEN_CANCELS_FIRST,
  );
}
