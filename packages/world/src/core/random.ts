/** Named random streams, and helpers for drawing from them. */
import { assert, type Prng, prng } from '@holdfast/base';
import type { Range } from '../spec.ts';

/**
 * Creates the stream with the given name. Each host, link and device has its own stream, so that removing one fault
 * from a scenario changes as little else as possible.
 */
export function randomStream(seed: number, name: string): Prng {
  let hash = Math.imul(seed ^ 0x811c9dc5, 0x9e3779b1);
  for (let index = 0; index < name.length; index += 1)
    hash = Math.imul(hash ^ (hash >>> 15) ^ name.charCodeAt(index), 0x01000193);
  return prng(hash);
}

/** Returns a random integer from `least` to `most`, inclusive. */
export function between(random: Prng, least: number, most: number): number {
  return least + random.below(most - least + 1);
}

/** Returns a random element of a list, which must not be empty. */
export function pick<const Value>(random: Prng, values: readonly Value[]): Value {
  assert(values.length > 0, 'there is a value to pick');
  return values[random.below(values.length)] as Value;
}

/** Picks one of the ranges, and returns a random integer from it. */
export function drawFrom(random: Prng, ...ranges: readonly Range[]): number {
  const [least, most] = pick(random, ranges);
  return between(random, least, most);
}
