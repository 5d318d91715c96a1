/** The order in which the instances of a collective are assigned (A4.8.6). */
import {
  type AllowedNodes,
  type ClusterNode,
  type ClusterResource,
  currentNode,
  everyResourcePart,
  hasAvailableNodeStatus,
  newAllowedNode,
  stableMergeSort,
} from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';
import { colocationsAsPrimary, hasInfluence, colocationsAsDependent } from './colocation-lists.ts';
import { withColocationScores } from './merge.ts';

const INFINITE = 1_000_000;

/**
 * The context of one sort. Nothing is assigned during a sort, so each instance's colocation score is computed only
 * once.
 */
export type InstanceOrder = {
  readonly work: SchedulerWork;
  readonly collective: ClusterResource;
  readonly scores: Map<ClusterResource, number>;
};

export function instanceOrder(work: SchedulerWork, collective: ClusterResource): InstanceOrder {
  return { work, collective, scores: new Map() };
}

/** Sorts the instances of a clone by instance number. */
export function sortInstancesByNumber(clone: ClusterResource): void {
  clone.children = stableMergeSort(clone.children, compareNumbers);
}

function compareNumbers(a: ClusterResource, b: ClusterResource): number {
  return (a.number ?? 0) - (b.number ?? 0);
}

/**
 * Returns a negative number if `a` comes first. The comparison is not transitive, so it must be used with the merge
 * sort.
 */
export function compareInstances(
  a: ClusterResource,
  b: ClusterResource,
  order: InstanceOrder,
): number {
  const counts = a.active.length > 0 && b.active.length > 0 ? a.active.length - b.active.length : 0;
  if (counts !== 0) return counts;
  const [left, right] = [standingOf(a), standingOf(b)];
  if (left.isOk !== right.isOk) return left.isOk ? -1 : 1;
  if (a.priority !== b.priority) return b.priority - a.priority;
  if (left.node === undefined && right.node === undefined) return 0;
  if (left.node === undefined) return 1;
  if (right.node === undefined) return -1;
  return compareActive(order, { resource: a, node: left.node }, { resource: b, node: right.node });
}

type Standing = { readonly isOk: boolean; readonly node: ClusterNode | undefined };

function standingOf(resource: ClusterResource): Standing {
  const node = currentNode(resource);
  if (node === undefined) return { isOk: true, node };
  const entry = resource.allowed.get(node.id);
  if (entry === undefined || entry.score < 0) return { isOk: false, node: undefined };
  return { isOk: true, node };
}

type Active = { readonly resource: ClusterResource; readonly node: ClusterNode };

function compareActive(order: InstanceOrder, a: Active, b: Active): number {
  const available = Number(hasAvailableNodeStatus(b.node)) - Number(hasAvailableNodeStatus(a.node));
  if (available !== 0) return available;
  const { allowed } = order.collective;
  const [left, right] = [allowed.get(a.node.id), allowed.get(b.node.id)];
  if (left === undefined || right === undefined) {
    return Number(left === undefined) - Number(right === undefined);
  }
  if (left.count !== right.count) return left.count - right.count;
  const failed = Number(hasFailed(a.resource)) - Number(hasFailed(b.resource));
  if (failed !== 0) return failed;
  const scores = scoreOf(order, b) - scoreOf(order, a);
  return scores === 0 ? numberOf(a.resource) - numberOf(b.resource) : scores;
}

function hasFailed(resource: ClusterResource): boolean {
  for (const part of everyResourcePart([resource])) if (part.isFailed) return true;
  return false;
}

function scoreOf({ work, scores }: InstanceOrder, active: Active): number {
  const known = scores.get(active.resource);
  const score = known ?? colocationScore(work, active);
  if (known === undefined) scores.set(active.resource, score);
  return score;
}

/** Returns the score that colocated resources give to the instance's current node. */
function colocationScore(work: SchedulerWork, { resource, node }: Active): number {
  let table: AllowedNodes = new Map([[node.id, newAllowedNode(node)]]);
  for (const via of colocationsAsDependent(work, resource)) {
    const factor = Math.fround(via.score / INFINITE);
    table = withColocationScores(work, table, {
      source: via.primary,
      via,
      factor,
      target: resource,
    });
  }
  for (const via of colocationsAsPrimary(work, resource)) {
    if (!hasInfluence(via, resource)) continue;
    const factor = Math.fround(via.score / INFINITE);
    const merge = { source: via.dependent, via, factor, target: resource, isNonNegative: true };
    table = withColocationScores(work, table, merge);
  }
  return table.get(node.id)?.score ?? 0;
}

function numberOf({ id }: ClusterResource): number {
  return Number(/(\d+)$/.exec(id)?.[1] ?? '0');
}
