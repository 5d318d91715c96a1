/** Draws clusters whose data is replicated by a real agent, under the general faults and those of their storage. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import type { ClusterDesign, Scenario, Step } from '../scenario/scenario.ts';
import { stepKind } from '../steps/kinds.ts';
import { POSTGRES_ACTIONS, POSTGRES_FAULTS } from '../steps/postgres-steps.ts';
import type { Drawing } from '../steps/step-kind.ts';
import { VOLUME_FAULTS } from '../steps/volume-faults.ts';
import { drawCluster } from './cluster.ts';
import type { Limits } from './general.ts';
import { drawPostgresResources } from './postgres.ts';
import { drawStep, drawSteps, drawTempo } from './steps.ts';
import { withDiskFaults } from './volume.ts';

type Drawn = Omit<Scenario, 'seed' | 'level'>;

const STORAGE_KINDS = Object.keys({ ...POSTGRES_FAULTS, ...POSTGRES_ACTIONS, ...VOLUME_FAULTS });
const OUTAGES = [
  'unplug',
  'unplug',
  'blackout',
  'blackout',
  'swap-power',
  'standby',
  'stop-resource',
];

/** The kinds that make copies fall behind, diverge or change their roles. */
const DATA_KINDS: ReadonlySet<string> = new Set([
  ...STORAGE_KINDS,
  ...['unplug', 'panic', 'blackout', 'swap-power', 'split', 'crash-daemon', 'agent-fails'],
  ...['standby', 'ban', 'move', 'stop-daemon', 'maintenance', 'unblock', 'stop-resource'],
]);

export function drawPostgres(random: Prng, { nodes, turn }: Limits): Drawn {
  const cluster = drawHosts(random, nodes ?? pick(random, [2, 2, 2, 3]));
  return withSteps(random, { ...cluster, resources: drawPostgresResources(random, cluster) }, turn);
}

export function drawVolume(random: Prng, { turn }: Limits): Drawn {
  return withSteps(random, withDiskFaults(random, drawHosts(random, 2)), turn);
}

function drawHosts(random: Prng, nodes: number): ClusterDesign {
  const cluster = drawCluster(random, { level: 'memberships', nodes });
  const { delay, quorum, properties } = cluster;
  const policy = pick(random, ['never', 'never', 'safe', 'safe', 'safe', 'always']);
  return {
    ...cluster,
    // An agent's record needs a durable change, which a node that may start alone cannot make.
    quorum:
      nodes === 2 ? { ...quorum, wait_for_all: '1' } : { wait_for_all: pick(random, ['0', '1']) },
    // The node with the newest data runs the resources, so their priority cannot protect a particular node.
    ...(delay?.style === 'priority' && { delay: { ...delay, style: 'base' } }),
    hasPreviousRelease: false,
    properties: {
      ...properties,
      ...(nodes === 2 && { 'resume-policy': policy, 'resume-delay': '5s' }),
    },
  };
}

/** A copy needs time to catch up, so the steps are often further apart than in other clusters. */
function withSteps(random: Prng, cluster: ClusterDesign, turn: number): Drawn {
  const isFocused = random.chance(3, 4);
  const stretch = pick(random, [1, 2, 3]);
  const lengthMs = between(random, 60_000, 150_000);
  const drawing = { random, cluster, wiring: clusterWiring(cluster) };
  const tempo = { ...drawTempo(random, false), lengthMs: Math.ceil(lengthMs / stretch) };
  const steps = drawSteps(drawing, tempo, {
    stresses: undefined,
    turn,
    isAllowed: (kind) => !isFocused || DATA_KINDS.has(kind),
    isAdministration: random.chance(1, 4),
  }).map((step) => ({ ...step, atMs: stretch * step.atMs }));
  const all = [...(random.chance(2, 3) ? steps : []), ...drawIncidents(drawing, lengthMs)];
  const ordered = all.filter(({ atMs }) => atMs < lengthMs).sort((a, b) => a.atMs - b.atMs);
  return { cluster, lengthMs, steps: ordered };
}

/**
 * Stale data does harm only if the current copy then disappears. Each incident is therefore a step of the storage,
 * usually followed by a long outage, during which an administrator may override quorum.
 */
function drawIncidents(drawing: Drawing, lengthMs: number): readonly Step[] {
  const { random, cluster } = drawing;
  const suits = (kind: string): boolean => stepKind(kind).suits?.(cluster) !== false;
  const kinds = STORAGE_KINDS.filter(suits);
  const steps: Step[] = [];
  for (let atMs = between(random, 0, 25_000); atMs < lengthMs;) {
    const kind = pick(random, ['cut-replication', pick(random, kinds), pick(random, kinds)]);
    steps.push(drawStep(drawing, kind, atMs, '@owner'));
    atMs += drawFrom(random, [0, 3000], [3000, 25_000]);
    if (random.chance(1, 3)) continue;
    const forMs = between(random, 10_000, 45_000);
    const outage = { ...drawStep(drawing, pick(random, OUTAGES), atMs, '@owner'), forMs };
    steps.push(outage);
    if (outage.kind === 'blackout' && suits('unblock') && random.chance(1, 4))
      steps.push({ ...drawStep(drawing, 'unblock', atMs + 8000, '@owner'), node: '@dc' });
    atMs += forMs + drawFrom(random, [0, 10_000], [10_000, 30_000]);
  }
  return steps;
}
