/** Draws a complete scenario from a seed. */
import type { Prng } from '@holdfast/base';
import { between, type Level, pick, randomStream } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import {
  type ClusterDesign,
  CONSTRAINT_FORMS,
  hasArbitrator,
  nodeNames,
  type Scenario,
} from '../scenario/scenario.ts';
import { isExplainableKind } from '../steps/kinds.ts';
import type { Drawing } from '../steps/step-kind.ts';
import { withImpliedLevels } from './by-hand.ts';
import { type ClusterChoice, drawCluster } from './cluster.ts';
import { drawEpisodes } from './episodes.ts';
import { drawDemandingExercise, drawExercises, LATE_EXERCISE, LONG_EXERCISE } from './exercises.ts';
import { withHotStandby } from './hot-standby.ts';
import { drawReplicatedData } from './replicated-data.ts';
import { withSbd } from './sbd.ts';
import { drawMembershipWalk } from './membership-walk.ts';
import { drawSingleFailures } from './single-failures.ts';
import { SERIES } from './series.ts';
import { drawSteps } from './steps.ts';
import { withTicket } from './tickets.ts';
import { DEPARTURE_RACES, TOPICS } from './topics.ts';
import { drawHangs, drawUnattended } from './unattended.ts';
import { withVolume } from './volume.ts';
import { drawSwingVoter, suitsSwingVoter } from './swing-voter.ts';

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
  /** Draws a run without an operator. By default, one seed in eight does. */
  readonly isUnattended?: boolean | undefined;
  /** If set, the scenario consists of this many hangs and cuts of a two-node cluster that probes with ARP. */
  readonly hangs?: number | undefined;
  /** If set, the scenario consists of this exercise or series, or of several for `all`. */
  readonly exercise?: string | undefined;
};

/** How many of 40 seeds have each style of scenario. */
const STYLE_SHARES = {
  splits: 1,
  'single-failures': 3,
  outages: 2,
  explained: 2,
  walk: 6,
  administration: 4,
  faults: 8,
  topic: 14,
};

const UNATTENDED_ONE_IN = 8;
const MEASURED_SEEDS = 2000;

/** The number of designs that are drawn at most to find one that suits a topic. */
const DESIGNS_MAX = 1000;

type Style = keyof typeof STYLE_SHARES;

/** Adds shared disks or a replicated volume to some clusters. Separate random streams leave the others unchanged. */
function withStorage(seed: number, choice: ClusterChoice, cluster: ClusterDesign): ClusterDesign {
  if (choice.isExplainable === true || choice.isForSplits === true) return cluster;
  return withVolume(randomStream(seed, 'volume'), withSbd(randomStream(seed, 'sbd'), cluster));
}

/** Draws designs until one is suitable. Returns undefined if none with the given number of nodes is. */
function drawSuitable(
  random: Prng,
  choice: ClusterChoice,
  suits: (cluster: ClusterDesign) => boolean,
): Drawing | undefined {
  for (let count = 0; count < DESIGNS_MAX; count += 1) {
    const cluster = withSbd(random, drawCluster(random, choice));
    if (cluster.hasPreviousRelease !== true && suits(cluster))
      return { random, cluster, wiring: clusterWiring(cluster) };
  }
  return undefined;
}

/** An outage of the arbitrator matters most if a node that loses the vote is reset. */
function isResetWithoutVote(cluster: ClusterDesign): boolean {
  return hasArbitrator(cluster) && cluster.watchdogMs !== undefined;
}

/** Draws a scenario in one of the styles that need a particular design. */
function drawSpecific(
  random: Prng,
  style: Style,
  choice: ClusterChoice,
): Pick<Scenario, 'cluster' | 'steps' | 'lengthMs'> | undefined {
  if (style === 'outages') {
    const drawing = drawSuitable(random, choice, isResetWithoutVote);
    return drawing && { cluster: drawing.cluster, ...drawSingleFailures(drawing, 5, false) };
  }
  if (style !== 'topic') return undefined;
  const topic = pick(random, Object.values(TOPICS));
  const drawing = drawSuitable(random, choice, topic.suits);
  return drawing && { cluster: drawing.cluster, ...drawEpisodes(drawing, topic) };
}

