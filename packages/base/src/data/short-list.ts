/** Saves memory for lists that exist by the tens of thousands and mostly hold one or two items. */

/** Arrays up to this length are allocated at their exact size. Longer ones get spare capacity. */
const FITTED_MAX = 4;

/**
 * Returns `list` with `item` appended, possibly in place, so only the owner of `list` may call this. `push` reserves
 * capacity for 17 items, so short lists are copied into exactly sized arrays instead.
 */
export function appendItem<Item>(list: readonly Item[], item: Item): readonly Item[] {
  if (list.length === 0) return [item];
  if (list.length < FITTED_MAX) return list.concat([item]);
  (list as Item[]).push(item);
  return list;
}
