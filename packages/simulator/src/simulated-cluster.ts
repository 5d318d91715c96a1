/** Builds a simulated cluster from a plan: hosts, network, power and checks. */
import { epochMs, milliseconds, type NodeId, type NodeName, prng } from '@holdfast/base';
import { schedule } from '@holdfast/scheduler';
import { totemTimeouts } from '@holdfast/totem';
import type { QdeviceClientConfig } from '@holdfast/qdevice';
import { SimulatedArbitrator } from './arbitrator.ts';
import { SimulationEventQueue } from './event-queue.ts';
import { SimulatedAttributeAgents } from './attribute-agents.ts';
import { ExplanationChecker } from './checks/explanations.ts';
import { OwnershipChecker } from './checks/owners.ts';
import { WorldRecord } from './checks/world-record.ts';
import { FencingChecker } from './checks/fencing.ts';
import { FaultInjector } from './faults.ts';
import { SimulationHistory } from './history.ts';
import { SimulatedHost } from './host.ts';
import type { SimulatedHostSetup, SimulatorPlanner, SimulationTimeSpent } from './host-setup.ts';
import { SimulatedNetwork } from './network.ts';
import { SimulatedOperator } from './operator.ts';
import type { SimulationPlan, PlannedNode } from './plan.ts';
import {
  plantedAttributeNeglectOf,
  EARLY_ACK_LAG_MS,
  plantedNeglectOf,
  plantMissingFenceWait,
} from './planted-bugs.ts';
import { PLANTED_VOTES } from './planted-votes.ts';
import { SimulatedPower, type SimulatedPowerWatch } from './power.ts';
import type { SimulationContext } from './simulation-context.ts';
import { watchHosts } from './watch-hosts.ts';

/** 2026-01-01T00:00:00Z: the wall clock at virtual time 0. */
const WALL_START_MS = 1_767_225_600_000;

export type SimulatedCluster = {
  readonly plan: SimulationPlan;
  readonly stage: SimulationContext;
  readonly hosts: readonly SimulatedHost[];
  readonly network: SimulatedNetwork;
  readonly power: SimulatedPower;
  readonly owners: OwnershipChecker;
  readonly shots: FencingChecker;
  readonly explanations: ExplanationChecker | undefined;
  readonly operator: SimulatedOperator;
  readonly attributes: SimulatedAttributeAgents;
  readonly faults: FaultInjector;
  readonly arbitrator: SimulatedArbitrator | undefined;
  readonly spent: SimulationTimeSpent;
};

const honestPlanner: SimulatorPlanner = (cib, wallMs) => {
  const now = epochMs(wallMs);
  const { graph, notes, recheckAt } = schedule({ cib, now });
  const recheckInMs =
    recheckAt === undefined ? undefined : milliseconds(Math.max(0, recheckAt - now));
  return { graph, notes, recheckInMs };
};

export function createSimulatedCluster(
  plan: SimulationPlan,
  clock: () => number,
): SimulatedCluster {
  const stage: SimulationContext = {
    agenda: new SimulationEventQueue(),
    history: new SimulationHistory(),
    dice: prng(plan.seed ^ 0x5eed),
    violation: undefined,
  };
  const hosts: SimulatedHost[] = [];
  const byId = new Map<number, SimulatedHost>();
  const spent: SimulationTimeSpent = { ringMs: 0, nodeMs: 0, scheduleMs: 0, schedules: 0 };
  const ids = plan.nodes.map(({ id }) => id);
  const network = new SimulatedNetwork(stage, ids, (to, bytes) => byId.get(to)?.receive(bytes));
  const owners = new OwnershipChecker(stage);
  const mayStartAlone = plan.hasArbitrator && !plan.waitForAll;
  const shots = new FencingChecker(
    stage,
    (id) => mayStartAlone || byId.get(id)?.daemon?.hasCompany === true,
    plan.lastManStanding,
  );
  const names = plan.nodes.map(({ name }) => name);
  const powerWatch = watchPower(hosts, owners, shots);
  const power = new SimulatedPower(stage, names, powerWatch, plan.plant === 'believed-lie');
  const onConfirm = (node: NodeName): void => {
    owners.proven(node);
  };
  const operator = new SimulatedOperator(
    stage,
    hosts,
    { power, onConfirm },
    plan.operatorPauseMsMax,
  );
  const isUndampened = plan.plant === 'undampened';
  const attributes = new SimulatedAttributeAgents(stage, hosts, { seed: plan.seed, isUndampened });
  const record = new WorldRecord(() => stage.agenda.now());
  const explanations = explanationCheckerOf(plan, { stage, record, owners });
  const watchers = { owners, shots, operator, attributes, explanations };
  const watch = watchHosts({ ...watchers, stage, byId, record, hasArbitrator: plan.hasArbitrator });
  const arbitrator = arbitratorOf(plan, { stage, network, hostOf: (id) => byId.get(id) });
  const planner =
    plan.plant === 'no-fence-wait' ? plantMissingFenceWait(honestPlanner) : honestPlanner;
  for (const each of plan.nodes) {
    const setup = setupOf(plan, each, {
      ...{ stage, network, power, planner, clock, spent },
      arbitrator,
    });
    const host = new SimulatedHost(each.id, each.name, setup, watch);
    hosts.push(host);
    byId.set(each.id, host);
    stage.agenda.at(each.startsAtMs, () => {
      host.startDaemon();
    });
  }
  const faults = new FaultInjector({ stage, hosts, network, power, arbitrator }, plan.pauseMsMax);
  return { plan, stage, hosts, network, power, ...watchers, faults, spent, arbitrator };
}

