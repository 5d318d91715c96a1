/** Random changes that an operator might make to resources: options, operations, parameters and removal. */
import { elements, type Tree } from '../tree.ts';
import {
  type Change,
  element,
  freshId,
  idOf,
  pick,
  resources,
  type Scene,
  section,
  setPair,
  topResources,
} from './scene.ts';

type Values = readonly (readonly [name: string, values: readonly string[]])[];

const BOOLEAN = ['true', 'false'];

/** Options that every kind of resource has or passes on to its children. */
export const META: Values = [
  ['target-role', ['Started', 'Stopped', 'Unpromoted', 'Promoted']],
  ['is-managed', BOOLEAN],
  ['maintenance', BOOLEAN],
  ['resource-stickiness', ['0', '1', '100', 'INFINITY', '-100']],
  ['migration-threshold', ['0', '1', '3', 'INFINITY']],
  ['failure-timeout', ['0', '60s', '1h']],
  ['multiple-active', ['stop_start', 'stop_only', 'block', 'stop_unexpected']],
  ['priority', ['0', '5', '100', '-5']],
  ['requires', ['nothing', 'quorum', 'fencing']],
  ['allow-migrate', BOOLEAN],
  ['critical', BOOLEAN],
  ['allow-unhealthy-nodes', BOOLEAN],
];

const CLONE_META: Values = [
  ['clone-max', ['0', '1', '2', '3', '5']],
  ['clone-min', ['1', '2']],
  ['interleave', BOOLEAN],
  ['ordered', BOOLEAN],
  ['notify', BOOLEAN],
  ['globally-unique', BOOLEAN],
  ['promotable', BOOLEAN],
  ['promoted-max', ['0', '1', '2']],
  ['promoted-node-max', ['1', '2']],
];

const OP_VALUES: Values = [
  ['on-fail', ['ignore', 'block', 'stop', 'restart', 'fence', 'standby', 'demote']],
  ['interval', ['5s', '17s', '1min']],
  ['timeout', ['20s', '33s']],
  ['enabled', BOOLEAN],
  ['role', ['Started', 'Stopped', 'Promoted', 'Unpromoted']],
];

export const resourceChanges: readonly Change[] = [
  ...META.map((entry) => meta(entry, [])),
  ...CLONE_META.map((entry) => meta(entry, ['clone', 'master'])),
  ...OP_VALUES.map(([name, values]) => ({
    name: `operation ${name}`,
    make: (scene: Scene) => {
      const op = pick(scene, resources(scene, 'primitive').flatMap(operations));
      op?.attributes.set(name, pick(scene, values) ?? '');
      return op !== undefined;
    },
  })),
  { name: 'several instances a node', make: placeSeveral },
  { name: 'an operation more', make: addOperation },
  { name: 'no operations', make: dropOperations },
  { name: 'a parameter', make: changeParameter },
  { name: 'a need', make: addNeed },
  { name: 'a resource removed', make: removeResource },
  { name: 'a resource elsewhere in the list', make: moveResource },
  { name: 'a resource cloned', make: cloneResource },
  { name: 'a resource put in a group', make: groupResource },
];

function meta(
  [name, values]: readonly [string, readonly string[]],
  kinds: readonly string[],
): Change {
  return {
    name: `${kinds.length === 0 ? 'resource' : 'clone'} ${name}`,
    make: (scene) => {
      const of = pick(scene, resources(scene, ...kinds));
      if (of === undefined) return false;
      setPair(scene, { of, kind: 'meta_attributes' }, name, pick(scene, values) ?? '');
      return true;
    },
  };
}

/**
 * Allows two instances per node. Also sets `globally-unique` explicitly, because only newer versions default to it in
 * this case.
 */
function placeSeveral(scene: Scene): boolean {
  const of = pick(scene, resources(scene, 'clone', 'master'));
  if (of === undefined) return false;
  setPair(scene, { of, kind: 'meta_attributes' }, 'clone-node-max', '2');
  setPair(scene, { of, kind: 'meta_attributes' }, 'globally-unique', 'true');
  return true;
}

function operations(primitive: Tree): readonly Tree[] {
  return elements(primitive, 'operations').flatMap((each) => elements(each, 'op'));
}