/** Replaces one topic in thirty with a swing voter. */
function drawSwing(
  random: Prng,
  style: Style,
  choice: ClusterChoice,
): ReturnType<typeof drawSpecific> {
  if (style !== 'topic' || !random.chance(1, 30)) return undefined;
  const drawing = drawSuitable(random, choice, suitsSwingVoter);
  return drawing && { cluster: drawing.cluster, ...drawSwingVoter(drawing) };
}

function isUnrestricted({ nodeCount, exercise, ticks, cuts, outages }: ScenarioChoice): boolean {
  return (nodeCount ?? exercise ?? ticks ?? cuts ?? outages) === undefined;
}

/** Replaces a third of the remaining general scenarios with situations that the other draws rarely reach. */
function drawRare(
  choice: ScenarioChoice,
  level: Level,
): Omit<Scenario, 'seed' | 'level'> | undefined {
  const random = randomStream(choice.seed, 'unusual-runs');
  if (!isUnrestricted(choice) || !isGeneral(choice) || !random.chance(1, 3)) return undefined;
  if (random.chance(2, 3)) return drawDemandingExercise(random);
  const drawing = drawSuitable(random, { level }, DEPARTURE_RACES.suits);
  return drawing && { cluster: drawing.cluster, ...drawEpisodes(drawing, DEPARTURE_RACES) };
}

/** One in 50 of the seeds that no option restricts consists of hangs and cuts. */
function drawHangCount(choice: ScenarioChoice): number | undefined {
  if (choice.hangs !== undefined) return choice.hangs;
  return isUnrestricted(choice) && randomStream(choice.seed, 'has-hangs').chance(1, 50)
    ? 4
    : undefined;
}

/** Returns true for the styles that do not aim at a rare state. */
function isGeneral(choice: ScenarioChoice): boolean {
  const { seed, ticks, cuts, outages, isUnattended } = choice;
  if ((ticks ?? cuts ?? outages) !== undefined || isUnattended === true) return false;
  if (randomStream(seed, 'unattended').chance(1, UNATTENDED_ONE_IN)) return false;
  const style = drawStyle(randomStream(seed, 'scenario'), choice);
  return ['faults', 'administration', 'single-failures'].includes(style);
}

/** Exercises replace half of the general scenarios. */
function isExercised(choice: ScenarioChoice): boolean {
  return isGeneral(choice) && randomStream(choice.seed, 'is-exercised').chance(1, 2);
}

/** One in eight of the seeds with exercises has only the long one. */
function onlyExercise({ seed, exercise }: ScenarioChoice): string | undefined {
  if (exercise !== undefined) return exercise === 'all' ? undefined : exercise;
  if (seed > MEASURED_SEEDS && randomStream(seed, 'has-timers').chance(1, 20)) return LATE_EXERCISE;
  return randomStream(seed, 'has-check-faults').chance(1, 8) ? LONG_EXERCISE : undefined;
}

/** In one pair of eight, the node that would hold a waiver cannot notice a pause. */
function drawHangScenario(seed: number, level: Level, count: number): Scenario {
  const run = drawHangs(
    randomStream(seed, 'hangs'),
    { level, holdUpMs: drawHoldUpMs(seed) },
    count,
  );
  const holder = nodeNames(run.cluster).find((name) => name !== run.cluster.delay?.node);
  const cluster = {
    ...withImpliedLevels(randomStream(seed, 'topology'), run.cluster),
    ...(holder !== undefined &&
      run.cluster.delay?.style !== 'priority' &&
      randomStream(seed, 'hardware-clock').chance(1, 8) && { missesPauses: holder }),
  };
  return { seed, level, ...run, cluster };
}

