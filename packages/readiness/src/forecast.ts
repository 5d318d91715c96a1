/** Predicts for each member whether every service would keep running, or run again, if that member failed now. */
import { type FencingConfig, readFencingConfig } from '@holdfast/fencing';
import {
  findingRule,
  findingsFrom,
  isLatentCause,
  isSameForecastCause,
  withOneRehearsal,
} from '@holdfast/findings';
import { offlineFinding, withAcceptance, standingFindings } from '@holdfast/findings/producers';
import type { Finding, NodeReadiness } from '@holdfast/ipc';
import type { MemberLossFacts } from '@holdfast/node';
import { scheduleRecheckAt } from '@holdfast/scheduler';
import { type Cluster, isDeclaredHarmless, readClusterStatus } from '@holdfast/status';
import { estimateLoans, estimateOutage } from './estimate.ts';
import { forecastFencing, unprovenFencing, withUntestedPaths } from './fencing.ts';
import type { FailoverForecast, ForecastCause, Obstacle, ReadinessInput } from './model.ts';
import { outageObstacles } from './outages.ts';
import { forecastRecovery, recoveryQuestion, type RecoveryQuestion } from './recovery.ts';
import { namesOf } from './services.ts';

type Situation = RecoveryQuestion & { readonly cluster: Cluster; readonly config: FencingConfig };

type NodeForecast = {
  readonly readiness: NodeReadiness;
  readonly obstacles: readonly Obstacle[];
  readonly unproven?: readonly Obstacle[];
};

/** The number of unproven steps that are listed for one node. */
const UNPROVEN_MAX = 20;

/** `checkpoint` is called before every scheduler run, and may throw to abandon the forecast. */
export function forecastFailover(
  input: ReadinessInput,
  checkpoint: () => void = () => undefined,
): FailoverForecast {
  const { cib, now, facts } = input;
  const cluster = readClusterStatus(cib, now);
  const question = recoveryQuestion(input, cluster, checkpoint);
  const recheckAtMs = scheduleRecheckAt(cluster);
  const outages = facts.configuredNodes < 2 ? [] : outageObstacles(input, cluster, checkpoint);
  if (question.services.size + outages.length === 0 || facts.configuredNodes < 2)
    return { state: 'not-applicable', nodes: [], causes: [], recheckAtMs };
  const situation = { ...question, cluster, config: readFencingConfig(cib.configuration) };
  const findings = lastingFindings(input, cluster);
  const standing = findingsFrom('no-failover', findings).map(obstacleOf);
  const forecasts = facts.members.map((member) =>
    withOutages(forecastNode(situation, member), outages, standing),
  );
  const causes = mergeCauses(forecasts);
  const nodes = forecasts.map(({ readiness }) => readiness);
  const state = causes.length === 0 ? 'ready' : 'not-ready';
  const doubts = findings
    .filter(({ code, impact }) => impact === 'unproven' || findingRule(code).preventsProof === true)
    .filter(({ isAccepted }) => !isAccepted)
    .map(({ code, subject, text, fix }) => ({
      code,
      subject,
      text,
      fix,
      nodes: nodes.map(({ node }) => node),
    }));
  const steps = withUntestedPaths(unprovenSteps(situation, forecasts), input);
  const unproven = [
    ...steps,
    ...doubts.filter((doubt) => !steps.some((step) => isSameForecastCause(step, doubt))),
  ];
  return { state, nodes, causes, unproven: withOneRehearsal(unproven), recheckAtMs };
}

/** Returns the findings that count against every node, whichever one fails. */
function lastingFindings(
  { warnings, facts, checks, reported = [] }: ReadinessInput,
  found: Cluster,
): readonly Finding[] {
  const own = standingFindings({
    found,
    warnings,
    checks,
    hasArbitrator: facts.arbitrator !== undefined,
  });
  return withAcceptance(found, [...own, ...reported]);
}

function obstacleOf({ code, subject, text, fix, sinceMs }: Finding): Obstacle {
  return { code, subject, text, fix, sinceMs: sinceMs ?? undefined };
}

