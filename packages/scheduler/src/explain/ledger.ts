/**
 * The reasons for a decision as structured data: the placement of each part, the terms of each score, and all
 * actions.
 */
import { type ClusterResource, everyResourcePart } from '@holdfast/status';
import type { ScheduleCalculation } from '../calculate.ts';
import { actionReasons } from './action-reasons.ts';
import { type BlockedScheduledStop, blockedScheduledStops } from './blocked-stops.ts';
import { explainedFailures } from './failures.ts';
import { type ScheduledFenceReason, scheduledFenceReasons } from './fence-reasons.ts';
import { stoppedPartCauses } from './held-actions.ts';
import { explainScheduleNode, type NodeScheduleExplanation } from './node-answer.ts';
import { explainedPartsOf, partPlaceOf } from './place.ts';
import {
  isAsGoodQuestion,
  isManagedQuestion,
  isPartRunningQuestion,
  isRunningQuestion,
  isServingQuestion,
  isStoppableQuestion,
  mayBePromotedQuestion,
  mayRunThereQuestion,
  nodeCalled,
} from './questions.ts';
import {
  type ExplainedPart,
  rejectedStandings,
  type ResourceScheduleExplanation,
} from './resource-explanation.ts';
import { roleStandingsOf } from './roles.ts';
import { type NodeStanding, nodeStandingsOf } from './standing.ts';
import { type ScheduleQuestion, sufficientCauses } from './sufficient-causes.ts';
import { newScheduleTrials, type ScheduleTrials } from './trials.ts';
import { wayOutOf, wayToNode, withAllCopies } from './ways-out.ts';
import { withEverythingTried } from './whole.ts';

export type ScheduleExplanation = {
  /**
   * Explains a resource, or returns undefined if the name is unknown. A group member or instance resolves to its
   * top-level resource, which is placed as a unit.
   */
  readonly explain: (name: string) => ResourceScheduleExplanation | undefined;
  /** Like `explain`, but runs trials for every part, score term and action, which takes longer. */
  readonly explainAll: (name: string) => ResourceScheduleExplanation | undefined;
  readonly explainNode: (name: string) => NodeScheduleExplanation | undefined;
  readonly blockedStops: () => readonly BlockedScheduledStop[];
  readonly fences: readonly ScheduledFenceReason[];
};

/** Explains a calculation that was run with `isExplained`. Each resource is analyzed on demand. */
export function explainSchedule(calculation: ScheduleCalculation): ScheduleExplanation {
  const { cluster } = calculation;
  const trials = newScheduleTrials(calculation);
  const fences = scheduledFenceReasons(calculation);
  let blockedStops: readonly BlockedScheduledStop[] | undefined;
  const wholeCalled = (name: string): ClusterResource | undefined =>
    cluster.resources.find((resource) =>
      everyResourcePart([resource]).some(({ id, xmlId }) => id === name || xmlId === name),
    );
  return {
    explain: (name) => {
      const whole = wholeCalled(name);
      return whole && explainResource(trials, whole);
    },
    explainAll: (name) => {
      const whole = wholeCalled(name);
      trials.extend();
      return whole && withEverythingTried(trials, whole, explainResource(trials, whole));
    },
    explainNode: (name) => {
      const node = nodeCalled(cluster, name);
      return node && explainScheduleNode(trials, node);
    },
    blockedStops: () => (blockedStops ??= blockedScheduledStops(calculation)),
    fences,
  };
}

