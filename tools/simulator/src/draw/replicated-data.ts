/** Draws clusters whose data is replicated by a real agent, under the general faults and those of their storage. */
import type { Prng } from '@holdfast/base';
import { between, pick, randomStream } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import type { ClusterDesign, Scenario } from '../scenario/scenario.ts';
import { POSTGRES_ACTIONS, POSTGRES_FAULTS } from '../steps/postgres-steps.ts';
import { VOLUME_FAULTS } from '../steps/volume-faults.ts';
import { drawCluster } from './cluster.ts';
import { drawPostgresResources } from './postgres.ts';
import { drawSteps } from './steps.ts';
import { drawLiveMigration, withDiskFaults } from './volume.ts';

type Drawn = Omit<Scenario, 'seed' | 'level'>;

/** A real agent makes a seed several times as expensive. */
const DATA_ONE_IN = 8;

/** The kinds that make copies fall behind, diverge or change their roles. */
const DATA_KINDS: ReadonlySet<string> = new Set([
  ...Object.keys({ ...POSTGRES_FAULTS, ...POSTGRES_ACTIONS, ...VOLUME_FAULTS }),
  ...['unplug', 'panic', 'blackout', 'swap-power', 'split', 'crash-daemon', 'agent-fails'],
  ...['standby', 'ban', 'move', 'stop-daemon', 'maintenance', 'unblock', 'stop-resource'],
]);

/** Returns the scenario of a seed that has replicated data, and otherwise undefined. */
export function drawReplicatedData(seed: number): Drawn | undefined {
  const random = randomStream(seed, 'replicated-data');
  if (!random.chance(1, DATA_ONE_IN)) return undefined;
  if (random.chance(1, 12)) return drawLiveMigration(random);
  return random.chance(1, 2) ? drawPostgres(random, undefined) : drawVolume(random);
}

export function drawPostgres(random: Prng, nodes: number | undefined): Drawn {
  const cluster = drawHosts(random, nodes ?? pick(random, [2, 2, 2, 3]));
  return withSteps(random, { ...cluster, resources: drawPostgresResources(random, cluster) });
}

export function drawVolume(random: Prng): Drawn {
  return withSteps(random, withDiskFaults(random, drawHosts(random, 2)));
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
function withSteps(random: Prng, cluster: ClusterDesign): Drawn {
  const isFocused = random.chance(3, 4);
  const stretch = pick(random, [1, 2, 3]);
  const lengthMs = between(random, 60_000, 150_000);
  const drawing = { random, cluster, wiring: clusterWiring(cluster) };
  const steps = drawSteps(drawing, Math.ceil(lengthMs / stretch), {
    isAllowed: (kind) => !isFocused || DATA_KINDS.has(kind),
    isAdministration: random.chance(1, 4),
  }).map((step) => ({ ...step, atMs: stretch * step.atMs }));
  return { cluster, lengthMs, steps: steps.filter(({ atMs }) => atMs < lengthMs) };
}
