/** Draws a complete scenario from a seed. */
import { between, type Level, randomStream } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import type { ClusterDesign, Scenario } from '../scenario/scenario.ts';
import { isExplainableKind } from '../steps/kinds.ts';
import { type ClusterChoice, drawCluster } from './cluster.ts';
import { withSbd } from './sbd.ts';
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
  const style = ticks === undefined ? random.below(12) : 2 + random.below(10);
  const isForSplits =
    cuts !== undefined || (style === 0 && (nodeCount ?? 2) === 2 && random.chance(1, 2));
  const isExplainable = style === 2;
  const choice = { level, nodes: nodeCount, isExplainable, isForSplits };
  const cluster = withStorage(seed, choice, drawCluster(random, choice));
  const drawing = { random, cluster, wiring: clusterWiring(cluster) };
  if (cuts !== undefined || style < 2)
    return { seed, level, cluster, ...drawSingleFailures(drawing, cuts ?? 3, isForSplits) };
  const lengthMs = ticks === undefined ? between(random, 40_000, 120_000) : 1000 * ticks;
  return {
    seed,
    level,
    cluster,
    lengthMs,
    steps: drawSteps(drawing, lengthMs, (kind) => !isExplainable || isExplainableKind(kind)),
  };
}