/** Runs the trials needed for the short explanation first, because only a few trials can be run on a large cluster. */
function explainResource(
  trials: ScheduleTrials,
  resource: ClusterResource,
): ResourceScheduleExplanation {
  const { calculation } = trials;
  const { cluster } = calculation;
  const { id, variant } = resource;
  const { isInTrouble, ...trouble } = troubleOf(trials, resource);
  const isLeftAlone = trouble.unmanagedBy.length > 0;
  const recorded = nodeStandingsOf(cluster, resource);
  const roles = roleStandingsOf(cluster, resource).map((role) =>
    isLeftAlone
      ? role
      : { ...role, barriers: sufficientCauses(trials, mayBePromotedQuestion(id, role.node)) },
  );
  const tried = new Map<NodeStanding, NodeStanding>();
  let { wayOut } = trouble;
  const best = recorded.find(({ isAssigned }) => isAssigned);
  const isRunning = trouble.parts.some(({ next }) => next !== undefined);
  for (const standing of isLeftAlone ? [] : rejectedStandings(recorded, trouble.parts)) {
    const found = triedStanding(trials, id, { standing, best: isRunning ? best : undefined });
    if (tried.size === 0 && !isInTrouble) wayOut = wayToNode(trials, resource, found);
    tried.set(standing, found);
  }
  const causes = [
    ...trouble.unmanagedBy,
    ...trouble.parts.flatMap(({ stoppedBy, keptBy }) => [...stoppedBy, ...keptBy]),
    ...[...tried.values(), ...roles].flatMap(({ barriers }) => barriers),
  ];
  return {
    id,
    variant,
    ...trouble,
    standings: recorded.map((standing) => tried.get(standing) ?? standing),
    roles,
    actions: everyResourcePart([resource]).flatMap((part) => actionReasons(calculation, part)),
    failures: explainedFailures(cluster, resource, causes),
    wayOut,
  };
}

function triedStanding(
  trials: ScheduleTrials,
  id: string,
  { standing, best }: { readonly standing: NodeStanding; readonly best: NodeStanding | undefined },
): NodeStanding {
  const { node, wish } = standing;
  const barriers = sufficientCauses(trials, mayRunThereQuestion(id, node));
  const isWeaker = barriers.length === 0 && best !== undefined && wish < best.wish;
  const weakerBy = isWeaker ? sufficientCauses(trials, isAsGoodQuestion(id, node, best.node)) : [];
  return { ...standing, barriers, weakerBy: weakerBy.toReversed() };
}

type Trouble = Pick<ResourceScheduleExplanation, 'unmanagedBy' | 'parts' | 'wayOut'> & {
  /**
   * Whether the resource is unmanaged, cannot be stopped, or cannot run. If so, its node preferences are irrelevant.
   */
  readonly isInTrouble: boolean;
};

function troubleOf(trials: ScheduleTrials, resource: ClusterResource): Trouble {
  const { cluster } = trials.calculation;
  const primitives = explainedPartsOf(resource);
  const parts = primitives.map((part): ExplainedPart => {
    const { id, active, lost, next, places, isPromoted, held } = partPlaceOf(part);
    const { isManaged } = part;
    const isStopped = next === undefined || held !== undefined;
    const stoppedBy = isStopped ? stoppedPartCauses(cluster, part) : [];
    return { id, active, lost, next, places, isPromoted, isManaged, stoppedBy, keptBy: [] };
  });
  const found = (
    question: ScheduleQuestion,
    index: number,
    key: 'stoppedBy' | 'keptBy',
    goal = question,
  ) => {
    const causes = sufficientCauses(trials, question);
    return {
      isInTrouble: true,
      unmanagedBy: [],
      parts: parts.map((part, at) => (at === index ? { ...part, [key]: causes } : part)),
      wayOut: wayOutOf(trials, goal, causes),
    };
  };
  const managed = isManagedQuestion(resource.id);
  const unmanagedBy = sufficientCauses(trials, managed);
  if (unmanagedBy.length > 0) {
    return {
      isInTrouble: true,
      unmanagedBy,
      parts,
      wayOut: wayOutOf(trials, managed, unmanagedBy),
    };
  }
  const kept = primitives.findIndex((part) => partPlaceOf(part).stuck !== undefined);
  if (kept >= 0) return found(isStoppableQuestion(resource.id), kept, 'keptBy');
  const stopped = parts.findIndex(({ next, stoppedBy }) => !next && stoppedBy.length > 0);
  const part = primitives[stopped];
  const isRunning = parts.some(({ next }) => next !== undefined);
  if (part === undefined || (isRunning && resource.variant !== 'group')) {
    return { isInTrouble: false, unmanagedBy, parts, wayOut: undefined };
  }
  if (isRunning) return found(isPartRunningQuestion(cluster, part), stopped, 'stoppedBy');
  const trouble = found(
    isRunningQuestion(resource.id),
    stopped,
    'stoppedBy',
    isServingQuestion(resource.id),
  );
  return { ...trouble, wayOut: trouble.wayOut && withAllCopies(cluster, resource, trouble.wayOut) };
}
