/** Runs one scenario from the first start to the verdict. */
import { InvariantError } from '@holdfast/base';
import { readCibElement } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import { ownershipLimits, type Violation, watchOwnership, type World } from '@holdfast/world';
import {
  watchAbsentNodes,
  watchReleasedResources,
  watchRiskReports,
} from '../checks/absent-nodes.ts';
import { AvailabilityChecker } from '../checks/availability.ts';
import { watchClientLinks } from '../checks/client-links.ts';
import { differenceBetweenMembers, type Unsettled, whyNotIdle } from '../checks/converged.ts';
import { DAMPENED_ATTRIBUTE } from '../checks/dampening.ts';
import { watchDeliveryOrder } from '../checks/delivery-order.ts';
import { watchDeviceCalls } from '../checks/device-calls.ts';
import { DurabilityChecker } from '../checks/durability.ts';
import { type ExplanationCounts, watchExplanations } from '../checks/explanations.ts';
import { FencingChecker } from '../checks/fencing.ts';
import { watchLeases } from '../checks/leases.ts';
import { watchLoans } from '../checks/loans.ts';
import { checkColocations, watchOperations, watchOrder } from '../checks/operations.ts';
import { watchPowerEvidence } from '../checks/power-evidence.ts';
import { watchFencingRules } from '../checks/fencing-rules/rules.ts';
import { watchPowerOns } from '../checks/power-on.ts';
import { watchQuorum } from '../checks/quorum.ts';
import { watchConfirmations, watchRecovery } from '../checks/recovery.ts';
import { watchResumeRecords } from '../checks/resume-records.ts';
import { watchServiceChecks } from '../checks/service-checks.ts';
import { watchBlindSbd, watchUnfenceableNodes } from '../checks/sbd.ts';
import { watchMerges, watchPairTerms, watchTerms } from '../checks/terms.ts';
import { checkTicketService, watchTickets } from '../checks/tickets.ts';
import { watchDualFencing, whyOperatorIsNeeded } from '../checks/unattended.ts';
import { longestFailoverMs } from '../draw/single-failures.ts';
import { watchStoppedHosts } from '../checks/stopped-hosts.ts';
import { watchVoteCounts } from '../checks/vote-counts.ts';
import { watchWitnesses } from '../checks/witnesses.ts';
import { YieldingChecker } from '../checks/yielding.ts';
import { cibElement } from '../cluster/cib.ts';
import { worldOf } from '../cluster/world.ts';
import { INSTANCE, INSTANCE_LIMIT } from '../exercises/elements.ts';
import { runExercises } from '../exercises/exercises.ts';
import { attachDatabase, type Database } from '../postgres/database.ts';
import type { Scenario, Step } from '../scenario/scenario.ts';
import type { Stage } from '../steps/step-kind.ts';
import { runTechnician } from '../technician/technician.ts';
import { attachVolume, type Volume } from '../volume/volume.ts';
import { AttributeAgents } from './attribute-agents.ts';
import { watchFenceLimits } from './fence-limits.ts';
import { Operator } from './operator.ts';
import { Player } from './player.ts';
import { rehearse } from './rehearsal.ts';
import { Repairs } from './repairs.ts';
import { runVolumeExercise } from './volume-exercise.ts';
import { Waivers } from './waivers.ts';
import { watchFailureAges } from '../checks/failure-ages.ts';
import { disturbClocks } from './clock-faults.ts';
import { watchResuming } from '../checks/resuming.ts';

/** Time limit for the cluster to settle, after its first start and after the repair. */
const SETTLE_MS_MAX = 300_000;
/** How long the cluster must stay idle to be considered settled. */
const REST_MS = 2000;
/** Without an operator: the time limit in addition to two failovers, and the time for which the result must hold. */
const UNATTENDED_MS_MAX = 120_000;
const STAYS_UP_MS = 30_000;
const CHECK_EVERY_MS = 500;

export type Verdict = {
  readonly world: World;
  readonly violation: Violation | undefined;
  /** The steps that took place, each with the unaimed step that does the same. */
  readonly played: ReadonlyMap<Step, Step>;
  /** The time from which the steps count, or undefined if the run ended before that. */
  readonly startedAt: number | undefined;
  /** The number of fencing operations that switched off a running node. */
  readonly shots: number;
  readonly explained: ExplanationCounts;
};

/** Runs the scenario. `observe` is called with the world before anything has happened in it. */
export function simulate(scenario: Scenario, observe?: (world: World) => void): Verdict {
  const run = new Run(scenario);
  const { world } = run.stage;
  observe?.(world);
  try {
    run.play();
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    const frames = (cause.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line));
    const place = frames
      .slice(0, 5)
      .map((line) => line.trim().replace(/file:.*\/(?=packages|tools)/, ''))
      .join(' ');
    world.report(
      'invariant',
      `${cause instanceof InvariantError ? '' : `${cause.name}: `}${cause.message} (${place})`,
    );
  }
  return {
    world,
    violation: world.violation,
    played: run.player.played,
    startedAt: run.player.startedAt,
    shots: run.fencing.count,
    explained: run.explained,
  };
}

