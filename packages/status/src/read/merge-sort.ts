/**
 * A stable merge sort with a fixed sequence of comparisons, which matters because some orderings here are not
 * transitive (A0.11).
 */

type Compare<Item, Context> = (a: Item, b: Item, context: Context) => number;

/**
 * Sorts both halves and merges them, preferring the first half on ties. `context` is passed to every comparison
 * because a closure created for each sort would be recompiled repeatedly.
 */
export function stableMergeSort<Item>(
  items: readonly Item[],
  compare: Compare<Item, undefined>,
): Item[];
export function stableMergeSort<Item, Context>(
  items: readonly Item[],
  compare: Compare<Item, Context>,
  context: Context,
): Item[];
export function stableMergeSort<Item, Context>(
  items: readonly Item[],
  compare: Compare<Item, Context | undefined>,
  context?: Context,
): Item[] {
  const sorted = [...items];
  if (sorted.length < 2) return sorted;
  sortRange({ compare, context }, sorted, [...items], 0, sorted.length);
  return sorted;
}

type Order<Item, Context> = {
  readonly compare: Compare<Item, Context>;
  readonly context: Context;
};

/**
 * Sorts `items` from `from` (inclusive) to `to` (exclusive). `spare` must initially hold the same elements in that
 * range.
 */
function sortRange<Item, Context>(
  order: Order<Item, Context>,
  items: Item[],
  spare: Item[],
  from: number,
  to: number,
): void {
  if (to - from < 2) return;
  const middle = from + Math.floor((to - from) / 2);
  sortRange(order, spare, items, from, middle);
  sortRange(order, spare, items, middle, to);
  const { compare, context } = order;
  let [i, j] = [from, middle];
  for (let at = from; at < to; at += 1) {
    const takesFirst =
      j >= to || (i < middle && compare(spare[i] as Item, spare[j] as Item, context) <= 0);
    items[at] = spare[takesFirst ? i++ : j++] as Item;
  }
}

/** Inserts an item before the first element that is not less than it, and thus before equal elements (A0.11). */
export function insertSorted<Item>(
  list: Item[],
  item: Item,
  compare: (a: Item, b: Item) => number,
): void {
  let index = 0;
  while (index < list.length && compare(item, list[index] as Item) > 0) index += 1;
  list.splice(index, 0, item);
}
