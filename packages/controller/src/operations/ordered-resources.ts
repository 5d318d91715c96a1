/** Finds the resources whose starts may have to wait for one another. */
import { type Configuration, type Constraint, everyResource, type Resource } from '@holdfast/cib';

const known = new WeakMap<Configuration, ReadonlyMap<string, ReadonlySet<string>>>();

/**
 * Returns true if the two resources are connected by ordering constraints or by groups, directly or through other
 * resources. The direction and the kind of the constraints are ignored, so the answer may be true without need.
 */
export function mayBeOrdered(configuration: Configuration, one: string, other: string): boolean {
  const components = known.get(configuration) ?? componentsOf(configuration);
  known.set(configuration, components);
  return components.get(one)?.has(other) === true;
}

/** Maps each ID to the set of all IDs that are connected to it. */
function componentsOf({
  resources,
  constraints,
  tags,
}: Configuration): ReadonlyMap<string, ReadonlySet<string>> {
  const orders = constraints.map(orderedIds);
  const named = new Set(orders.flat());
  const usedTags = [...tags]
    .filter(([id]) => named.has(id))
    .map(([id, members]) => [id, ...members]);
  for (const id of usedTags.flat()) named.add(id);
  const components = new Map<string, Set<string>>();
  for (const ids of [...orders, ...usedTags, ...resources.map((each) => idsWithin(each, named))]) {
    const parts = ids
      .map((id) => components.get(id) ?? new Set([id]))
      .sort((a, b) => b.size - a.size);
    const [largest = new Set<string>()] = parts;
    for (const id of [
      ...ids,
      ...parts.filter((part) => part !== largest).flatMap((part) => [...part]),
    ])
      components.set(id, largest.add(id));
  }
  return components;
}

function orderedIds(constraint: Constraint): readonly string[] {
  if (constraint.kind !== 'order') return [];
  const { what } = constraint;
  return what.kind === 'pair' ? [what.first, what.then] : what.sets.flatMap((set) => set.resources);
}

/** Returns the IDs of the resource and its descendants, and those of their templates that a constraint names. */
function idsWithin(resource: Resource, named: ReadonlySet<string>): readonly string[] {
  return [...everyResource([resource])].flatMap((each) =>
    each.kind === 'primitive' && each.template !== undefined && named.has(each.template)
      ? [each.id, each.template]
      : [each.id],
  );
}
