/** Draws a complete scenario from a seed. */
import { type Level, randomStream } from '@holdfast/world';
import type { Scenario } from '../scenario/scenario.ts';
import { drawExercises } from './exercises.ts';
import { drawHoldUpMs, drawSplits, drawSwarm, type Limits } from './general.ts';
import { type Style, styleOfSeed, STYLES } from './styles.ts';
import { drawHangs, drawUnattended } from './unattended.ts';

export type ScenarioChoice = {
  readonly seed: number;
  /** The default is `packets`. */
  readonly level?: Level | undefined;
  readonly nodeCount?: number | undefined;
  /** The length of the fault period in seconds. */
  readonly ticks?: number | undefined;
  /** If set, the scenario consists of this many network splits of a two-node cluster. */
  readonly cuts?: number | undefined;
  /** If set, the scenario consists of this many reboots of the only switch of a two-node cluster. */
  readonly outages?: number | undefined;
  /** If set, the scenario has no operator. */
  readonly isUnattended?: boolean | undefined;
  /** If set, the scenario consists of this many hangs and cuts of a two-node cluster that probes with ARP. */
  readonly hangs?: number | undefined;
  /** If set, the scenario has this style, or consists of this exercise. */
  readonly exercise?: string | undefined;
};

export function drawScenario(choice: ScenarioChoice): Scenario {
  const { seed, level = 'packets', nodeCount: nodes, ticks } = choice;
  const limits = {
    ...{ level, nodes, lengthMs: ticks === undefined ? undefined : 1000 * ticks },
    turn: seed,
    holdUpMs: drawHoldUpMs(randomStream(seed, 'hold-up')),
  };
  const requested = drawRequested(choice, limits);
  return { seed, level, ...(requested ?? drawInTurn(seed, limits)) };
}

function drawRequested(choice: ScenarioChoice, limits: Limits): ReturnType<Style['draw']> {
  const { seed, exercise, hangs, cuts, outages, isUnattended } = choice;
  const random = randomStream(seed, 'series');
  if (hangs !== undefined) return drawHangs(random, limits, hangs);
  if (cuts !== undefined) return drawSplits(random, limits, cuts);
  if (outages !== undefined || isUnattended === true)
    return drawUnattended(random, limits, outages);
  if (exercise === undefined) return undefined;
  const style = STYLES[exercise];
  return style === undefined
    ? drawExercises(randomStream(seed, 'exercises'), limits.nodes, exercise)
    : style.draw(random, limits);
}

/** A style that cannot have the requested number of nodes is replaced with the general one. */
function drawInTurn(seed: number, limits: Limits): Omit<Scenario, 'seed' | 'level'> {
  const random = randomStream(seed, 'series');
  const { style, turn } = styleOfSeed(
    seed,
    (each) => limits.lengthMs === undefined || each.hasAnyLength === true,
  );
  const run = style.draw(random, { ...limits, turn });
  const isSuitable = run !== undefined && run.cluster.nodes === (limits.nodes ?? run.cluster.nodes);
  return isSuitable ? run : drawSwarm(random, limits);
}