function withOutages(
  forecast: NodeForecast,
  outages: readonly Obstacle[],
  standing: readonly Obstacle[],
): NodeForecast {
  if (outages.length + standing.length === 0) return forecast;
  const { readiness, obstacles } = forecast;
  const lost = [...new Set([...readiness.lost, ...outages.map(({ subject }) => subject)])];
  return {
    ...forecast,
    readiness: {
      ...readiness,
      isReady: false,
      lost,
      // A latent weakness, such as a fence race, does not affect the recovery from a hang.
      estimate: [...outages, ...standing].every(isLatentCause) ? readiness.estimate : null,
    },
    obstacles: [...outages, ...obstacles, ...standing],
  };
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
  const absences = absenceObstacles(cluster, input);
  if (input.facts.members.length === 1) return notReady(absences);
  const lacksQuorum = !member.keepsQuorum && cluster.options.quorumPolicy !== 'ignore';
  // A missing vote must not hide the other obstacles, because they also apply to a planned move.
  const isQuorate = member.keepsQuorum || lacksQuorum;
  const recovery = forecastRecovery(situation, { nodes: [node], action: 'fence', isQuorate });
  if (lacksQuorum)
    return notReady([quorumObstacle(input, node), ...absences, ...recovery.obstacles]);
  const stranded = [...services.values()].filter(({ nodes }) =>
    nodes.every((each) => each === node),
  );
  const question = { ...input, cluster, config, target: member };
  const fencing = forecastFencing(question, 'hang');
  const obstacles = [
    ...absences.filter(({ code }) => code === 'node-unclean'),
    ...(fencing.ok ? [] : fencing.fault),
    ...recovery.obstacles,
  ];
  const { moves, lost } = recovery;
  if (!fencing.ok) return notReady(obstacles, stranded);
  const unpowered = forecastFencing(question, 'power-loss');
  const disconnected = forecastFencing(question, 'circuit-loss');
  const latent = withoutHarmless(situation, [
    ...(disconnected.ok ? [] : powerLossCauses(disconnected.fault)),
    ...(input.rebootProblems ?? []).filter(({ subject }) => subject === node),
  ]);
  const outcomes = { hang: fencing.value, powerLoss: unpowered.ok ? unpowered.value : undefined };
  const isReady = obstacles.length + latent.length === 0;
  const estimate = isReady && moves.length > 0 ? estimateOf(question, outcomes, recovery) : null;
  return {
    readiness: { node, isReady, moves, lost, estimate },
    obstacles: [...obstacles, ...latent],
    unproven: [
      ...[fencing, unpowered, disconnected].flatMap((each) =>
        each.ok ? (unprovenFencing(question, each.value) ?? []) : [],
      ),
      ...recovery.unproven,
    ],
  };
}

/** A cause that concerns a whole node is harmless only if every service declares so, as `rsc_defaults` can. */
function withoutHarmless(
  { services }: Situation,
  obstacles: readonly Obstacle[],
): readonly Obstacle[] {
  return obstacles.filter(({ code }) =>
    [...services.values()].some(({ resource }) => !isDeclaredHarmless(resource, code)),
  );
}

/** A broken level that would have covered a power loss is the cause, rather than the BMC before it. */
function powerLossCauses(obstacles: readonly Obstacle[]): readonly Obstacle[] {
  const broken = obstacles
    .filter(({ code }) => code !== 'power-loss')
    .map((each) => ({
      ...each,
      code: 'power-loss',
      text: `a power loss could not be confirmed: ${each.text}`,
    }));
  return broken.length > 0 ? broken : obstacles;
}

/**
 * The fencing of a node without services needs no proof, unless that is true of every node. A standby counts although
 * nothing would move from it: writes to a replicated database, volume or cluster file system wait for its fencing.
 */
function unprovenSteps(
  { services }: Situation,
  forecasts: readonly NodeForecast[],
): readonly ForecastCause[] {
  const used = new Set<string>([...services.values()].flatMap(({ nodes }) => nodes));
  const active = forecasts.filter(
    ({ readiness: { node, moves } }) => used.has(node) || moves.length > 0,
  );
  return mergeCauses(
    (active.length > 0 ? active : forecasts).map(({ readiness, unproven = [] }) => ({
      readiness,
      obstacles: unproven.slice(0, UNPROVEN_MAX),
    })),
  );
}

export function absenceObstacles(
  { nodes }: Cluster,
  { lost = [] }: ReadinessInput,
): readonly Obstacle[] {
  return nodes
    .filter(({ kind, isOnline, isUnclean }) => kind === 'member' && (!isOnline || isUnclean))
    .map((node) =>
      node.isUnclean
        ? {
            code: 'node-unclean',
            subject: node.name,
            text: `${node.name} has not been confirmed off`,
            fix: `see crm explain fence ${node.name}`,
          }
        : { ...obstacleOf(offlineFinding(node, lost)), code: 'node-offline' },
    );
}

export function quorumObstacle({ facts }: ReadinessInput, node: string): Obstacle {
  const fix = 'see crm explain quorum';
  if (facts.arbitrator?.isCounted === false) {
    const text = 'the remaining nodes would have no quorum without the vote of the arbitrator';
    return { code: 'quorum', subject: 'arbitrator', text, fix };
  }
  const text = `the remaining nodes would have no quorum without ${node}`;
  return { code: 'quorum', subject: node, text, fix };
}

/** An absent node is the root cause of others. A lasting weakness of the design must not hide a new problem. */
const RANKS: Readonly<Record<string, number>> = {
  'node-unclean': -3,
  'node-offline': -3,
  'resource-down': -2,
  'start-failed': -1,
};

/** Lists each cause once, with all the nodes that it affects. */
function mergeCauses(forecasts: readonly NodeForecast[]): readonly ForecastCause[] {
  const causes: (Obstacle & { nodes: string[] })[] = [];
  for (const { readiness, obstacles } of forecasts)
    for (const obstacle of obstacles) {
      const known = causes.find((each) => isSameForecastCause(each, obstacle));
      if (known === undefined) causes.push({ ...obstacle, nodes: [readiness.node] });
      else if (!known.nodes.includes(readiness.node)) known.nodes.push(readiness.node);
    }
  const rank = (cause: Obstacle): number => RANKS[cause.code] ?? Number(isLatentCause(cause));
  return causes.sort((a, b) => rank(a) - rank(b));
}

function estimateOf(
  question: Parameters<typeof estimateOutage>[0],
  outcomes: Parameters<typeof estimateOutage>[1],
  { moves, startMs }: Pick<NodeReadiness, 'moves'> & { readonly startMs: number },
): NodeReadiness['estimate'] {
  return estimateLoans(question.cluster, moves) ?? estimateOutage(question, outcomes, startMs);
}
