/** Finds the bans that result from failures and that `failure-retry` may lift. */
import { MINUS_INFINITY, type NodeName } from '@holdfast/base';
import type { Cluster } from './model/cluster.ts';
import { type ClusterNode, hasAvailableNodeStatus } from './model/node.ts';
import type { ClusterResource } from './model/resource.ts';
import { effectiveFailCount } from './read/fail-counts.ts';
import { primitivesOf, resourceStatusTargetRole } from './read/meta-attributes.ts';
import { hasRecoverableFailure, recordedResourceName } from './read/recoverable-failures.ts';

export type FailureBan = {
  /** The resource's name in the operation history. */
  readonly resource: string;
  readonly node: NodeName;
  readonly longestDelayMs: number;
  /** Whether the resource, or one of its clone instances, is stopped. */
  readonly isStopped: boolean;
  /** Whether the resource runs elsewhere, and a probe has merely found that it is not installed on this node. */
  readonly isNotInstalled: boolean;
};

/** Returns no bans while the cluster could not start a resource anyway, so that the failures stay visible. */
export function retriableFailureBans(cluster: Cluster): readonly FailureBan[] {
  const { isQuorate, quorumPolicy, stopsAll } = cluster.options;
  if (stopsAll || (!isQuorate && quorumPolicy === 'stop')) return [];
  if (cluster.nodes.some(({ isUnclean }) => isUnclean)) return [];
  const instancesByName = new Map<string, ClusterResource[]>();
  for (const part of cluster.resources.flatMap(primitivesOf).filter(isRetried)) {
    const name = recordedResourceName(part);
    instancesByName.set(name, [...(instancesByName.get(name) ?? []), part]);
  }
  const nodes = cluster.nodes.filter(hasAvailableNodeStatus);
  return [...instancesByName.values()].flatMap((instances) =>
    nodes.flatMap((node) => banOn(cluster, instances, node) ?? []),
  );
}

function isRetried(resource: ClusterResource): boolean {
  const { failureRetryMs, isManaged, isRemoved } = resource;
  return (
    failureRetryMs > 0 &&
    isManaged &&
    !isRemoved &&
    resourceStatusTargetRole(resource) !== 'Stopped'
  );
}

function banOn(
  cluster: Cluster,
  instances: readonly ClusterResource[],
  node: ClusterNode,
): FailureBan | undefined {
  const [first] = instances;
  if (first === undefined || !hasRecoverableFailure(cluster, first, node)) return undefined;
  // A cleanup covers all instances on the node, including those of a globally unique clone.
  const siblings = node.running.filter(({ xmlId }) => xmlId === first.xmlId);
  if (siblings.some((each) => instances.includes(each) || each.isFailed || !each.isManaged))
    return undefined;
  const isAtThreshold =
    first.threshold > 0 && effectiveFailCount(cluster, first, node) >= first.threshold;
  if (!isAtThreshold && (first.allowed.get(node.id)?.score ?? 0) > MINUS_INFINITY) return undefined;
  const running = instances.filter(({ active }) => active.length > 0).length;
  return {
    resource: recordedResourceName(first),
    node: node.name,
    longestDelayMs: first.failureRetryMs,
    isStopped: running < instances.length,
    isNotInstalled: running > 0 && instances.some(({ masked }) => masked.has(node)),
  };
}
