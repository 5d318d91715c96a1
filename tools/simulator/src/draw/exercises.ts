/** Draws a scenario that consists of exercises. */
import type { Prng } from '@holdfast/base';
import { pick } from '@holdfast/world';
import { EXERCISES } from '../exercises/exercises.ts';
import type { ClusterDesign, Scenario } from '../scenario/scenario.ts';

const DRAWS = 5;

/** `dependencies` has by far the most variants, so every scenario has it, unless `only` selects one exercise. */
export function drawExercises(
  random: Prng,
  nodeCount: number | undefined,
  only?: string,
): Omit<Scenario, 'seed' | 'level'> {
  const cluster: ClusterDesign = {
    nodes: nodeCount ?? pick(random, [2, 2, 3]),
    fencing: pick(random, [
      'shared-pdu',
      'shared-pdu',
      'pdu-per-node',
      'bmc',
      'dual-pdu',
      'bmc-then-pdu',
    ]),
    ...{ tokenMs: 1000, links: 1, slowestDeviceMs: 600, quorum: { wait_for_all: '1' } },
    ...{ properties: {}, resources: [], hasLauncher: random.chance(1, 2) },
    resourceDefaults: random.chance(1, 2) ? { 'resource-stickiness': '100' } : {},
  };
  const drawn = Array.from({ length: DRAWS }, () => pick(random, Object.keys(EXERCISES)));
  const exercises = only === undefined ? [...new Set([...drawn, 'dependencies'])] : [only];
  return { cluster, exercises, steps: [], lengthMs: 0 };
}