/** Skips the slow explanation checks if an unrelated bug is injected. */
function explanationCheckerOf(
  plan: SimulationPlan,
  around: ConstructorParameters<typeof ExplanationChecker>[1],
): ExplanationChecker | undefined {
  const isAsked = plan.plant === undefined || plan.plant === 'stale-reasons';
  return isAsked ? new ExplanationChecker(plan, around) : undefined;
}

function arbitratorOf(
  { hasArbitrator, plant }: SimulationPlan,
  around: Omit<ConstructorParameters<typeof SimulatedArbitrator>[0], 'plant'>,
): SimulatedArbitrator | undefined {
  const planted = PLANTED_VOTES.find((each) => each === plant);
  return hasArbitrator ? new SimulatedArbitrator({ ...around, plant: planted }) : undefined;
}

function setupOf(
  plan: SimulationPlan,
  own: PlannedNode,
  parts: Pick<
    SimulatedHostSetup,
    'stage' | 'network' | 'power' | 'planner' | 'clock' | 'spent' | 'arbitrator'
  >,
): SimulatedHostSetup {
  const nodes = plan.nodes.map(({ id }) => id);
  const votes = new Map<NodeId, number>(nodes.map((id) => [id, 1]));
  const times = totemTimeouts({ tokenMs: plan.tokenMs, nodeCount: nodes.length });
  return {
    ...parts,
    ringConfig: {
      ...times,
      self: own.id,
      nodes,
      clusterName: 'simulated',
    },
    nodeConfig: {
      frozenAfterMs: plan.plant === 'trusts-old-view' ? undefined : times.tokenMs,
      self: own.id,
      watchdogMs: plan.watchdogMs,
      clusterName: 'simulated',
      names: new Map<NodeId, NodeName>(plan.nodes.map(({ id, name }) => [id, name])),
      quorum: {
        self: own.id,
        names: new Map<NodeId, NodeName>(plan.nodes.map(({ id, name }) => [id, name])),
        votes,
        expectedVotes: nodes.length,
        twoNode: nodes.length === 2 && !plan.hasArbitrator,
        waitForAll: plan.waitForAll,
        lastManStanding: plan.lastManStanding ? { windowMs: milliseconds(10_000) } : undefined,
        autoTieBreaker: plan.autoTieBreaker ? { kind: 'lowest' } : undefined,
        downscale: undefined,
        tracksExpectedVotes: false,
        device: plan.hasArbitrator ? SIMULATED_DEVICE : undefined,
        digests: {},
      },
      qdevice: plan.hasArbitrator ? qdeviceOf(own, nodes, plan.heuristics) : undefined,
    },
    watchdogMs: plan.watchdogMs,
    neglect: plantedNeglectOf(plan),
    attributeNeglect: plantedAttributeNeglectOf(plan),
    forgetsOrders: plan.plant === 'forgotten-orders',
    isWatchdogDead: plan.plant === 'dead-watchdog',
    firstCib: own.knowsCib ? plan.firstCib : undefined,
    diskLagMs: plan.plant === 'early-ack' ? EARLY_ACK_LAG_MS : undefined,
    wallStartMs: WALL_START_MS,
    wallOffsetMs: own.wallOffsetMs,
  };
}

/** A short interval, so that the arbitrator drops a silent node after three seconds. */
const HEARTBEAT_MS = milliseconds(2000);

const SIMULATED_DEVICE = {
  votes: 1,
  timeoutMs: milliseconds(2500),
  syncTimeoutMs: milliseconds(10_000),
  masterWins: false,
};

function qdeviceOf(
  own: PlannedNode,
  nodes: readonly NodeId[],
  mode: SimulationPlan['heuristics'],
): QdeviceClientConfig {
  return {
    server: 'arbitrator',
    clusterName: 'simulated',
    self: own.id,
    nodes,
    algorithm: 'ffsplit',
    tieBreaker: { mode: 'lowest' },
    keepsActivePartition: true,
    tls: 'off',
    heartbeatMs: HEARTBEAT_MS,
    connectTimeoutMs: HEARTBEAT_MS,
    heuristics: mode && {
      commands: [],
      intervalMs: mode === 'on' ? milliseconds(3000) : undefined,
      timeoutMs: milliseconds(1250),
      syncTimeoutMs: milliseconds(8000),
    },
  };
}

function watchPower(
  hosts: readonly SimulatedHost[],
  owners: OwnershipChecker,
  shots: FencingChecker,
): SimulatedPowerWatch {
  const hostOf = (node: NodeName): SimulatedHost | undefined =>
    hosts.find(({ name }) => name === node);
  return {
    onShot: (node) => {
      shots.hit(node);
    },
    onDown: (node) => hostOf(node)?.powerOff(),
    onPower: (node) => hostOf(node)?.powerOn(),
    onProof: (node) => {
      owners.proven(node);
    },
  };
}
