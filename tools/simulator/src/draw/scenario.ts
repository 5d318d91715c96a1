/** Draws a complete scenario from a seed. */
import type { Prng } from '@holdfast/base';
import { between, type Level, pick, randomStream } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import type { ClusterDesign, Scenario } from '../scenario/scenario.ts';
import { isExplainableKind } from '../steps/kinds.ts';
import { type ClusterChoice, drawCluster } from './cluster.ts';
import { withSbd } from './sbd.ts';
import { drawMembershipWalk } from './membership-walk.ts';
import { drawSingleFailures } from './single-failures.ts';
import { drawSteps } from './steps.ts';
import { withVolume } from './volume.ts';

export type ScenarioChoice = {
  readonly seed: number;
  /** The default is `packets`. */
  readonly level?: Level | undefined;
  readonly nodeCount?: number | undefined;
  /** The length of the fault period in seconds. */
  readonly ticks?: number | undefined;
  /** If set, the scenario consists of this many network splits of a two-node cluster. */
  readonly cuts?: number | undefined;
};

/** How many of 24 seeds have each style of scenario. */
const STYLE_SHARES = {
  splits: 1,
  'single-failures': 3,
  explained: 2,
  walk: 5,
  administration: 5,
  faults: 8,
};

type Style = keyof typeof STYLE_SHARES;

/** Adds shared disks or a replicated volume to some clusters. Separate random streams leave the others unchanged. */
function withStorage(seed: number, choice: ClusterChoice, cluster: ClusterDesign): ClusterDesign {
  if (choice.isExplainable === true || choice.isForSplits === true) return cluster;
  return withVolume(randomStream(seed, 'volume'), withSbd(randomStream(seed, 'sbd'), cluster));
}

export function drawScenario({
  seed,
  level = 'packets',
  nodeCount,
  ticks,
  cuts,
}: ScenarioChoice): Scenario {
  const random = randomStream(seed, 'scenario');
  const style = drawStyle(random, { ticks, cuts, nodeCount });
  const isExplainable = style === 'explained';
  const choice = {
    level,
    nodes: nodeCount,
    isExplainable,
    isForSplits: style === 'splits',
    isForWalk: style === 'walk',
  };
  const cluster = withStorage(seed, choice, drawCluster(random, choice));
  const drawing = { random, cluster, wiring: clusterWiring(cluster) };
  if (style === 'splits' || style === 'single-failures')
    return { seed, level, cluster, ...drawSingleFailures(drawing, cuts ?? 3, style === 'splits') };
  const lengthMs = ticks === undefined ? between(random, 40_000, 120_000) : 1000 * ticks;
  const steps =
    style === 'walk'
      ? drawMembershipWalk(drawing, lengthMs)
      : drawSteps(drawing, lengthMs, {
          isAllowed: (kind) => !isExplainable || isExplainableKind(kind),
          isAdministration: style === 'administration',
        });
  // The later steps of a combination can fall after the end of the faults.
  return { seed, level, cluster, lengthMs, steps: steps.filter(({ atMs }) => atMs < lengthMs) };
}

function drawStyle(
  random: Prng,
  { ticks, cuts, nodeCount = 2 }: Pick<ScenarioChoice, 'ticks' | 'cuts' | 'nodeCount'>,
): Style {
  if (cuts !== undefined) return 'splits';
  const styles = Object.keys(STYLE_SHARES) as Style[];
  const isPossible = (style: Style): boolean =>
    style === 'splits'
      ? ticks === undefined && nodeCount === 2
      : style !== 'single-failures' || ticks === undefined;
  return pick(
    random,
    styles
      .filter(isPossible)
      .flatMap((style) => Array.from({ length: STYLE_SHARES[style] }, () => style)),
  );
}