function addOperation(scene: Scene): boolean {
  const of = pick(scene, resources(scene, 'primitive'));
  if (of === undefined) return false;
  let [list] = elements(of, 'operations');
  if (list === undefined) {
    list = element('operations', {});
    of.children.push(list);
  }
  const role = pick(scene, ['', 'Stopped', 'Promoted', 'Unpromoted']) ?? '';
  const interval = `${41 + scene.chance.below(9)}s`;
  const op = element('op', { id: freshId(scene), name: 'monitor', interval });
  if (role !== '') op.attributes.set('role', role);
  list.children.push(op);
  return true;
}

function dropOperations(scene: Scene): boolean {
  const of = pick(scene, resources(scene, 'primitive'));
  if (of === undefined) return false;
  of.children = of.children.filter((child) => 'kind' in child || child.name !== 'operations');
  return true;
}

function changeParameter(scene: Scene): boolean {
  const of = pick(scene, resources(scene, 'primitive'));
  if (of === undefined) return false;
  const names = elements(of, 'instance_attributes')
    .flatMap((set) => elements(set, 'nvpair'))
    .map(({ attributes }) => attributes.get('name') ?? 'state');
  const name = pick(scene, [...names, 'state']) ?? 'state';
  setPair(scene, { of, kind: 'instance_attributes' }, name, 'changed');
  return true;
}

function addNeed(scene: Scene): boolean {
  for (const of of resources(scene, 'primitive')) {
    if (scene.chance.chance(1, 2)) continue;
    const value = String(1 + scene.chance.below(4));
    setPair(scene, { of, kind: 'utilization' }, 'cpu', value);
  }
  const of = section(scene, 'crm_config');
  const strategy = pick(scene, ['utilization', 'minimal', 'balanced']) ?? '';
  setPair(scene, { of, kind: 'cluster_property_set' }, 'placement-strategy', strategy);
  return true;
}

/** Removes a resource and, as the schema requires, the constraints that refer to it. Its history remains. */
function removeResource(scene: Scene): boolean {
  const victim = pick(scene, topResources(scene));
  if (victim === undefined) return false;
  const gone = new Set([victim, ...resources(scene).filter((each) => isWithin(each, victim))]);
  const ids = new Set([...gone].map(idOf));
  const list = section(scene, 'resources');
  list.children = list.children.filter((child) => child !== victim);
  const names = (tree: Tree): boolean =>
    [...tree.attributes.entries()].some(([name, value]) => name !== 'id' && ids.has(value)) ||
    elements(tree).some((child) => ids.has(idOf(child)) || names(child));
  const constraints = section(scene, 'constraints');
  constraints.children = constraints.children.filter((child) => 'kind' in child || !names(child));
  return true;
}

function isWithin(tree: Tree, outer: Tree): boolean {
  return elements(outer).some((child) => child === tree || isWithin(tree, child));
}

function moveResource(scene: Scene): boolean {
  const list = section(scene, 'resources');
  const moved = pick(scene, topResources(scene));
  if (moved === undefined) return false;
  list.children = list.children.filter((child) => child !== moved);
  list.children.splice(scene.chance.below(list.children.length + 1), 0, moved);
  return true;
}

function cloneResource(scene: Scene): boolean {
  const list = section(scene, 'resources');
  const inner = pick(
    scene,
    elements(list).filter(({ name }) => name === 'primitive' || name === 'group'),
  );
  if (inner === undefined || inner.attributes.get('class') === 'stonith') return false;
  const clone = element('clone', { id: `${idOf(inner)}-clone` });
  list.children = list.children.map((child) => (child === inner ? clone : child));
  clone.children.push(inner);
  for (const constraint of elements(section(scene, 'constraints'))) {
    for (const [name, value] of constraint.attributes) {
      if (name !== 'id' && value === idOf(inner)) constraint.attributes.set(name, idOf(clone));
    }
  }
  return true;
}

function groupResource(scene: Scene): boolean {
  const list = section(scene, 'resources');
  const group = pick(scene, resources(scene, 'group'));
  const member = pick(
    scene,
    elements(list, 'primitive').filter(({ attributes }) => attributes.get('class') !== 'stonith'),
  );
  if (group === undefined || member === undefined) return false;
  list.children = list.children.filter((child) => child !== member);
  group.children.push(member);
  return true;
}
