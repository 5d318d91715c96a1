/** Follows colocation chains for `crm_resource --recursive`. */
import type { ColocationConstraint, Configuration } from '@holdfast/cib';

/** Returns the resources that have a positive colocation with `id`, directly or through each other. */
export function colocatedDependents({ constraints }: Configuration, id: string): readonly string[] {
  const colocations = constraints.flatMap((each) =>
    each.kind === 'colocation' && each.score > 0 ? [each] : [],
  );
  const found = new Set([id]);
  // The loop also visits the resources that it adds.
  for (const primary of found)
    for (const colocation of colocations)
      for (const dependent of directDependents(colocation, primary)) found.add(dependent);
  return [...found].slice(1);
}

/** A member of a sequential set depends on the member before it, and a set depends on the set after it. */
function directDependents({ what }: ColocationConstraint, primary: string): readonly string[] {
  if (what.kind === 'pair') return what.primary === primary ? [what.dependent] : [];
  return what.sets.flatMap(({ resources, sequential }, index) => {
    const at = resources.indexOf(primary);
    if (at < 0) return [];
    const later = sequential ? resources.slice(at + 1) : [];
    return [...later, ...(what.sets[index - 1]?.resources ?? [])];
  });
}
