/** Derives the verdict of a run from its recorded events and from the final state of the nodes. */
import { epochMs } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import { readClusterStatus } from '@holdfast/status';
import { ARBITRATOR, type Host } from '@holdfast/world';
import type { Fault } from '../failures.ts';
import type { Outage } from './recorder.ts';
import { loopingNodes, type Simulation } from './simulation.ts';

type NodeReading = ReturnType<typeof readNodeMachine>;

/** The verdicts, from best to worst. */
export const VERDICTS = [
  'continues',
  'fails-over',
  'stops-safely',
  'waits-for-operator',
  'unsafe',
] as const;

export type Verdict = (typeof VERDICTS)[number];

/** The reason why services are unavailable or unsafe at the end of a run. */
export type Cause =
  | 'two-owners'
  | 'mutual-fencing'
  | 'wrong-node-fenced'
  | 'fencing-loop'
  | 'unsettled'
  | 'no-power'
  | 'no-node-left'
  | 'fencing-blocked'
  | 'waiting-for-all'
  | 'no-quorum'
  | 'not-monitored'
  | 'failed-stop'
  | 'operation-timeout'
  | 'no-eligible-node';

export type Outcome = {
  readonly verdict: Verdict;
  readonly cause: Cause | undefined;
  /** The time from the last failure until every interrupted service was available again. */
  readonly recoveryMs: number | undefined;
  /** True if an interrupted service came back on another node. */
  readonly hasMoved: boolean;
  /** True if a service is interrupted by a move after a node has rebooted and rejoined. */
  readonly movesAfterReboot: boolean;
  /** The services that are not available at the end. */
  readonly unavailable: readonly string[];
  /** The nodes that a fence device or their own watchdog switched off while they had power. */
  readonly switchedOff: readonly { readonly node: string; readonly by: 'fence' | 'watchdog' }[];
  /** The lost nodes that the cluster cannot confirm to be off. */
  readonly unconfirmed: readonly string[];
  /** The nodes that have no power at the end, other than through fencing. */
  readonly unpowered: readonly string[];
  /** True if the arbitrator has failed, or if no node that has power can reach it. */
  readonly isArbitratorLost: boolean;
  /** True if two nodes each decided to fence the other. */
  readonly isContested: boolean;
  /** True if fencing was aimed at a running node, so that the outcome can depend on timing. */
  readonly isRace: boolean;
  /** The description of the double ownership, if there is one. */
  readonly violation: string | undefined;
};

const CAUSE_VERDICTS: Readonly<Record<Cause, Verdict>> = {
  'two-owners': 'unsafe',
  'mutual-fencing': 'waits-for-operator',
  'wrong-node-fenced': 'waits-for-operator',
  'fencing-loop': 'waits-for-operator',
  unsettled: 'waits-for-operator',
  'no-power': 'stops-safely',
  'no-node-left': 'waits-for-operator',
  'fencing-blocked': 'waits-for-operator',
  'waiting-for-all': 'waits-for-operator',
  'no-quorum': 'stops-safely',
  'not-monitored': 'waits-for-operator',
  'failed-stop': 'waits-for-operator',
  'operation-timeout': 'waits-for-operator',
  'no-eligible-node': 'stops-safely',
};

export type RunEnd = {
  readonly faults: readonly Fault[];
  readonly failedAt: number;
  readonly isSettled: boolean;
};

export function outcomeOf(simulation: Simulation, end: RunEnd): Outcome {
  const { world, recording } = simulation;
  const { outages, commands, decisions } = recording;
  const facts = {
    unavailable: [...recording.watched.keys()]
      .map(({ id }) => id)
      .filter((id) => outages.some(({ service, until }) => service === id && until === undefined)),
    switchedOff: switchedOffNodes(simulation),
    unconfirmed: unconfirmedNodes(simulation),
    unpowered: world.hosts
      .map(({ name }) => name)
      .filter((name) => hasLostSupply(simulation, name)),
    isArbitratorLost: isArbitratorLost(simulation),
    isContested: [...decisions].some(
      (pair) => pair !== reversed(pair) && decisions.has(reversed(pair)),
    ),
    violation:
      world.violation?.checker.startsWith('two-') === true ? world.violation.text : undefined,
  };
  const cause = causeOf(simulation, facts, end);
  const recovery = recoveryOf(simulation, end.failedAt);
  const survived = recovery.recoveryMs === undefined ? 'continues' : 'fails-over';
  return {
    ...facts,
    ...recovery,
    verdict: cause === undefined ? survived : CAUSE_VERDICTS[cause],
    cause,
    recoveryMs: cause === undefined ? recovery.recoveryMs : undefined,
    isRace:
      facts.isContested ||
      commands.some(
        ({ by, target, isAlive }) => isAlive && by !== target && !recording.failedStops.has(target),
      ),
  };
}

function reversed(pair: string): string {
  return pair.split(' ').reverse().join(' ');
}

