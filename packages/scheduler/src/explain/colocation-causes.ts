/** Describes a colocation as a cause: its primary resource and where that resource runs. */
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  everyResourcePart,
  type ResourceStatusRole,
  type ScoreColocation,
} from '@holdfast/status';
import { type DecisionCause, stating } from './cause.ts';
import { placesOfResource, promotedPlacesOf } from './place.ts';
import { deleteRemedy, moveRemedy } from './remedies.ts';
import type { PrimaryPlacement } from './statement.ts';

/** Returns the ID of the constraint. A colocation between members of one set carries the ID of the set instead. */
export function colocationIdOf({ cib }: Cluster, { id }: ScoreColocation): string {
  const constraint = cib.configuration.constraints.find(
    (each) =>
      each.kind === 'colocation' &&
      each.what.kind === 'sets' &&
      each.what.sets.some((set) => set.id === id),
  );
  return constraint?.id ?? id;
}

/** Returns the nodes assigned to the resource or its instances, restricted to `role` if one is given. */
function placesInRole(
  resource: ClusterResource,
  role: ResourceStatusRole | undefined,
): readonly string[] {
  const names = everyResourcePart([resource]).flatMap(({ assigned, nextRole }) =>
    assigned === undefined || (role !== undefined && nextRole !== role) ? [] : [assigned.node.name],
  );
  return [...new Set(names)].sort();
}

export function colocationCause(
  cluster: Cluster,
  node: ClusterNode,
  via: ScoreColocation,
): DecisionCause {
  const id = colocationIdOf(cluster, via);
  const { dependent, primary, primaryRole, isExplicit } = via;
  const places = placesInRole(primary, primaryRole);
  const isThere = places.includes(node.name);
  const placement = placementOf(via, places, node.name);
  const statement = { kind: 'colocation', primary: primary.id, placement } as const;
  if (!isExplicit) {
    const group = dependent.parent;
    const behind = places.length === 0 ? { behind: primary.id } : { isOfPlacement: true };
    const cause = { kind: 'resource', id: primary.id, remedy: undefined, ...behind } as const;
    if (group?.variant !== 'group' || group !== primary.parent) {
      return { ...cause, ...stating(statement) };
    }
    const owner = group.xmlId;
    const removals = [{ kind: 'option', owner, name: 'collocated', value: 'false' }] as const;
    return { ...cause, ...stating({ ...statement, group: owner }), removals };
  }
  const stated = stating({ ...statement, constraint: id });
  const removals = [{ kind: 'constraint', id }] as const;
  if (places.length === 0) {
    return {
      kind: 'constraint',
      id,
      ...stated,
      remedy: undefined,
      removals,
      behind: primary.id,
    };
  }
  const remedy = isThere ? deleteRemedy(cluster, id) : moveRemedy(primary, node.name);
  return {
    kind: 'constraint',
    id,
    ...stated,
    ...remedy,
    removals,
    isOfPlacement: !isThere,
  };
}

/**
 * Describes where the primary is placed. A colocation uses the primary's assigned node, even if the primary cannot
 * start there or cannot be stopped elsewhere.
 */
function placementOf(
  { primary, primaryRole }: ScoreColocation,
  places: readonly string[],
  node: string,
): PrimaryPlacement {
  const role = primaryRole === 'Promoted' || primaryRole === 'Unpromoted' ? primaryRole : undefined;
  const running = new Set<string>(
    (role === 'Promoted' ? promotedPlacesOf : placesOfResource)(primary),
  );
  if (places.length === 0) {
    if (role === undefined && running.size === 0) return { kind: 'stopped' };
    return { kind: 'unassigned', role, isLosingRole: role === 'Promoted' && running.size > 0 };
  }
  const isReached = role !== 'Unpromoted' && places.every((each) => running.has(each));
  return { kind: 'assigned', role, isReached, ...(!places.includes(node) && { nodes: places }) };
}
