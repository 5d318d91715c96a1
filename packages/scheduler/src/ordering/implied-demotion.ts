/**
 * Restarts the dependents of a promoted instance that is restarted only because of an ordering constraint.
 *
 * The demotion of such an instance becomes required after the clone's own actions have been created, and its promotion
 * stays optional. Pacemaker then leaves the dependents running, or starts them, while the instance is demoted and stopped, for
 * example a mounted filesystem on its replicated disk.
 */
import { type ClusterResource, topAncestorOf } from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import { requireAction } from '../work/action-standing.ts';
import { newestActionOf } from '../work/find.ts';
import { FIRST_MAKES_THEN } from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';
import { settleScheduledAction, settleScheduledActionsAfter } from './update.ts';

export function restartDependentsOfDemoted(work: SchedulerWork): void {
  for (const action of work.actions)
    if (isImpliedDemotion(action)) requireCloneActions(work, action);
}

function isImpliedDemotion({
  task,
  resource,
  isOptional,
  isRunnable,
  isPseudo,
}: ScheduledAction): boolean {
  if (
    task !== 'demote' ||
    isOptional ||
    isPseudo ||
    !isRunnable ||
    resource?.variant !== 'primitive'
  )
    return false;
  const promotion = newestActionOf(resource, 'promote');
  if (promotion?.isOptional !== true || !promotion.isRunnable) return false;
  const clone = topAncestorOf(resource);
  const promoted = clone.variant === 'clone' ? newestActionOf(clone, 'promoted') : undefined;
  return promoted !== undefined && hasDependent(clone, promoted);
}

/** Returns true if another resource that is active, or is about to start, needs the clone's promotion. */
function hasDependent(clone: ClusterResource, promoted: ScheduledAction): boolean {
  for (let each = promoted.after; each !== undefined; each = each.olderAfter) {
    const { resource, isOptional } = each.then;
    if (resource === undefined || topAncestorOf(resource) === clone) continue;
    if ((each.flags & FIRST_MAKES_THEN) !== 0 && (!isOptional || isActive(resource))) return true;
  }
  return false;
}

function isActive({ active, children }: ClusterResource): boolean {
  return active.length > 0 || children.some(isActive);
}

/** Requires the clone's demotion, which stops the dependents, and the promotion that they need in order to start again. */
function requireCloneActions(work: SchedulerWork, demotion: ScheduledAction): void {
  const { resource } = demotion;
  if (resource === undefined) return;
  const clone = topAncestorOf(resource);
  const ofClone = ['demote', 'demoted', 'promote', 'promoted'].map((task) =>
    newestActionOf(clone, task),
  );
  const actions = [...ofClone, newestActionOf(resource, 'promote')].filter(
    (action) => action !== undefined,
  );
  for (const action of actions) requireAction(action, demotion);
  for (const action of actions) {
    settleScheduledAction(work, action);
    settleScheduledActionsAfter(work, action);
  }
}
