/** Predicts the recovery that follows the successful fencing or the planned departure of members. */
import type { NodeName } from '@holdfast/base';
import { untiedVolumeUsers } from '@holdfast/cib';
import type { NodeReadiness } from '@holdfast/ipc';
import { type NodeLoss, type NodeLossOutcome, simulateNodeLoss } from '@holdfast/scheduler';
import { type Cluster, isDeclaredHarmless, primitivesOf, topAncestorOf } from '@holdfast/status';
import { type ActionDurations, criticalPathMs, recordedDurations } from './duration.ts';
import { localDataObstacles } from './local-data.ts';
import { missingFileObstacles } from './missing-files.ts';
import type { Obstacle, ReadinessInput } from './model.ts';
import { placementObstacles } from './placement.ts';
import {
  type PreflightLookup,
  preflightLookup,
  preflightObstacles,
  unexaminedInstance,
  unprovenStart,
  unrepairedStart,
} from './preflight.ts';
import { type Move, namesOf, runningServices, type RunningPrimitive } from './services.ts';
import {
  conflictWarnings,
  missingDataWarnings,
  standbyWarnings,
  warningsAgainst,
} from './warnings.ts';

export type RecoveryQuestion = {
  readonly input: ReadinessInput;
  readonly services: ReadonlyMap<string, RunningPrimitive>;
  readonly durations: ActionDurations;
  readonly preflights: PreflightLookup;
  /** The number of scheduler runs that may explain the loss of one member. */
  readonly trialsMax: number;
  readonly checkpoint: () => void;
};

/**
 * Limits the scheduler runs that explain a forecast, in resources times nodes, summed over all runs. A large cluster
 * therefore gets only the obstacles that the scheduler met, and not those that it would meet next.
 */
const TRIAL_SIZE_MAX = 20_000;

export function recoveryQuestion(
  input: ReadinessInput,
  cluster: Cluster,
  checkpoint: () => void,
): RecoveryQuestion {
  const { cib, facts, preflights = [] } = input;
  const size = cluster.resources.flatMap(primitivesOf).length * cluster.nodes.length;
  return {
    input,
    services: runningServices(cluster),
    durations: recordedDurations(cib, preflights),
    preflights: preflightLookup(cluster, preflights),
    trialsMax: Math.floor(TRIAL_SIZE_MAX / size / facts.members.length),
    checkpoint,
  };
}

/** The number of lost resources for which causes are sought. Each costs several scheduler runs. */
const EXPLAINED_MAX = 5;

type Loss = Pick<NodeLoss, 'action' | 'isQuorate'> & {
  readonly nodes: readonly [NodeName, ...NodeName[]];
};

type Recovery = Pick<NodeReadiness, 'moves' | 'lost'> & {
  readonly obstacles: readonly Obstacle[];
  readonly unproven: readonly Obstacle[];
  readonly startMs: number;
};

export function forecastRecovery(situation: RecoveryQuestion, loss: Loss): Recovery {
  const { input, services, durations, trialsMax, checkpoint } = situation;
  const { cib, now } = input;
  const isLeaving = (node: NodeName): boolean => loss.nodes.includes(node);
  const outcome = simulateNodeLoss({ cib, now, ...loss, trialsMax, checkpoint });
  const after = runningServices(outcome.cluster);
  const atOnce = runningServices(outcome.beforeRecheck);
  const lost = [...services].flatMap(([key, service]) => {
    const rest = after.get(key);
    if (rest === undefined || !atOnce.has(key)) return [service];
    // An instance that has failed or is not monitored is still listed as active, but may not be serving.
    const isDoubtful = rest.resource.isFailed || !rest.isMonitored;
    return isDoubtful && loss.action === 'fence' && service.nodes.some(isLeaving) ? [service] : [];
  });
  const moves = [...after].flatMap(([key, { resource, task, nodes }]) =>
    nodes
      .filter((to) => services.get(key)?.nodes.includes(to) === false)
      .map((to) => ({
        resource,
        task,
        from: services.get(key)?.nodes.find(isLeaving) ?? loss.nodes[0],
        to,
      })),
  );
  return {
    moves: moves.map(({ resource, to, task }) => ({ resource: resource.xmlId, to, task })),
    lost: namesOf(lost),
    obstacles: [
      ...explainLost(input, outcome, { lost, nodes: loss.nodes }),
      ...moves.flatMap((move) => moveObstacles(situation, move)),
      ...volumeObstacles(input, moves),
      ...moves.flatMap(({ resource }) => localDataObstacles(outcome.cluster, resource)),
      ...lastCopyObstacles(situation, loss.nodes),
      ...loss.nodes.flatMap((node) => cloneObstacles(situation, node)),
    ],
    unproven: [
      ...moves.flatMap((move) => unprovenStart(situation.preflights, move) ?? []),
      ...loss.nodes
        .flatMap((node) => remainingInstances(situation, node).flat())
        .flatMap(({ resource, to }) => unexaminedInstance(situation.preflights, resource, to)),
    ],
    startMs: outcome.transitions.reduce((sum, each) => sum + criticalPathMs(each, durations), 0),
  };
}

