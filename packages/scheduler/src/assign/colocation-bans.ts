/** Applies the bans that result from a mandatory colocation. */
import { MINUS_INFINITY } from '@holdfast/base';
import { type ClusterNode, type ClusterResource, setAllowedScore } from '@holdfast/status';
import type { Colocation, SchedulerWork } from '../work/work.ts';
import { assignNode } from './assign-node.ts';

export function forbidAllNodes(
  work: SchedulerWork,
  dependent: ClusterResource,
  via: Colocation,
): void {
  dependent.refusal = via;
  assignNode(work, dependent, undefined, { isFinal: true, isForced: true });
}

export function forbidElsewhere(
  dependent: ClusterResource,
  nodes: ReadonlySet<ClusterNode>,
  via: Colocation,
): void {
  for (const entry of dependent.allowed.values()) {
    if (!nodes.has(entry.node)) setAllowedScore(entry, MINUS_INFINITY, via);
  }
}