class Run {
  readonly stage: Stage;
  readonly player: Player;
  readonly fencing: FencingChecker;
  readonly explained: ExplanationCounts;
  readonly #scenario: Scenario;
  readonly #availability: AvailabilityChecker;
  readonly #repairs: Repairs;
  readonly #volume: Volume | undefined;
  readonly #database: Database | undefined;
  readonly #liftFenceLimits: () => void;
  #idleSince: number | undefined;
  #unsettled: Unsettled | undefined;

  constructor(scenario: Scenario) {
    const { cluster } = scenario;
    const world = worldOf(scenario);
    const waivers = new Waivers(world);
    this.#scenario = scenario;
    this.stage = {
      world,
      cluster,
      waivers,
      operator: new Operator(world),
      durability: new DurabilityChecker(world, cluster),
    };
    if (cluster.properties['no-quorum-policy'] === 'ignore')
      waivers.waive('no-lone-fencing', 'quorum is ignored');
    if (cluster.properties['resume-policy'] === 'always')
      for (const guarantee of ['one-quorum', 'no-lone-fencing'] as const)
        waivers.waive(guarantee, 'resume-policy is always');
    if (cluster.hasClockFaults === true) disturbClocks(world, scenario.seed);
    watchSafety(this.stage);
    watchTickets(this.stage);
    this.#liftFenceLimits = watchFenceLimits(this.stage);
    this.#volume = attachVolume(this.stage);
    this.#database = attachDatabase(this.stage);
    this.fencing = new FencingChecker(world, cluster, waivers);
    this.explained = watchExplanations(world, cluster, this.fencing.requested);
    this.#availability = new AvailabilityChecker(world, cluster);
    const yielding =
      cluster.isYieldingChecked === true ? new YieldingChecker(world, cluster) : undefined;
    this.player = new Player(this.stage, (step, node) => {
      this.#idleSince = undefined;
      this.#availability.onStep(step, node);
      yielding?.onStep(step, node);
    });
    this.#repairs = new Repairs(this.stage, (element) => {
      this.fencing.onManualSwitch(element);
      this.#availability.onManualSwitch();
    });
  }

  play(): void {
    const { world, cluster } = this.stage;
    world.log(
      'world',
      `${cluster.nodes} nodes, fencing by ${cluster.fencing}, resources ${cluster.resources.map(({ id }) => id).join(' ')}`,
    );
    if (!this.#settle('after its first start', () => undefined) || !this.#exercise()) return;
    const attributes = cluster.hasAttributeAgents === true ? new AttributeAgents(world) : undefined;
    this.player.start(this.#scenario.steps);
    const end = world.now() + this.#scenario.lengthMs;
    while (world.now() < end)
      if (!this.#advance(Math.min(CHECK_EVERY_MS, end - world.now()))) return;
    this.player.end();
    attributes?.end();
    this.fencing.onRepair();
    this.#repairs.repairAll();
    (this.#volume ?? this.#database)?.repair();
    if (cluster.isUnattended === true) {
      this.#recoverUnattended();
      return;
    }
    this.#idleSince = undefined;
    if (this.#settle('after the repair', () => this.#findRemainingProblem()))
      this.#checkFinalState(attributes);
  }

  #findRemainingProblem(): Unsettled | undefined {
    const what = this.#repairs.isDone()
      ? (this.#volume?.findUnfinishedHandler() ?? this.#database?.findProblem())
      : 'the operator has not finished the repairs';
    if (what !== undefined) return { checker: 'liveness', what };
    return differenceBetweenMembers(this.stage.world);
  }

  #exercise(): boolean {
    const { exercises, interruption, moves, cluster } = this.#scenario;
    const { rehearsedRelayMs: relayMs } = cluster;
    if (this.#volume?.hasExercise === true) {
      this.#availability.onExercises();
      return runVolumeExercise(this.stage, this.#volume, this.fencing.requested);
    }
    if ((exercises ?? interruption ?? moves ?? relayMs) === undefined) return true;
    this.#availability.onExercises();
    if (relayMs !== undefined && !rehearse(this.stage, relayMs, this.fencing.requested))
      return false;
    if (moves !== undefined) {
      this.#repairs.isPaused = true;
      if (!runTechnician(this.stage, moves, this.#volume)) return false;
      this.#repairs.isPaused = false;
    }
    return runExercises(this.stage, this.#scenario, this.fencing.requested);
  }

  #recoverUnattended(): void {
    const { world, cluster } = this.stage;
    const limitMs = UNATTENDED_MS_MAX + 2 * longestFailoverMs(cluster);
    const end = world.now() + limitMs;
    for (let goodSince = world.now(); world.now() < goodSince + STAYS_UP_MS;) {
      if (!world.run(CHECK_EVERY_MS)) return;
      const problem = whyOperatorIsNeeded(world, cluster) ?? this.#volume?.findUnfinishedHandler();
      if (problem === undefined) continue;
      this.#liftFenceLimits();
      goodSince = world.now();
      if (goodSince > end)
        world.report('unattended', `${limitMs / 1000} s after the last fault, ${problem}`);
    }
    world.log('world', 'the cluster has settled');
  }

  #checkFinalState(attributes: AttributeAgents | undefined): void {
    const { world, cluster, durability } = this.stage;
    checkColocations(world, cluster);
    // The last dampened values take effect only after their delay.
    if (attributes !== undefined && !world.run(DAMPENED_ATTRIBUTE.delayMs)) return;
    const daemon = world.hosts[0]?.daemon;
    if (daemon === undefined) return;
    const { cib, root } = readNodeMachine(daemon.node);
    durability.check(root);
    this.#volume?.checkPrimary();
    attributes?.check(cib);
    checkTicketService(this.stage);
    world.log('world', 'the cluster has settled');
  }

  /** Advances time, and tells the checks if the cluster is at rest. Returns false after a violation. */
  #advance(lengthMs: number): boolean {
    const { world, cluster } = this.stage;
    if (!world.run(lengthMs)) return false;
    this.#unsettled = whyNotIdle(world, cluster);
    this.#idleSince = this.#unsettled === undefined ? (this.#idleSince ?? world.now()) : undefined;
    if (this.#isAtRest() && this.player.isQuiet()) {
      this.fencing.onIdle();
      this.#availability.onSettled();
    }
    return true;
  }

  #isAtRest(): boolean {
    return this.#idleSince !== undefined && this.stage.world.now() - this.#idleSince >= REST_MS;
  }

  #settle(when: string, remainingProblem: () => Unsettled | undefined): boolean {
    const { world } = this.stage;
    const end = world.now() + SETTLE_MS_MAX;
    let problem: Unsettled | undefined;
    while (world.now() < end) {
      if (!this.#advance(CHECK_EVERY_MS)) return false;
      problem =
        this.#unsettled ??
        (this.#isAtRest()
          ? remainingProblem()
          : { checker: 'liveness', what: 'it does not remain idle' });
      if (problem === undefined) return true;
    }
    world.report(
      problem?.checker ?? 'liveness',
      `the cluster has not settled ${SETTLE_MS_MAX / 1000} s ${when}: ${problem?.what ?? ''}`,
    );
    return false;
  }
}

/** Starts the checks that need nothing but the world's events. */
function watchSafety({ world, cluster, waivers }: Stage): void {
  const limits = new Map(
    ownershipLimits(readCibElement(cibElement(cluster)).cib.configuration),
  ).set(INSTANCE, INSTANCE_LIMIT);
  // The exercise `live-migration` has its own check of a second primary.
  for (const { id, allowsMigration } of cluster.resources)
    if (allowsMigration === true) limits.set(id, { active: 2, promoted: 2 });
  const isOwnershipWaived = (): boolean => waivers.has('one-owner');
  watchOwnership(world, limits, isOwnershipWaived);
  watchRecovery(world, limits, isOwnershipWaived);
  watchConfirmations(world, cluster, isOwnershipWaived);
  watchOrder(world, cluster, () => waivers.has('stop-order'));
  watchOperations(world);
  watchFailureAges(world);
  watchAbsentNodes(world, cluster, waivers);
  watchReleasedResources(world, waivers);
  watchWitnesses(world, cluster);
  watchResuming(world, cluster, waivers);
  watchResumeRecords(world);
  watchStoppedHosts(world, waivers);
  watchRiskReports(world);
  watchUnfenceableNodes(world, cluster);
  watchBlindSbd(world, cluster);
  watchQuorum(world, cluster, waivers);
  watchVoteCounts(world, cluster, waivers);
  watchTerms(world, cluster, waivers);
  watchPairTerms(world, cluster, waivers);
  watchMerges(world);
  watchDeliveryOrder(world);
  watchDeviceCalls(world, cluster);
  watchPowerEvidence(world, cluster);
  watchPowerOns(world, cluster);
  watchFencingRules(world, cluster);
  watchLeases(world);
  watchLoans(world, cluster);
  watchClientLinks(world, cluster);
  watchServiceChecks(world);
  if (cluster.isUnattended === true || cluster.isYieldingChecked === true) watchDualFencing(world);
}
