/** Node assignment rules that are specific to bundles (A4.10). */
import { INFINITY, MINUS_INFINITY } from '@holdfast/base';
import {
  type BundleReplica,
  type ClusterNode,
  type ClusterResource,
  effectiveFailCount,
  setAllowedScore,
  stableMergeSort,
} from '@holdfast/status';
import { addColocation } from '../constraints/colocations.ts';
import type { SchedulerWork } from '../work/work.ts';
import { compareInstances, instanceOrder } from './instance-order.ts';
import { impliedColocation } from './internal-colocations.ts';

export function containersInOrder(
  work: SchedulerWork,
  bundle: ClusterResource,
): readonly ClusterResource[] {
  return stableMergeSort(
    bundle.replicas.map(({ container }) => container),
    compareInstances,
    instanceOrder(work, bundle),
  );
}

/** Restricts the bundled resource to the bundle's own guest nodes. */
export function allowOnlyGuests(inner: ClusterResource, bundle: ClusterResource): void {
  const own = new Set(bundle.replicas.map(({ node }) => node?.id));
  for (const entry of inner.allowed.values()) {
    setAllowedScore(entry, own.has(entry.node.id) ? 0 : MINUS_INFINITY, 'guest');
  }
}

/** If a container runs on a remote node, colocates the container's connection with that remote node's connection. */
export function colocateWithHost(
  work: SchedulerWork,
  connection: ClusterResource,
  { container }: BundleReplica,
): void {
  const host = container.assigned?.node;
  if (host?.connection !== undefined && host.kind !== 'member') {
    addColocation(work, impliedColocation(connection, host.connection));
  }
}

export function allowOnlyGuest(
  work: SchedulerWork,
  inner: ClusterResource,
  guest: ClusterNode,
): void {
  for (const entry of inner.allowed.values()) {
    if (entry.node !== guest) setAllowedScore(entry, MINUS_INFINITY, 'guest');
    else if (!hasReachedThreshold(work, inner, guest)) setAllowedScore(entry, INFINITY, 'guest');
  }
}

function hasReachedThreshold(
  { cluster }: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
): boolean {
  if (resource.threshold === 0 || resource.isFailureIgnored) return false;
  const count = effectiveFailCount(cluster, resource, node);
  return count > 0 && resource.threshold - count <= 0;
}
