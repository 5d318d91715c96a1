/** Sorts nodes by preference and chooses among them (A4.12). */
import {
  type AllowedNodes,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  currentNode,
  type AllowedNode,
  hasAvailableNodeStatus,
  stableMergeSort,
  topAncestorOf,
} from '@holdfast/status';
import { inHashTableOrder } from './table-order.ts';
import { isAssignableNode } from './values.ts';

const INFINITE = 1_000_000;

type Choice = { readonly cluster: Cluster; readonly current: ClusterNode | undefined };

/** Returns a negative number if `a` comes first. */
function compareEntries(a: AllowedNode, b: AllowedNode, { cluster, current }: Choice): number {
  const { options } = cluster;
  const [left, right] = [usableScore(a), usableScore(b)];
  if (left !== right) return right - left;
  if (options.placement !== 'minimal') {
    if (options.placement === 'balanced') {
      const difference = compareCapacity(a.node, b.node);
      if (difference !== 0) return difference;
    }
    const count = a.node.assignedCount - b.node.assignedCount;
    if (count !== 0) return count;
    if (a.node === current) return -1;
    if (b.node === current) return 1;
  }
  return a.node.name < b.node.name ? -1 : Number(a.node.name > b.node.name);
}

function usableScore({ node, score }: AllowedNode): number {
  return hasAvailableNodeStatus(node) ? score : -INFINITE;
}

/** Returns a negative number if `a` has more remaining capacity in more attributes (A4.11.2). */
export function compareCapacity(a: ClusterNode, b: ClusterNode): number {
  let result = 0;
  for (const name of new Set([...a.capacity.keys(), ...b.capacity.keys()])) {
    result += Math.sign((b.capacity.get(name) ?? 0) - (a.capacity.get(name) ?? 0));
  }
  return result;
}

export function sortAllowedNodes(
  cluster: Cluster,
  table: AllowedNodes,
  current: ClusterNode | undefined,
): readonly AllowedNode[] {
  const isBalanced = cluster.options.placement === 'balanced';
  const entries = (
    isBalanced ? [...inHashTableOrder(cluster, table)] : [...table.values()]
  ).reverse();
  return stableMergeSort(entries, compareEntries, { cluster, current });
}

/** Chooses the best allowed node, or returns undefined if the resource has no allowed nodes (A4.12.2). */
export function chooseAllowedNode(
  cluster: Cluster,
  resource: ClusterResource,
  preferred: ClusterNode | undefined,
): AllowedNode | undefined {
  const current = currentNode(resource);
  const entries = sortAllowedNodes(cluster, resource.allowed, current);
  const [best] = entries;
  if (best === undefined) return undefined;
  const wanted = preferred === undefined ? undefined : resource.allowed.get(preferred.id);
  if (wanted !== undefined && wanted.score >= best.score && isAssignableNode(wanted)) return wanted;
  const mayStay =
    !isInUniqueClone(resource) &&
    best.score > 0 &&
    hasAvailableNodeStatus(best.node) &&
    current !== undefined &&
    hasAvailableNodeStatus(current) &&
    current.score >= 0;
  if (!mayStay) return best;
  for (const entry of entries) {
    if (entry.score !== best.score) break;
    if (entry.node === current) return entry;
  }
  return best;
}

function isInUniqueClone({ parent }: ClusterResource): boolean {
  return parent?.variant === 'clone' && topAncestorOf(parent).isUnique;
}
