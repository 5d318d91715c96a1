/** Interprets one recorded operation: the role that it implies and whether it failed (A2.7). */
import { isCanceledMigration, MINUS_INFINITY, OCF, OCF_OPERATION_STATUS } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import { isHarderOnFail } from '../model/on-fail.ts';
import { resourceStatusRoleRank } from '../model/resource.ts';
import { addNodeScore } from './allowed-nodes.ts';
import { applyFailedHistoryEntry, applySuccessfulHistoryEntry } from './outcomes.ts';
import { expireIsolatedFailures, hasFailureExpired } from './expiry.ts';
import { addStopFinding } from './fencing.ts';
import { canceledMigrateTo } from './migrations.ts';
import { onFailOf } from './on-fail.ts';
import {
  activeRole,
  resourceBannedByHistory,
  isProbeEntry,
  type HistoryReading,
} from './history-reading.ts';
import { isDegraded, remapResult } from './remap.ts';
import { applyHistoryBan, blockResource } from './active.ts';
import { bundleOf } from './meta-attributes.ts';
import { canFenceNode } from './fencing.ts';
import { isProbeFailureMoot, onFailWithinLimit } from './fence-limits.ts';

const TASKS: ReadonlySet<string> = new Set([
  'monitor',
  'start',
  'stop',
  'promote',
  'demote',
  'migrate_to',
  'migrate_from',
  'asyncmon',
]);

const COULD_NOT_ASK: ReadonlySet<number> = new Set([OCF.notInstalled, OCF.badArgument]);

/**
 * Returns true for a probe that could not check the resource because the required software is not installed or a
 * parameter is invalid (A2.7.2).
 */
function isMasked(entry: HistoryEntry): boolean {
  return (
    isProbeEntry(entry) &&
    (COULD_NOT_ASK.has(entry.rc) || entry.opStatus === OCF_OPERATION_STATUS['not-installed'])
  );
}

export function applyHistoryEntry(reading: HistoryReading, entry: HistoryEntry): void {
  if (!isReadable(entry)) return;
  const { resource, node, cluster } = reading;
  expireIsolatedFailures(reading, entry);
  const isExpired = hasFailureExpired(reading, entry);
  const masks =
    (isMasked(entry) || isProbeFailureMoot(reading, entry)) && bundleOf(resource) === undefined;
  const { status, rc, isHard } = remapResult(reading, entry, { isExpired, masks });
  if (isHard && !isExpired && entry.task === 'stop' && !canFenceNode(cluster, node))
    blockResource(resource, { kind: 'operation', entry });
  if (isExpired && skipExpired(reading, entry, { masks, rc })) return;
  if (masks) {
    resource.masked = new Map(resource.masked).set(node, entry);
    applySuccessfulHistoryEntry(reading, entry, entry.targetRc, true);
    addNodeScore(resourceBannedByHistory(resource), node, MINUS_INFINITY, {
      kind: 'operation',
      entry,
    });
    return;
  }
  applyStatus(reading, entry, status, rc);
}

function isReadable({ id, task, opStatus, rc }: HistoryEntry): boolean {
  const isStatus = opStatus >= -1 && opStatus <= 11 && opStatus !== OCF_OPERATION_STATUS.cancelled;
  return id !== '' && TASKS.has(task) && isStatus && rc >= 0 && rc <= 255;
}

/** Handles an expired entry. Returns true if it needs no further processing (A2.7.6). */
function skipExpired(
  { cluster, resource, node }: HistoryReading,
  entry: HistoryEntry,
  { masks, rc }: { readonly masks: boolean; readonly rc: number },
): boolean {
  if (masks && entry.rc !== entry.targetRc) {
    if (resourceStatusRoleRank(resource.role) <= resourceStatusRoleRank('Stopped'))
      resource.role = 'Unknown';
    return true;
  }
  if (rc === entry.targetRc) return false;
  if (entry.intervalMs === 0) return true;
  if (!node.isOnline || node.isUnclean) return false;
  cluster.expired.add(entry);
  return true;
}

/** Applies an entry according to its execution status (A2.7.8). */
function applyStatus(
  reading: HistoryReading,
  entry: HistoryEntry,
  status: number,
  rc: number,
): void {
  const { cluster, resource, node } = reading;
  if (status === OCF_OPERATION_STATUS.pending) {
    applyPending(reading, entry);
    return;
  }
  if (status === OCF_OPERATION_STATUS.done) {
    if (isDegraded(entry)) cluster.failures.push({ resource, node, entry });
    applySuccessfulHistoryEntry(reading, entry, rc, false);
    return;
  }
  if (isCanceledMigration(resource.agent, entry)) canceledMigrateTo(reading, entry);
  else applyFailure(reading, entry, status, rc);
}

function applyFailure(
  reading: HistoryReading,
  entry: HistoryEntry,
  status: number,
  rc: number,
): void {
  const { cluster, resource, node } = reading;
  cluster.failures.push({ resource, node, entry });
  const configured = onFailOf(cluster, resource, entry.task, entry.intervalMs);
  const onFail = onFailWithinLimit(resource, node, entry.task, configured);
  if (status === OCF_OPERATION_STATUS['not-installed']) {
    addNodeScore(resourceBannedByHistory(resource), node, MINUS_INFINITY, {
      kind: 'operation',
      entry,
    });
    applyFailedHistoryEntry(reading, entry, onFail === 'ignore' ? 'ban' : onFail, rc);
    return;
  }
  if (status === OCF_OPERATION_STATUS['not-connected'] && node.connection?.isManaged === true) {
    node.connection.isFailed = true;
    node.connection.mustStop = true;
  }
  const isCarrierStop = onFail === 'restart-container' && entry.task === 'stop';
  if (onFail === 'ignore' || isCarrierStop) {
    applySuccessfulHistoryEntry(reading, entry, entry.targetRc, false);
    resource.isFailureIgnored = true;
    if (isCarrierStop && !isHarderOnFail(reading.onFail, 'restart'))
      reading.onFail = 'restart-container';
    return;
  }
  applyFailedHistoryEntry(reading, entry, onFail, rc);
  if (status === OCF_OPERATION_STATUS['hard-error'])
    applyHistoryBan(cluster, resourceBannedByHistory(resource), node, entry);
  if (status === OCF_OPERATION_STATUS['fatal-error'])
    applyHistoryBan(cluster, resourceBannedByHistory(resource), undefined, entry);
}

function applyPending(reading: HistoryReading, entry: HistoryEntry): void {
  const { cluster, resource, node, failure } = reading;
  const isOld =
    failure?.task === entry.task &&
    failure.intervalMs === entry.intervalMs &&
    entry.lastRcChange > 0 &&
    failure.lastRcChange >= entry.lastRcChange;
  if (isOld) return;
  if (entry.task === 'start') {
    resource.isStartPending = true;
    resource.role = activeRole(resource);
  } else if (entry.task === 'promote') {
    resource.role = 'Promoted';
  } else if (entry.task === 'migrate_to' && node.isUnclean) {
    const target = cluster.nodeByName.get((entry.migrateTarget ?? '').toLowerCase());
    if (target !== undefined) addStopFinding(cluster, resource, target, entry);
  }
  if (resource.pending === undefined && !isProbeEntry(entry)) {
    resource.pending = entry;
    resource.pendingNode = node;
  }
}
