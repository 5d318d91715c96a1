/**
 * Stops the dependents of a clone's promotion before a failed instance on the same node.
 *
 * After a failed probe or `crm resource fail`, an instance may be promoted although the history does not show it. No
 * demotion is then scheduled, and the dependents are ordered only before the demotion. Pacemaker stops the instance at
 * the same time as, for example, the filesystem that is mounted on it.
 */
import { type ClusterResource, primitivesOf, topAncestorOf } from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import { newestActionOf } from '../work/find.ts';
import { FIRST_BEFORE_THEN, relate, relationsBefore } from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';

export function stopDependentsOfFailedInstances(work: SchedulerWork): void {
  for (const stop of work.actions) {
    const { resource, node } = stop;
    if (resource?.isFailed !== true || !isRealStop(stop)) continue;
    for (const dependent of dependentsOfPromotion(topAncestorOf(resource))) {
      const first = newestActionOf(dependent, 'stop', node);
      if (first !== undefined && isRealStop(first)) relate(first, stop, FIRST_BEFORE_THEN);
    }
  }
}

function isRealStop({
  task,
  resource,
  isOptional,
  isPseudo,
  isRunnable,
}: ScheduledAction): boolean {
  return (
    task === 'stop' && resource?.variant === 'primitive' && isRunnable && !isOptional && !isPseudo
  );
}

/** Returns the primitives that must stop before the clone is demoted, or none if a demotion already orders them. */
function dependentsOfPromotion(clone: ClusterResource): readonly ClusterResource[] {
  const demotion = clone.variant === 'clone' ? newestActionOf(clone, 'demote') : undefined;
  if (demotion?.isOptional !== true) return [];
  return relationsBefore(demotion).flatMap(({ first: { resource, task } }) =>
    resource !== undefined &&
    topAncestorOf(resource) !== clone &&
    ['stop', 'stopped'].includes(task)
      ? primitivesOf(resource)
      : [],
  );
}
