/** Looks up existing actions (B1.2.1, B4.2.3). */
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import type { ScheduledAction } from './action.ts';
import { actionsOf, oldestActionOf } from './action-index.ts';
import type { SchedulerWork } from './work.ts';

/** Returns the resource's newest action for a task, restricted to `node` if one is given. */
export function newestActionOf(
  resource: ClusterResource,
  task: string,
  node?: ClusterNode,
): ScheduledAction | undefined {
  let newest: ScheduledAction | undefined;
  for (let each = oldestActionOf(resource); each !== undefined; each = each.nextOfResource) {
    if (each.task === task && (node === undefined || each.node === node)) newest = each;
  }
  return newest;
}

/** Keys are compared case-insensitively. */
function hasKey(action: ScheduledAction, key: string): boolean {
  if (action.key === key) return true;
  return action.key.length === key.length && action.key.toLowerCase() === key.toLowerCase();
}

/** Returns the resource's actions with this key, oldest first. */
export function actionsByKey(resource: ClusterResource, key: string): readonly ScheduledAction[] {
  return actionsOf(resource).filter((action) => hasKey(action, key));
}

/**
 * Returns the oldest action with this key on `node`. A matching action without a node is permanently assigned to
 * `node` (B1.2.1). If `resource` is undefined, searches the actions that have no resource.
 */
export function findActionByKey(
  work: SchedulerWork,
  resource: ClusterResource | undefined,
  key: string,
  node: ClusterNode | undefined,
): ScheduledAction | undefined {
  if (resource === undefined) {
    return work.ownerless.get(key.toLowerCase())?.find((action) => isFor(action, key, node));
  }
  for (let each = oldestActionOf(resource); each !== undefined; each = each.nextOfResource) {
    if (isFor(each, key, node)) return each;
  }
  return undefined;
}

function isFor(action: ScheduledAction, key: string, node: ClusterNode | undefined): boolean {
  if (!hasKey(action, key)) return false;
  if (node === undefined) return true;
  action.node ??= node;
  return action.node === node;
}

/** Returns the actions with this key on `node`. Matching actions without a node are assigned to it. */
export function actionsByKeyOn(
  resource: ClusterResource,
  key: string,
  node: ClusterNode,
): readonly ScheduledAction[] {
  return actionsByKey(resource, key).filter((action) => {
    action.node ??= node;
    return action.node === node;
  });
}
