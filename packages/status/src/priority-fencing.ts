/** The rule for `priority-fencing-delay`, which the scheduler, the controller and the forecasts share. */
import { sameNodeName } from '@holdfast/base';
import type { Cluster } from './model/cluster.ts';
import type { ClusterNode } from './model/node-and-resource.ts';

/**
 * Returns how long a partition waits before it fences `target`. A partition without a majority waits for the lost node
 * whose resources have the highest priority in the cluster, so that this node can fence the partition first.
 */
export function priorityFencingDelay(
  { nodes, options }: Cluster,
  target: string,
  isInPartition: (node: ClusterNode) => boolean,
): number {
  const members = nodes.filter(({ kind }) => kind === 'member');
  const lost = members.filter((node) => !isInPartition(node));
  const own = lost.find(({ name }) => sameNodeName(name, target))?.priority;
  if (own === undefined || 2 * lost.length < members.length) return 0;
  const isHighest =
    members.every(({ priority }) => priority <= own) &&
    members.some(({ priority }) => priority < own);
  return isHighest ? options.priorityFencingDelayMs : 0;
}

/** Returns true if `priority-fencing-delay` protects no node, because all have the same priority. */
export function hasEqualPriorities({ nodes }: Cluster): boolean {
  const members = nodes.filter(({ kind }) => kind === 'member');
  return new Set(members.map(({ priority }) => priority)).size === 1;
}
