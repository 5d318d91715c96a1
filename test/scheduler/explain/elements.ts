/**
 * The input elements that a line of an explanation can name, each with the smallest change that removes exactly that
 * element.
 */
import { below, elements, type Tree } from '../tree.ts';
import {
  element,
  freshId,
  idOf,
  nameOf,
  nodes,
  nodeStates,
  resources,
  type Scene,
  section,
  setPair,
  setTransient,
} from '../compare/scene.ts';
import { withoutInstance } from './decision.ts';

export type NamedElement = {
  /** Identifies the change. Identical changes have the same key. */
  readonly key: string;
  /** Modifies the scene in place. Returns false if the input does not contain the element. */
  readonly change: (scene: Scene) => boolean;
};

/** An empty `node` means any node. */
export type Place = { readonly resource: string; readonly node: string };

export function elementWithId(id: string): NamedElement {
  return {
    key: `element ${id}`,
    change: (scene) => remove(section(scene, 'constraints'), (tree) => idOf(tree) === id),
  };
}

/** Removes every element, at any depth, for which `isMeant` returns true. */
export function remove(root: Tree, isMeant: (tree: Tree) => boolean): boolean {
  const found = below(root).filter(({ tree }) => isMeant(tree));
  for (const { tree, parent } of found) {
    parent.children = parent.children.filter((child) => child !== tree);
  }
  return found.length > 0;
}

function isPair({ name, attributes }: Tree, isNamed: (name: string) => boolean): boolean {
  return name === 'nvpair' && isNamed(attributes.get('name') ?? '');
}

export const QUORUM: NamedElement = {
  key: 'quorum',
  change: ({ root }) => {
    root.attributes.set('have-quorum', 'true');
    return true;
  },
};

/** Returns the elements that describe a node, from both the configuration and the status. */
export function placesOfNode(scene: Scene, node: string): readonly Tree[] {
  if (node === '') return [...nodes(scene), ...nodeStates(scene)];
  const configured = nodes(scene).filter((each) => nameOf(each) === node);
  const ids = new Set([node, ...configured.map(idOf)]);
  return [
    ...configured,
    ...nodeStates(scene).filter((each) => ids.has(idOf(each)) || nameOf(each) === node),
  ];
}

function removeAttributes(scene: Scene, node: string, isNamed: (name: string) => boolean): boolean {
  const removed = placesOfNode(scene, node).map((place) =>
    remove(place, (tree) => isPair(tree, isNamed)),
  );
  return removed.includes(true);
}

export function nodeAttribute(node: string, attribute: string): NamedElement {
  return {
    key: `${attribute} of ${node}`,
    change: (scene) => removeAttributes(scene, node, (name) => name === attribute),
  };
}

/** Adds an attribute that the node must not have yet. */
export function newAttribute(node: string, name: string, value: string): NamedElement {
  return {
    key: `${name}=${value} of ${node}`,
    change: (scene) => {
      if (removeAttributes(scene, node, (each) => each === name)) return false;
      const states = placesOfNode(scene, node).filter((each) => each.name === 'node_state');
      for (const state of states) setTransient(scene, state, name, value);
      return true;
    },
  };
}

export function nodeScore(node: string): NamedElement {
  return {
    key: `score of ${node}`,
    change: (scene) =>
      nodes(scene).some((each) => nameOf(each) === node && each.attributes.delete('score')),
  };
}

export function health(node: string): NamedElement {
  return {
    key: `health of ${node}`,
    change: (scene) => removeAttributes(scene, node, (name) => name.startsWith('#health')),
  };
}