/** A move that starts only after a node has rebooted rebalances the cluster, and is not part of the recovery. */
function recoveryOf(
  { recording: { outages, watched, boots } }: Simulation,
  failedAt: number,
): Pick<Outcome, 'recoveryMs' | 'hasMoved' | 'movesAfterReboot'> {
  const rebootedAt = boots.find((at) => at > failedAt) ?? Infinity;
  const caused = outages.filter(({ from }) => from >= failedAt && from < rebootedAt);
  const before = new Map([...watched].map(([{ id }, nodes]) => [id, nodes]));
  const isElsewhere = ({ service, nodes }: Outage): boolean =>
    nodes.some((node) => before.get(service)?.includes(node) === false);
  return {
    recoveryMs:
      caused.length === 0
        ? undefined
        : Math.max(...caused.map(({ until }) => until ?? failedAt)) - failedAt,
    hasMoved: outages.some((outage) => outage.from < rebootedAt && isElsewhere(outage)),
    movesAfterReboot: outages.some(({ from }) => from >= rebootedAt),
  };
}

/** Lists each node once, with the first means that switched it off. */
function switchedOffNodes({ recording: { powerOffs } }: Simulation): Outcome['switchedOff'] {
  const all = powerOffs.flatMap(({ node, cause }) =>
    cause === 'fence' || cause === 'watchdog' ? [{ node, by: cause }] : [],
  );
  return all.filter((each) => all.find(({ node }) => node === each.node) === each);
}

function hasLostSupply({ world, recording }: Simulation, node: string): boolean {
  return (
    !world.host(node).isPowered() &&
    recording.powerOffs.findLast((each) => each.node === node)?.cause === 'supply'
  );
}

function isArbitratorLost({ world }: Simulation): boolean {
  if (world.arbitrator === undefined) return false;
  const canReach = (host: Host): boolean =>
    host.isPowered() && world.network.isConnected(host.name, ARBITRATOR);
  return !world.hardware.isWorking(ARBITRATOR) || !world.hosts.some(canReach);
}

function readingsOf({ world }: Simulation): readonly NodeReading[] {
  return world.hosts.flatMap((host) =>
    host.daemon === undefined || host.isFrozen() ? [] : [readNodeMachine(host.daemon.node)],
  );
}

/** Returns the views of the nodes that are allowed to recover resources. */
function activeReadingsOf(simulation: Simulation): readonly NodeReading[] {
  const isIgnored = clusterOption(simulation.design.configuration, 'no-quorum-policy') === 'ignore';
  return readingsOf(simulation).filter(({ quorum }) => quorum.quorate || isIgnored);
}

function unconfirmedNodes(simulation: Simulation): readonly string[] {
  if (!clusterOption(simulation.design.configuration, 'stonith-enabled')) return [];
  const names = activeReadingsOf(simulation).flatMap(({ cib }) =>
    readClusterStatus(cib, epochMs(simulation.world.hosts[0]?.wallMs() ?? 0))
      .nodes.filter(({ isUnclean }) => isUnclean)
      .map(({ name }) => name),
  );
  return simulation.design.nodes.filter((node) => names.includes(node));
}

type Facts = Pick<Outcome, 'unavailable' | 'unconfirmed' | 'unpowered' | 'violation'>;

function causeOf(
  simulation: Simulation,
  facts: Facts,
  { isSettled, faults }: RunEnd,
): Cause | undefined {
  if (facts.violation !== undefined) return 'two-owners';
  if (isMutuallyFenced(simulation)) return 'mutual-fencing';
  if (loopingNodes(simulation.recording).length > 0) return 'fencing-loop';
  if (!isSettled) return 'unsettled';
  if (facts.unavailable.length === 0) return undefined;
  if (simulation.recording.timeouts.length > 0) return 'operation-timeout';
  const isUnnoticed = (fault: Fault): boolean =>
    fault.kind === 'service-crash' &&
    facts.unavailable.includes(fault.service) &&
    simulation.design.services.some(({ id, monitorMs }) => id === fault.service && monitorMs === 0);
  return (
    clusterCauseOf(simulation, facts) ??
    (faults.some(isUnnoticed) ? 'not-monitored' : 'no-eligible-node')
  );
}

function clusterCauseOf(
  simulation: Simulation,
  { unconfirmed, unpowered }: Facts,
): Cause | undefined {
  const { world, recording } = simulation;
  const readings = readingsOf(simulation);
  if (unpowered.length === world.hosts.length) return 'no-power';
  if (recording.commands.some(({ target, victims }) => victims.some((victim) => victim !== target)))
    return 'wrong-node-fenced';
  if (readings.length === 0) return 'no-node-left';
  if (unconfirmed.length > 0) return 'fencing-blocked';
  if (activeReadingsOf(simulation).length === 0)
    return readings.some(({ quorum }) => quorum.waitingFor.length > 0)
      ? 'waiting-for-all'
      : 'no-quorum';
  const isStuck = (node: string): boolean =>
    !recording.powerOffs.some((each) => each.node === node);
  return [...recording.failedStops].some(isStuck) ? 'failed-stop' : undefined;
}

/** Two commands that cross on their way to the devices switch off both nodes at almost the same time. */
const MUTUAL_WINDOW_MS = 15_000;

function isMutuallyFenced({ recording: { powerOffs, commands } }: Simulation): boolean {
  const fenced = powerOffs.filter(({ cause }) => cause === 'fence');
  const hasFenced = (by: string, target: string): boolean =>
    commands.some(
      (each) =>
        each.by === by && each.target === target && each.victims.includes(target) && each.isAlive,
    );
  return fenced.some((one) =>
    fenced.some(
      (other) =>
        one.node !== other.node &&
        Math.abs(one.at - other.at) < MUTUAL_WINDOW_MS &&
        hasFenced(one.node, other.node) &&
        hasFenced(other.node, one.node),
    ),
  );
}
