/** Simulates one seed from the first start to the verdict. */
import { InvariantError } from '@holdfast/base';
import { readNodeMachine } from '@holdfast/node';
import { differenceBetweenHosts, whyNotConverged } from './checks/converged.ts';
import type { ExplanationCounts } from './checks/explanations.ts';
import { cutAgainAndAgain, type Pace } from './cuts.ts';
import { checkAcknowledgedWrites } from './checks/promises.ts';
import { Repairs } from './repairs.ts';
import type { SimulationTimeSpent } from './host-setup.ts';
import { type SimulationChoice, drawPlan, type SimulationPlan } from './plan.ts';
import {
  type CheckerName,
  recordEvent,
  type Violation,
  reportViolation,
} from './simulation-context.ts';
import { createSimulatedCluster, type SimulatedCluster } from './simulated-cluster.ts';

/** Time limits for the cluster to settle after initial startup and after the faults are repaired. */
const SETTLE_MS_MAX = 120_000;
const CONVERGE_MS_MAX = 240_000;
/** How long the cluster must stay converged to be considered settled. */
const REST_MS = 5000;
const LOOK_EVERY_MS = 500;
/** Duration of the clean split. Its outcome is checked at the end. */
const SPLIT_MS = 45_000;
/** Maximum number of events. Exceeding it indicates a runaway simulation in which virtual time barely advances. */
const EVENTS_MAX = 2_000_000;

export type SimulationVerdict = {
  readonly seed: number;
  readonly plan: SimulationPlan;
  readonly violation: Violation | undefined;
  /** Hash of the log, which is the same for identical runs. */
  readonly hash: string;
  readonly virtualMs: number;
  readonly events: number;
  readonly datagrams: number;
  readonly shots: number;
  readonly faults: number;
  /** Number of decisions whose explanation was checked. */
  readonly explained: ExplanationCounts;
  readonly spent: SimulationTimeSpent;
  readonly lines: (count?: number) => readonly string[];
};

export function simulateCluster(
  choice: SimulationChoice,
  clock: () => number = () => 0,
): SimulationVerdict {
  const plan = drawPlan(choice);
  const world = createSimulatedCluster(plan, clock);
  try {
    live(world);
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    const place = (cause.stack ?? '')
      .split('\n')
      .slice(1, 6)
      .map((line) => line.trim())
      .join(' ');
    reportViolation(
      world.stage,
      'invariant',
      `${cause instanceof InvariantError ? '' : `${cause.name}: `}${cause.message} (${place})`,
    );
  }
  const { stage, network, shots, faults, spent } = world;
  return {
    seed: choice.seed,
    plan,
    violation: stage.violation,
    hash: stage.history.hash(),
    virtualMs: stage.agenda.now(),
    events: stage.agenda.count(),
    datagrams: network.sent,
    shots: shots.hits.length,
    faults: faults.count,
    explained: world.explanations?.counts ?? { fences: 0, moves: 0, blocks: 0 },
    spent,
    lines: (count) => stage.history.lines(count),
  };
}

function live(world: SimulatedCluster): void {
  const { plan, stage } = world;
  recordEvent(
    stage,
    'world',
    `${plan.nodes.length} nodes, ${plan.scenario}, resources ${plan.resources.join(' ')}`,
  );
  const healer = new Repairs(world);
  healer.begin();
  const first = { lengthMsMax: SETTLE_MS_MAX, when: 'after initial startup', isTidy: nothing };
  if (!rest(world, first)) return;
  world.attributes.begin();
  switch (plan.scenario) {
    case 'chaos':
      world.faults.begin();
      world.operator.begin();
      if (!run(world, plan.faultsMs)) return;
      break;
    case 'split':
      if (!split(world)) return;
      break;
    case 'cuts':
      if (!cutAgainAndAgain(world, paceOf(world))) return;
      break;
  }
  world.operator.end();
  world.attributes.end();
  world.faults.heal();
  world.shots.heal();
  healer.tidy();
  const isTidy = (): string | undefined =>
    healer.isTidy() ? undefined : 'the operator has not finished the cleanup';
  if (rest(world, { lengthMsMax: CONVERGE_MS_MAX, when: 'after the repair', isTidy })) judge(world);
}

