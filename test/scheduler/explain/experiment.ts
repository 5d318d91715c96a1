/** Schedules one cluster with some of its elements changed, and caches the result for each combination. */
import { prng } from '@holdfast/base';
import type { Tree } from '../tree.ts';
import { decide, type Decision } from './decision.ts';
import type { NamedElement } from './elements.ts';

export class Experiment {
  readonly before: Decision;
  readonly #decided = new Map<string, Decision | undefined>();
  readonly #root: Tree;

  constructor(root: Tree) {
    this.#root = root;
    this.before = decide(root);
  }

  /** Returns the decision without these elements, or undefined if one of them is not in the input. */
  without(elements: readonly NamedElement[]): Decision | undefined {
    if (elements.length === 0) return this.before;
    const unique = new Map(elements.map((each) => [each.key, each]));
    const key = [...unique.keys()].sort().join('\n');
    if (!this.#decided.has(key)) this.#decided.set(key, this.#decide([...unique.values()]));
    return this.#decided.get(key);
  }

  /** Returns true if the element is in the input. */
  has({ change }: NamedElement): boolean {
    return change({ root: copyOf(this.#root), chance: prng(1), next: FIRST_ID });
  }

  #decide(elements: readonly NamedElement[]): Decision | undefined {
    const scene = { root: copyOf(this.#root), chance: prng(1), next: FIRST_ID };
    // One change may already have removed the element that another one names.
    const isFound = elements.every((each) => each.change(scene) || this.has(each));
    return isFound ? decide(scene.root) : undefined;
  }
}

/** Higher than the IDs used by the random changes that generated the cluster. */
const FIRST_ID = 10_000;

function copyOf({ name, attributes, children }: Tree): Tree {
  return {
    name,
    attributes: new Map(attributes),
    children: children.map((child) => ('kind' in child ? child : copyOf(child))),
  };
}
