/**
 * Builds the suggested commands at the end of an explanation. A trial first verifies that the commands have the
 * intended effect.
 */
import type { NodeName } from '@holdfast/base';
import {
  type Cluster,
  type ClusterResource,
  endStandbyCommand,
  needsAllCopies,
  primitivesOf,
} from '@holdfast/status';
import { type CauseRemedy, type DecisionCause, removalsOf } from './cause.ts';
import { afterFixText } from './failures.ts';
import { placesOfResource } from './place.ts';
import { isThereQuestion, mayRunThereQuestion } from './questions.ts';
import { banRemedy, moveRemedy } from './remedies.ts';
import { hasInstances, type NodeStanding } from './standing.ts';
import { askWithout, type ScheduleQuestion, sufficientCauses } from './sufficient-causes.ts';
import type { ScheduleTrials } from './trials.ts';

export type ScheduleWayOut = {
  readonly commands: readonly string[];
  /** False if the commands alone are not sufficient. */
  readonly isEnough: boolean;
  /** Whether one of the commands clears failures. */
  readonly hasCleanup: boolean;
  /** The node that the commands move the resource to, if that is their purpose. */
  readonly to: NodeName | undefined;
};

export function wayOutText({ commands, isEnough, to }: ScheduleWayOut, needsFix: boolean): string {
  const title = isEnough ? 'Fix' : 'Partial fix';
  const text = needsFix ? afterFixText(commands.join('; ')) : commands.join('; ');
  return `${to === undefined ? title : `To have it on ${to}`}: ${text}`;
}

type Step = CauseRemedy & Pick<DecisionCause, 'removals'>;

function commandsOf(steps: readonly Step[]): readonly string[] {
  const needed = steps.filter((step) => !isCoveredCleanup(step, steps));
  return [...new Set(needed.flatMap(({ remedy }) => remedy ?? []))];
}

/** A cleanup on one node is redundant if the same resource is also cleaned up on all nodes. */
function isCoveredCleanup({ remedyChanges = [] }: Step, steps: readonly Step[]): boolean {
  const everywhere = steps
    .flatMap((step) => step.remedyChanges ?? [])
    .flatMap((each) => (each.kind === 'cleanup' && each.node === undefined ? [each.of] : []));
  return (
    remedyChanges.length > 0 &&
    remedyChanges.every(
      (each) => each.kind === 'cleanup' && each.node !== undefined && everywhere.includes(each.of),
    )
  );
}

function hasCleanup(steps: readonly Step[]): boolean {
  return steps.some(({ remedyChanges = [] }) =>
    remedyChanges.some(({ kind }) => kind === 'cleanup'),
  );
}

function lacksCommand({ remedy, isLink }: DecisionCause): boolean {
  return remedy === undefined && isLink !== true;
}

/** An agent sets a promotion score only after its instance has started. */
function followsFromStart(
  { calculation }: ScheduleTrials,
  { removals = [] }: DecisionCause,
): boolean {
  const [change] = removals;
  if (change?.kind !== 'new-attribute') return false;
  const instances = calculation.cluster.resources
    .flatMap(primitivesOf)
    .filter(({ xmlId }) => change.name === `master-${xmlId}`);
  return (
    instances.length > 0 &&
    instances.every(({ active }) => active.every(({ name }) => name !== change.node))
  );
}

function isOutdatedCopy({ statement }: DecisionCause): boolean {
  return statement.kind === 'constraint' && statement.effect === 'outdated-copy';
}

/** Returns true if the steps achieve the goal. If the trial limit is reached, the steps are assumed to work. */
function reaches(trials: ScheduleTrials, goal: ScheduleQuestion, steps: readonly Step[]): boolean {
  const changes = steps.flatMap(({ remedy, remedyChanges, removals }) =>
    remedy === undefined ? [] : (remedyChanges ?? removals ?? []),
  );
  // The crm shell accepts a remote node only if it is configured as a node.
  const { nodes } = trials.calculation.cluster.cib.configuration;
  const isRefused = changes.some(
    (each) =>
      'node' in each && each.node !== undefined && nodes.every(({ name }) => name !== each.node),
  );
  return !isRefused && askWithout(trials, goal, changes)?.isOpen !== false;
}

export function wayOutOf(
  trials: ScheduleTrials,
  goal: ScheduleQuestion,
  causes: readonly DecisionCause[],
): ScheduleWayOut | undefined {
  const commands = commandsOf(causes);
  if (commands.length === 0) return undefined;
  const steps = causes.map((cause) =>
    followsFromStart(trials, cause) ? { ...cause, remedy: '' } : cause,
  );
  const isEnough = reaches(trials, goal, steps);
  // A command that would start a service on its outdated copy achieves nothing.
  if (!isEnough && (!causes.some(lacksCommand) || causes.some(isOutdatedCopy))) return undefined;
  return { commands, isEnough, hasCleanup: hasCleanup(causes), to: undefined };
}

/** A trial assumes that any copy can be promoted once it runs, so it would end the standby of only one node. */
export function withAllCopies(
  cluster: Cluster,
  resource: ClusterResource,
  wayOut: ScheduleWayOut,
): ScheduleWayOut {
  const online = cluster.nodes
    .filter((node) => node.isOnline && node.isStandby)
    .map(endStandbyCommand);
  return online.some((each) => wayOut.commands.includes(each)) && needsAllCopies(cluster, resource)
    ? { ...wayOut, commands: [...new Set([...wayOut.commands, ...online])] }
    : wayOut;
}

/** Returns the shortest list of commands that moves the resource to the node. */
export function wayToNode(
  trials: ScheduleTrials,
  resource: ClusterResource,
  { node, barriers, isBelowZero }: NodeStanding,
): ScheduleWayOut | undefined {
  const goal = isThereQuestion(resource.id, node);
  const cleared = barriers.flatMap((cause) => [...leaderBarriers(trials, cause), cause]);
  const move = moveRemedy(resource, node);
  const bans = placesOfResource(resource).map((each) => banRemedy(resource, each));
  const moves = hasInstances(resource) ? [[move]] : [[move], [...bans.slice(0, 1), move]];
  // A move overrides a finite negative score.
  const candidates = [
    ...(isBelowZero ? moves : []),
    ...(barriers.some(lacksCommand) ? [] : [[], ...moves].map((last) => [...cleared, ...last])),
  ];
  const steps = candidates.find((each) => each.length > 0 && reaches(trials, goal, each));
  return (
    steps && {
      commands: commandsOf(steps),
      isEnough: true,
      hasCleanup: hasCleanup(steps),
      to: node,
    }
  );
}

/**
 * If the suggested command moves a colocation's primary, returns the causes that exclude the primary from the target
 * node.
 */
function leaderBarriers(trials: ScheduleTrials, cause: DecisionCause): readonly DecisionCause[] {
  const move = cause.remedyChanges?.find(({ kind }) => kind === 'location');
  if (move?.kind !== 'location' || move.score <= 0 || cause.remedy === undefined) return [];
  const own = removalsOf([cause]).flatMap((each) => (each.kind === 'constraint' ? each.id : []));
  const found = sufficientCauses(trials, mayRunThereQuestion(move.resource, move.node));
  return found.filter(({ id }) => !own.includes(id));
}
