/**
 * Keeps the job of a timer, for which the timer's stop waits, from prolonging an outage.
 *
 * A timer is not restarted merely because something that it follows restarts on its node. If it must stop during a
 * recovery, its job gets no time to finish. In a planned move, the resources that are tied to it keep running until the
 * job has ended. A job always gets its time before a filesystem that it needs is unmounted.
 */
import { isStorageAgent, isTimerAgent } from '@holdfast/base';
import {
  clientLinkState,
  type ClusterNode,
  type ClusterResource,
  everyResourcePart,
  linkedResources,
  nodeHealthStatusOf,
  primitivesOf,
  tiedResources,
  withNeededResources,
} from '@holdfast/status';
import { isMeantToRun } from '../constraints/client-links.ts';
import type { ScheduledAction } from '../work/action.ts';
import { actionsOf } from '../work/action-index.ts';
import { spareAction } from '../work/action-standing.ts';
import { newestActionOf } from '../work/find.ts';
import { FIRST_BEFORE_THEN, relate, relationsBefore } from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';

const INTERRUPTIONS = ['stop', 'demote'];

type RunningTimer = {
  readonly timer: ClusterResource;
  readonly node: ClusterNode;
  readonly stop: ScheduledAction;
  /** Is set if only an ordering could make the timer restart. */
  readonly restart: ScheduledAction | undefined;
};

/** Call this before the orderings are resolved. */
export function findRunningTimers({ cluster }: SchedulerWork): readonly RunningTimer[] {
  return everyResourcePart(cluster.resources)
    .filter(({ agent }) => isTimerAgent(agent))
    .flatMap((timer) =>
      timer.active.flatMap((node) => {
        const [stop, start] = ['stop', 'start'].map((task) => newestActionOf(timer, task, node));
        if (stop === undefined) return [];
        const restart = stop.isOptional && start?.isOptional === true ? start : undefined;
        return { timer, node, stop, restart };
      }),
    );
}

export function planTimerStops(work: SchedulerWork, timers: readonly RunningTimer[]): void {
  for (const { timer, node, stop, restart } of timers.filter((each) => willRun(each.stop))) {
    const { cluster } = work;
    const tied = tiedResources(cluster)(timer);
    const isUnmounting = withNeededResources(cluster, [timer])
      .filter(({ agent }) => isStorageAgent(agent))
      .some((each) => INTERRUPTIONS.some((task) => willRun(newestActionOf(each, task, node))));
    if (!isUnmounting && restart?.isRunnable === true) [stop, restart].forEach(skip);
    else if (!hasOutage(work, tied, node)) stopFirst(stop, tied.flatMap(primitivesOf));
    else if (!isUnmounting) work.briefStops.add(timer);
  }
}

function willRun(action: ScheduledAction | undefined): boolean {
  return action !== undefined && !action.isOptional && action.isRunnable && !action.isPseudo;
}

/** The action stays in the graph, because it orders the members before and after the timer. */
function skip(action: ScheduledAction): void {
  spareAction(action, 'next-role');
  action.isPseudo = true;
  action.isShown = true;
}

function hasOutage(
  { cluster }: SchedulerWork,
  tied: readonly ClusterResource[],
  node: ClusterNode,
): boolean {
  return (
    tied.some(isOutOfService) ||
    linkedResources(tied).some((each) => clientLinkState(each, node) === 'down') ||
    (cluster.options.healthStrategy !== 'none' && nodeHealthStatusOf(cluster, node).score < 0)
  );
}

function isOutOfService(top: ClusterResource): boolean {
  const parts = primitivesOf(top);
  if (parts.some(({ isFailed }) => isFailed)) return true;
  if (top.isPromotable) return isMeantToRun(top) && parts.every(({ role }) => role !== 'Promoted');
  return (
    top.variant !== 'clone' &&
    parts.some(({ active, assigned }) => active.length === 0 && assigned !== undefined)
  );
}

/** Keeps the resources running until the timer has stopped, except for those that have to stop before it. */
function stopFirst(stop: ScheduledAction, parts: readonly ClusterResource[]): void {
  // A live migration adds its own orderings later, which could close a loop.
  if (parts.some(({ isMigratable }) => isMigratable)) return;
  const earlier = new Set([stop]);
  for (const action of earlier)
    for (const { first, flags } of relationsBefore(action)) if (flags !== 0) earlier.add(first);
  const interruptions = parts
    .filter(({ agent }) => !isTimerAgent(agent))
    .flatMap((part) => actionsOf(part))
    .filter((each) => INTERRUPTIONS.includes(each.task) && willRun(each) && !earlier.has(each));
  for (const each of interruptions) relate(stop, each, FIRST_BEFORE_THEN);
}
