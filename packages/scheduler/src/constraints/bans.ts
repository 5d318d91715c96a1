/** Lists the bans that result from location constraints, for the status output. */
import type { Cluster, ClusterNode, ClusterResource } from '@holdfast/status';
import { placementPreferences } from './locations.ts';

export type PlacementBan = {
  /** ID of the constraint, or of its rule. */
  readonly id: string;
  readonly resource: ClusterResource;
  readonly node: ClusterNode;
  readonly score: number;
  /** Whether only promotion is banned, so that the resource may still run on the node. */
  readonly isPromotedOnly: boolean;
};

/** Returns the bans in reverse constraint order, as Pacemaker lists them. */
export function placementBans(cluster: Cluster): readonly PlacementBan[] {
  return cluster.cib.configuration.constraints
    .filter((constraint) => constraint.kind === 'location')
    .flatMap((constraint) =>
      placementPreferences(cluster, constraint).flatMap(({ resource, location }) =>
        [...location.scores]
          .filter(([, score]) => score < 0)
          .map(([node, score]) => ({
            id: constraint.rules[0]?.id ?? constraint.id,
            resource,
            node,
            score,
            isPromotedOnly: location.role === 'Promoted',
          })),
      ),
    )
    .reverse();
}
