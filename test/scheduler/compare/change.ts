/** Selects random changes to a recorded cluster, determined by a seed. */
import { prng } from '@holdfast/base';
import { loosen, tighten, type Tree } from '../tree.ts';
import type { Base } from './bases.ts';
import { constraintChanges } from './change-constraints.ts';
import { historyChanges } from './change-history.ts';
import { nodeChanges } from './change-nodes.ts';
import { optionChanges } from './change-options.ts';
import { resourceChanges } from './change-resources.ts';
import { setChanges } from './change-sets.ts';
import type { Change } from './scene.ts';

/** A change with its own seed, so that it behaves the same regardless of which other changes are omitted. */
export type Drawn = { readonly change: Change; readonly seed: number };

/** A category is chosen first, so that categories with many small changes are not selected more often. */
const ROOMS: readonly (readonly Change[])[] = [
  nodeChanges,
  optionChanges,
  resourceChanges,
  resourceChanges,
  constraintChanges,
  constraintChanges,
  setChanges,
  historyChanges,
  historyChanges,
];

export function draw(seed: number, countMax: number): readonly Drawn[] {
  const chance = prng(seed);
  const count = 1 + chance.below(countMax);
  return Array.from({ length: count }, () => {
    const room = ROOMS[chance.below(ROOMS.length)] ?? [];
    const change = room[chance.below(room.length)];
    return change === undefined ? [] : [{ change, seed: chance.below(1 << 30) }];
  }).flat();
}

/** Returns a copy of the recorded cluster with all the changes applied. */
export function changed({ root }: Base, drawn: readonly Drawn[]): Tree {
  const copy = loosen(tighten(root));
  for (const [index, { change, seed }] of drawn.entries()) {
    change.make({ root: copy, chance: prng(seed), next: index * 100 });
  }
  return copy;
}
