/** Finds the monitor failures that a service check has caused, and the programs that have not been restarted since. */
import type { CheckRecovery } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { onFailOf } from '../read/on-fail.ts';
import { recordedResourceName } from '../read/recoverable-failures.ts';
import { checkedPrograms } from './checks.ts';

export type CheckFailure = {
  readonly resource: ClusterResource;
  readonly node: ClusterNode;
  readonly entry: HistoryEntry;
  readonly recovery: CheckRecovery;
  /** The programs that still run on the node as they did when the check failed. */
  readonly unrecovered: readonly ClusterResource[];
};

/** A failure counts until the resource is started on that node again, is cleaned up, or reaches `failure-timeout`. */
export function checkFailures(cluster: Cluster): readonly CheckFailure[] {
  return cluster.failures.flatMap(({ resource, node, entry }) => {
    const { checkRecovery: recovery, task, intervalMs } = entry;
    if (recovery === undefined || onFailOf(cluster, resource, task, intervalMs) !== 'restart')
      return [];
    const isUnrecovered = (part: ClusterResource): boolean =>
      part.active.includes(node) && isRunningSince(part, node, entry);
    if (resource.active.includes(node) && !isUnrecovered(resource)) return [];
    const unrecovered = checkedPrograms(resource).filter(isUnrecovered);
    return { resource, node, entry, recovery, unrecovered };
  });
}

/** A node numbers all of its calls in one sequence. A pending operation has no number yet. */
function isRunningSince(part: ClusterResource, node: ClusterNode, failure: HistoryEntry): boolean {
  const name = recordedResourceName(part);
  const last = node.state?.history
    .find(({ resource }) => resource === name)
    ?.ops.find(({ id }) => id === `${name}_last_0`);
  if (last === undefined) return false;
  return last.callId < 0 ? last.task === 'stop' : last.callId < failure.callId;
}
