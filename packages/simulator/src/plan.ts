/** Generates a cluster and its fault scenario from one seed. */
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
 * `split`: two idle nodes and one clean link cut.
 * `cuts`: two idle nodes, many cuts, and fence devices of varying speed.
 * `chaos`: all other scenarios.
 */
export type SimulationScenario = 'chaos' | 'split' | 'cuts';

/** Bugs that can be injected to verify that the checks detect them. */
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
  /** Length of the fault period, in ticks of `TICK_MS`. */
  readonly ticks?: number | undefined;
  readonly plant?: PlantedBug | undefined;
  /** If set, the simulation consists solely of this many link cuts in a two-node cluster. */
  readonly cuts?: number | undefined;
};

/** One tick of `--ticks`, in virtual ms. */
const TICK_MS = 1000;

export type PlannedNode = {
  readonly id: NodeId;
  readonly name: NodeName;
  readonly startsAtMs: number;
  readonly wallOffsetMs: number;
  /**
   * Whether the configuration is already on the node's disk. A node with an empty disk receives the configuration on
   * joining the cluster.
   */
  readonly knowsCib: boolean;
};

export type SimulationPlan = {
  readonly seed: number;
  readonly scenario: SimulationScenario;
  readonly plant: PlantedBug | undefined;
  readonly nodes: readonly PlannedNode[];
  readonly tokenMs: number;
  readonly waitForAll: boolean;
  /** The node that the fencing delay protects in a two-node split. */
  readonly protectedNode: NodeName | undefined;
  /**
   * Watchdog timeout of all nodes in a cluster without fence devices, or undefined if the cluster has devices and no
   * watchdogs.
   */
  readonly watchdogMs: Milliseconds | undefined;
  readonly faultsMs: number;
  /** Maximum pause between two faults, in ms. A short pause causes many overlapping faults. */
  readonly pauseMsMax: number;
  /** Maximum pause between two operator requests, in ms. */
  readonly operatorPauseMsMax: number;
  readonly lastManStanding: boolean;
  readonly autoTieBreaker: boolean;
  /** Whether the cluster has a quorum device with one vote, backed by an arbitrator. */
  readonly hasArbitrator: boolean;
  /** The heuristics mode of the nodes, or undefined if they run no heuristics. */
  readonly heuristics?: 'on' | 'sync' | undefined;
  /** The planned link cuts. Empty unless the scenario is `cuts`. */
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

/** Watchdog fencing cannot confirm that a node is off in a two-node cluster without an arbitrator. */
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

/**
 * Adds an arbitrator. Half of these clusters disable `wait_for_all`, so that a node that boots alone becomes quorate
 * with the arbitrator's vote.
 */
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
    // A node that boots alone with an empty CIB would otherwise form an empty cluster.
    nodes: plan.nodes.map((node) => ({ ...node, knowsCib: node.knowsCib || isAloneEnough })),
  };
}

function isPlantedVote(plant: PlantedBug | undefined): boolean {
  return PLANTED_VOTES.some((each) => each === plant);
}

/**
 * Decides whether a cluster that can split into equal halves gets an arbitrator. Uses a separate PRNG, as for
 * watchdogs.
 */
function drawArbitrator({ seed, plant }: SimulationChoice, count: number): boolean {
  if (isPlantedVote(plant)) return true;
  const isOther = plant !== undefined;
  return !isOther && count % 2 === 0 && prng(seed ^ 0xa4b1).chance(1, 3);
}

/** Uses a separate PRNG so that the rest of the seed's plan is unaffected. */
function drawWatchdog(choice: SimulationChoice, count: number): Milliseconds | undefined {
  const { seed, plant } = choice;
  const dice = prng(seed ^ 0x0d09);
  const hasOne = plant === 'dead-watchdog' || dice.chance(1, 3);
  return hasOne && (count > 2 || drawArbitrator(choice, count))
    ? milliseconds(pickInSimulation(dice, [3000, 5000, 10_000]))
    : undefined;
}

/**
 * Generates a two-node cluster and its link cuts. With the injected `no-delay` bug, neither node is protected and
 * both may be fenced.
 */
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
