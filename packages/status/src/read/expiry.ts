/** Clears failures that have expired or whose operation parameters have changed since the failure (A2.7.3). */
import { OCF_OPERATION_STATUS } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import { type Cluster, noteStatusRecheck, resourceStatusNodeKey } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { operationDigestsFor } from './digests.ts';
import { effectiveFailCount, rawFailCount } from './fail-counts.ts';
import { hasUnreachableNodeStatus } from './fencing.ts';
import { isReachedByHost } from './parameters.ts';
import { isProbeEntry, type HistoryReading } from './history-reading.ts';
import { hasRecoverableFailure, isLastFailure } from './recoverable-failures.ts';
import { isFencingWithheld } from './fence-limits.ts';

const ISOLATED_FAILURE_SECONDS = 3600;

/** Returns true if the failure has expired. Also requests that the fail count be cleared if necessary. */
export function hasFailureExpired(reading: HistoryReading, entry: HistoryEntry): boolean {
  if (entry.opStatus === OCF_OPERATION_STATUS['not-installed']) return false;
  let isExpired = isPastTimeout(reading, entry);
  let reason: string | undefined;
  if (isExpired) {
    const { cluster, resource, node } = reading;
    if (rawFailCount(resource, node).count !== 0) {
      if (effectiveFailCount(cluster, resource, node) === 0) reason = 'it expired';
      else isExpired = false;
    } else if (isLastFailure(entry) && resource.reconnectMs > 0) {
      reason = 'reconnect interval is set';
    }
  }
  if (!isExpired && isLastFailure(entry)) {
    const { cluster, resource, node } = reading;
    if (isReachedByHost(cluster, resource)) {
      // The connection's address is a parameter that is known only after its container has been assigned.
      cluster.findings.push({ kind: 'compare-parameters', resource, node, entry });
    } else if (hasFailedParametersChanged(cluster, resource, node, entry)) {
      reason = 'resource parameters have changed';
    }
  }
  if (reason !== undefined) clear(reading, reason);
  const isDefinite = isProbeEntry(entry) && [0, 7, 8, 190, 191].includes(entry.rc);
  return isExpired && !isDefinite;
}

/**
 * With `failure-retry` and no `failure-timeout`, resets an old fail count that is below the threshold, so that rare
 * failures do not add up to a ban. The failure itself stays in the history. A ban does not expire, because a healthy
 * service could then move back to a node that is still broken.
 */
export function expireIsolatedFailures(reading: HistoryReading, entry: HistoryEntry): void {
  const { cluster, resource, node } = reading;
  if (
    resource.failureRetryMs === 0 ||
    !isLastFailure(entry) ||
    resource.meta.has('failure-timeout')
  )
    return;
  const { count, last } = rawFailCount(resource, node);
  if (count <= 0 || count >= resource.threshold || last <= 0) return;
  if (!hasRecoverableFailure(cluster, resource, node)) return;
  if (cluster.now > last + ISOLATED_FAILURE_SECONDS) clear(reading, 'it expired');
  else noteStatusRecheck(cluster, last + ISOLATED_FAILURE_SECONDS + 1);
}

function clear({ cluster, resource, node }: HistoryReading, reason: string): void {
  cluster.clearing.add(resourceStatusNodeKey(resource, node));
  cluster.findings.push({
    kind: 'clear-fail-count',
    resource,
    node,
    wasManaged: resource.isManaged,
    wasReachable: !hasUnreachableNodeStatus(node),
    reason,
  });
}

function isPastTimeout({ cluster, resource, node }: HistoryReading, entry: HistoryEntry): boolean {
  const timeout = Math.round(resource.failureTimeoutMs / 1000);
  if (timeout <= 0 || entry.lastRcChange <= 0) return false;
  // Without fencing, a failed stop is the only evidence that the resource may still be active.
  if (entry.task === 'stop' && isFencingWithheld(resource, node)) return false;
  if (cluster.now < entry.lastRcChange + timeout) {
    noteStatusRecheck(cluster, entry.lastRcChange + timeout + 1);
    return false;
  }
  const isUnfenced = resource.remoteNode?.isFenced === false;
  const waits = resource.reconnectMs > 0 && cluster.options.isFencing && entry.intervalMs > 0;
  return !(waits && isUnfenced);
}

/** Returns true if the parameters have changed since the operation failed. */
export function hasFailedParametersChanged(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
  entry: HistoryEntry,
): boolean {
  if (entry.task !== 'start' && entry.task !== 'monitor') return false;
  const digests = operationDigestsFor(cluster, resource, node, entry);
  if (digests.restart !== undefined && digests.restart !== entry.opRestartDigest) return true;
  return entry.opDigest !== undefined && digests.all !== entry.opDigest;
}
