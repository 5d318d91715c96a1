/** Adds optional features to a design. Each is drawn independently, so that every combination occurs. */
import type { Prng } from '@holdfast/base';
import { between, CLIENT_GATEWAYS, CLIENT_STACKS, pick } from '@holdfast/world';
import { FENCE_FORM_GROUPS } from '../cluster/fence-forms.ts';
import {
  type ClusterDesign,
  CONSTRAINT_FORMS,
  FENCE_AGENT_KINDS,
  hasArbitrator,
  isPlainPair,
  LINKED_ADDRESS,
  nodeNames,
  type ResourceDesign,
  TICKET_LOSS_POLICIES,
  votesOf,
} from '../scenario/scenario.ts';
import { withImpliedLevels } from './by-hand.ts';

type Feature = {
  /** The feature is added to one in this many designs. */
  readonly oneIn: number;
  /** Returns the changes to the design, or false if the feature does not suit it. */
  readonly draw: (random: Prng, cluster: ClusterDesign) => Partial<ClusterDesign> | false;
  /** Whether the check of the explanations understands the feature. */
  readonly isExplainable?: boolean;
};

/** The checks expect that a priority delay protects its node. */
function preference(random: Prng, cluster: ClusterDesign): Pick<ResourceDesign, 'prefers'> {
  if (cluster.delay?.style === 'priority') return { prefers: cluster.delay.node };
  return random.chance(1, 2) ? { prefers: pick(random, nodeNames(cluster)) } : {};
}

function hasHotStandby({ resources }: ClusterDesign): boolean {
  return resources.some(({ hotStandby }) => hotStandby !== undefined);
}

function hotStandby(random: Prng, cluster: ClusterDesign): Partial<ClusterDesign> {
  const vip: ResourceDesign = {
    ...{ id: 'vip', kind: pick(random, ['service', 'group'] as const), monitorS: 10 },
    ...{ hotStandby: 'address' as const, after: 'proxy', isColocated: true },
    ...preference(random, cluster),
  };
  const proxy = { id: 'proxy', kind: 'clone', monitorS: 10, hotStandby: 'service' } as const;
  return {
    resources: [...cluster.resources, proxy, vip],
    clientNetwork: pick(random, ['ring', 'ring', 'separate'] as const),
  };
}

/** The model of a loan does not know of the client links, so a design has only one of them. */
function clientLinks(random: Prng, cluster: ClusterDesign): Partial<ClusterDesign> | false {
  const address = { id: LINKED_ADDRESS, kind: 'service', monitorS: 10 } as const;
  const gateway = pick(random, ['echo', 'echo', ...CLIENT_GATEWAYS] as const);
  return (
    !hasHotStandby(cluster) && {
      resources: [...cluster.resources, { ...address, ...preference(random, cluster) }],
      clientLinks: {
        stack: pick(random, CLIENT_STACKS),
        gateway,
        isGuest: random.chance(1, 3),
        hasOtherNetworks: random.chance(1, 2),
      },
    }
  );
}

function arbitration(random: Prng, cluster: ClusterDesign): Partial<ClusterDesign> | false {
  const arbitratorOptions = {
    tls: pick(random, ['off', 'on', 'required']),
    tie_breaker: pick(random, ['lowest', 'highest', '2']),
    ...(random.chance(1, 3) && { keep_active_partition_tie_breaker: 'off' }),
  };
  const isTwoNodeLms = cluster.nodes === 2 && random.chance(1, 3);
  return (
    cluster.arbitrator !== undefined && {
      arbitratorOptions,
      ...(isTwoNodeLms && { arbitrator: '2nodelms' }),
    }
  );
}

/** A pause that stops the clocks would defeat a watchdog. */
function neighborProbes(random: Prng, cluster: ClusterDesign): Partial<ClusterDesign> | false {
  const waiver = { 'fence-delay-waiver': 'true', 'stonith-timeout': '600s' };
  return (
    isPlainPair(cluster) &&
    cluster.watchdogMs === undefined && {
      hasNeighborProbes: true,
      fenceAgents: pick(random, ['plugin', 'program'] as const),
      properties: { ...cluster.properties, ...(random.chance(2, 3) && waiver) },
    }
  );
}

