/** Draws a scenario that consists of exercises. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick, randomStream } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import { EXERCISES, INTERRUPTIBLE } from '../exercises/exercises.ts';
import type { ClusterDesign, Scenario } from '../scenario/scenario.ts';
import { drawStep } from './steps.ts';

const DRAWS = 8;
/** This exercise lasts up to half an hour, so it has seeds of its own. */
export const LONG_EXERCISE = 'service-checks';
/** The faults that interrupt an exercise. None of them refers to a resource. */
const FAULT_KINDS = [
  'split',
  'isolate',
  'memberships',
  'unplug',
  'blackout',
  'panic',
  'freeze',
  'crash-daemon',
  'restart-daemon',
  'disk-full',
  'device',
];

/** Exercises with cases that need a third node or an arbitrator, which a series of exercises rarely or never has. */
const DEMANDING = [
  'fence-executors',
  'fence-executors',
  'survivor-restarts',
  'survivor-restarts',
  'blackouts',
];

const isCommon = (name: string): boolean => name !== LONG_EXERCISE;

/** Draws one exercise on the cluster that it needs: three nodes, unless it is about pairs. */
export function drawDemandingExercise(random: Prng): Omit<Scenario, 'seed' | 'level'> {
  return drawExercises(random, 3, pick(random, DEMANDING));
}

/** Consecutive turns take the exercises from a series of shuffled lists, so that a short search misses none. */
function exercisesInTurn(turn: number): readonly string[] {
  const names = Object.keys(EXERCISES).filter(isCommon);
  return Array.from({ length: DRAWS }, (_, index) => {
    const position = turn * DRAWS + index;
    const random = randomStream(Math.floor(position / names.length), 'exercise-order');
    const shuffled = names
      .map((name) => ({ name, key: random.below(2 ** 30) }))
      .sort((a, b) => a.key - b.key);
    return shuffled[position % names.length]?.name ?? '';
  });
}

/** `choice` is one exercise, or a turn. `dependencies` has by far the most variants, so half of the turns add it. */
export function drawExercises(
  random: Prng,
  nodeCount: number | undefined,
  choice: string | number,
): Omit<Scenario, 'seed' | 'level'> {
  const only = typeof choice === 'string' ? choice : undefined;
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
    ...{ properties: {}, resources: [] },
    resourceDefaults: random.chance(1, 2) ? { 'resource-stickiness': '100' } : {},
  };
  if (only === 'blackouts' || only === 'survivor-restarts') {
    const arbitrator = pick(random, [undefined, undefined, 'ffsplit', 'ffsplit', 'lms'] as const);
    const pair = { ...cluster, nodes: 2, isUnattended: true, ...(arbitrator && { arbitrator }) };
    return { cluster: pair, exercises: [only], steps: [], lengthMs: 0 };
  }
  const exercises =
    typeof choice === 'string'
      ? [choice]
      : [...new Set([...exercisesInTurn(choice), ...(choice % 2 === 0 ? ['dependencies'] : [])])];
  const exercise = only ?? pick(random, INTERRUPTIBLE.filter(isCommon));
  if (!INTERRUPTIBLE.includes(exercise)) return { cluster, exercises, steps: [], lengthMs: 0 };
  const interruption = {
    exercise,
    afterMs: drawFrom(random, [2000, 15_000], [10_000, 40_000], [30_000, 150_000]),
  };
  const lengthMs = between(random, 20_000, 60_000);
  const drawing = { random, cluster, wiring: clusterWiring(cluster) };
  const steps = Array.from({ length: between(random, 1, 6) }, (_, index) =>
    drawStep(
      drawing,
      pick(random, FAULT_KINDS),
      between(random, 0, index === 0 ? 1000 : lengthMs - 1),
      '@dc',
    ),
  );
  return { cluster, exercises, interruption, steps, lengthMs };
}
