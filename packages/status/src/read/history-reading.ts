/** The state carried from one operation to the next while a history is read (A2.6.5). */
import type { HistoryEntry, CibNodeState, ResourceHistory } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { FailedOperationOnFail } from '../model/on-fail.ts';
import type { ResourceStatusRole, ClusterResource, TaskFailure } from '../model/resource.ts';
import { topAncestorOf } from './meta-attributes.ts';

export type HistoryReading = {
  readonly cluster: Cluster;
  readonly resource: ClusterResource;
  readonly node: ClusterNode;
  readonly state: CibNodeState;
  readonly history: ResourceHistory;
  onFail: FailedOperationOnFail;
  failure: HistoryEntry | undefined;
  /** Failures that have not been followed by a successful operation, oldest first. */
  unresolved: readonly TaskFailure[];
  hasSuccess: boolean;
};

/** Discards earlier failures, including those on other nodes. */
export function forgetFailures(reading: HistoryReading): void {
  reading.onFail = 'ignore';
  reading.unresolved = [];
  reading.hasSuccess = true;
}

export function isProbeEntry({ task, intervalMs }: HistoryEntry): boolean {
  return task === 'monitor' && intervalMs === 0;
}

/** Returns the role of an instance that is running but not promoted. */
export function activeRole(resource: ClusterResource): ResourceStatusRole {
  return topAncestorOf(resource).isPromotable ? 'Unpromoted' : 'Started';
}

/** Returns the resource that a ban applies to. For an anonymous clone instance, this is the whole clone. */
export function resourceBannedByHistory(resource: ClusterResource): ClusterResource {
  return resource.isUnique ? resource : topAncestorOf(resource);
}