/** No node gets a majority of its own. With an odd number of votes, the tie-breaker requires `wait_for_all`. */
function unequalVotes(random: Prng, cluster: ClusterDesign): Partial<ClusterDesign> | false {
  if (cluster.nodes < 3 || cluster.arbitrator !== undefined) return false;
  const heavy = random.below(cluster.nodes);
  const votes = nodeNames(cluster).map((_, index) =>
    index === heavy ? between(random, 2, cluster.nodes - 1) : pick(random, [1, 1, 2]),
  );
  const isOdd = votesOf({ ...cluster, votes }) % 2 === 1;
  const waiting = isOdd && 'auto_tie_breaker' in cluster.quorum && { wait_for_all: '1' };
  return { votes, quorum: { ...cluster.quorum, ...waiting } };
}

const FEATURES = {
  'hot-standby': { oneIn: 5, draw: hotStandby },
  'client-links': { oneIn: 8, draw: clientLinks },
  'service-check': {
    oneIn: 4,
    draw: (random, { resources, resourceDefaults }) => ({
      resourceDefaults: {
        ...resourceDefaults,
        ...(random.chance(3, 4) && { 'service-check-timeout': `${between(random, 5, 8)}s` }),
      },
      resources: resources.map((each, index) => ({
        ...each,
        ...(index === 0 && each.kind === 'service' && { isChecked: true }),
      })),
    }),
  },
  ticket: {
    oneIn: 8,
    draw: (random) => ({ ticketLossPolicy: pick(random, TICKET_LOSS_POLICIES) }),
  },
  'unequal-votes': { oneIn: 4, draw: unequalVotes },
  'master-wins': {
    oneIn: 6,
    draw: (_, cluster) => hasArbitrator(cluster) && { hasMasterWins: true },
  },
  'failure-retry': {
    oneIn: 5,
    draw: (random, { resourceDefaults }) => ({
      resourceDefaults: {
        ...resourceDefaults,
        'migration-threshold': pick(random, ['1', '1', '2', '3']),
        'failure-retry': `${between(random, 5, 40)}s`,
      },
    }),
  },
  arbitration: { oneIn: 2, draw: arbitration },
  'fence-agents': {
    oneIn: 4,
    draw: (random) => ({ fenceAgents: pick(random, FENCE_AGENT_KINDS) }),
  },
  'fence-forms': {
    oneIn: 2,
    draw: (random, { hasPreviousRelease }) =>
      hasPreviousRelease !== true && {
        fenceForms: FENCE_FORM_GROUPS.filter(() => random.chance(2, 3)).map((forms) =>
          pick(random, forms),
        ),
      },
  },
  'no-evidence': {
    oneIn: 12,
    draw: (_, { properties }) => ({ properties: { ...properties, 'fence-evidence': 'false' } }),
  },
  'neighbor-probes': { oneIn: 5, draw: neighborProbes },
  'constraint-sets': {
    oneIn: 2,
    draw: (random) => ({ constraintForm: pick(random, CONSTRAINT_FORMS) }),
  },
  drilled: { oneIn: 2, isExplainable: true, draw: () => ({ isDrilled: true }) },
  meters: {
    oneIn: 2,
    isExplainable: true,
    draw: (random) => ({ meterLagMs: between(random, 0, 3000) }),
  },
  'implied-levels': { oneIn: 1, isExplainable: true, draw: withImpliedLevels },
  resuming: {
    oneIn: 2,
    isExplainable: true,
    draw: (_, { nodes, properties }) =>
      nodes === 2 && {
        properties: { ...properties, 'resume-policy': 'safe', 'resume-delay': '5s' },
      },
  },
  'wrong-clocks': { oneIn: 3, isExplainable: true, draw: () => ({ hasClockFaults: true }) },
} satisfies Readonly<Record<string, Feature>>;

type FeatureName = keyof typeof FEATURES;

/** The features that must be present or absent. The others are left to chance. */
export type FeatureChoice = Readonly<Partial<Record<FeatureName, boolean>>>;

export function withFeatures(
  random: Prng,
  design: ClusterDesign,
  fixed: FeatureChoice = {},
): ClusterDesign {
  let cluster = design;
  for (const [name, feature] of Object.entries<Feature>(FEATURES)) {
    const isUnderstood = design.isExplained !== true || feature.isExplainable === true;
    if (isUnderstood && (fixed[name as FeatureName] ?? random.chance(1, feature.oneIn)))
      cluster = { ...cluster, ...feature.draw(random, cluster) };
  }
  return cluster;
}
