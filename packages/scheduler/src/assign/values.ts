/** Looks up the node attribute that a colocation compares (A4.6.10) and the resource whose role it tests. */
import {
  bundleOf,
  type ClusterNode,
  type ClusterResource,
  hasAvailableNodeStatus,
  type AllowedNode,
} from '@holdfast/status';
import { placementAttributeNode } from '../constraints/locations.ts';

/**
 * Returns the value of a colocation's node attribute. For a bundled resource on the bundle's own node, the value
 * always comes from the host.
 */
export function colocationAttributeOn(
  node: ClusterNode,
  attribute: string,
  resource: ClusterResource,
): string | undefined {
  if (node.kind === 'member') {
    return attribute === '#uname' ? node.name : node.attributes.get(attribute);
  }
  const bundle = node.isInBundle ? node.connection?.parent : undefined;
  const isInside = bundle !== undefined && isPartOfInner(bundle, resource);
  const at = isInside
    ? node.connection?.launcher?.assigned?.node
    : placementAttributeNode(resource, node, 'assigned');
  return at?.attributes.get(attribute);
}

function isPartOfInner(bundle: ClusterResource, resource: ClusterResource): boolean {
  if (bundleOf(resource) !== bundle || bundle.innerClone === undefined) return false;
  for (let each: ClusterResource | undefined = resource; each !== undefined; each = each.parent) {
    if (each === bundle.innerClone) return true;
  }
  return false;
}

/** Returns the comparison key of a value. Case is ignored, and two missing values are equal. */
export function colocationAttributeKey(value: string | undefined): string | undefined {
  return value?.toLowerCase();
}

export function sameColocationAttribute(a: string | undefined, b: string | undefined): boolean {
  return colocationAttributeKey(a) === colocationAttributeKey(b);
}

/** Returns the bundled resource if `resource` is a bundle's container, otherwise `resource` itself. */
export function roleOwner(resource: ClusterResource): ClusterResource {
  if (resource.parent?.variant !== 'bundle') return resource;
  const replica = resource.parent.replicas.find(({ container }) => container === resource);
  return replica?.inner ?? resource;
}

export function isAssignableNode({ node, score }: Pick<AllowedNode, 'node' | 'score'>): boolean {
  return score >= 0 && hasAvailableNodeStatus(node);
}

export function hasAssignableNode(entries: Iterable<Pick<AllowedNode, 'node' | 'score'>>): boolean {
  for (const entry of entries) if (isAssignableNode(entry)) return true;
  return false;
}

/** Returns the entry of the assigned node. For a group, this is the entry of its first member. */
export function assignedNodeEntryOf(resource: ClusterResource): AllowedNode | undefined {
  const [first] = resource.children;
  return first === undefined ? resource.assigned : assignedNodeEntryOf(first);
}
