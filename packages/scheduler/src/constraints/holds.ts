/**
 * Keeps a resource, and everything that it needs, off the other nodes while its own node reports that it could not
 * start there. The bans for a dead link or a failed check are then waived, and preferences have no effect.
 */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  addNodeScore,
  type ClusterResource,
  type ResourceHold,
  resourceHolds,
  topAncestorOf,
  withNeededResources,
} from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';

export function applyHolds(work: SchedulerWork): void {
  const { cluster } = work;
  for (const hold of resourceHolds(cluster)) {
    const needed = withNeededResources(cluster, [hold.resource]).map(topAncestorOf);
    for (const top of new Set(needed)) holdResource(work, top, hold);
  }
}

function holdResource(work: SchedulerWork, top: ClusterResource, hold: ResourceHold): void {
  const parts = top.children.length === 0 ? [top] : top.children;
  // A resource that is only ordered before the held one may run on another node.
  const here = parts.filter(({ active }) => active.includes(hold.node));
  if (top.variant === 'clone') {
    if (here.some(({ role, isFailed }) => role === 'Promoted' && !isFailed))
      work.promotionHolds.set(top, hold);
  } else if (here.length > 0) {
    for (const node of work.cluster.nodes)
      if (node !== hold.node) addNodeScore(top, node, MINUS_INFINITY, hold);
  }
}
