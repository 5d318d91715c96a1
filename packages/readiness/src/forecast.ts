/** Predicts for each member whether every service would keep running, or run again, if that member failed now. */
import type { NodeName } from '@holdfast/base';
import { type FencingConfig, readFencingConfig } from '@holdfast/fencing';
import type { NodeReadiness } from '@holdfast/ipc';
import type { MemberLossFacts } from '@holdfast/node';
import { type NodeLossOutcome, scheduleRecheckAt, simulateNodeLoss } from '@holdfast/scheduler';
import { type Cluster, primitivesOf, readClusterStatus, topAncestorOf } from '@holdfast/status';
import { type ActionDurations, criticalPathMs, recordedDurations } from './duration.ts';
import { forecastFencing } from './fencing.ts';
import {
  type FailoverForecast,
  type ForecastCause,
  isSameForecastCause,
  type Obstacle,
  type ReadinessInput,
} from './model.ts';
import { missingFileObstacles } from './missing-files.ts';
import { placementObstacles } from './placement.ts';
import { runningServices, type Service } from './services.ts';
import { warningsAgainst } from './warnings.ts';

type Situation = {
  readonly input: ReadinessInput;
  readonly cluster: Cluster;
  readonly config: FencingConfig;
  readonly services: ReadonlyMap<string, Service>;
  readonly durations: ActionDurations;
  /** The number of scheduler runs that may explain the loss of one member. */
  readonly trialsMax: number;
  readonly checkpoint: () => void;
};

type NodeForecast = { readonly readiness: NodeReadiness; readonly obstacles: readonly Obstacle[] };

/** The number of lost resources for which causes are sought. Each costs several scheduler runs. */
const EXPLAINED_MAX = 5;

/**
 * Limits the scheduler runs that explain a forecast, in resources times nodes, summed over all runs. A large cluster
 * therefore gets only the obstacles that the scheduler met, and not those that it would meet next.
 */
const TRIAL_SIZE_MAX = 20_000;

/** An arbitrator revokes the vote of a silent node after this many heartbeat intervals. */
const ARBITRATOR_INTERVALS = 1.5;

/** `checkpoint` is called before every scheduler run, and may throw to abandon the forecast. */
export function forecastFailover(
  input: ReadinessInput,
  checkpoint: () => void = () => undefined,
): FailoverForecast {
  const { cib, now, facts } = input;
  const cluster = readClusterStatus(cib, now);
  const services = runningServices(cluster);
  const recheckAtMs = scheduleRecheckAt(cluster);
  if (services.size === 0 || facts.configuredNodes < 2)
    return { state: 'not-applicable', nodes: [], causes: [], recheckAtMs };
  const config = readFencingConfig(cib.configuration);
  const durations = recordedDurations(cib);
  const size = cluster.resources.flatMap(primitivesOf).length * cluster.nodes.length;
  const trialsMax = Math.floor(TRIAL_SIZE_MAX / size / facts.members.length);
  const situation = { input, cluster, config, services, durations, trialsMax, checkpoint };
  const forecasts = facts.members.map((member) => forecastNode(situation, member));
  const causes = mergeCauses(forecasts);
  const nodes = forecasts.map(({ readiness }) => readiness);
  return { state: causes.length === 0 ? 'ready' : 'not-ready', nodes, causes, recheckAtMs };
}

function forecastNode(situation: Situation, member: MemberLossFacts): NodeForecast {
  const { input, cluster, config, services } = situation;
  const { name: node } = member;
  const notReady = (
    obstacles: readonly Obstacle[],
    affected = [...services.values()],
  ): NodeForecast => {
    const lost = namesOf(affected);
    return { readiness: { node, isReady: false, moves: [], lost, estimate: null }, obstacles };
  };
  const absences = absenceObstacles(cluster);
  if (input.facts.members.length === 1) return notReady(absences);
  if (!member.keepsQuorum && cluster.options.quorumPolicy !== 'ignore')
    return notReady([quorumObstacle(situation, node), ...absences]);
  const stranded = [...services.values()].filter(({ nodes }) =>
    nodes.every((each) => each === node),
  );
  const fencing = forecastFencing({ ...input, cluster, config, target: member });
  const recovery = forecastRecovery(situation, member);
  const obstacles = [
    ...absences.filter(({ code }) => code === 'node-unclean'),
    ...(fencing.ok ? [] : fencing.fault),
    ...recovery.obstacles,
  ];
  const { moves, lost, startMs } = recovery;
  if (!fencing.ok) return notReady(obstacles, stranded);
  const isReady = obstacles.length === 0;
  const estimate = isReady && moves.length > 0 ? estimateOf(input, fencing.value, startMs) : null;
  return { readiness: { node, isReady, moves, lost, estimate }, obstacles };
}

function estimateOf(
  { detectMs: ringMs, facts }: ReadinessInput,
  fenceMs: number,
  startMs: number,
): NodeReadiness['estimate'] {
  const voteMs = ARBITRATOR_INTERVALS * (facts.arbitrator?.heartbeatMs ?? 0);
  // Only half of the nodes need the arbitrator's vote for quorum.
  const needsVote = 2 * (facts.members.length - 1) <= facts.configuredNodes;
  const detectMs = Math.max(ringMs, needsVote ? voteMs : 0);
  return { totalMs: detectMs + fenceMs + startMs, detectMs, fenceMs, startMs };
}

