/**
 * Applies the limits of resources that have caused repeated fencing. The controller passes them as node attributes, so
 * that the scheduler, the status and explanations all work from the CIB alone.
 */
import { MINUS_INFINITY, OCF_OPERATION_STATUS } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { FailedOperationOnFail } from '../model/on-fail.ts';
import type { ClusterResource } from '../model/resource.ts';
import { addNodeScore } from './allowed-nodes.ts';
import { primitivesOf, topAncestorOf } from './meta-attributes.ts';
import { type HistoryReading, isProbeEntry } from './history-reading.ts';

/** The ID of a primitive follows this prefix. The attribute's value is a `FenceLimitPlacement`. */
export const FENCE_LIMIT_PREFIX = '#fence-limit-';
/** Marks a node that is fenced for a failure regardless of the limits. */
export const FENCE_LIMITS_SUSPENDED = '#fence-limits-suspended';

/**
 * With `no-start`, an instance may stay on the node for as long as it is healthy. `banned` also means that the cluster
 * has not started the resource on the node since it fenced that node. `owned-elsewhere` adds that another member runs it.
 */
export type FenceLimitPlacement = 'allowed' | 'no-start' | 'banned' | 'owned-elsewhere';

const BANS: ReadonlySet<string | undefined> = new Set(['banned', 'owned-elsewhere']);

function placementOn({ xmlId }: ClusterResource, { state }: ClusterNode): string | undefined {
  return state?.transientAttributes[`${FENCE_LIMIT_PREFIX}${xmlId.replace(/:\d+$/, '')}`];
}

/** Returns true if the resource may no longer cause the fencing of the node. */
export function isFencingWithheld(resource: ClusterResource, node: ClusterNode): boolean {
  const placement = placementOn(resource, node);
  if (placement === undefined || node.attributes.has(FENCE_LIMITS_SUSPENDED)) return false;
  if (!topAncestorOf(resource).isPromotable) return true;
  // A blocked instance does not keep another from being promoted, so one that may have that role needs fencing.
  return BANS.has(placement) && !node.attributes.has(`fail-count-${resource.xmlId}#demote_0`);
}

/** Replaces `fence`. A resource whose stop has failed may still be active, so it must not start elsewhere. */
export function onFailWithinLimit(
  resource: ClusterResource,
  node: ClusterNode,
  task: string,
  onFail: FailedOperationOnFail,
): FailedOperationOnFail {
  if (onFail !== 'fence' || !isFencingWithheld(resource, node)) return onFail;
  return task === 'stop' ? 'block' : 'ban';
}

export function isBannedByFenceLimit(resource: ClusterResource, node: ClusterNode): boolean {
  const placement = placementOn(resource, node);
  if (placement !== 'no-start') return BANS.has(placement);
  return !node.running.some(({ xmlId, isFailed }) => xmlId === resource.xmlId && !isFailed);
}

/** Call this after the histories have been read. In a cloned group, the preceding members are not banned. */
export function applyFenceLimitBans(cluster: Cluster): void {
  const nodes = cluster.nodes.filter(hasFenceLimit);
  if (nodes.length === 0) return;
  for (const resource of cluster.resources.flatMap(primitivesOf)) {
    const banned = resource.parent?.variant === 'clone' ? resource.parent : resource;
    if (banned !== resource && banned.children[0] !== resource) continue;
    for (const node of nodes)
      if (isBannedByFenceLimit(resource, node))
        addNodeScore(banned, node, MINUS_INFINITY, { kind: 'fence-limit', resource });
  }
}

/** The exit codes that show whether a resource is running. */
const CONCLUSIVE_CODES: ReadonlySet<number> = new Set([0, 7, 8, 9, 190, 191]);

/**
 * Returns true for a failed probe on a node that cannot have the resource: the node has been fenced and banned, and the
 * only instance runs on another member. Recovery would stop that instance, and a failed stop would keep it stopped.
 */
export function isProbeFailureMoot(
  { resource, node }: HistoryReading,
  entry: HistoryEntry,
): boolean {
  if (!isProbeEntry(entry) || CONCLUSIVE_CODES.has(entry.rc)) return false;
  return (
    entry.opStatus !== OCF_OPERATION_STATUS.pending &&
    placementOn(resource, node) === 'owned-elsewhere' &&
    topAncestorOf(resource).variant !== 'clone'
  );
}

function hasFenceLimit({ attributes }: ClusterNode): boolean {
  for (const name of attributes.keys()) if (name.startsWith(FENCE_LIMIT_PREFIX)) return true;
  return false;
}
