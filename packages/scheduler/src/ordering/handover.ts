/**
 * Lets resources migrate together with a promoted role. The new instance is promoted before the migration, and the old
 * one is demoted after it, so the role overlaps although `promoted-max` is 1. See decision 36.
 */
import { handoverAttribute } from '@holdfast/base';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  primitivesOf,
  tiedResources,
  topAncestorOf,
} from '@holdfast/status';
import { lacksRequiredScore } from '../assign/unpromotable.ts';
import { findNotifyActions } from '../notify/pseudo.ts';
import { actionsOf } from '../work/action-index.ts';
import { addActionMeta, type ScheduledAction } from '../work/action.ts';
import { newestActionOf } from '../work/find.ts';
import {
  FIRST_BEFORE_THEN,
  leadsBack,
  relate,
  relationsAfter,
  relationsBefore,
  THEN_MAKES_FIRST,
  THEN_SHOWS_FIRST,
} from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';
import { taskOfInstances } from './effective.ts';

export type Handover = {
  readonly clone: ClusterResource;
  readonly source: ClusterResource;
  /** This instance is already promoted if an earlier transition was aborted. */
  readonly target: ClusterResource;
};

const AFTER_PROBES: ReadonlySet<string> = new Set(['stop', 'demote', 'migrate_to']);

/** The agent opts in on each node, so an older release or another agent is never promoted twice. */
export function allowsHandover(clone: ClusterResource, { attributes }: ClusterNode): boolean {
  const [instance] = clone.children;
  const isEligible = clone.isPromotable && clone.isNotified && clone.promotedMax === 1;
  return isEligible && instance !== undefined && attributes.has(handoverAttribute(instance.xmlId));
}

export function findHandovers(
  { cluster }: SchedulerWork,
  refused: readonly string[],
): readonly Handover[] {
  return cluster.resources
    .filter(({ id, isPromotable }) => isPromotable && !refused.includes(id))
    .flatMap((clone) => {
      const healthy = clone.children.filter((each) => canHandOver(cluster, clone, each));
      const target = healthy.find(({ nextRole }) => nextRole === 'Promoted');
      const source = healthy.find((each) => each !== target && each.role === 'Promoted');
      return source === undefined || target === undefined ? [] : { clone, source, target };
    });
}

function canHandOver(cluster: Cluster, clone: ClusterResource, instance: ClusterResource): boolean {
  const [node, second] = instance.active;
  if (node === undefined || second !== undefined || !allowsHandover(clone, node)) return false;
  // The source needs no good disk once the guest has left it.
  const hasGuestLeft = tiedResources(cluster)(clone)
    .flatMap(primitivesOf)
    .some(({ partialSource }) => partialSource === node);
  const isUsable = hasGuestLeft || !lacksRequiredScore(instance, node);
  const isHealthy = instance.isManaged && !instance.isFailed && isUsable;
  return isHealthy && node.isOnline && !node.isUnclean;
}

/** Call this after the relations have been created, and before their flags are propagated. */
export function orderHandover(work: SchedulerWork, { clone, source, target }: Handover): void {
  const isRelease = (action: ScheduledAction): boolean =>
    ['demote', 'stop'].includes(taskOfInstances(clone, action));
  for (const relation of actionsOf(clone).filter(isRelease).flatMap(relationsAfter))
    if (relation.then.resource === clone && !isRelease(relation.then)) relation.flags = 0;

  const [demotion, promotion] = [
    newestActionOf(clone, 'demote'),
    newestActionOf(target, 'promote'),
  ];
  if (demotion !== undefined) demotion.isMigratable = true;
  if (promotion !== undefined) addActionMeta(promotion, 'handover', 'true');
  // The source stays monitored, because a migration can take minutes. The graph drops a plain ordering here.
  const cancellations = actionsOf(source).filter(({ task }) => task === 'cancel');
  for (const stop of dependentStops(clone))
    for (const then of [findNotifyActions(work, clone, 'demote')?.pre, ...cancellations])
      relate(stop, then, FIRST_BEFORE_THEN | THEN_SHOWS_FIRST);
}

/**
 * A cleanup can erase the history in the middle of a handover. Nothing is stopped, demoted or monitored until the
 * probes have shown where the guest and the promoted instances are.
 */
export function orderHandoverProbes({ cluster }: SchedulerWork): void {
  for (const clone of cluster.resources.filter(({ isPromotable }) => isPromotable)) {
    const nodes = cluster.nodes.filter((node) => allowsHandover(clone, node));
    if (nodes.length < 2) continue;
    const actions = tiedResources(cluster)(clone).flatMap(primitivesOf).flatMap(actionsOf);
    const probes = actions.filter(({ task, intervalMs }) => task === 'monitor' && intervalMs === 0);
    const changes = actions.filter(
      ({ task, intervalMs }) => AFTER_PROBES.has(task) || intervalMs > 0,
    );
    for (const probe of probes)
      for (const change of changes)
        if (!leadsBack(probe, change)) relate(probe, change, FIRST_BEFORE_THEN);
  }
}

/** Returns false if a dependent is stopped instead of migrated, or if something needs the demotion to come first. */
export function isHandoverFeasible({ clone, source, target }: Handover): boolean {
  const stops = dependentStops(clone).filter(({ isOptional }) => !isOptional);
  const demotion = newestActionOf(source, 'demote');
  if (demotion?.isRunnable !== true || stops.length === 0) return false;
  const isRestarting = [source, target].some(
    (each) => newestActionOf(each, 'start')?.isOptional === false,
  );
  return !isRestarting && stops.every((stop) => stop.isMigratable && !leadsBack(stop, demotion));
}

function dependentStops(clone: ClusterResource): readonly ScheduledAction[] {
  const demotion = newestActionOf(clone, 'demote');
  return (demotion === undefined ? [] : relationsBefore(demotion))
    .filter(({ flags }) => (flags & THEN_MAKES_FIRST) !== 0)
    .map(({ first }) => first)
    .filter(({ resource }) => resource !== undefined && topAncestorOf(resource) !== clone);
}
