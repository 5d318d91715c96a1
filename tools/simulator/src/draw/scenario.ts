/** Draws a complete scenario from a seed. */
import { between, type Level, randomStream } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { isExplainableKind } from '../steps/kinds.ts';
import { drawCluster } from './cluster.ts';
import { drawSingleFailures } from './single-failures.ts';
import { drawSteps } from './steps.ts';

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
  const cluster = drawCluster(random, { level, nodes: nodeCount, isExplainable, isForSplits });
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