/** Explains the first lost service of each top-level resource, because its later members depend on that one. */
function explainLost(
  input: ReadinessInput,
  outcome: NodeLossOutcome,
  {
    lost,
    nodes,
  }: { readonly lost: readonly RunningPrimitive[]; readonly nodes: readonly NodeName[] },
): readonly Obstacle[] {
  const firsts = new Map(lost.toReversed().map((each) => [topAncestorOf(each.resource), each]));
  const found = [...firsts.values()]
    .toReversed()
    .slice(0, EXPLAINED_MAX)
    .flatMap((service) => placementObstacles({ input, outcome, service, nodes }));
  // A resource that depends on another lost resource has only a derived cause.
  const specific = found.filter(({ code }) => code !== 'placement');
  return specific.length > 0 ? specific : found;
}

/** Returns the reasons to expect that an action that the scheduler would order would fail. */
function moveObstacles({ input, preflights }: RecoveryQuestion, move: Move): readonly Obstacle[] {
  const { warnings, disks, missingFiles } = input;
  const { resource, task, from, to } = move;
  const disk = disks
    .filter(({ node }) => node === to)
    .map(({ trouble, sinceMs }) => ({
      code: 'disk',
      subject: to,
      text: `${to} cannot write its state: ${trouble}`,
      fix: `free space on the disk of ${to}, or repair it`,
      sinceMs: sinceMs ?? undefined,
    }));
  const promotion = {
    resource: resource.xmlId,
    from,
    to,
    isPair: input.facts.configuredNodes === 2,
  };
  const refusals = task === 'promote' ? warningsAgainst(warnings, promotion) : [];
  const missing = missingFileObstacles(missingFiles, resource, to);
  return [
    ...(missing.length > 0 ? missing : preflightObstacles(preflights, move)),
    ...(refusals.length > 0 ? refusals : standbyWarnings(warnings, move)),
    ...conflictWarnings(warnings, move),
    ...unrepairedStart(preflights, move),
    ...disk,
  ];
}

/** Returns the other instances of each unpromoted clone that has one on this node. */
function remainingInstances(
  { services }: RecoveryQuestion,
  from: NodeName,
): readonly (readonly Move[])[] {
  const promoted = namesOf([...services.values()].filter(({ task }) => task === 'promote'));
  return [...services.values()]
    .filter(({ resource, nodes }) => nodes.includes(from) && !promoted.includes(resource.xmlId))
    .map(({ resource, task, nodes }) =>
      nodes.filter((to) => to !== from).map((to) => ({ resource, task, from, to })),
    );
}

/** A clone that loses an instance depends on the others, of which at least one must be free of problems. */
function cloneObstacles(situation: RecoveryQuestion, from: NodeName): readonly Obstacle[] {
  const { input, preflights } = situation;
  return remainingInstances(situation, from).flatMap((others) => {
    const found = others.map((move) => [
      ...standbyWarnings(input.warnings, move),
      ...preflightObstacles(preflights, move),
    ]);
    return found.every(({ length }) => length > 0) ? found.flat() : [];
  });
}

/** A primary without a usable disk keeps its role when its peer leaves, but loses access to the data. */
function lastCopyObstacles(
  { input, services }: RecoveryQuestion,
  leaving: readonly NodeName[],
): readonly Obstacle[] {
  return [...services.values()]
    .filter(
      ({ task, nodes }) => task === 'promote' && !nodes.some((node) => leaving.includes(node)),
    )
    .flatMap(({ resource }) => {
      const hosts = primitivesOf(topAncestorOf(resource)).flatMap(({ active }) =>
        active.map(({ name }) => name),
      );
      const remaining = hosts.filter((node) => !leaving.includes(node));
      const found = remaining.map((node) =>
        missingDataWarnings(input.warnings, resource.xmlId, node),
      );
      return remaining.length < hosts.length && found.every(({ length }) => length > 0)
        ? found.flat()
        : [];
    });
}

function volumeObstacles({ cib }: ReadinessInput, moves: readonly Move[]): readonly Obstacle[] {
  const code = 'untied-volume';
  return untiedVolumeUsers(cib.configuration)
    .filter((user) =>
      moves.some(
        ({ resource }) => resource.xmlId === user.resource && !isDeclaredHarmless(resource, code),
      ),
    )
    .map(({ resource: subject, text, commands }) => ({
      code,
      subject,
      text,
      fix: commands.join('; '),
    }));
}
