/** Records which constraints order one action after another. Used only if an explanation was requested. */
import { rareScheduledActionFields, type ScheduledAction } from './action.ts';
import { actionsOf } from './action-index.ts';

type Pair = { readonly first: ScheduledAction; readonly then: ScheduledAction };

export function noteOrderConstraint(
  first: ScheduledAction,
  then: ScheduledAction,
  constraint: string,
): void {
  const rare = rareScheduledActionFields(then);
  rare.orderedBy ??= new Map();
  const known = rare.orderedBy.get(first) ?? [];
  if (!known.includes(constraint)) rare.orderedBy.set(first, [...known, constraint]);
}

/**
 * Copies the constraints of an ordering between two collective resources to the derived ordering between their
 * children.
 */
export function inheritOrderConstraints(from: Pair, to: Pair): void {
  for (const constraint of from.then.rare?.orderedBy?.get(from.first) ?? []) {
    noteOrderConstraint(to.first, to.then, constraint);
  }
}

/**
 * Returns the IDs of the constraints that order `then` after `first`, falling back to those on the ancestors of its
 * resource.
 */
export function orderConstraintsBetween({ first, then }: Pair): readonly string[] {
  const own = then.rare?.orderedBy?.get(first);
  if (own !== undefined) return own;
  for (let each = then.resource?.parent; each !== undefined; each = each.parent) {
    for (const { rare } of actionsOf(each)) {
      const found = rare?.orderedBy?.get(first);
      if (found !== undefined) return found;
    }
  }
  return [];
}
