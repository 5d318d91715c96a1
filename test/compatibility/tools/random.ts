/** Random choices for the generators. */
import type { Prng } from '@holdfast/base';

export function happens(random: Prng, probability: number): boolean {
  return random.chance(probability * 1000, 1000);
}

export function pick<Item>(random: Prng, items: readonly Item[]): Item {
  const item = items[random.below(items.length)];
  if (item === undefined) throw new Error('there is nothing to choose from');
  return item;
}
