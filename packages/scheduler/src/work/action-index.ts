/**
 * Indexes actions by resource and by operation, using linked lists in creation order. A traversal of a linked list
 * sees actions added along the way, whereas the arrays returned here are snapshots.
 */
import type { ClusterResource, ResourceOperation } from '@holdfast/status';
import { rareScheduledActionFields, type ScheduledAction } from './action.ts';
import type { SchedulerWork } from './work.ts';

/** Adds a new action to the indexes. */
export function rememberAction(work: SchedulerWork, action: ScheduledAction): void {
  work.actions.push(action);
  if (work.cluster.isExplained) rareScheduledActionFields(action);
  if (action.resource === undefined) {
    const key = action.key.toLowerCase();
    const same = work.ownerless.get(key);
    if (same === undefined) work.ownerless.set(key, [action]);
    else same.push(action);
    return;
  }
  indexAction(action, action.resource);
}

function indexAction(action: ScheduledAction, resource: ClusterResource): void {
  const { task, key } = action;
  const newest = resource.newestAction as ScheduledAction | undefined;
  if (newest === undefined) resource.oldestAction = action;
  else newest.nextOfResource = action;
  resource.newestAction = action;
  const operation = findScheduledOperation(resource, task);
  if (operation?.key !== key) return;
  const newestAlike = operation.newestAction as ScheduledAction | undefined;
  if (newestAlike === undefined) operation.oldestAction = action;
  else newestAlike.nextOfOperation = action;
  operation.newestAction = action;
}

/** Returns the first action. The others follow through `nextOfResource` or `nextOfOperation`. */
export function oldestActionOf({
  oldestAction,
}: Pick<ClusterResource | ResourceOperation, 'oldestAction'>): ScheduledAction | undefined {
  return oldestAction as ScheduledAction | undefined;
}

/** Returns all actions of a resource, oldest first. */
export function actionsOf(resource: ClusterResource): ScheduledAction[] {
  const found: ScheduledAction[] = [];
  for (let each = oldestActionOf(resource); each !== undefined; each = each.nextOfResource) {
    found.push(each);
  }
  return found;
}

/** Returns the actions of an operation, one per node, oldest first. */
export function actionsFor(operation: ResourceOperation): ScheduledAction[] {
  const found: ScheduledAction[] = [];
  for (let each = oldestActionOf(operation); each !== undefined; each = each.nextOfOperation) {
    found.push(each);
  }
  return found;
}

/** Returns the resource's operation for a task, or undefined if it has not been referenced yet. */
export function findScheduledOperation(
  resource: ClusterResource,
  task: string,
): ResourceOperation | undefined {
  let each = resource.newestOperation;
  while (each !== undefined && each.task !== task) each = each.older;
  return each;
}

/** Returns the operation for a resource and task. It is created once and cached because it is requested often. */
export function scheduledOperationOf(resource: ClusterResource, task: string): ResourceOperation {
  const known = findScheduledOperation(resource, task);
  if (known !== undefined) return known;
  const operation: ResourceOperation = {
    resource,
    task,
    key: joined(resource.id, task, 0),
    older: resource.newestOperation,
    oldestAction: undefined,
    newestAction: undefined,
  };
  resource.newestOperation = operation;
  return operation;
}

/** Returns an operation key such as `web_monitor_10000` (B1.1.1). */
export function scheduledOperationKeyOf(
  resource: ClusterResource,
  task: string,
  intervalMs = 0,
): string {
  return intervalMs === 0
    ? scheduledOperationOf(resource, task).key
    : joined(resource.id, task, intervalMs);
}

/** `join` produces a flat string, whereas a template literal would also keep its parts in memory. */
function joined(id: string, task: string, intervalMs: number): string {
  return [id, task, String(intervalMs)].join('_');
}
