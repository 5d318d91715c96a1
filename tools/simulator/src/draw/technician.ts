/** Draws a technician's history: a few jobs from the manual, with random faults and other work in between. */
import type { Prng } from '@holdfast/base';
import { RECOMMENDED_FAILURE_POLICY } from '@holdfast/cib';
import { between, drawFrom, pick } from '@holdfast/world';
import { FRONT_SERVICE } from '../checks/joining.ts';
import {
  type ClusterDesign,
  isPlainPair,
  type Move,
  nodeNames,
  type Scenario,
} from '../scenario/scenario.ts';
import { INCIDENTS } from '../technician/incidents.ts';
import { ROUTINE_MOVES } from '../technician/technician.ts';
import { drawDelay } from './cluster.ts';

/** The kinds to choose from, which of two nodes is meant, and whether the cluster is then left alone for long. */
type Line = readonly [kinds: readonly string[], node: 'a' | 'b', pause?: 'long'];

const JOBS_PER_RUN = 3;
const RESUME_DELAY_MS = 120_000;
const TAKE_OUT = ['stop', 'upgrade-system', 'switch-off', 'take-away'];
const LOSE = ['break', 'break', 'break-with-bmc', 'fail-to-boot'];
const RESTART = ['reboot', 'reboot', 'panic', 'crash-daemon', 'blackout'];

/** Node b runs last and fails, and node a is repaired first. */
const WRONG_ORDER: readonly Line[] = [
  [LOSE, 'a'],
  [['confirm'], 'a'],
  [['configure'], 'b'],
  [[...RESTART, 'configure', 'configure'], 'b', 'long'],
  [LOSE, 'b'],
  [['repair'], 'a'],
  [['unblock'], 'a'],
  [['confirm'], 'b'],
  [['accept-loss'], 'a'],
  [['configure', 'configure', 'reboot'], 'a'],
];
const REPLACE: readonly Line[] = [
  [['replace'], 'b'],
  [['switch-old-on'], 'b'],
  [RESTART, 'b'],
  [[...RESTART, ...LOSE], 'a', 'long'],
];
const SERVICING: readonly Line[] = [
  [TAKE_OUT, 'a'],
  [RESTART, 'b', 'long'],
  [['evacuate', 'confirm'], 'b'],
];
const ISOLATION: readonly Line[] = [
  [['lose-switch'], 'a'],
  [['confirm'], 'a'],
  [LOSE, 'b'],
  [['repair'], 'a', 'long'],
];

const JOBS: readonly (readonly Line[])[] = [
  SERVICING,
  [...SERVICING, [TAKE_OUT, 'b'], [['repair'], 'a']],
  [[['ups-shutdown'], 'a']],
  WRONG_ORDER,
  [...WRONG_ORDER, ...REPLACE],
  [[[...LOSE, 'take-away'], 'b'], [['confirm'], 'b'], ...REPLACE],
  ISOLATION,
  [
    [['configure', 'configure', 'break'], 'a'],
    [['add-broken-resource'], 'a', 'long'],
    [RESTART, 'b', 'long'],
  ],
];

function drawQuorum(random: Prng, nodes: number): Pick<ClusterDesign, 'quorum' | 'arbitrator'> {
  const quorum = { wait_for_all: '1' };
  if (nodes % 2 === 0 && random.chance(2, 5))
    return { quorum, arbitrator: nodes === 2 && random.chance(1, 4) ? 'lms' : 'ffsplit' };
  if (nodes === 2) return { quorum };
  return { quorum: pick(random, [{}, quorum, { ...quorum, last_man_standing: '1' }]) };
}

function drawDesign(random: Prng, nodes: number): ClusterDesign {
  const kind = pick(random, [undefined, 'promotable', nodes === 2 ? 'volume' : undefined] as const);
  // The model of the volume agent does not force a promotion by itself.
  const policy = pick(random, [
    'safe',
    'safe',
    'safe',
    'safe',
    'never',
    kind === 'volume' ? 'safe' : 'always',
  ]);
  const web = { id: FRONT_SERVICE, kind: 'service', monitorS: 30 } as const;
  const cluster: ClusterDesign = {
    ...{ nodes, tokenMs: 1000, links: 1, slowestDeviceMs: 600 },
    ...drawQuorum(random, nodes),
    fencing: pick(random, ['shared-pdu', 'pdu-per-node', 'dual-pdu', 'bmc', 'bmc', 'bmc-then-pdu']),
    properties:
      nodes === 2 ? { 'resume-policy': policy, 'resume-delay': `${RESUME_DELAY_MS}ms` } : {},
    resourceDefaults: { 'resource-stickiness': '100', ...RECOMMENDED_FAILURE_POLICY },
    resources:
      kind === undefined
        ? [web]
        : [
            { id: 'data', kind, monitorS: 15 },
            { ...web, after: 'data', isColocated: true },
          ],
  };
  return isPlainPair(cluster)
    ? { ...cluster, delay: { ...drawDelay(random, cluster), style: 'base' } }
    : cluster;
}

function drawJob(random: Prng, cluster: ClusterDesign): readonly Move[] {
  const names = nodeNames(cluster);
  // Only with an arbitrator does an isolated node of a pair stop its services, so that it can be left on.
  const jobs =
    cluster.nodes === 2 && !isPlainPair(cluster) ? [...JOBS, ISOLATION, ISOLATION] : JOBS;
  const a = pick(random, names);
  const nodes = {
    a,
    b: pick(
      random,
      names.filter((name) => name !== a),
    ),
  };
  const disturbedInTen = pick(random, [0, 2, 4]);
  const drawPause = (): number => drawFrom(random, [0, 3000], [3000, 30_000]);
  const moves: Move[] = [];
  for (const [kinds, role, pause] of pick(random, jobs)) {
    const pauseMs = pause === 'long' ? between(random, 40_000, 2 * RESUME_DELAY_MS) : drawPause();
    moves.push({ kind: pick(random, kinds), node: nodes[role], pauseMs });
    while (random.chance(disturbedInTen, 10)) {
      const kind = pick(random, Object.keys(random.chance(1, 3) ? INCIDENTS : ROUTINE_MOVES));
      moves.push({ kind, node: pick(random, names), pauseMs: drawPause() });
    }
  }
  return [...moves, { kind: 'finish', node: a, pauseMs: 0 }];
}

export function drawTechnician(
  random: Prng,
  nodes: number = pick(random, [2, 2, 2, 2, 2, 2, 3, 3, 4, 5]),
): Omit<Scenario, 'seed' | 'level'> {
  const cluster = drawDesign(random, nodes);
  const moves = Array.from({ length: JOBS_PER_RUN }, () => drawJob(random, cluster)).flat();
  return { cluster, moves, steps: [], lengthMs: 0 };
}
