/** Draws the styles that combine any design with random steps. */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import { type ClusterDesign, hasArbitrator } from '../scenario/scenario.ts';
import { isExplainableKind } from '../steps/kinds.ts';
import type { Drawing } from '../steps/step-kind.ts';
import { type ClusterChoice, drawCluster } from './cluster.ts';
import { drawEpisodes } from './episodes.ts';
import { type FeatureChoice, withFeatures } from './features.ts';
import { drawMembershipWalk } from './membership-walk.ts';
import { withSbd } from './sbd.ts';
import { drawSingleFailures } from './single-failures.ts';
import { drawSteps, drawTempo } from './steps.ts';
import { drawSwingVoter, suitsSwingVoter } from './swing-voter.ts';
import { withTicketChanges } from './tickets.ts';
import type { Topic } from './topics.ts';
import type { Run } from './unattended.ts';
import { withVolume } from './volume.ts';

/** What the command line has fixed. `lengthMs` is the length of the fault period. */
export type Limits = Pick<ClusterChoice, 'level' | 'nodes' | 'holdUpMs'> & {
  readonly lengthMs: number | undefined;
  /** The number of earlier seeds with the same style, by which it takes its choices in turn. */
  readonly turn: number;
};

/** The number of designs that are drawn at most to find a suitable one. */
const DESIGNS_MAX = 1000;

function drawDesign(random: Prng, choice: ClusterChoice, fixed?: FeatureChoice): Drawing {
  const plain = drawCluster(random, choice);
  const isBasic = choice.isExplainable === true || choice.isForSplits === true;
  const cluster = withFeatures(
    random,
    isBasic ? plain : withVolume(random, withSbd(random, plain)),
    fixed,
  );
  return { random, cluster, wiring: clusterWiring(cluster) };
}

/** Draws designs until one is suitable. Returns undefined if none with the given number of nodes is. */
function drawSuitable(
  random: Prng,
  limits: Limits,
  suits: (cluster: ClusterDesign) => boolean,
): Drawing | undefined {
  for (let count = 0; count < DESIGNS_MAX; count += 1) {
    const cluster = withFeatures(random, withSbd(random, drawCluster(random, limits)));
    if (cluster.hasPreviousRelease !== true && suits(cluster))
      return { random, cluster, wiring: clusterWiring(cluster) };
  }
  return undefined;
}

/** The later steps of a combination can fall after the end of the faults. */
function runOf({ random, cluster }: Drawing, { steps, lengthMs }: Omit<Run, 'cluster'>): Run {
  const all = withTicketChanges(random, cluster, steps);
  return { cluster, lengthMs, steps: all.filter(({ atMs }) => atMs < lengthMs) };
}

type Swarm = {
  readonly features?: FeatureChoice;
  readonly isExplainable?: boolean;
  /** The kinds of which several are always enabled. */
  readonly stresses?: RegExp;
  /** The share of the runs, in tenths, in which no other faults are enabled. */
  readonly alonePerTen?: number;
};

export function drawSwarm(random: Prng, limits: Limits, swarm: Swarm = {}): Run {
  const { features, isExplainable = false, stresses, alonePerTen = 0 } = swarm;
  const drawing = drawDesign(random, { ...limits, isExplainable }, features);
  const isAlone = random.chance(alonePerTen, 10);
  const tempo = drawTempo(random, isAlone);
  const lengthMs = limits.lengthMs ?? tempo.lengthMs;
  const steps = drawSteps(
    drawing,
    { ...tempo, lengthMs },
    {
      isAllowed: (kind) =>
        isAlone ? stresses?.test(kind) === true : !isExplainable || isExplainableKind(kind),
      isAdministration: !isAlone && !isExplainable && random.chance(1, 3),
      stresses,
      turn: limits.turn,
    },
  );
  return runOf(drawing, { steps, lengthMs });
}

export function drawWalk(random: Prng, limits: Limits): Run {
  const drawing = drawDesign(random, { ...limits, isForWalk: true });
  const lengthMs = limits.lengthMs ?? between(random, 40_000, 120_000);
  return runOf(drawing, { steps: drawMembershipWalk(drawing, lengthMs), lengthMs });
}

export function drawSwing(random: Prng, limits: Limits): Run | undefined {
  const drawing = drawSuitable(random, limits, suitsSwingVoter);
  return drawing && runOf(drawing, drawSwingVoter(drawing));
}

export function drawTopic(random: Prng, limits: Limits, topic: Topic): Run | undefined {
  const drawing = drawSuitable(random, limits, topic.suits);
  return drawing && runOf(drawing, drawEpisodes(drawing, topic));
}

/** An outage of the arbitrator matters most if a node that loses the vote is reset. */
export function drawArbitratorOutages(random: Prng, limits: Limits): Run | undefined {
  const suits = (cluster: ClusterDesign): boolean =>
    hasArbitrator(cluster) && cluster.arbitrator !== '2nodelms' && cluster.watchdogMs !== undefined;
  const drawing = drawSuitable(random, limits, suits);
  return drawing && runOf(drawing, drawSingleFailures(drawing, 5, false));
}

export function drawFailures(random: Prng, limits: Limits): Run {
  const drawing = drawDesign(random, limits, { arbitration: false });
  return runOf(drawing, drawSingleFailures(drawing, 3, false));
}

export function drawSplits(random: Prng, limits: Limits, count: number): Run {
  const features = { 'neighbor-probes': false, 'fence-agents': false };
  const drawing = drawDesign(random, { ...limits, isForSplits: true }, features);
  return runOf(drawing, drawSingleFailures(drawing, count, true));
}

/** In half of the clusters, the power supplies bridge an interruption. The longest still pass a drill. */
export function drawHoldUpMs(random: Prng): number | undefined {
  return random.chance(1, 2) ? pick(random, [20, 300, between(random, 300, 2500)]) : undefined;
}
