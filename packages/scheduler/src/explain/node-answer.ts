/** Explains why a node is unavailable, fenced or idle. */
import type { NodeName } from '@holdfast/base';
import { type ClusterNode, primitivesOf } from '@holdfast/status';
import { type DecisionCause, statementsOf } from './cause.ts';
import { type ScheduledFenceReason, triedFenceReason } from './fence-reasons.ts';
import { type ExplanationLine, explanationLine, fixLines } from './line.ts';
import { nodeStateCause } from './node-causes.ts';
import { partPlaceOf } from './place.ts';
import { isAvailableQuestion } from './questions.ts';
import { sufficientCauses } from './sufficient-causes.ts';
import type { ScheduleTrials } from './trials.ts';
import { type ScheduleWayOut, wayOutOf } from './ways-out.ts';

export type NodeScheduleExplanation = {
  readonly id: NodeName;
  /** Resources that are running on the node now. */
  readonly runs: readonly string[];
  /** Resources that will run on the node. */
  readonly next: readonly string[];
  /** Reason why the node cannot run resources, or undefined if it can. */
  readonly unavailable: DecisionCause | undefined;
  /** Like `unavailable`, but includes all other causes that would also keep the node unavailable. */
  readonly barriers: readonly DecisionCause[];
  readonly fence: ScheduledFenceReason | undefined;
  readonly wayOut: ScheduleWayOut | undefined;
};

export function explainScheduleNode(
  trials: ScheduleTrials,
  node: ClusterNode,
): NodeScheduleExplanation {
  const { cluster } = trials.calculation;
  const places = cluster.resources.flatMap(primitivesOf).map(partPlaceOf);
  const fence = triedFenceReason(trials, node.name);
  const available = isAvailableQuestion(node.name);
  const barriers = sufficientCauses(trials, available);
  return {
    id: node.name,
    runs: node.running.map(({ id }) => id),
    next: places.filter(({ places }) => places.includes(node.name)).map(({ id }) => id),
    unavailable: nodeStateCause(cluster, node),
    barriers,
    fence,
    wayOut: fence === undefined ? wayOutOf(trials, available, barriers) : undefined,
  };
}

export function nodeAnswerLines({
  id,
  runs,
  next,
  barriers,
  fence,
  wayOut,
}: NodeScheduleExplanation): readonly ExplanationLine[] {
  const lines = [explanationLine(0, { kind: 'node-state', node: id, now: runs, next })];
  if (fence !== undefined)
    lines.push(explanationLine(1, { kind: 'fence', op: fence.op, causes: fence.causes }));
  else if (barriers.length > 0)
    lines.push(explanationLine(1, { kind: 'unavailable', causes: statementsOf(barriers) }));
  return [...lines, ...fixLines(wayOut)];
}
