/**
 * Determines what the configuration keeps stopped or unpromoted on purpose. Standby, bans and rules on node attributes
 * only say where a service must not run. If they leave no node, the service is still wanted.
 */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  type LocationConstraint,
  manualMoveKind,
  type Rule,
  type TicketConstraint,
} from '@holdfast/cib';
import { type PlacementPreference, placementPreferences } from '../location-preferences.ts';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterResource } from '../model/resource.ts';
import { resourceStatusTargetRole, topAncestorOf } from '../read/meta-attributes.ts';
import { resourcesOfSet } from '../references.ts';
import { type Dependency, mandatoryDependencies } from './dependencies.ts';
import { type ServiceTask, servingParts, taskOfRole } from './parts.ts';

type IsHeld = (primitive: ClusterResource, task: ServiceTask) => boolean;

export function intendedStops(cluster: Cluster): IsHeld {
  if (cluster.options.stopsAll) return () => true;
  return heldWithDependents(cluster, [
    ...cluster.resources.flatMap(servingParts).flatMap(heldByOptions),
    ...cluster.cib.configuration.constraints.flatMap((each) =>
      each.kind === 'ticket' ? heldByTicket(cluster, each) : [],
    ),
    ...heldByRules(cluster),
  ]);
}

/** Extends the tasks that `keysOf` has listed to everything that depends on them. */
export function heldWithDependents(cluster: Cluster, keys: readonly string[]): IsHeld {
  const held = new Set(keys);
  const isHeld = (resource: ClusterResource, task: string): boolean =>
    servingParts(resource).some(({ xmlId }) => held.has(`${task} ${xmlId}`));
  const isUnmet = ({ needed: { resources, task }, isAnyEnough = false }: Dependency): boolean =>
    resources.length > 0 && resources[isAnyEnough ? 'every' : 'some']((each) => isHeld(each, task));
  const open = new Set(held.size === 0 ? [] : mandatoryDependencies(cluster));
  for (let before = Infinity; open.size < before;) {
    before = open.size;
    for (const dependency of open) {
      if (!isUnmet(dependency)) continue;
      open.delete(dependency);
      for (const key of keysOf(dependency.dependent.resources, dependency.dependent.task))
        held.add(key);
    }
  }
  return isHeld;
}

/** A resource that must not start cannot be promoted either. */
export function keysOf(resources: readonly ClusterResource[], task: string): readonly string[] {
  if (task !== 'start' && task !== 'promote') return [];
  return resources
    .flatMap(servingParts)
    .flatMap(({ xmlId }) => [`${task} ${xmlId}`, `promote ${xmlId}`]);
}

function heldByOptions(part: ClusterResource): readonly string[] {
  const { variant, instancesMax, isPromotable, promotedMax } = topAncestorOf(part);
  const role = resourceStatusTargetRole(part);
  if (role === 'Stopped' || (variant === 'clone' && instancesMax === 0))
    return keysOf([part], 'start');
  return role === 'Unpromoted' || (isPromotable && promotedMax === 0)
    ? keysOf([part], 'promote')
    : [];
}

function heldByTicket(
  cluster: Cluster,
  { ticket, what, lossPolicy }: TicketConstraint,
): readonly string[] {
  const state = cluster.tickets.get(ticket);
  if (state?.granted === true && !state.standby) return [];
  const sets = what.kind === 'resource' ? [{ resources: [what.id], role: what.role }] : what.sets;
  return sets.flatMap((set) =>
    keysOf(
      resourcesOfSet(cluster, set) ?? [],
      lossPolicy?.toLowerCase() === 'stop' ? 'start' : taskOfRole(set.role),
    ),
  );
}

type Preference = PlacementPreference & Pick<LocationConstraint, 'rules'>;

function heldByRules(cluster: Cluster): readonly string[] {
  const byResource = new Map<ClusterResource, readonly Preference[]>();
  for (const constraint of cluster.cib.configuration.constraints) {
    if (constraint.kind !== 'location') continue;
    for (const { resource, location } of placementPreferences(cluster, constraint))
      if (manualMoveKind(constraint.id, resource.id) === undefined)
        byResource.set(resource, [
          ...(byResource.get(resource) ?? []),
          { ...location, rules: constraint.rules },
        ]);
  }
  return [...byResource].flatMap(([resource, all]) => {
    const anyRole = all.filter(({ role }) => role === undefined);
    if (excludesAllNodes(cluster, anyRole)) return keysOf([resource], 'start');
    return excludesAllNodes(cluster, all) ? keysOf([resource], 'promote') : [];
  });
}

/** Returns true if a rule leaves no node, whatever the condition of the nodes is. */
function excludesAllNodes({ nodes, options }: Cluster, all: readonly Preference[]): boolean {
  const fixed = all.filter(({ rules }) => !rules.some(dependsOnCondition));
  if (fixed.every(({ rules }) => rules.length === 0)) return false;
  const isOptIn = !options.isSymmetric && fixed.length === all.length;
  return nodes.every((node) => {
    const scores = fixed.flatMap((each) => each.scores.get(node) ?? []);
    return scores.includes(MINUS_INFINITY) || (isOptIn && scores.length === 0);
  });
}

/** Dates and built-in attributes are fixed. Any other attribute may report a failure, as `pingd` does. */
function dependsOnCondition({ expressions, scoreAttribute }: Rule): boolean {
  return (
    scoreAttribute !== undefined ||
    expressions.some((each) => {
      if (each.kind === 'rule') return dependsOnCondition(each.rule);
      return each.kind === 'attribute' && !/^#(?!health)/.test(each.attribute);
    })
  );
}
