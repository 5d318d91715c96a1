/** Helpers for modifying a CIB: they locate its sections and add elements that its schema allows. */
import type { Prng } from '@holdfast/base';
import { below, elements, type Tree } from '../tree.ts';

export type Scene = {
  readonly root: Tree;
  readonly chance: Prng;
  /** Counter for the IDs of new elements. */
  next: number;
};

/** One possible cluster event or operator action. */
export type Change = {
  readonly name: string;
  /** Modifies the scene in place. Returns false if the change is not applicable. */
  readonly make: (scene: Scene) => boolean;
};

const RESOURCES: ReadonlySet<string> = new Set(['primitive', 'group', 'clone', 'master', 'bundle']);

export function pick<T>({ chance }: Scene, from: readonly T[]): T | undefined {
  return from[chance.below(Math.max(1, from.length))];
}

export function freshId(scene: Scene): string {
  scene.next += 1;
  return `new-${scene.next}`;
}

export function element(name: string, attributes: Readonly<Record<string, string>>): Tree {
  return { name, attributes: new Map(Object.entries(attributes)), children: [] };
}

/** Returns the named section of `configuration` or `cib`, creating it if it is missing. */
export function section({ root }: Scene, name: string): Tree {
  const found = below(root).find(({ tree }) => tree.name === name)?.tree;
  if (found !== undefined) return found;
  const made = element(name, {});
  const configuration = elements(root, 'configuration')[0] ?? root;
  configuration.children.push(made);
  return made;
}

export function resources(scene: Scene, ...kinds: readonly string[]): readonly Tree[] {
  return below(section(scene, 'resources'))
    .map(({ tree }) => tree)
    .filter(({ name }) => RESOURCES.has(name) && (kinds.length === 0 || kinds.includes(name)));
}

/** Returns the top-level resources, to which constraints refer. */
export function topResources(scene: Scene): readonly Tree[] {
  return elements(section(scene, 'resources')).filter(({ name }) => RESOURCES.has(name));
}

export function nodeStates(scene: Scene): readonly Tree[] {
  return elements(section(scene, 'status'), 'node_state');
}

export function nodes(scene: Scene): readonly Tree[] {
  return elements(section(scene, 'nodes'), 'node');
}

export function idOf(tree: Tree | undefined): string {
  return tree?.attributes.get('id') ?? '';
}

export function nameOf(node: Tree | undefined): string {
  return node?.attributes.get('uname') ?? idOf(node);
}

/** Sets a value in the first unconditional set of the given `kind`, such as `meta_attributes`. */
export function setPair(
  scene: Scene,
  { of, kind }: { readonly of: Tree; readonly kind: string },
  name: string,
  value: string,
): void {
  let set = elements(of, kind).find(
    (each) => !each.attributes.has('id-ref') && elements(each, 'rule').length === 0,
  );
  if (set === undefined) {
    set = element(kind, { id: freshId(scene) });
    of.children.unshift(set);
  }
  const pair = elements(set, 'nvpair').find(({ attributes }) => attributes.get('name') === name);
  if (pair === undefined) {
    set.children.push(element('nvpair', { id: freshId(scene), name, value }));
  } else {
    pair.attributes.set('value', value);
  }
}

/** Sets a transient node attribute as the node's own daemon would. */
export function setTransient(scene: Scene, state: Tree, name: string, value: string): void {
  let [attributes] = elements(state, 'transient_attributes');
  if (attributes === undefined) {
    attributes = element('transient_attributes', { id: idOf(state) });
    state.children.push(attributes);
  }
  setPair(scene, { of: attributes, kind: 'instance_attributes' }, name, value);
}