type Recovery = Pick<NodeReadiness, 'moves' | 'lost'> & {
  readonly obstacles: readonly Obstacle[];
  readonly startMs: number;
};

/** Predicts the recovery that follows successful fencing. */
function forecastRecovery(situation: Situation, member: MemberLossFacts): Recovery {
  const { input, services, durations, trialsMax, checkpoint } = situation;
  const { cib, now } = input;
  const { name: node, keepsQuorum: isQuorate } = member;
  const outcome = simulateNodeLoss({ cib, now, node, isQuorate, trialsMax, checkpoint });
  const after = runningServices(outcome.cluster);
  const atOnce = runningServices(outcome.beforeRecheck);
  const lost = [...services].flatMap(([key, service]) => {
    const rest = after.get(key);
    if (rest === undefined || !atOnce.has(key)) return [service];
    // An instance that has failed or is not monitored is still listed as active, but may not be serving.
    const isDoubtful = rest.resource.isFailed || !rest.isMonitored;
    return isDoubtful && service.nodes.includes(node) ? [service] : [];
  });
  const moves = [...after].flatMap(([key, { resource, task, nodes }]) =>
    nodes
      .filter((to) => services.get(key)?.nodes.includes(to) === false)
      .map((to) => ({ resource, to, task })),
  );
  return {
    moves: moves.map((move) => ({ ...move, resource: move.resource.xmlId })),
    lost: namesOf(lost),
    obstacles: [
      ...explainLost(input, outcome, { lost, node }),
      ...moves.flatMap((move) => moveObstacles(input, move, node)),
    ],
    startMs: outcome.transitions.reduce((sum, each) => sum + criticalPathMs(each, durations), 0),
  };
}

/** Explains the first lost service of each top-level resource, because its later members depend on that one. */
function explainLost(
  input: ReadinessInput,
  outcome: NodeLossOutcome,
  { lost, node }: { readonly lost: readonly Service[]; readonly node: NodeName },
): readonly Obstacle[] {
  const firsts = new Map(lost.toReversed().map((each) => [topAncestorOf(each.resource), each]));
  const found = [...firsts.values()]
    .toReversed()
    .slice(0, EXPLAINED_MAX)
    .flatMap((service) => placementObstacles({ input, outcome, service, node }));
  // A resource that depends on another lost resource has only a derived cause.
  const specific = found.filter(({ code }) => code !== 'placement');
  return specific.length > 0 ? specific : found;
}

/** Returns the reasons to expect that an action that the scheduler would order would fail. */
function moveObstacles(
  { warnings, disks, missingFiles }: ReadinessInput,
  { resource, to, task }: Pick<Service, 'resource' | 'task'> & { readonly to: NodeName },
  from: NodeName,
): readonly Obstacle[] {
  const disk = disks
    .filter(({ node }) => node === to)
    .map(({ trouble, sinceMs }) => ({
      code: 'disk',
      subject: to,
      text: `${to} cannot write its state: ${trouble}`,
      fix: `free space on the disk of ${to}, or repair it`,
      sinceMs: sinceMs ?? undefined,
    }));
  const promotion = { resource: resource.xmlId, from, to };
  return [
    ...missingFileObstacles(missingFiles, resource, to),
    ...(task === 'promote' ? warningsAgainst(warnings, promotion) : []),
    ...disk,
  ];
}

function absenceObstacles({ nodes }: Cluster): readonly Obstacle[] {
  return nodes
    .filter(({ kind, isOnline, isUnclean }) => kind === 'member' && (!isOnline || isUnclean))
    .map(({ name, isUnclean }) =>
      isUnclean
        ? {
            code: 'node-unclean',
            subject: name,
            text: `${name} has not been confirmed off`,
            fix: `see crm explain fence ${name}`,
          }
        : {
            code: 'node-offline',
            subject: name,
            text: `${name} is offline`,
            fix: `crm cluster start (on ${name})`,
          },
    );
}

function quorumObstacle({ input: { facts } }: Situation, node: NodeName): Obstacle {
  const fix = 'see crm explain quorum';
  if (facts.arbitrator?.isCounted === false) {
    const text = 'the remaining nodes would have no quorum without the vote of the arbitrator';
    return { code: 'quorum', subject: 'arbitrator', text, fix };
  }
  const text = `the remaining nodes would have no quorum without ${node}`;
  return { code: 'quorum', subject: node, text, fix };
}

function namesOf(services: readonly Service[]): readonly string[] {
  return [...new Set(services.map(({ resource }) => resource.xmlId))];
}

/** Lists each cause once, with all the nodes that it affects. An absent node is listed first, as the root cause. */
function mergeCauses(forecasts: readonly NodeForecast[]): readonly ForecastCause[] {
  const causes: (Obstacle & { nodes: string[] })[] = [];
  for (const { readiness, obstacles } of forecasts)
    for (const obstacle of obstacles) {
      const known = causes.find((each) => isSameForecastCause(each, obstacle));
      if (known === undefined) causes.push({ ...obstacle, nodes: [readiness.node] });
      else if (!known.nodes.includes(readiness.node)) known.nodes.push(readiness.node);
    }
  const rank = ({ code }: Obstacle): number =>
    code === 'node-unclean' || code === 'node-offline' ? 0 : 1;
  return causes.sort((a, b) => rank(a) - rank(b));
}
