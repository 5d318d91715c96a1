/** Reads all resource histories of a node to determine roles, failures and the required recovery (A2.6). */
import { appendItem, isCanceledMigration } from '@holdfast/base';
import type { HistoryEntry, CibNodeState, ResourceHistory } from '@holdfast/cib';
import { type Cluster, noteStatusRecheck } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import {
  type ResourceStatusRole,
  type ClusterResource,
  resourceStatusRoleRank,
} from '../model/resource.ts';
import { recordActiveNode } from './active.ts';
import { applyHistoryEntry } from './history-entries.ts';
import { sortHistoryEntries, lastStartAndStop } from './history-order.ts';
import { applyOnFail } from './failure-handling.ts';
import { addFencingFinding } from './fencing.ts';
import { forgetHistoryNameInStatus, resourceOfHistory } from './instance-choice.ts';
import type { HistoryReading } from './history-reading.ts';

export function readNodeHistories(cluster: Cluster, node: ClusterNode, state: CibNodeState): void {
  node.isHistoryRead = true;
  const orphans: [ClusterResource, string][] = [];
  for (const history of state.history) {
    const resource = readHistory(cluster, node, state, history);
    if (resource?.isRemovedLaunched === true && history.container !== undefined) {
      orphans.push([resource, history.container]);
    }
  }
  for (const [resource, carrier] of orphans) {
    const launcher = cluster.byId.get(carrier);
    if (resource.launcher !== undefined || launcher === undefined) continue;
    resource.launcher = launcher;
    launcher.launched = appendItem(launcher.launched, resource);
    if (resource.remoteNode !== undefined) resource.remoteNode.kind = 'guest';
  }
}

function readHistory(
  cluster: Cluster,
  node: ClusterNode,
  state: CibNodeState,
  history: ResourceHistory,
): ClusterResource | undefined {
  if (history.resource === '') return undefined;
  if (history.ops.length === 0 && !cluster.options.isShutdownLock) return undefined;
  const resource = resourceOfHistory(cluster, node, history);
  if (resource === undefined) return undefined;
  readLock(cluster, resource, node, history);
  const before = resource.role;
  resource.role = 'Unknown';
  const reading: HistoryReading = {
    cluster,
    resource,
    node,
    state,
    history,
    onFail: 'ignore',
    failure: undefined,
    unresolved: [],
    hasSuccess: false,
  };
  const entries = sortHistoryEntries(history.ops);
  for (const entry of entries) applyHistoryEntry(reading, entry);
  noteRecurring(reading, entries);
  finish(reading, before);
  return resource;
}

/** Reads a shutdown lock, or requests that the history be deleted if the lock has expired (A2.6.3). */
function readLock(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
  { shutdownLock = 0 }: ResourceHistory,
): void {
  const { isShutdownLock, shutdownLockLimitMs } = cluster.options;
  if (!isShutdownLock || shutdownLock === 0) return;
  const limit = Math.round(shutdownLockLimitMs / 1000);
  if (limit > 0 && cluster.now > shutdownLock + limit) {
    cluster.findings.push({
      kind: 'forget-history',
      resource,
      node,
      wasManaged: resource.isManaged,
      failure: undefined,
    });
    return;
  }
  if (limit > 0) noteStatusRecheck(cluster, shutdownLock + limit + 1);
  resource.lockedTo = node;
  resource.lockedSince = shutdownLock;
}

/** Records the recurring operations that are still active on the node (B1.7.2). */
function noteRecurring(
  { cluster, resource, node }: HistoryReading,
  entries: readonly HistoryEntry[],
): void {
  if (!node.isOnline || !entries.some(isRecurring)) return;
  const { start, stop } = lastStartAndStop(entries);
  // Even a migration that is canceled has ended the monitors.
  const canceled = entries.findLastIndex((each) => isCanceledMigration(resource.agent, each));
  for (const [index, entry] of entries.entries()) {
    const isPast = (start < stop && index <= stop) || index < Math.max(start, canceled);
    if (isPast || entry.intervalMs === 0 || entry.opStatus === -1) continue;
    const { task, intervalMs } = entry;
    cluster.findings.push({ kind: 'recurring', resource, node, task, intervalMs });
  }
}

function isRecurring({ intervalMs }: HistoryEntry): boolean {
  return intervalMs > 0;
}

/** Applies the resulting role and failures after a history has been read (A2.6.5, a to g; A2.6.6). */
function finish(reading: HistoryReading, before: ResourceStatusRole): void {
  const { cluster, resource, node } = reading;
  const isActive = resourceStatusRoleRank(resource.role) > resourceStatusRoleRank('Stopped');
  if (resource.role !== 'Unknown') noteKnown(resource, node);
  if (isActive && !node.isOnline && !node.isMaintenance && resource.isManaged) {
    blameLostNode(cluster, resource, node);
  }
  const { onFail } = reading;
  if (node.isUnclean) reading.onFail = 'ignore';
  applyOnFail(reading, isActive);
  const { remoteNode } = resource;
  if (resource.isFailed && remoteNode?.isUnclean === true) remoteNode.isSeen = true;
  if (isActive) {
    recordActiveNode(cluster, resource, node, onFail !== 'ignore');
    if (reading.onFail === 'demote' || reading.onFail === 'block') resource.isFailed = true;
    else if (reading.onFail !== 'ignore') {
      resource.isFailed = true;
      resource.mustStop = true;
    }
  } else if (resource.historyName?.includes(':') === true)
    forgetHistoryNameInStatus(cluster, resource);
  else cluster.findings.push({ kind: 'spare-stops', resource, node });
  reviveMigration(resource, node);
  recordUnresolvedFailures(reading);
  if (resourceStatusRoleRank(before) > resourceStatusRoleRank(resource.role))
    resource.role = before;
}

/** A success on this node also resolves earlier failures on other nodes. */
function recordUnresolvedFailures({
  resource,
  unresolved,
  onFail,
  hasSuccess,
}: HistoryReading): void {
  const earlier = hasSuccess ? NONE : resource.unresolvedFailures;
  resource.unresolvedFailures =
    unresolved.length === 0
      ? earlier
      : [...earlier, { failures: unresolved, onFail, isAfterSuccess: hasSuccess }];
}

const NONE: readonly never[] = [];

function reviveMigration(resource: ClusterResource, node: ClusterNode): void {
  if (resource.role !== 'Stopped' || resource.active.length === 0) return;
  if (resource.partialTarget !== undefined && resource.partialSource === node) {
    resource.role = 'Started';
  }
}

function noteKnown(resource: ClusterResource, node: ClusterNode): void {
  for (let each: ClusterResource | undefined = resource; each !== undefined; each = each.parent) {
    if (each.known.size === 0) each.known = new Set([node]);
    else each.known.add(node);
    if (each.isUnique) return;
  }
}

function blameLostNode(cluster: Cluster, resource: ClusterResource, node: ClusterNode): void {
  const reason = `${resource.id} is thought to be active there`;
  const active = { code: 'resource-active', resource: resource.id, reason } as const;
  if (node.kind === 'guest') {
    resource.isFailed = true;
    resource.mustStop = true;
    addFencingFinding(cluster, node, active);
    return;
  }
  if (!cluster.options.isFencing) return;
  if (node.kind === 'remote' && node.connection?.isFailed === false) {
    node.isSeen = false;
    const hope = 'fencing will be revoked if remote connection can be re-established elsewhere';
    addFencingFinding(cluster, node, `${resource.id} is active there (${hope})`);
    return;
  }
  addFencingFinding(cluster, node, active);
}