function paceOf(world: SimulatedCluster): Pace {
  const lengthMsMax = CONVERGE_MS_MAX;
  return {
    run: (lengthMs) => run(world, lengthMs),
    rest: (when) => rest(world, { lengthMsMax, when, isTidy: nothing }),
  };
}

function nothing(): undefined {
  return undefined;
}

function split(world: SimulatedCluster): boolean {
  const { stage, network, shots, plan } = world;
  const [first, second] = plan.nodes;
  if (first === undefined || second === undefined || plan.protectedNode === undefined) return true;
  const since = stage.agenda.now();
  recordEvent(stage, 'network', 'the link between the two nodes is cut');
  network.cut(first.id, second.id, SPLIT_MS);
  network.cut(second.id, first.id, SPLIT_MS);
  if (!run(world, SPLIT_MS - 1)) return false;
  shots.checkSplit(since, plan.protectedNode);
  return stage.violation === undefined;
}

/** Advances the simulation by `lengthMs`. Returns false if an invariant was violated. */
function run({ stage }: SimulatedCluster, lengthMs: number): boolean {
  const until = stage.agenda.now() + lengthMs;
  while (stage.violation === undefined && stage.agenda.next(until)) {
    if (stage.agenda.count() > EVENTS_MAX)
      reportViolation(
        stage,
        'liveness',
        `the simulation did not finish within ${EVENTS_MAX} events`,
      );
  }
  return stage.violation === undefined;
}

type Patience = {
  readonly lengthMsMax: number;
  readonly when: string;
  /** Returns an additional unmet condition, or undefined if there is none. */
  readonly isTidy: () => string | undefined;
};

/** Waits for the cluster to settle. */
function rest(world: SimulatedCluster, { lengthMsMax, when, isTidy }: Patience): boolean {
  const { stage } = world;
  const until = stage.agenda.now() + lengthMsMax;
  let missing = look(world, isTidy);
  let since = stage.agenda.now();
  while (stage.agenda.now() < until) {
    if (!run(world, LOOK_EVERY_MS)) return false;
    missing = look(world, isTidy);
    if (missing !== undefined) since = stage.agenda.now();
    else if (stage.agenda.now() - since >= REST_MS) return true;
  }
  const { checker, what } = missing ?? { checker: 'liveness', what: 'it did not remain stable' };
  reportViolation(
    stage,
    checker,
    `the cluster had still not settled ${lengthMsMax / 1000} s ${when}: ${what}`,
  );
  return false;
}

type Missing = { readonly checker: CheckerName; readonly what: string };

/** Returns the first unmet condition for a settled cluster. */
function look(world: SimulatedCluster, isTidy: () => string | undefined): Missing | undefined {
  const { hosts, plan, owners } = world;
  const untidy = whyNotConverged(hosts, plan.resources, owners) ?? isTidy();
  if (untidy !== undefined) return { checker: 'liveness', what: untidy };
  const silent = unanswered(world);
  if (silent !== undefined) return { checker: 'answers', what: silent };
  const differs = differenceBetweenHosts(hosts);
  return differs === undefined ? undefined : { checker: 'equal-cibs', what: differs };
}

function judge(world: SimulatedCluster): void {
  const { stage, hosts, operator, plan } = world;
  const [first] = hosts;
  if (first?.daemon === undefined) return;
  const { cib } = readNodeMachine(first.daemon.node);
  checkAcknowledgedWrites(stage, operator.writes, cib);
  world.attributes.check(cib);
  recordEvent(
    stage,
    'world',
    `settled: ${plan.resources.map((id) => `${id} on ${[...world.owners.ownersOf(id)].join()}`).join(', ')}`,
  );
}

function unanswered({ hosts }: SimulatedCluster): string | undefined {
  for (const { daemon, name } of hosts) {
    const open = [...(daemon?.requests ?? [])];
    if (open.length > 0) return `${name} has not responded to ${open.join(' ')}`;
  }
  return undefined;
}
