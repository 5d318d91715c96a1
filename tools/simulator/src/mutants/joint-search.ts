/**
 * Searches for many mutations at once. A seed runs with all mutations that have not been found, and a failure is
 * attributed by bisection. A mutation counts as found only if the seed fails with it alone, and passes without it.
 */
import type { Mutation } from './mutation.ts';

export type Finding = { readonly seed: number; readonly checker: string };

export type Search = {
  /** Returns the name of the check that fails, if any. */
  readonly run: (seed: number, mutations: readonly Mutation[]) => string | undefined;
  readonly areCompatible: (mutations: readonly Mutation[]) => boolean;
  readonly seedsFor: (mutation: Mutation) => readonly number[];
  /** The seeds that have found the mutations before, by name. */
  readonly recorded: ReadonlyMap<string, number>;
  readonly onResult: (mutation: Mutation, found: Finding | null) => void;
};

export function searchJointly(mutations: readonly Mutation[], search: Search): void {
  /** For each mutation that has not been found, the seeds that have not run with it alone. */
  const open = new Map(mutations.map((each) => [each, new Set(search.seedsFor(each))]));
  const isClean = new Map<number, boolean>();
  const attempt = (seed: number, group: readonly Mutation[]): void => {
    const [first] = group;
    if (first === undefined) return;
    if (group.length === 1) open.get(first)?.delete(seed);
    const checker = search.run(seed, group);
    if (checker === undefined) return;
    if (!isClean.has(seed)) isClean.set(seed, search.run(seed, []) === undefined);
    if (isClean.get(seed) === false) return;
    if (group.length > 1) {
      attempt(seed, group.slice(0, group.length >> 1));
      attempt(seed, group.slice(group.length >> 1));
    } else if (open.delete(first)) search.onResult(first, { seed, checker });
  };
  for (const mutation of mutations) {
    const seed = search.recorded.get(mutation.name);
    if (seed !== undefined) attempt(seed, [mutation]);
  }
  for (const seed of new Set(mutations.flatMap(search.seedsFor))) {
    const due = mutations.filter((each) => open.get(each)?.has(seed));
    for (const group of compatibleGroups(due, search)) attempt(seed, group);
  }
  // One mutation can hide another.
  for (const [mutation, seeds] of open) {
    for (const seed of seeds) if (open.has(mutation)) attempt(seed, [mutation]);
    if (open.has(mutation)) search.onResult(mutation, null);
  }
}

function compatibleGroups(mutations: readonly Mutation[], search: Search): readonly Mutation[][] {
  const groups: Mutation[][] = [];
  for (const mutation of mutations) {
    const group = groups.find((each) => search.areCompatible([...each, mutation]));
    if (group === undefined) groups.push([mutation]);
    else group.push(mutation);
  }
  return groups;
}