export function drawScenario(choice: ScenarioChoice): Scenario {
  const { seed, level = 'packets', nodeCount, exercise } = choice;
  const series = SERIES.get(exercise ?? '');
  if (series !== undefined)
    return { seed, level, ...series(randomStream(seed, 'series'), nodeCount) };
  const isFree = isUnrestricted(choice) && (choice.hangs ?? choice.isUnattended) === undefined;
  const data = isFree ? drawReplicatedData(seed) : undefined;
  if (data !== undefined) return { seed, level, ...data };
  const hangs = drawHangCount(choice);
  if (hangs !== undefined) return drawHangScenario(seed, level, hangs);
  if (exercise !== undefined || isExercised(choice))
    return {
      seed,
      level,
      ...drawExercises(randomStream(seed, 'exercises'), nodeCount, onlyExercise(choice)),
    };
  const scenario = drawSite(choice);
  const rare = drawRare(choice, level);
  return rare === undefined ? withServices(withVariations(scenario)) : { seed, level, ...rare };
}

/** Beyond the seeds with which the mutations are measured, a quarter of the clusters have a hot standby. */
function withServices(scenario: Scenario): Scenario {
  const { seed, cluster } = scenario;
  const random = randomStream(seed, 'hot-standby');
  return seed > MEASURED_SEEDS && cluster.isExplained !== true && random.chance(1, 4)
    ? withHotStandby(random, scenario)
    : scenario;
}

/** A third of the clusters have wrong clocks, half have constraints with sets, and half of the pairs may resume alone. */
function withVariations(scenario: Scenario): Scenario {
  const { seed } = scenario;
  const forms = randomStream(seed, 'constraint-form');
  const cluster = {
    ...withImpliedLevels(randomStream(seed, 'topology'), scenario.cluster),
    ...(scenario.cluster.nodes === 2 &&
      randomStream(seed, 'resume-policy').chance(1, 2) && {
        properties: {
          ...scenario.cluster.properties,
          'resume-policy': 'safe',
          'resume-delay': '5s',
        },
      }),
    ...(randomStream(seed, 'has-clock-faults').chance(1, 3) && { hasClockFaults: true }),
    ...(scenario.cluster.isExplained !== true &&
      forms.chance(1, 2) && { constraintForm: pick(forms, CONSTRAINT_FORMS) }),
  };
  return { ...scenario, cluster };
}

/** In half of the clusters, the power supplies bridge an interruption. The longest still pass a drill. */
function drawHoldUpMs(seed: number): number | undefined {
  const random = randomStream(seed, 'hold-up');
  return random.chance(1, 2) ? pick(random, [20, 300, between(random, 300, 2500)]) : undefined;
}

/** Half of the clusters have been drilled, and half have metered outlets. */
function drawSite(choice: ScenarioChoice): Scenario {
  const { seed, level = 'packets', nodeCount: nodes, outages, isUnattended } = choice;
  const site = randomStream(seed, 'unattended');
  const isDrawn = site.chance(1, UNATTENDED_ONE_IN) && (choice.cuts ?? choice.ticks) === undefined;
  if (isDrawn || isUnattended === true || outages !== undefined)
    return {
      seed,
      level,
      ...drawUnattended(site, { level, nodes, holdUpMs: drawHoldUpMs(seed) }, outages),
    };
  const scenario = withTicket(randomStream(choice.seed, 'ticket'), drawDesignAndSteps(choice));
  const random = randomStream(choice.seed, 'power');
  const power = {
    ...(random.chance(1, 2) && { isDrilled: true }),
    ...(random.chance(1, 2) && { meterLagMs: between(random, 0, 3000) }),
  };
  return { ...scenario, cluster: { ...scenario.cluster, ...power } };
}

function drawDesignAndSteps({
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
    holdUpMs: drawHoldUpMs(seed),
    isExplainable,
    isForSplits: style === 'splits',
    isForWalk: style === 'walk',
  };
  const specific =
    drawSwing(randomStream(seed, 'swing'), style, choice) ?? drawSpecific(random, style, choice);
  if (specific !== undefined) return { seed, level, ...specific };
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
      : !['single-failures', 'outages', 'topic'].includes(style) || ticks === undefined;
  return pick(
    random,
    styles
      .filter(isPossible)
      .flatMap((style) => Array.from({ length: STYLE_SHARES[style] }, () => style)),
  );
}
