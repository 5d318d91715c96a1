/** Finds the instance of a collective that matches another resource's location (A4.6.14, B4.9.3). */
import {
  type ResourceStatusRole,
  type ClusterNode,
  type ClusterResource,
  currentNode,
  everyResourcePart,
} from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';
import { sortAllowedNodes } from './nodes.ts';
import { roleOwner, sameColocationAttribute, colocationAttributeOn } from './values.ts';

type Match = {
  /** The required role, or undefined for any role. */
  readonly role?: ResourceStatusRole | undefined;
  /** Whether to use the current location instead of the assigned one. */
  readonly isCurrent?: boolean;
  /** A node attribute. Nodes with the same value of this attribute count as the same node. */
  readonly attribute?: string;
};

/** Returns the resources to match: a clone's instances or a bundle's containers. */
export function instancesOrContainers({
  variant,
  children,
  replicas,
}: ClusterResource): readonly ClusterResource[] {
  return variant === 'bundle' ? replicas.map(({ container }) => container) : children;
}

export function matchingInstance(
  work: SchedulerWork,
  collective: ClusterResource,
  resource: ClusterResource,
  match: Match,
): ClusterResource | undefined {
  const node = singleNodeOf(resource, match.isCurrent === true);
  if (node !== undefined) return instanceOn(collective, node, match);
  for (const entry of sortAllowedNodes(work.cluster, resource.allowed, undefined)) {
    const found = instanceOn(collective, entry.node, match);
    if (found !== undefined) return found;
  }
  return undefined;
}

function instanceOn(
  collective: ClusterResource,
  node: ClusterNode,
  match: Match,
): ClusterResource | undefined {
  return instancesOrContainers(collective).find((instance) => fits(instance, node, match));
}

function fits(
  instance: ClusterResource,
  node: ClusterNode,
  { role, isCurrent = false, attribute }: Match,
): boolean {
  if (role !== undefined) {
    const owner = roleOwner(instance);
    if ((isCurrent ? owner.role : owner.nextRole) !== role) return false;
  }
  const at = singleNodeOf(instance, isCurrent);
  if (at === undefined) return false;
  const isSame =
    at === node ||
    (attribute !== undefined &&
      attribute !== '#uname' &&
      sameColocationAttribute(
        colocationAttributeOn(at, attribute, instance),
        colocationAttributeOn(node, attribute, instance),
      ));
  return isSame && !hasBlockedPart(instance);
}

export function hasBlockedPart(resource: ClusterResource): boolean {
  return resource.isBlocked || resource.children.some(hasBlockedPart);
}

/**
 * Returns the one node on which a resource and all its descendants are located, or undefined if there is none or more
 * than one.
 */
export function singleNodeOf(
  resource: ClusterResource,
  isCurrent: boolean,
): ClusterNode | undefined {
  // This is a fast path, because the function is called for every pair of instances. Most instances have one node and
  // no children, so no list is needed.
  if (resource.children.length === 0) {
    if (!isCurrent) return resource.assigned?.node;
    if (resource.active.length < 2) return resource.active[0];
  }
  const [only, second] = nodesOf(resource, isCurrent);
  return second === undefined ? only : undefined;
}

function nodesOf(resource: ClusterResource, isCurrent: boolean): readonly ClusterNode[] {
  const nodes = new Set<ClusterNode>();
  for (const part of everyResourcePart([resource])) {
    if (part.children.length > 0) continue;
    if (isCurrent) for (const node of part.active) nodes.add(node);
    else if (part.assigned !== undefined) nodes.add(part.assigned.node);
  }
  return [...nodes];
}

/** Returns the host of the container if `node` is a bundle node, otherwise `node` itself. */
export function assignedContainerHostOf(node: ClusterNode): ClusterNode {
  if (!node.isInBundle) return node;
  const container = node.connection?.launcher;
  return (
    container?.assigned?.node ?? (container === undefined ? node : (currentNode(container) ?? node))
  );
}
