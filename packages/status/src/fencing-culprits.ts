/** Finds the resources that cause a member to be fenced, and that may do so again after its reboot. */
import { activeTicketDependents } from './frozen-resources.ts';
import type { Cluster } from './model/cluster.ts';
import type { ClusterNode } from './model/node.ts';
import type { ClusterResource } from './model/resource.ts';
import { onFailWithinLimit } from './read/fence-limits.ts';
import { isProbeEntry } from './read/history-reading.ts';
import { onFailOf } from './read/on-fail.ts';
import { recordedResourceName } from './read/recoverable-failures.ts';

export type FencingCulprit = {
  /** The ID of the primitive. */
  readonly resource: string;
  /** Identifies the failed operation, if there is one. */
  readonly transitionKey?: string;
};

/**
 * Returns one entry for each cause. A missing ticket counts only if a probe has found the resource: if the cluster has
 * started it, the fencing cannot recur without another grant.
 */
export function fencingCulprits(cluster: Cluster, node: ClusterNode): readonly FencingCulprit[] {
  const failed = cluster.failures
    .filter((failure) => failure.node === node)
    .filter(({ resource, entry: { task, intervalMs } }) => {
      const onFail = onFailOf(cluster, resource, task, intervalMs);
      return onFailWithinLimit(resource, node, task, onFail) === 'fence';
    })
    .map(({ resource, entry }) => ({
      resource: resource.xmlId,
      transitionKey: entry.transitionKey,
    }));
  const found = activeWithoutTicket(cluster, node).filter((each) =>
    node.state?.history
      .find(({ resource }) => resource === recordedResourceName(each))
      ?.ops.every(isProbeEntry),
  );
  return [...failed, ...found.map(({ xmlId }) => ({ resource: xmlId }))];
}

/** Returns the primitives that are active on the node although another site may hold their ticket. */
export function activeWithoutTicket(
  cluster: Cluster,
  node: ClusterNode,
): readonly ClusterResource[] {
  return cluster.cib.configuration.constraints
    .filter((constraint) => constraint.kind === 'ticket')
    .filter(({ ticket }) => cluster.tickets.get(ticket)?.granted !== true)
    .flatMap((constraint) => activeTicketDependents(cluster, constraint))
    .filter(({ active }) => active.includes(node));
}