export function failures({ resource, node }: Place): NamedElement {
  const own = /^(fail-count|last-failure)-(.+?)(:\d+)?(#.*)?$/;
  return {
    key: `failures of ${resource} on ${node}`,
    change: (scene) =>
      removeAttributes(scene, node, (name) => own.exec(name)?.[2] === withoutInstance(resource)),
  };
}

export function promotionScore({ resource, node }: Place): NamedElement {
  const name = `master-${withoutInstance(resource)}`;
  return {
    key: `${name} of ${node}`,
    // Set the score to 0 instead of removing it. Without a score, the instance would rank below those that have 0.
    change: (scene) => {
      const pairs = placesOfNode(scene, node)
        .flatMap((place) => below(place))
        .map(({ tree }) => tree)
        .filter((tree) => isPair(tree, (each) => withoutInstance(each) === name));
      for (const { attributes } of pairs) attributes.set('value', '0');
      return pairs.length > 0;
    },
  };
}

export function resourceCalled(scene: Scene, resource: string): Tree | undefined {
  const id = withoutInstance(resource);
  return resources(scene).find((each) => idOf(each) === id);
}

/** Sets a value in every set that currently defines it, or adds it if none does. */
function say(
  scene: Scene,
  where: { readonly of: Tree; readonly kind: string },
  name: string,
  value: string,
): void {
  const spellings = [name, name.replace(/^stonith-/, 'fencing-')];
  const said = elements(where.of, where.kind)
    .flatMap((set) => elements(set, 'nvpair'))
    .filter(({ attributes }) => spellings.includes(attributes.get('name') ?? ''));
  for (const { attributes } of said) attributes.set('value', value);
  if (said.length === 0) setPair(scene, where, name, value);
}

export function meta(resource: string, name: string, value: string): NamedElement {
  return {
    key: `${name}=${value} of ${resource}`,
    change: (scene) => {
      const of =
        resource === 'rsc_defaults' ? section(scene, resource) : resourceCalled(scene, resource);
      if (of !== undefined) say(scene, { of, kind: 'meta_attributes' }, name, value);
      return of !== undefined;
    },
  };
}

/** Removes the operation from the history, as if it had never run. */
export function failedOperation(key: string, node: string): NamedElement {
  return {
    key: `${key} on ${node}`,
    change: (scene) => {
      const isMeant = ({ name, attributes }: Tree): boolean =>
        name === 'lrm_rsc_op' &&
        (attributes.get('operation_key') === key ||
          idOf({ name, attributes, children: [] }) === key);
      return placesOfNode(scene, node)
        .map((place) => remove(place, isMeant))
        .includes(true);
    },
  };
}

export function utilization(resource: string): NamedElement {
  return {
    key: `utilization of ${resource}`,
    change: (scene) => {
      const of = resourceCalled(scene, resource);
      if (of === undefined) return false;
      const isUtilization = ({ name }: Tree): boolean => name === 'utilization';
      const template = elements(section(scene, 'resources'), 'template').filter(
        (each) => idOf(each) === of.attributes.get('template'),
      );
      // Leave the template unchanged because other resources use it.
      const inherited = template.flatMap((each) => elements(each, 'utilization'));
      const isOwn = remove(of, isUtilization);
      for (const { attributes } of inherited.flatMap((set) => elements(set, 'nvpair'))) {
        setPair(scene, { of, kind: 'utilization' }, attributes.get('name') ?? '', '0');
      }
      return isOwn || inherited.length > 0;
    },
  };
}

/** Raises the bundle's replicas above the node count of any recorded cluster. */
export function replicas(bundle: string): NamedElement {
  return {
    key: `replicas of ${bundle}`,
    change: (scene) => {
      const own = resourceCalled(scene, bundle);
      const engine = own && elements(own).find(({ attributes }) => attributes.has('image'));
      engine?.attributes.set('replicas', '32');
      return engine !== undefined;
    },
  };
}

export function property(name: string, value: string): NamedElement {
  return {
    key: `property ${name}=${value}`,
    change: (scene) => {
      say(scene, { of: section(scene, 'crm_config'), kind: 'cluster_property_set' }, name, value);
      return true;
    },
  };
}

const ONLINE = { in_ccm: 'true', crmd: 'online', join: 'member', expected: 'member' };

/** Makes the node an online, full member with a running daemon. */
export function presence(node: string): NamedElement {
  return {
    key: `presence of ${node}`,
    change: (scene) => {
      const configured = nodes(scene).find((each) => nameOf(each) === node);
      const id = configured === undefined ? node : idOf(configured);
      let state = nodeStates(scene).find((each) => idOf(each) === id || nameOf(each) === node);
      if (state === undefined) {
        if (configured === undefined) return false;
        state = element('node_state', { id, uname: node });
        section(scene, 'status').children.push(state);
      }
      for (const [name, value] of Object.entries(ONLINE)) state.attributes.set(name, value);
      removeAttributes(scene, node, (name) => name === 'shutdown');
      return true;
    },
  };
}

/** Bans the resource from all other nodes, to test whether it can run on this one at all. */
export function onlyNode({ resource, node }: Place): NamedElement {
  return {
    key: `${resource} only on ${node}`,
    change: (scene) => {
      const other = { attribute: '#uname', operation: 'ne', value: node };
      const rule = element('rule', { id: freshId(scene), score: '-INFINITY' });
      rule.children.push(element('expression', { id: freshId(scene), ...other }));
      const ban = element('rsc_location', { id: freshId(scene), rsc: resource });
      ban.children.push(rule);
      section(scene, 'constraints').children.push(ban);
      return true;
    },
  };
}

/** Adds a new location constraint, replacing any with the same ID. */
export function location(id: string, { resource, node }: Place, score: string): NamedElement {
  return {
    key: `${id}: ${score} for ${resource} on ${node}`,
    change: (scene) => {
      const constraints = section(scene, 'constraints');
      remove(constraints, (tree) => idOf(tree) === id);
      constraints.children.push(element('rsc_location', { id, rsc: resource, node, score }));
      return resourceCalled(scene, resource) !== undefined;
    },
  };
}
