/** Applies a colocation with a bundle as a colocation with one of its containers (A4.6.12). */
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import type { Colocation, SchedulerWork } from '../work/work.ts';
import { forbidElsewhere, forbidAllNodes } from './colocation-bans.ts';
import { assignedContainerHostOf, hasBlockedPart, singleNodeOf } from './matching.ts';
import { sortAllowedNodes } from './nodes.ts';

const INFINITE = 1_000_000;

/** Applies a colocation with a bundle. `apply` applies it to a single container. */
export function applyColocationWithBundle(
  work: SchedulerWork,
  dependent: ClusterResource,
  bundle: ClusterResource,
  via: Colocation,
  apply: (container: ClusterResource) => void,
): void {
  if (!bundle.isAssigned) return;
  if (via.dependent.variant === 'clone' || via.dependent.variant === 'bundle') {
    const container = containerFor(work, dependent, bundle);
    if (container !== undefined) apply(container);
    else if (via.score >= INFINITE) forbidAllNodes(work, dependent, via);
    return;
  }
  const nodes = new Set<ClusterNode>();
  for (const { container, inner } of bundle.replicas) {
    if (via.score < INFINITE) {
      apply(container);
      continue;
    }
    const node = container.assigned?.node;
    if (node === undefined || hasBlockedPart(container)) continue;
    if (via.primaryRole === 'Promoted' && inner?.nextRole !== 'Promoted') continue;
    nodes.add(node);
  }
  if (via.score >= INFINITE) forbidElsewhere(dependent, nodes, via);
}

function containerFor(
  work: SchedulerWork,
  dependent: ClusterResource,
  bundle: ClusterResource,
): ClusterResource | undefined {
  const on = (node: ClusterNode): ClusterResource | undefined =>
    bundle.replicas.find(
      ({ container }) => container.assigned?.node === assignedContainerHostOf(node),
    )?.container;
  const at = singleNodeOf(dependent, false);
  if (at !== undefined) return on(at);
  for (const { node } of sortAllowedNodes(work.cluster, dependent.allowed, undefined)) {
    const found = on(node);
    if (found !== undefined) return found;
  }
  return undefined;
}
