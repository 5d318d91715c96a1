/** Derives the effective flags of a collective resource's action from the actions of its children (B1.9.5, B4.7.4). */
import { ownValue } from '@holdfast/base';
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import { instancesOrContainers } from '../assign/matching.ts';
import type { ScheduledAction } from '../work/action.ts';
import { blockAction, requireAction } from '../work/action-standing.ts';
import { newestActionOf } from '../work/find.ts';
import type { SchedulerWork } from '../work/work.ts';

export type ScheduledActionFlags = {
  isRunnable: boolean;
  isOptional: boolean;
  isMigratable: boolean;
  isPseudo: boolean;
};

const BASE: Readonly<Record<string, string>> = {
  running: 'start',
  started: 'start',
  stopped: 'stop',
  promoted: 'promote',
  demoted: 'demote',
  notified: 'notify',
};

export function scheduledBaseTask(task: string): string {
  return ownValue(BASE, task) ?? task;
}

/** Returns true if the task marks a completion, such as `running` or `stopped`. */
export function isDoneTask(task: string): boolean {
  return ownValue(BASE, task) !== undefined;
}

export function scheduledActionFlagsOf(
  work: SchedulerWork,
  action: ScheduledAction,
  node: ClusterNode | undefined,
): ScheduledActionFlags {
  const { resource } = action;
  if (resource === undefined || resource.variant === 'primitive') return action;
  const overall = collectiveFlagsOf(work, resource, action, undefined);
  if (node === undefined || resource.variant !== 'clone') return overall;
  const here = collectiveFlagsOf(work, resource, action, node);
  return overall.isRunnable ? { ...here, isRunnable: true } : here;
}

export function collectiveFlagsOf(
  work: SchedulerWork,
  resource: ClusterResource,
  action: ScheduledAction,
  node: ClusterNode | undefined,
): ScheduledActionFlags {
  return resource.variant === 'group'
    ? groupEffect(resource, action, node)
    : instancesEffect(work, resource, action, node);
}

/** Returns the initial flags, before the actions of the children are considered. */
function unhindered({ isMigratable }: ScheduledAction): ScheduledActionFlags {
  return { isRunnable: true, isOptional: true, isMigratable, isPseudo: true };
}

function groupEffect(
  group: ClusterResource,
  action: ScheduledAction,
  node: ClusterNode | undefined,
): ScheduledActionFlags {
  const result = unhindered(action);
  for (const member of group.children) {
    const isPrimitive = member.variant === 'primitive';
    const task = isPrimitive ? scheduledBaseTask(action.task) : action.task;
    const found = newestActionOf(member, task, isPrimitive ? node : undefined);
    if (found !== undefined) {
      if (!found.isOptional) {
        result.isOptional = false;
        requireAction(action, found);
      }
      if (task !== action.task && !found.isRunnable) {
        result.isRunnable = false;
        blockAction(action, found);
      }
    } else if (task !== 'stop' && task !== 'demote') {
      result.isRunnable = false;
    }
  }
  return result;
}

function instancesEffect(
  work: SchedulerWork,
  collective: ClusterResource,
  action: ScheduledAction,
  node: ClusterNode | undefined,
): ScheduledActionFlags {
  const result = unhindered(action);
  const task = taskOfInstances(collective, action);
  const parts = instancesFor(collective, task);
  let isAnyRunnable = false;
  for (const instance of parts) {
    const isPrimitive = instance.variant === 'primitive';
    const found = newestActionOf(instance, task, isPrimitive ? node : undefined);
    if (found === undefined) continue;
    const effect = isPrimitive ? found : collectiveFlagsOf(work, instance, found, node);
    if (!effect.isOptional) {
      result.isOptional = false;
      requireAction(action, found);
    }
    if (effect.isRunnable) isAnyRunnable = true;
  }
  if (isAnyRunnable) return result;
  result.isRunnable = false;
  if (node === undefined) blockAction(action, 'parts');
  return result;
}

/** Returns the task that the instances perform for an action of the collective resource. */
export function taskOfInstances(
  collective: ClusterResource,
  { task, key }: ScheduledAction,
): string {
  const notified = /_notify_([a-z_]+)_\d+$/.exec(key)?.[1];
  const plain =
    notified !== undefined && (task === 'notify' || task === 'notified') ? notified : task;
  const [first] = instancesFor(collective, plain);
  return first?.variant === 'primitive' ? scheduledBaseTask(plain) : plain;
}

const OF_CONTAINERS: ReadonlySet<string> = new Set([
  'start',
  'running',
  'started',
  'stop',
  'stopped',
  'monitor',
]);

/**
 * Returns the instances that perform a task. A bundle uses its containers for start, stop and monitor, and its
 * bundled resources for other tasks.
 */
function instancesFor(collective: ClusterResource, task: string): readonly ClusterResource[] {
  if (collective.variant !== 'bundle') return collective.children;
  if (OF_CONTAINERS.has(task) || collective.innerClone === undefined)
    return instancesOrContainers(collective);
  return collective.innerClone.children;
}
