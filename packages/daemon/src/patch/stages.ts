/**
 * Divides a move into stages. Services that move at once are all down while they wait for each other's operations, and
 * all return if one of them fails.
 */
import type { Constraint } from '@holdfast/cib';
import type { PatchState } from '@holdfast/ipc';
import { type Cluster, resourcesOfSet, topAncestorOf } from '@holdfast/status';
import type { ClusterFacts } from './protocol.ts';

type Roles = PatchState['moved'];

/** Each stage waits for the checks and for a new forecast, so many services share one. */
const STAGES_MAX = 5;

/** Maps each top-level resource to the set of those with which colocations and orderings connect it. */
export function connectedResources(cluster: Cluster): ClusterFacts['connected'] {
  const connected = new Map<string, ReadonlySet<string>>();
  for (const constraint of cluster.cib.configuration.constraints) {
    const named = resourcesOfSet(cluster, { resources: connectedIds(constraint) }) ?? [];
    const ids = named.map((each) => topAncestorOf(each).xmlId);
    const all = new Set(ids.flatMap((id) => [...(connected.get(id) ?? [id])]));
    for (const id of all) connected.set(id, all);
  }
  return connected;
}

function connectedIds(constraint: Constraint): readonly string[] {
  if (constraint.kind !== 'colocation' && constraint.kind !== 'order') return [];
  const { what } = constraint;
  if (what.kind === 'sets') return what.sets.flatMap(({ resources }) => resources);
  return 'first' in what ? [what.first, what.then] : [what.dependent, what.primary];
}

/** Returns the roles of this node that follow those that have been moved. */
export function nextStage({ self, connected }: ClusterFacts, moved: Roles): Roles {
  const divide = (roles: Roles): readonly Roles[] => [
    ...Map.groupBy(roles, ({ resource }) => connected.get(resource) ?? resource).values(),
  ];
  const left = self.roles.filter(({ resource }) =>
    moved.every((each) => each.resource !== resource),
  );
  const count = Math.ceil(divide([...moved, ...left]).length / STAGES_MAX);
  return divide(left).slice(0, count).flat();
}
