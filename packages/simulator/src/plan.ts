/** A cluster and what will happen to it, drawn from one seed. */
import {
  assert,
  type Milliseconds,
  milliseconds,
  type NodeId,
  nodeId,
  type NodeName,
  nodeName,
  type Prng,
  prng,
} from '@holdfast/base';
import { encodeCibFile, parseXml } from '@holdfast/cib';
import { drawSimulatedCib } from './draw-cib.ts';
import { drawCuts, type PlannedCut } from './draw-cuts.ts';
import { PLANTED_VOTES, type PlantedVotes } from './planted-votes.ts';
import {
  drawInSimulation,
  pickInSimulation,
  pickInSimulationOrNone,
} from './simulation-context.ts';

/**
 * `split`: two idle nodes, and one clean cut of their link. `cuts`: two idle nodes, many cuts, and
 * devices of every speed. `chaos`: everything else.
 */
export type SimulationScenario = 'chaos' | 'split' | 'cuts';

/** Wrong worlds, to see whether the checkers notice (issue 2). */
export type PlantedBug =
  | 'no-wait-for-all'
  | 'no-fence-wait'
  | 'early-ack'
  | 'no-delay'
  | 'believed-lie'
  | 'trusts-old-view'
  | 'dead-watchdog'
  | 'forgotten-agents'
  | 'forgotten-starts'
  | 'undampened'
  | 'lost-attributes'
  | 'stale-attributes'
  | 'forgotten-orders'
  | 'stale-reasons'
  | NonNullable<PlantedVotes>;

export const PLANTED_BUGS: readonly PlantedBug[] = [
  'no-wait-for-all',
  'no-fence-wait',
  'early-ack',
  'no-delay',
  'believed-lie',
  'trusts-old-view',
  'dead-watchdog',
  'forgotten-agents',
  'forgotten-starts',
  'undampened',
  'lost-attributes',
  'stale-attributes',
  'forgotten-orders',
  'stale-reasons',
  ...PLANTED_VOTES,
];

export type SimulationChoice = {
  readonly seed: number;
  readonly nodeCount?: number | undefined;
  /** Length of the period of faults, in ticks of TICK_MS. */
  readonly ticks?: number | undefined;
  readonly plant?: PlantedBug | undefined;
  /** Nothing but so many cuts of the link of a pair. */
  readonly cuts?: number | undefined;
};

/** One tick of `--ticks`, in virtual ms. */
const TICK_MS = 1000;

export type PlannedNode = {
  readonly id: NodeId;
  readonly name: NodeName;
  readonly startsAtMs: number;
  readonly wallOffsetMs: number;
  /** Whether the configuration is on its disk already; a joiner with an empty disk takes it over. */
  readonly knowsCib: boolean;
};

export type SimulationPlan = {
  readonly seed: number;
  readonly scenario: SimulationScenario;
  readonly plant: PlantedBug | undefined;
  readonly nodes: readonly PlannedNode[];
  readonly tokenMs: number;
  readonly waitForAll: boolean;
  /** The node that a delay protects in a split of two. */
  readonly protectedNode: NodeName | undefined;
  /** The watchdogs of all nodes, which then have no fence devices; undefined: devices and no watchdog. */
  readonly watchdogMs: Milliseconds | undefined;
  readonly faultsMs: number;
  /** The longest pause between two faults, in ms: few at a time, or a storm. */
  readonly pauseMsMax: number;
  /** The same for what operators ask. */
  readonly operatorPauseMsMax: number;
  readonly lastManStanding: boolean;
  readonly autoTieBreaker: boolean;
  /** A quorum device with one vote, and an arbitrator that gives it. */
  readonly hasArbitrator: boolean;
  /** The mode of the heuristics that its nodes run; absent: they run none. */
  readonly heuristics?: 'on' | 'sync' | undefined;
  /** Cuts to come, in `cuts`; none in any other scenario. */
  readonly cuts: readonly PlannedCut[];
  readonly firstCib: string;
  /** Primitives that are not fence devices. */
  readonly resources: readonly string[];
};

const NAMES = ['haone', 'hatwo', 'hathree', 'hafour', 'hafive'];

export function drawPlan(choice: SimulationChoice): SimulationPlan {
  const { cuts } = choice;
  if (cuts !== undefined) return drawCutPlan(choice, cuts);
  const plan = drawDays(choice);
  return drawArbitrator(choice, plan.nodes.length) ? withArbitrator(choice, plan) : plan;
}

/** In a pair without an arbitrator a watchdog proves nothing. */
function drawNodeCount({ plant }: SimulationChoice, dice: Prng): number {
  if (isPlantedVote(plant)) return pickInSimulation(dice, [2, 2, 4]);
  return plant === 'dead-watchdog'
    ? pickInSimulation(dice, [3, 3, 4, 5])
    : pickInSimulation(dice, [2, 2, 2, 3, 3, 4, 5]);
}

