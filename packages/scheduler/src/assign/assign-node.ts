/** Assigns a resource to a node and unassigns it (A4.7.2, B1.13). */
import {
  type ClusterResource,
  copyStatusAllowedNode,
  decideNextRole,
  type AllowedNode,
  hasAvailableNodeStatus,
} from '@holdfast/status';
import type { ActionCause } from '../work/action.ts';
import { actionsOf } from '../work/action-index.ts';
import { blockAction, requireAction } from '../work/action-standing.ts';
import type { SchedulerWork } from '../work/work.ts';

type AssignOptions = {
  /** Whether the resource must be stopped if it is not assigned to a node. */
  readonly isFinal: boolean;
  /** Whether to assign the node regardless of its score. */
  readonly isForced?: boolean;
};

/** Assigns a resource to a node. Returns true if it now has a node. */
export function assignNode(
  work: SchedulerWork,
  resource: ClusterResource,
  entry: AllowedNode | undefined,
  manner: AssignOptions,
): boolean {
  if (resource.children.length > 0) {
    for (const child of resource.children) assignNode(work, child, entry, manner);
    resource.isAssigned = true;
    return entry !== undefined;
  }
  return placePrimitive(resource, entry, manner);
}

function placePrimitive(
  resource: ClusterResource,
  entry: AllowedNode | undefined,
  { isFinal, isForced = false }: AssignOptions,
): boolean {
  let chosen = entry;
  if (chosen !== undefined && !isForced && isRefused(chosen)) chosen = undefined;
  unassign(resource);
  resource.isAssigned = true;
  if (chosen === undefined) {
    if (isFinal) stopWithoutNode(resource);
    return false;
  }
  resource.assigned = copyStatusAllowedNode(chosen);
  const { node } = chosen;
  node.assignedCount += 1;
  useCapacity(resource, node.capacity, -1);
  return true;
}

function isRefused({ node, score }: AllowedNode): boolean {
  return score < 0 || (!hasAvailableNodeStatus(node) && node.kind !== 'guest');
}

/**
 * Adjusts a node's remaining capacity. Only the attributes that the resource uses are changed, and values are clamped
 * to 32 bits (A4.11.1).
 */
function useCapacity(
  { utilization }: ClusterResource,
  capacity: Map<string, number>,
  sign: number,
): void {
  for (const [name, amount] of utilization) {
    const left = capacity.get(name);
    if (left === undefined) continue;
    capacity.set(name, Math.max(-(2 ** 31), Math.min(2 ** 31 - 1, left + sign * amount)));
  }
}

/** Removes the resource's node assignment. */
export function unassign(resource: ClusterResource): void {
  for (const child of resource.children) unassign(child);
  const { assigned } = resource;
  resource.isAssigned = false;
  resource.assigned = undefined;
  if (assigned === undefined || resource.children.length > 0) return;
  assigned.node.assignedCount -= 1;
  useCapacity(resource, assigned.node.capacity, 1);
}

/** Stops a resource that has no assigned node, and blocks the actions that would keep it running (B1.13). */
export function stopWithoutNode(resource: ClusterResource, cause: ActionCause = 'no-node'): void {
  decideNextRole(resource, 'no-node');
  for (const action of actionsOf(resource)) {
    if (action.task === 'stop') requireAction(action, cause);
    else if (action.task === 'start') blockAction(action, cause);
    else if (action.intervalMs > 0 && action.meta.get('op_target_rc') !== '7') {
      blockAction(action, cause);
    }
  }
}
