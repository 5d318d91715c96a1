/** Models the effect on a CIB of the commands that an explanation suggests. */
import { below, elements, type Tree } from '../tree.ts';
import { element, idOf, nameOf, nodes, resources, type Scene, section } from '../compare/scene.ts';
import { withoutInstance } from './decision.ts';
import {
  elementWithId,
  failures,
  location,
  meta,
  type NamedElement,
  nodeAttribute,
  placesOfNode,
  presence,
  property,
  remove,
  resourceCalled,
} from './elements.ts';

type Reader = (words: readonly string[]) => NamedElement;

const COMMANDS: readonly (readonly [form: string, read: Reader])[] = [
  ['configure delete @', ([id = '']) => elementWithId(id)],
  ['configure property ([a-z-]+)=@', ([name = '', value = '']) => property(name, value)],
  [
    'configure location @ @ @: @',
    ([id = '', resource = '', score = '', node = '']) => location(id, { resource, node }, score),
  ],
  ['site ticket grant @', ([id = '']) => ticket(id, 'granted', 'true')],
  ['site ticket activate @', ([id = '']) => ticket(id, 'standby', 'false')],
  ['node online @', ([node = '']) => nodeAttribute(node, 'standby')],
  ['node ready @', ([node = '']) => nodeAttribute(node, 'maintenance')],
  ['cluster start \\(on @\\)', ([node = '']) => presence(node)],
  ['resource start @', ([id = '']) => wholeMeta(id, ['target-role'], 'Started')],
  ['resource manage @', ([id = '']) => wholeMeta(id, ['is-managed', 'maintenance'], 'true')],
  [
    'resource maintenance @ off',
    ([id = '']) => wholeMeta(id, ['maintenance', 'is-managed'], 'false'),
  ],
  ['resource meta @ set @ @', ([id = '', name = '', value = '']) => meta(id, name, value)],
  ['resource cleanup(?: @(?: @)?)?', ([id = '', node = '']) => cleanup(id, node)],
  ['resource clear @', ([id = '']) => clear(id)],
  ['resource (move|ban) @ @', ([verb, id = '', node = '']) => move(id, node, verb === 'ban')],
];

/** Returns the change that a command makes, or undefined if the checker does not know the command. */
export function readCommand(text: string): NamedElement | undefined {
  for (const [form, read] of COMMANDS) {
    const match = new RegExp(`^crm ${form.replaceAll('@', '(\\S+)')}$`).exec(text);
    if (match !== null) return { ...read(match.slice(1)), key: text };
  }
  return undefined;
}

function ticket(id: string, name: string, value: string): NamedElement {
  return {
    key: '',
    change: ({ root }) => {
      const child = (parent: Tree, tag: string, attributes: { id?: string } = {}): Tree => {
        const known = elements(parent, tag).find((each) => idOf(each) === (attributes.id ?? ''));
        const found = known ?? element(tag, attributes);
        if (known === undefined) parent.children.push(found);
        return found;
      };
      const state = child(child(child(root, 'status'), 'tickets'), 'ticket_state', { id });
      state.attributes.set(name, value);
      return true;
    },
  };
}

/** Returns true if the node is configured. The shell rejects any other node name. */
function isKnown(scene: Scene, node: string): boolean {
  return nodes(scene).some((each) => nameOf(each) === node);
}

/** Returns the resource that a command acts on. A cloned resource is started, managed and moved through its clone. */
function targetOf(scene: Scene, id: string): Tree | undefined {
  const own = resourceCalled(scene, id);
  return (
    resources(scene, 'clone', 'master').find((each) => own && each.children.includes(own)) ?? own
  );
}

/** Sets the first of `names` on the resource, after removing all of them from it and its children. */
function wholeMeta(id: string, names: readonly string[], value: string): NamedElement {
  return {
    key: '',
    change: (scene) => {
      const target = targetOf(scene, id);
      if (target === undefined) return false;
      const sets = below(target).filter(
        ({ tree, parent }) => tree.name === 'meta_attributes' && parent.name !== 'op',
      );
      for (const { tree } of sets) {
        remove(tree, ({ attributes }) => names.includes(attributes.get('name') ?? ''));
      }
      return meta(idOf(target), names[0] ?? '', value).change(scene);
    },
  };
}

/** Removes the fail counts, and the history on every node where an operation had an unexpected result. */
function cleanup(id: string, node: string): NamedElement {
  return {
    key: '',
    change: (scene) => {
      const names = cleanedResources(scene, id);
      if (names.length === 0 || (node !== '' && !isKnown(scene, node))) return false;
      for (const resource of names) failures({ resource, node }).change(scene);
      const hasFailed = (tree: Tree): boolean =>
        tree.name === 'lrm_resource' &&
        names.includes(withoutInstance(idOf(tree))) &&
        elements(tree, 'lrm_rsc_op').some(isUnexpected);
      for (const place of placesOfNode(scene, node)) remove(place, hasFailed);
      return true;
    },
  };
}

/** Returns the primitives that a cleanup affects. If `id` is empty, these are all resources that have a history. */
function cleanedResources(scene: Scene, id: string): readonly string[] {
  const [root, kind] =
    id === '' ? [scene.root, 'lrm_resource'] : [resourceCalled(scene, id), 'primitive'];
  const parts = root === undefined ? [] : [root, ...below(root).map(({ tree }) => tree)];
  return [
    ...new Set(
      parts.filter(({ name }) => name === kind).map((each) => withoutInstance(idOf(each))),
    ),
  ];
}

/**
 * Returns true if an operation had an unexpected result. The third field of the transition key is the expected exit
 * code.
 */
function isUnexpected({ attributes }: Tree): boolean {
  const status = Number(attributes.get('op-status'));
  const expected = attributes.get('transition-key')?.split(':')[2] ?? '0';
  return status > 1 || (status === 0 && attributes.get('rc-code') !== expected);
}

function clear(id: string): NamedElement {
  const isManual = (tree: Tree): boolean =>
    idOf(tree) === `cli-prefer-${id}` || idOf(tree).startsWith(`cli-ban-${id}-on-`);
  return { key: '', change: (scene) => remove(section(scene, 'constraints'), isManual) };
}

/** Models `move` and `ban`, each of which removes the constraint created by the other. */
function move(id: string, node: string, isBan: boolean): NamedElement {
  return {
    key: '',
    change: (scene) => {
      if (!isKnown(scene, node)) return false;
      const resource = idOf(targetOf(scene, id));
      const [prefer, ban] = [`cli-prefer-${resource}`, `cli-ban-${resource}-on-${node}`];
      elementWithId(isBan ? prefer : ban).change(scene);
      const score = isBan ? '-INFINITY' : 'INFINITY';
      return location(isBan ? ban : prefer, { resource, node }, score).change(scene);
    },
  };
}
