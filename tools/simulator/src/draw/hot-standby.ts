/** Adds a hot standby to a scenario that has been drawn without one. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import {
  nodeNames,
  primitivesOf,
  type ResourceDesign,
  type Scenario,
  type Step,
  topIdOf,
} from '../scenario/scenario.ts';
import { CHECK_EFFECTS } from '../steps/check-faults.ts';
import { drawCluster } from './cluster.ts';
import { drawSteps } from './steps.ts';

type Run = Omit<Scenario, 'seed' | 'level'>;

/** A third of the steps that name a resource are redirected to the hot standby. */
export function withHotStandby<Given extends Run>(random: Prng, run: Given): Given {
  const { cluster } = run;
  const added: readonly ResourceDesign[] = [
    { id: 'proxy', kind: 'clone', monitorS: 10, hotStandby: 'service' },
    {
      ...{ id: 'vip', kind: pick(random, ['service', 'group'] as const), monitorS: 10 },
      ...{ hotStandby: 'address' as const, after: 'proxy', isColocated: true },
      ...(random.chance(1, 2) && { prefers: pick(random, nodeNames(cluster)) }),
      // The checks expect that the priorities protect this node.
      ...(cluster.delay?.style === 'priority' && { prefers: cluster.delay.node }),
    },
  ];
  const redirect = (step: Step): Step => {
    const idsOf = ['ban', 'move', 'unmanage', 'stop-resource'].includes(step.kind)
      ? topIdOf
      : primitivesOf;
    const isAboutResource = cluster.resources.flatMap(idsOf).includes(step.target ?? '');
    return isAboutResource && step.value !== 'promoted' && random.chance(1, 3)
      ? { ...step, target: pick(random, added.flatMap(idsOf)) }
      : step;
  };
  return {
    ...run,
    cluster: {
      ...cluster,
      resources: [...cluster.resources, ...added],
      clientNetwork: pick(random, ['ring', 'ring', 'separate'] as const),
    },
    // Without an operator, the steps depend on each other to avoid the states that need a person.
    steps: [
      ...(cluster.isUnattended === true ? run.steps : run.steps.map(redirect)),
      ...drawBrokenChecks(random, run),
    ].sort((a, b) => a.atMs - b.atMs),
  };
}

function drawBrokenChecks(random: Prng, { cluster, lengthMs }: Run): readonly Step[] {
  return Array.from({ length: between(random, 0, 4) }, () => ({
    ...{ kind: 'break-check', atMs: between(random, 0, lengthMs - 1), target: 'proxy' },
    node: pick(random, nodeNames(cluster)),
    value: pick(random, CHECK_EFFECTS),
    forMs: drawFrom(random, [100, 1500], [1500, 15_000], [15_000, 40_000]),
  }));
}

/** Draws arbitrary faults and operator actions for a cluster with a hot standby. */
export function drawHotStandby(random: Prng, nodes: number | undefined): Run {
  const cluster = drawCluster(random, { level: 'memberships', nodes });
  const lengthMs = between(random, 40_000, 120_000);
  const steps = drawSteps({ random, cluster, wiring: clusterWiring(cluster) }, lengthMs, {
    isAllowed: () => true,
    isAdministration: false,
  });
  return withHotStandby(random, {
    cluster,
    lengthMs,
    steps: steps.filter(({ atMs }) => atMs < lengthMs),
  });
}
