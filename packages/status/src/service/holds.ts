/** Reads the reports of nodes that a resource could not be started or promoted anywhere else at present. */
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import { HOLD_REASONS, type ResourceHold } from '../model/node-and-resource.ts';
import { primitivesOf } from '../read/meta-attributes.ts';
import { separationOf } from './addresses.ts';

/** The ID of a primitive follows this prefix. The value of the transient attribute is a `HoldReason`. */
export const HOLD_PREFIX = '#hold-';

/**
 * A report counts only while the resource works on that node, so it never delays the recovery from a failure. A node
 * that is cut off sees another network, so its conflict says nothing about the other nodes.
 */
export function resourceHolds({ nodes, resources }: Cluster): readonly ResourceHold[] {
  return nodes.filter(hasHold).flatMap((node) =>
    resources.flatMap(primitivesOf).flatMap((resource) => {
      const value = node.attributes.get(`${HOLD_PREFIX}${resource.xmlId}`);
      const reason = HOLD_REASONS.find((each) => each === value);
      const isServing =
        (resource.role === 'Started' || resource.role === 'Promoted') &&
        separationOf(resource, node)?.kind !== 'cut-off';
      return reason !== undefined &&
        isServing &&
        !resource.isFailed &&
        resource.active.includes(node)
        ? { kind: 'hold', resource, node, reason }
        : [];
    }),
  );
}

function hasHold({ isOnline, isUnclean, attributes }: ClusterNode): boolean {
  if (!isOnline || isUnclean) return false;
  for (const name of attributes.keys()) if (name.startsWith(HOLD_PREFIX)) return true;
  return false;
}
