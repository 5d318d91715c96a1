/** Explains why a node is unavailable, fenced or idle. */
import type { NodeName } from '@holdfast/base';
import { type ClusterNode, primitivesOf } from '@holdfast/status';
import { causesText, type DecisionCause } from './cause.ts';
import { type ScheduledFenceReason, triedFenceReason } from './fence-reasons.ts';
import { nodeStateCause } from './node-causes.ts';
import { partPlaceOf } from './place.ts';
import { isAvailableQuestion } from './questions.ts';
import { sufficientCauses } from './sufficient-causes.ts';
import type { ScheduleTrials } from './trials.ts';
import { type ScheduleWayOut, wayOutLines, wayOutOf } from './ways-out.ts';

export type NodeScheduleExplanation = {
  readonly id: NodeName;
  /** Resources that are running on the node now. */
  readonly runs: readonly string[];
  /** Resources that will run on the node. */
  readonly next: readonly string[];
  /** Reason why the node cannot run resources, or undefined if it can. */
  readonly unavailable: DecisionCause | undefined;
  /** Like `unavailable`, but with all further causes that would still keep the node unavailable. */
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
}: NodeScheduleExplanation): readonly string[] {
  const now = `${id} runs ${listed(runs)}`;
  const isSame = [...runs].sort().join() === [...next].sort().join();
  const state = isSame ? now : `${now}; it will run ${listed(next)}`;
  const lines = [state];
  if (fence !== undefined) lines.push(`  it will be fenced (${fence.op}): ${fence.why}`);
  else if (barriers.length > 0) lines.push(`  it cannot run resources: ${causesText(barriers)}`);
  return [...lines, ...wayOutLines(wayOut)];
}

const LISTED_MAX = 5;

function listed(names: readonly string[]): string {
  if (names.length === 0) return 'nothing';
  const more = names.length - LISTED_MAX;
  return `${names.slice(0, LISTED_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
