/** Orders probes before actions other than their own resource's start (B2.7). */
import { type ClusterResource, primitivesOf, topAncestorOf, variantRank } from '@holdfast/status';
import { matchingInstance } from '../assign/matching.ts';
import { type ScheduledAction, isScheduledAction } from '../work/action.ts';
import { actionsFor, actionsOf, scheduledOperationOf } from '../work/action-index.ts';
import {
  FIRST_BLOCKS_THEN,
  FIRST_MAKES_THEN,
  FIRST_BEFORE_THEN,
  relate,
  relationsAfter,
  REQUIRED_SAME_NODE,
  SAME_NODE,
  TARGET_NODE,
  THEN_MAKES_FIRST,
  UNLESS_MIGRATING,
} from '../work/relation.ts';
import { eachOrdering, type OrderingSide, type SchedulerWork } from '../work/work.ts';

export function orderProbes(work: SchedulerWork): void {
  const leading = leadingToUndone(work);
  for (const resource of work.cluster.resources) {
    for (const primitive of primitivesOf(resource)) orderOwn(work, primitive, leading);
  }
  eachOrdering(work, orderByStop);
}

function probesOf(resource: ClusterResource): readonly ScheduledAction[] {
  return actionsFor(scheduledOperationOf(resource, 'monitor'));
}

function orderOwn(
  work: SchedulerWork,
  primitive: ClusterResource,
  leading: ReadonlySet<ScheduledAction>,
): void {
  const probes = probesOf(primitive);
  if (probes.length === 0) return;
  const top = topAncestorOf(primitive);
  if (top.isPromotable) {
    orderPromotions(probes, top.isUnique ? primitive : top);
    orderRestartsForPromotion(work, primitive, leading);
  }
  /** Caches the results of `undoneBefore`, which are the same for all probes of the primitive. */
  const undone = new Map<ScheduledAction, readonly ScheduledAction[]>();
  for (const probe of probes) {
    for (let each = probe.after; each !== undefined; each = each.olderAfter) {
      const { then: next, made } = each;
      const isTopStart = next.task === 'start' && next.resource === top && variantRank(top) > 2;
      if (isTopStart && !probe.isRunnable && (made & FIRST_BLOCKS_THEN) === 0) {
        orderInstanceStarts(probe, next, top);
      }
      const known = undone.get(next) ?? undoneBefore(work, next, primitive, leading);
      undone.set(next, known);
      for (const each of known) relate(probe, each, FIRST_BEFORE_THEN);
    }
  }
}

/**
 * Makes promotions wait for the probes, one of which may find an instance that is already promoted. An instance that is
 * started in the same transition needs no such ordering, because its start waits for the probes.
 */
function orderPromotions(probes: readonly ScheduledAction[], resource: ClusterResource): void {
  const required = (task: string): readonly ScheduledAction[] =>
    primitivesOf(resource).flatMap((each) =>
      actionsOf(each).filter(
        (action) => action.task === task && !action.isOptional && action.isRunnable,
      ),
    );
  const promotions = required('promote');
  if (
    promotions.length === 0 ||
    required('start').some(({ node }) => promotions.some((each) => each.node === node))
  )
    return;
  for (const probe of probes)
    for (const promotion of promotions) relate(probe, promotion, FIRST_BEFORE_THEN);
}

/**
 * After a cleanup, the instance that is to be promoted may already be. The resources that would restart for its promotion
 * therefore wait for the probe on that node.
 */
function orderRestartsForPromotion(
  work: SchedulerWork,
  primitive: ClusterResource,
  leading: ReadonlySet<ScheduledAction>,
): void {
  const top = topAncestorOf(primitive);
  const promotions = primitivesOf(top)
    .flatMap(actionsOf)
    .filter(({ task, isOptional }) => task === 'promote' && !isOptional);
  const probes = probesOf(primitive).filter((probe) =>
    promotions.some(({ node }) => node === probe.node),
  );
  if (probes.length === 0) return;
  const stops = actionsOf(top)
    .filter(({ task }) => task === 'promote' || task === 'promoted')
    .flatMap((action) => undoneBefore(work, action, primitive, leading));
  for (const probe of probes)
    for (const stop of stops)
      if (stop.node === probe.node && stop.resource && topAncestorOf(stop.resource) !== top)
        relate(probe, stop, FIRST_BEFORE_THEN);
}

function orderInstanceStarts(
  probe: ScheduledAction,
  start: ScheduledAction,
  top: ClusterResource,
): void {
  for (let each = start.after; each !== undefined; each = each.olderAfter) {
    const { resource, task } = each.then;
    if (task !== 'start' || resource === undefined || resource.active.length > 0) continue;
    if (topAncestorOf(resource) === top)
      relate(probe, each.then, FIRST_BEFORE_THEN | FIRST_BLOCKS_THEN);
  }
}

/**
 * Returns the actions from which a traversal by `undoneBefore` can find a result. This set is usually small or empty,
 * so each probe can avoid traversing everything ordered after its resource's start.
 */
