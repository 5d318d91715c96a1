/** Reports resources that a node could not take over after a failure. Pacemaker's status does not show this. */
import { MINUS_INFINITY, OCF } from '@holdfast/base';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  primitivesOf,
  resourceStatusAgent,
  topAncestorOf,
} from '@holdfast/status';

/**
 * Returns a line for each probe that found the agent or its software missing. These probes are repeated only after a
 * cleanup.
 */
export function missingAgentLines(found: Cluster): readonly string[] {
  if (!found.options.isSymmetric) return [];
  const lines = found.resources.flatMap(primitivesOf).flatMap((resource) =>
    [...resource.masked].flatMap(([node, { rc, exitReason }]) => {
      if (rc !== OCF.notInstalled || !node.isOnline || isBanned(found, resource, node)) return [];
      const { xmlId } = resource;
      const why = exitReason || `${resourceStatusAgent(resource)} is not installed`;
      return [
        `${xmlId} cannot run on ${node.name}: ${why.replace(/\.$/, '')}. After fixing this, run: crm resource cleanup ${xmlId}`,
      ];
    }),
  );
  // Instances of a clone share a history.
  return [...new Set(lines)];
}

/** Returns true if the resource is banned from the node, in which case its software need not be installed there. */
function isBanned({ cib }: Cluster, resource: ClusterResource, { name }: ClusterNode): boolean {
  const ids = [resource.xmlId, topAncestorOf(resource).xmlId];
  return cib.configuration.constraints.some(
    (constraint) =>
      constraint.kind === 'location' &&
      constraint.what.kind === 'resource' &&
      ids.includes(constraint.what.id) &&
      constraint.node === name &&
      constraint.score === MINUS_INFINITY,
  );
}
