/**
 * Shows the effect of `loss-policy=freeze` in a status. The scheduler blocks such resources itself when it unpacks the
 * constraints, which a status does not do.
 */
import { parseRole, type TicketConstraint } from '@holdfast/cib';
import type { Cluster } from './model/cluster.ts';
import type { ClusterResource } from './model/resource.ts';
import { blockResource } from './read/active.ts';
import { primitivesOf } from './read/meta-attributes.ts';
import { resourcesOfSet } from './references.ts';

/** Blocks the active resources whose ticket has been revoked, and returns the same cluster. */
export function withFrozenResources(cluster: Cluster): Cluster {
  for (const constraint of cluster.cib.configuration.constraints) {
    if (constraint.kind !== 'ticket' || constraint.lossPolicy?.toLowerCase() !== 'freeze') continue;
    if (cluster.tickets.get(constraint.ticket)?.granted === true) continue;
    for (const primitive of activeTicketDependents(cluster, constraint))
      blockResource(primitive, { kind: 'ticket', id: constraint.id, ticket: constraint.ticket });
  }
  return cluster;
}

export function activeTicketDependents(
  cluster: Cluster,
  { what }: TicketConstraint,
): readonly ClusterResource[] {
  const sets = what.kind === 'resource' ? [{ resources: [what.id], role: what.role }] : what.sets;
  return sets.flatMap((set) => {
    const wanted = parseRole(set.role) ?? 'Started';
    return (resourcesOfSet(cluster, set) ?? [])
      .flatMap(primitivesOf)
      .filter(({ active, role }) => active.length > 0 && (wanted === 'Started' || wanted === role));
  });
}
