/** Determines which failures `failure-retry` may clear without an operator. */
import type { HistoryEntry } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import { isHarderOnFail } from '../model/on-fail.ts';
import type { ClusterResource } from '../model/resource.ts';
import { onFailOf } from './on-fail.ts';
import { isBannedByFenceLimit } from './fence-limits.ts';

const lastFailures = new WeakMap<ClusterNode, ReadonlyMap<string, HistoryEntry>>();

/** Returns the name under which the resource's operations are recorded. */
export function recordedResourceName({ isUnique, id, xmlId }: ClusterResource): string {
  return isUnique ? id : xmlId;
}

/**
 * Returns true if the resource has failed on the node, and the cluster recovers from that failure by itself. The record
 * of a failed stop is the only evidence that the service may still be active, and an `on-fail` of `block`, `stop`,
 * `standby` or `fence` must stay in effect.
 */
export function hasRecoverableFailure(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
): boolean {
  const entry = lastFailuresOn(node).get(recordedResourceName(resource));
  if (entry === undefined || entry.task === 'stop' || isBannedByFenceLimit(resource, node))
    return false;
  return !isHarderOnFail(onFailOf(cluster, resource, entry.task, entry.intervalMs), 'ban');
}

function lastFailuresOn(node: ClusterNode): ReadonlyMap<string, HistoryEntry> {
  const known = lastFailures.get(node);
  if (known !== undefined) return known;
  const found = new Map<string, HistoryEntry>();
  for (const { resource, ops } of node.state?.history ?? [])
    for (const entry of ops) if (isLastFailure(entry)) found.set(resource, entry);
  lastFailures.set(node, found);
  return found;
}

export function isLastFailure({ id }: HistoryEntry): boolean {
  return id.endsWith('_last_failure_0');
}
