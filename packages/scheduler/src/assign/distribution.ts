/** Determines the nodes available to the instances of a clone or the containers of a bundle (A4.8.2 to A4.8.5). */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  type AllowedNodes,
  type ClusterNode,
  type ClusterResource,
  copyStatusAllowedNodes,
  currentNode,
  everyResourcePart,
  hasAvailableNodeStatus,
  type ScoreCause,
  setAllowedScore,
} from '@holdfast/status';

export type InstanceAssignment = {
  readonly collective: ClusterResource;
  readonly max: number;
  readonly perNode: number;
  /** Number of instances per node in an even distribution. Once a node has this many, other nodes are filled first. */
  readonly optimal: number;
  assigned: number;
};

export function newInstanceAssignment(collective: ClusterResource): InstanceAssignment {
  const { instancesMax: max, instancesPerNode: perNode } = collective;
  let available = 0;
  for (const entry of collective.allowed.values()) {
    entry.count = 0;
    if (hasAvailableNodeStatus(entry.node)) available += 1;
  }
  const optimal = available === 0 ? 1 : Math.max(1, Math.floor(max / available));
  return { collective, max, perNode, optimal, assigned: 0 };
}

/** Returns the instance's current node if it may stay there, otherwise undefined (A4.8.4). */
export function stayingPlace(
  { collective, optimal }: InstanceAssignment,
  instance: ClusterResource,
): ClusterNode | undefined {
  if (instance.isAssigned || instance.active.length === 0 || instance.isFailed) return undefined;
  const node = currentNode(instance);
  if (node === undefined || !hasAvailableNodeStatus(node) || node.score < 0) return undefined;
  const entry = collective.allowed.get(node.id);
  return entry !== undefined && entry.count >= optimal ? undefined : node;
}

/** The allowed nodes of an instance and each of its descendants. */
export type AssignableNodesOfParts = ReadonlyMap<ClusterResource, AllowedNodes>;

export function copyAssignableNodesOfParts(instance: ClusterResource): AssignableNodesOfParts {
  const tables = new Map<ClusterResource, AllowedNodes>();
  for (const part of everyResourcePart([instance]))
    tables.set(part, copyStatusAllowedNodes(part.allowed));
  return tables;
}

export function restoreAssignableNodesOfParts(copy: AssignableNodesOfParts): void {
  for (const [part, table] of copy) part.allowed = copyStatusAllowedNodes(table);
}

export function countInstance({ allowed }: ClusterResource, node: ClusterNode): void {
  const entry = allowed.get(node.id);
  if (entry !== undefined) entry.count += 1;
}

export function forbidUnusable(distribution: InstanceAssignment, instance: ClusterResource): void {
  for (const entry of instance.allowed.values()) {
    const barrier = barrierTo(distribution, instance, entry.node);
    if (barrier === undefined) continue;
    setAllowedScore(entry, MINUS_INFINITY, barrier);
    for (const child of instance.children) {
      const below = child.allowed.get(entry.node.id);
      if (below !== undefined) setAllowedScore(below, MINUS_INFINITY, barrier);
    }
  }
}

/** Returns the reason why an instance cannot run on a node, or undefined if it can. */
function barrierTo(
  { collective, perNode }: InstanceAssignment,
  instance: ClusterResource,
  node: ClusterNode,
): ScoreCause | undefined {
  if (instance.isRemoved) return 'clone-max';
  if (!hasAvailableNodeStatus(node)) return 'node-state';
  const entry = collective.allowed.get(node.id);
  if (entry === undefined || entry.score < 0) return 'collective';
  return entry.count < perNode ? undefined : 'clone-node-max';
}
