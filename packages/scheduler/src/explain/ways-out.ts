/** The commands that end an answer. They are offered where the cluster, decided again after them, does as promised. */
import type { NodeName } from '@holdfast/base';
import type { ClusterResource } from '@holdfast/status';
import { type CauseRemedy, type DecisionCause, removalsOf } from './cause.ts';
import { placesOfResource } from './place.ts';
import { isThereQuestion, mayRunThereQuestion } from './questions.ts';
import { banRemedy, moveRemedy } from './remedies.ts';
import { hasInstances, type NodeStanding } from './standing.ts';
import { askWithout, type ScheduleQuestion, sufficientCauses } from './sufficient-causes.ts';
import type { ScheduleTrials } from './trials.ts';

export type ScheduleWayOut = {
  readonly commands: readonly string[];
  /** False: something else is needed as well. */
  readonly isEnough: boolean;
  /** The node they bring it to, where that is what they are for. */
  readonly to: NodeName | undefined;
};

export function wayOutLines(wayOut: ScheduleWayOut | undefined): readonly string[] {
  if (wayOut === undefined) return [];
  const { commands, isEnough, to } = wayOut;
  const title = isEnough ? 'Way out' : 'Part of the way out';
  return [`${to === undefined ? title : `To have it on ${to}`}: ${commands.join('; ')}`];
}

type Step = CauseRemedy & Pick<DecisionCause, 'removals'>;

function commandsOf(steps: readonly Step[]): readonly string[] {
  return [...new Set(steps.flatMap(({ remedy }) => remedy ?? []))];
}

function lacksCommand({ remedy, isLink }: DecisionCause): boolean {
  return remedy === undefined && isLink !== true;
}

/** Where no more can be tried, they are taken to work. */
function reaches(trials: ScheduleTrials, goal: ScheduleQuestion, steps: readonly Step[]): boolean {
  const changes = steps.flatMap(({ remedy, remedyChanges, removals }) =>
    remedy === undefined ? [] : (remedyChanges ?? removals ?? []),
  );
  // The shell knows a remote node only where it is configured as a node.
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
  if (reaches(trials, goal, causes)) return { commands, isEnough: true, to: undefined };
  return causes.some(lacksCommand) ? { commands, isEnough: false, to: undefined } : undefined;
}

/** The fewest commands that bring it to the node. */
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
  // A move outweighs what merely speaks against the node.
  const candidates = [
    ...(isBelowZero ? moves : []),
    ...(barriers.some(lacksCommand) ? [] : [[], ...moves].map((last) => [...cleared, ...last])),
  ];
  const steps = candidates.find((each) => each.length > 0 && reaches(trials, goal, each));
  return steps && { commands: commandsOf(steps), isEnough: true, to: node };
}

/** Where the command moves what it must be with: what keeps that one from the node. */
function leaderBarriers(trials: ScheduleTrials, cause: DecisionCause): readonly DecisionCause[] {
  const move = cause.remedyChanges?.find(({ kind }) => kind === 'location');
  if (move?.kind !== 'location' || move.score <= 0 || cause.remedy === undefined) return [];
  const own = removalsOf([cause]).flatMap((each) => (each.kind === 'constraint' ? each.id : []));
  const found = sufficientCauses(trials, mayRunThereQuestion(move.resource, move.node));
  return found.filter(({ id }) => !own.includes(id));
}
