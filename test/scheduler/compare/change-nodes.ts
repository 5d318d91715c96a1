/** Random changes to nodes: leaving, being lost, entering standby and becoming unhealthy. */
import { elements, type Tree } from '../tree.ts';
import {
  type Change,
  nodes,
  nodeStates,
  pick,
  type Scene,
  section,
  setPair,
  setTransient,
} from './scene.ts';

type Presence = readonly [inCcm: string, crmd: string, join: string, expected: string];

const PRESENCES: Readonly<Record<string, Presence>> = {
  online: ['true', 'online', 'member', 'member'],
  'offline, proven': ['false', 'offline', 'down', 'down'],
  lost: ['false', 'offline', 'member', 'member'],
  'without its daemon': ['true', 'offline', 'member', 'member'],
  joining: ['true', 'online', 'pending', 'member'],
  'not expected': ['true', 'online', 'member', 'down'],
};

const ATTRIBUTES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['standby', ['true', 'on', 'false']],
  ['maintenance', ['true', 'false']],
  ['terminate', ['true']],
  ['shutdown', ['1700000000', '0']],
  ['#health-disk', ['red', 'yellow', 'green', '-5', '20']],
  ['pingd', ['0', '100', '1000']],
  ['site', ['a', 'b']],
  ['resource-discovery-enabled', ['false']],
];

export const nodeChanges: readonly Change[] = [
  ...Object.entries(PRESENCES).map(([name, presence]) => ({
    name: `node ${name}`,
    make: (scene: Scene): boolean => {
      const state = clusterState(scene);
      if (state === undefined) return false;
      for (const [index, attribute] of ['in_ccm', 'crmd', 'join', 'expected'].entries()) {
        state.attributes.set(attribute, presence[index] ?? '');
      }
      return true;
    },
  })),
  ...ATTRIBUTES.map(([name, values]) => ({
    name: `node attribute ${name}`,
    make: (scene: Scene): boolean => {
      const value = pick(scene, values) ?? '';
      const state = pick(scene, nodeStates(scene));
      const node = pick(scene, nodes(scene));
      if (state === undefined || node === undefined) return false;
      if (scene.chance.chance(2, 3)) setTransient(scene, state, name, value);
      else setPair(scene, { of: node, kind: 'instance_attributes' }, name, value);
      return true;
    },
  })),
  {
    name: 'node capacity',
    make: (scene: Scene): boolean => {
      for (const node of nodes(scene)) {
        const value = String(1 + scene.chance.below(8));
        setPair(scene, { of: node, kind: 'utilization' }, 'cpu', value);
      }
      return true;
    },
  },
  {
    name: 'node never seen',
    make: (scene: Scene): boolean => {
      const state = clusterState(scene);
      if (state === undefined) return false;
      const status = section(scene, 'status');
      status.children = status.children.filter((child) => child !== state);
      return true;
    },
  },
  {
    name: 'quorum',
    make: ({ root }: Scene): boolean => {
      const hadIt = root.attributes.get('have-quorum') === 'true';
      root.attributes.set('have-quorum', hadIt ? 'false' : 'true');
      return true;
    },
  },
  {
    name: 'another DC',
    make: (scene: Scene): boolean => {
      const id = pick(scene, nodes(scene))?.attributes.get('id');
      if (id !== undefined) scene.root.attributes.set('dc-uuid', id);
      return id !== undefined;
    },
  },
];

/** Picks the state of a full cluster node. Remote nodes have no membership state of their own. */
function clusterState(scene: Scene): Tree | undefined {
  return pick(
    scene,
    nodeStates(scene).filter(
      (state) =>
        state.attributes.get('remote_node') !== 'true' &&
        elements(state).every(({ name }) => name !== 'remote'),
    ),
  );
}