function drawDays(choice: SimulationChoice): SimulationPlan {
  const dice = prng(choice.seed);
  const count = choice.nodeCount ?? drawNodeCount(choice, dice);
  const isTwo = count === 2;
  const isSplit = isTwo && dice.chance(1, 6);
  const names = NAMES.slice(0, count).map((name) => nodeName(name));
  const drawnLength = isSplit ? 60_000 : drawInSimulation(dice, 40_000, 120_000);
  const protectedNode = isTwo ? names[dice.below(2)] : undefined;
  const watchdogMs = drawWatchdog(choice, count);
  const drawn = drawSimulatedCib(dice, names, {
    protectedNode: choice.plant === 'no-delay' ? undefined : protectedNode,
    watchdogMs,
  });
  const read = parseXml(drawn.text);
  assert(read.ok, 'the generated configuration is well-formed XML');
  return {
    seed: choice.seed,
    scenario: isSplit ? 'split' : 'chaos',
    plant: choice.plant,
    tokenMs: 1000,
    waitForAll: (isTwo || dice.chance(1, 3)) && choice.plant !== 'no-wait-for-all',
    protectedNode,
    watchdogMs,
    faultsMs: choice.ticks === undefined ? drawnLength : choice.ticks * TICK_MS,
    cuts: [],
    firstCib: encodeCibFile({ root: read.value, term: 0 }),
    resources: drawn.resources,
    pauseMsMax: pickInSimulation(dice, [15_000, 15_000, 8000, 3000]),
    operatorPauseMsMax: pickInSimulation(dice, [6000, 6000, 1000]),
    lastManStanding: !isTwo && dice.chance(1, 5),
    autoTieBreaker: count === 4 && dice.chance(1, 3),
    hasArbitrator: false,
    nodes: drawNodes(dice, names, isSplit),
  };
}

/** Half of them without `wait_for_all`: with the arbitrator's vote, a node that boots alone goes on then. */
function withArbitrator({ seed, plant }: SimulationChoice, plan: SimulationPlan): SimulationPlan {
  const isAloneEnough = plant === 'forgotten-votes' || prng(seed ^ 0xa10e).chance(1, 2);
  return {
    ...plan,
    scenario: 'chaos',
    hasArbitrator: true,
    heuristics: pickInSimulation(prng(seed ^ 0x4e07), [undefined, undefined, 'sync', 'on']),
    lastManStanding: false,
    autoTieBreaker: false,
    waitForAll: plan.waitForAll && !isAloneEnough,
    // One that boots alone and empty would be the cluster.
    nodes: plan.nodes.map((node) => ({ ...node, knowsCib: node.knowsCib || isAloneEnough })),
  };
}

function isPlantedVote(plant: PlantedBug | undefined): boolean {
  return PLANTED_VOTES.some((each) => each === plant);
}

/** For clusters that can fall into equal halves; with dice of its own, as watchdogs. */
function drawArbitrator({ seed, plant }: SimulationChoice, count: number): boolean {
  if (isPlantedVote(plant)) return true;
  const isOther = plant !== undefined;
  return !isOther && count % 2 === 0 && prng(seed ^ 0xa4b1).chance(1, 3);
}

/** It has dice of its own: the rest of the seed stays as it was. */
function drawWatchdog(choice: SimulationChoice, count: number): Milliseconds | undefined {
  const { seed, plant } = choice;
  const dice = prng(seed ^ 0x0d09);
  const hasOne = plant === 'dead-watchdog' || dice.chance(1, 3);
  return hasOne && (count > 2 || drawArbitrator(choice, count))
    ? milliseconds(pickInSimulation(dice, [3000, 5000, 10_000]))
    : undefined;
}

/** A pair and its cuts. Without a delay (the plant) nobody is protected, and both may go down. */
function drawCutPlan(choice: SimulationChoice, count: number): SimulationPlan {
  const dice = prng(choice.seed ^ 0xc075);
  const names = NAMES.slice(0, 2).map((name) => nodeName(name));
  const protectedNode = pickInSimulationOrNone(dice, names);
  assert(protectedNode !== undefined, 'a two-node cluster has nodes');
  const isDelayed = choice.plant !== 'no-delay';
  const drawn = drawCuts(dice, names, { protectedNode, count, isDelayed });
  const read = parseXml(drawn.text);
  assert(read.ok, 'the generated configuration is well-formed XML');
  return {
    seed: choice.seed,
    scenario: 'cuts',
    plant: choice.plant,
    tokenMs: pickInSimulation(dice, [1000, 1000, 3000]),
    waitForAll: true,
    protectedNode,
    watchdogMs: undefined,
    faultsMs: 0,
    cuts: drawn.cuts,
    firstCib: encodeCibFile({ root: read.value, term: 0 }),
    resources: drawn.resources,
    pauseMsMax: 0,
    operatorPauseMsMax: 0,
    lastManStanding: false,
    autoTieBreaker: false,
    hasArbitrator: false,
    nodes: drawNodes(dice, names, true),
  };
}

function drawNodes(dice: Prng, names: readonly NodeName[], isSplit: boolean): PlannedNode[] {
  const isJoinerBlank = !isSplit && dice.chance(1, 5);
  return names.map((name, index) => ({
    id: nodeId(index + 1),
    name,
    startsAtMs: drawInSimulation(dice, 0, 3000),
    wallOffsetMs: drawInSimulation(dice, -200, 200),
    knowsCib: index < names.length - 1 || !isJoinerBlank,
  }));
}
