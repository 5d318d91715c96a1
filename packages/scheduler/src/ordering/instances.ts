/** Maps a relation between two clones or bundles to their instances (B4.9). */
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import { matchingInstance } from '../assign/matching.ts';
import { stopWithoutNode, unassign } from '../assign/assign-node.ts';
import type { ScheduledAction } from '../work/action.ts';
import { newestActionOf } from '../work/find.ts';
import { inheritOrderConstraints } from '../work/order-constraints.ts';
import { FIRST_BLOCKS_THEN, FIRST_MAKES_THEN, relate } from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';
import { scheduledBaseTask, scheduledActionFlagsOf, taskOfInstances } from './effective.ts';
import type { RelationChanges, ActionPair } from './relation-effects.ts';

/** Returns true if the ordering between the two actions is interleaved (B4.9.1). */
export function isInterleaved({ first, then }: ActionPair): boolean {
  if (!isCollective(first.resource) || !isCollective(then.resource)) return false;
  if (first.resource === then.resource) return false;
  const isDown = /_(stop|demote)_0$/.test(then.key);
  return (isDown ? first.resource : then.resource).isInterleaved;
}

function isCollective(resource: ClusterResource | undefined): resource is ClusterResource {
  return resource?.variant === 'clone' || resource?.variant === 'bundle';
}

/**
 * Applies the relation to `instance` and its matching instance. An instance that requires a match but has none is
 * stopped (B4.9.4).
 */
export function pairOfInstances(
  work: SchedulerWork,
  pair: ActionPair,
  flag: number,
  instance: ClusterResource,
  node: ClusterNode | undefined,
  changes: RelationChanges,
): ActionPair | undefined {
  const { first } = pair;
  const firsts = first.resource;
  if (firsts === undefined) return undefined;
  const isCurrent = /_(stopped|demoted)_0$/.test(first.key);
  const partner = matchingInstance(work, firsts, instance, { isCurrent });
  if (partner === undefined) {
    const isNeeded = !isCurrent && (flag === FIRST_BLOCKS_THEN || flag === FIRST_MAKES_THEN);
    if (isNeeded && giveUp(instance, first)) changes.then = true;
    return undefined;
  }
  const one = firstActionOf(pair, partner, scheduledBaseTask(taskOfInstances(firsts, first)));
  const other = thenActionOf(pair, instance, node);
  if (one === undefined || other === undefined) return undefined;
  if (relate(one, other, flag)) {
    inheritOrderConstraints(pair, { first: one, then: other });
    changes.first = true;
    changes.then = true;
  }
  const firstEffect = scheduledActionFlagsOf(work, one, node);
  return { first: one, then: other, firstEffect, thenEffect: other };
}

/** Unassigns and stops an instance. Returns true if it had been assigned to a node. */
function giveUp(instance: ClusterResource, because: ScheduledAction): boolean {
  const had = hasNode(instance);
  for (const part of [instance, ...instance.children]) {
    if (part.children.length > 0) continue;
    unassign(part);
    part.isAssigned = true;
    stopWithoutNode(part, because);
  }
  return had;
}

function hasNode(resource: ClusterResource): boolean {
  return resource.assigned !== undefined || resource.children.some(hasNode);
}

function innerOf(
  collective: ClusterResource,
  instance: ClusterResource,
): ClusterResource | undefined {
  if (collective.variant !== 'bundle') return undefined;
  return collective.replicas.find(({ container }) => container === instance)?.inner;
}

/**
 * Returns the `first` action of the matching instance. For a container, uses the bundled resource unless the action
 * is a stop (B4.9.4).
 */
function firstActionOf(
  pair: ActionPair,
  partner: ClusterResource,
  task: string,
): ScheduledAction | undefined {
  const { resource, task: own } = pair.first;
  const inner = resource === undefined ? undefined : innerOf(resource, partner);
  const isStop = own === 'stop' || own === 'stopped';
  return newestActionOf(isStop ? partner : (inner ?? partner), task);
}

/**
 * Returns the `then` action of the instance. For a container, uses the bundled resource only for promotion and
 * demotion.
 */
function thenActionOf(
  pair: ActionPair,
  instance: ClusterResource,
  node: ClusterNode | undefined,
): ScheduledAction | undefined {
  const { resource, task } = pair.then;
  const inner = resource === undefined ? undefined : innerOf(resource, instance);
  const isInside = ['promote', 'promoted', 'demote', 'demoted'].includes(task);
  if (isInside && inner !== undefined) return newestActionOf(inner, task);
  return newestActionOf(instance, task, node);
}
