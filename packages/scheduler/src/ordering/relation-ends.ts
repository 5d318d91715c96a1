/** Determines which two actions a relation applies to, taking clones, groups and nodes into account (B4.7, 2). */
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import { scheduledOperationKeyOf } from '../work/action-index.ts';
import { spareAction } from '../work/action-standing.ts';
import { actionsByKey } from '../work/find.ts';
import { inheritOrderConstraints } from '../work/order-constraints.ts';
import { type ActionRelation, relate, SAME_NODE, THEN_CANCELS_FIRST } from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';
import { scheduledBaseTask, scheduledActionFlagsOf, isDoneTask } from './effective.ts';
import type { ActionPair, RelationChanges } from './relation-effects.ts';

/** Returns the pair of actions, or undefined if the relation does not apply or was replaced by another. */
export function pairOfRelation(
  work: SchedulerWork,
  relation: ActionRelation,
  changes: RelationChanges,
): ActionPair | undefined {
  const { first, then } = relation;
  const [firstNode, thenNode] = [actionNodeOf(first), actionNodeOf(then)];
  const areApart = firstNode !== undefined && thenNode !== undefined && firstNode !== thenNode;
  if ((relation.flags & SAME_NODE) !== 0 && areApart) {
    relation.flags = 0;
    return undefined;
  }
  if (
    (relation.flags & THEN_CANCELS_FIRST) !== 0 &&
    first.resource !== undefined &&
    !then.isOptional
  ) {
    spareAction(first, then);
    if (first.task === 'reload-agent') first.resource.isReloading = false;
  }
  const replaced = remapped(first, then);
  if (replaced !== undefined && replaced !== first) {
    if (relate(replaced, then, relation.flags)) {
      inheritOrderConstraints(relation, { first: replaced, then });
      relation.flags = 0;
      changes.then = true;
    }
    return undefined;
  }
  return {
    first,
    then,
    firstEffect: scheduledActionFlagsOf(work, first, thenNode),
    thenEffect: scheduledActionFlagsOf(work, then, firstNode),
  };
}

/** Returns the node of an action. For a group's start, this is the node shared by all members, if there is one. */
export function actionNodeOf(action: ScheduledAction): ClusterNode | undefined {
  const { node, resource, task } = action;
  if (node !== undefined || resource?.variant !== 'group' || task !== 'start') return node;
  const only = resource.children[0]?.assigned?.node;
  for (const { assigned } of resource.children) if (assigned?.node !== only) return undefined;
  return only;
}

/**
 * Replaces a collective resource's action with its completion action, so that `then` waits for the whole operation
 * (B4.7, 2 c).
 */
function remapped(first: ScheduledAction, then: ScheduledAction): ScheduledAction | undefined {
  const { resource, key, intervalMs } = first;
  const target = then.resource;
  if (resource === undefined || target === undefined || resource === target) return first;
  if (resource.variant === 'primitive' || isDescendant(target, resource)) return first;
  if (intervalMs > 0 || key.includes('notify')) return first;
  const base = scheduledBaseTask(first.task);
  const done = DONE[base];
  if (done === undefined || (!isDoneTask(first.task) && first.task !== base)) return first;
  const isTold = resource.isNotified && tells(resource);
  const wanted = isTold
    ? `${resource.id}_confirmed-post_notify_${done}_0`
    : scheduledOperationKeyOf(resource, done);
  return actionsByKey(resource, wanted)[0] ?? first;
}

const DONE: Readonly<Record<string, string>> = {
  start: 'running',
  stop: 'stopped',
  promote: 'promoted',
  demote: 'demoted',
};

function isDescendant(resource: ClusterResource, of: ClusterResource): boolean {
  for (let each = resource.parent; each !== undefined; each = each.parent) {
    if (each === of) return true;
  }
  return false;
}

/**
 * Returns true for clones, bundles and bundled resources. These are the only resources whose actions are not complete
 * until all notifications have been confirmed.
 */
function tells(resource: ClusterResource): boolean {
  if (resource.variant === 'clone' || resource.variant === 'bundle') return true;
  for (let each = resource.parent; each !== undefined; each = each.parent) {
    if (each.variant === 'bundle') return true;
  }
  return false;
}
