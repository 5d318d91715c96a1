/** Unfencing, which restores a node's access to its storage before any resource starts there (B5.7). */
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import { hasAvailableNodeStatus } from '@holdfast/status';
import type { ActionCause, ScheduledAction } from '../work/action.ts';
import { relate } from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';
import { scheduleFencing } from '../work/fence-action.ts';

type Wanted = { readonly requiredBy: ActionCause | undefined; readonly reason?: string };

/**
 * Schedules the `on` action for a node. It is required if a device has changed since the node was last unfenced
 * (B5.7.1).
 */
export function scheduleUnfencing(
  work: SchedulerWork,
  node: ClusterNode,
  { requiredBy, reason }: Wanted,
): ScheduledAction {
  return scheduleFencing(work, node, {
    op: 'on',
    requiredBy,
    ...(reason === undefined ? {} : { reason }),
  });
}

/**
 * Requires unfencing of the given node. If no node is given or the node is unavailable, requires unfencing of all
 * nodes that are eligible to run the fence device (B5.7.2).
 */
export function triggerUnfencing(
  work: SchedulerWork,
  resource: ClusterResource | undefined,
  node: ClusterNode | undefined,
  reason: string,
): void {
  if (!work.cluster.usesUnfencing) return;
  if (resource !== undefined && resource.agent?.class !== 'stonith') return;
  if (node !== undefined && node.isOnline && !node.isUnclean && !node.isLeaving) {
    scheduleUnfencing(work, node, { requiredBy: 'unfencing', reason });
    return;
  }
  if (resource === undefined) return;
  for (const entry of resource.allowed.values()) {
    const isEligible = entry.score >= 0 && hasAvailableNodeStatus(entry.node);
    if (isEligible) triggerUnfencing(work, resource, entry.node, reason);
  }
}

/** Orders an action after the unfencing of its node if the resource requires that (B5.7.3). */
export function relateUnfencing(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  action: ScheduledAction,
  flags: number,
): void {
  const isDevice = work.cluster.usesUnfencing && resource.agent?.class === 'stonith';
  if (!isDevice && resource.requires !== 'unfencing') return;
  const on = scheduleUnfencing(work, node, { requiredBy: undefined });
  relate(on, action, flags);
  const open = node.attributes.get('#node-unfenced');
  if (open !== undefined && open !== '0') return;
  triggerUnfencing(work, undefined, node, `required by ${resource.id} ${action.task}`);
}