function leadingToUndone({ actions }: SchedulerWork): ReadonlySet<ScheduledAction> {
  const leading = new Set(actions.filter((action) => undoneBy(action).length > 0));
  // The loop also visits the actions that are added during iteration.
  for (const action of leading) {
    for (let each = action.before; each !== undefined; each = each.olderBefore) {
      const isPart =
        action.resource !== undefined && action.resource.parent === each.first.resource;
      if ((each.made & FIRST_MAKES_THEN) !== 0 || isPart) leading.add(each.first);
    }
  }
  return leading;
}

/**
 * Returns the stops and demotions of the resources that `from` causes to restart. These actions must wait until the
 * primitive has been probed (B2.7.1 b).
 */
function undoneBefore(
  work: SchedulerWork,
  from: ScheduledAction,
  primitive: ClusterResource,
  leading: ReadonlySet<ScheduledAction>,
): readonly ScheduledAction[] {
  if (!leading.has(from)) return [];
  const found: ScheduledAction[] = [];
  const seen = new Set<ScheduledAction>();
  const waiting = [from];
  for (let action = waiting.pop(); action !== undefined; action = waiting.pop()) {
    if (seen.has(action)) continue;
    seen.add(action);
    if (action.resource !== primitive) found.push(...undoneBy(action));
    const isFollowing = partsThatFollow(work, action.resource, primitive);
    for (const { then: next, made } of relationsAfter(action)) {
      if (!leading.has(next)) continue;
      if ((made & FIRST_MAKES_THEN) !== 0 || isFollowing(next.resource)) waiting.push(next);
    }
  }
  return found;
}

function undoneBy({ resource, task }: ScheduledAction): readonly ScheduledAction[] {
  if (resource?.variant !== 'primitive') return [];
  const undo = task === 'start' ? 'stop' : task === 'promote' ? 'demote' : undefined;
  if (undo === undefined) return [];
  return actionsOf(resource).filter((each) => each.task === undo && !each.isPseudo);
}

/**
 * Returns a predicate for the children of a collective resource that are affected by the primitive. In an interleaved
 * clone, only the matching instance is affected.
 */
function partsThatFollow(
  work: SchedulerWork,
  collective: ClusterResource | undefined,
  primitive: ClusterResource,
): (part: ClusterResource | undefined) => boolean {
  if (collective === undefined || collective.variant === 'primitive') return () => false;
  if (primitive.parent === collective) return () => false;
  const isPart = (part: ClusterResource | undefined): part is ClusterResource =>
    part?.parent === collective && (part.variant === 'primitive' || part.variant === 'group');
  if (collective.variant === 'group' || !collective.isInterleaved) return isPart;
  const partner = matchingInstance(work, collective, primitive, {});
  return (part) => part === partner && isPart(part);
}

/** An action that waits for a stop must also wait for the probe that determines whether the stop is needed (B2.7.2). */
function orderByStop(
  _work: SchedulerWork,
  first: OrderingSide,
  then: OrderingSide,
  flags: number,
): void {
  const { resource } = first;
  if (resource !== undefined && (flags & THEN_MAKES_FIRST) !== 0)
    orderByMembers(first, resource, then);
  if (resource === undefined || !isStop(first) || then.resource === resource) return;
  const isCarrier = then.resource !== undefined && then.resource === resource.launcher;
  if (isCarrier && isStop(then)) return;
  const isWhole = flags === REQUIRED_SAME_NODE || flags === TARGET_NODE;
  const kept = isWhole ? flags : FIRST_BEFORE_THEN | (flags & (UNLESS_MIGRATING | SAME_NODE));
  relateProbes(resource, then, kept);
}

/**
 * Makes the stop or demotion of a dependency wait for the probes of a group's members or a clone's instances on the same
 * node. Their parent has no probe of its own, so Pacemaker stops the dependency while they may still be running.
 */
function orderByMembers(first: OrderingSide, parent: ClusterResource, then: OrderingSide): void {
  if (parent.variant !== 'group' && parent.variant !== 'clone') return;
  if (!isStop(first) || then.resource === undefined) return;
  if (topAncestorOf(then.resource) === topAncestorOf(parent)) return;
  const task = then.key.endsWith('_demote_0') ? 'demote' : 'stop';
  const undoings = primitivesOf(then.resource).flatMap((each) =>
    actionsOf(each).filter((action) => action.task === task),
  );
  for (const probe of primitivesOf(parent).flatMap(probesOf))
    for (const undoing of undoings)
      if (undoing.node === probe.node) relate(probe, undoing, FIRST_BEFORE_THEN);
}

function isStop(side: OrderingSide): boolean {
  return isScheduledAction(side) ? side.task === 'stop' : side.key.endsWith('_stop_0');
}

function relateProbes(resource: ClusterResource, then: OrderingSide, flags: number): void {
  const probes = probesOf(resource);
  if (probes.length === 0) return;
  const others = isScheduledAction(then) ? [then] : actionsFor(then);
  for (const probe of probes) {
    for (const other of others) {
      const isOwnUnfencing = other.task === 'stonith' && other.node === probe.node;
      if (isOwnUnfencing && other.meta.get('stonith_action') === 'on') continue;
      if (other.task === 'do_shutdown' && other.node !== probe.node) continue;
      relate(probe, other, flags);
    }
  }
}
