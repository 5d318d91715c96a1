/** Random changes that add constraints with resource sets. */
import type { Tree } from '../tree.ts';
import { maybe } from './change-constraints.ts';
import {
  type Change,
  element,
  freshId,
  idOf,
  pick,
  type Scene,
  section,
  topResources,
} from './scene.ts';

const BOOLEAN = ['true', 'false'];

export const setChanges: readonly Change[] = [
  {
    name: 'sets together',
    make: (scene: Scene): boolean => {
      const score = pick(scene, ['INFINITY', '-INFINITY', '500', '-20']) ?? '';
      return add(scene, element('rsc_colocation', { id: freshId(scene), score }), () =>
        maybe(scene, 'role', ['Started', 'Promoted']),
      );
    },
  },
  {
    name: 'sets in order',
    make: (scene: Scene): boolean =>
      add(
        scene,
        element('rsc_order', {
          id: freshId(scene),
          ...maybe(scene, 'kind', ['Mandatory', 'Optional', 'Serialize']),
          ...maybe(scene, 'symmetrical', BOOLEAN),
        }),
        () => ({
          ...maybe(scene, 'require-all', BOOLEAN),
          ...maybe(scene, 'action', ['start', 'stop', 'promote']),
        }),
      ),
  },
  {
    name: 'a place for a set',
    make: (scene: Scene): boolean => {
      const id = freshId(scene);
      const node = pick(scene, [...section(scene, 'nodes').children]);
      if (node === undefined || 'kind' in node) return false;
      const uname = node.attributes.get('uname') ?? '';
      const location = element('rsc_location', { id, node: uname, score: '200' });
      return add(scene, location, () => ({}), 1);
    },
  },
];

/** Adds between one and `most` disjoint resource sets to `constraint`. */
function add(
  scene: Scene,
  constraint: Tree,
  options: () => Readonly<Record<string, string>>,
  most = 3,
): boolean {
  const left = topResources(scene).map(idOf);
  const count = 1 + scene.chance.below(most);
  for (let index = 0; index < count && left.length > 0; index += 1) {
    const set = element('resource_set', {
      id: freshId(scene),
      ...maybe(scene, 'sequential', BOOLEAN),
      ...options(),
    });
    const size = 1 + scene.chance.below(3);
    for (let member = 0; member < size && left.length > 0; member += 1) {
      const [id = ''] = left.splice(scene.chance.below(left.length), 1);
      set.children.push(element('resource_ref', { id }));
    }
    constraint.children.push(set);
  }
  if (constraint.children.length === 0) return false;
  section(scene, 'constraints').children.push(constraint);
  return true;
}
