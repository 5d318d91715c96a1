/** Records the nodes on which a resource is active and applies the consequences (A2.9). */
import { INFINITY, MINUS_INFINITY, appendItem } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource, ResourceBlockCause } from '../model/resource.ts';
import { addNodeScore, forbidEverywhere } from './allowed-nodes.ts';
import { needsFencing } from './meta-attributes.ts';

export function recordActiveNode(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
  isFailed: boolean,
): void {
  if (resource.active.includes(node)) return;
  resource.active = appendItem(resource.active, node);
  if (resource.variant === 'primitive') {
    node.running.push(resource);
    if (!isFailed) addNodePriority(resource, node);
    if (node.isMaintenance) {
      resource.isManaged = false;
      resource.isMaintenance = true;
    }
  }
  if (!resource.isManaged) {
    addNodeScore(resource, node, INFINITY, 'unmanaged');
    for (let each = resource.parent; each !== undefined; each = each.parent) {
      each.active = appendItem(each.active, node);
    }
    return;
  }
  if (resource.variant === 'primitive' && activeNodeCount(resource) > 1) {
    settleMultiple(cluster, resource);
  }
  if (resource.parent !== undefined) recordActiveNode(cluster, resource.parent, node, false);
}

/**
 * Returns the number of nodes on which the resource is active. Lost nodes count only if the resource requires
 * fencing.
 */
export function activeNodeCount(resource: ClusterResource): number {
  if (needsFencing(resource)) return resource.active.length;
  return resource.active.filter(({ isOnline, isUnclean }) => isOnline && !isUnclean).length;
}

function settleMultiple(cluster: Cluster, resource: ClusterResource): void {
  if (resource.multipleActive === 'stop_only') {
    forbidEverywhere(cluster, resource, 'multiple-active');
    return;
  }
  if (resource.multipleActive !== 'block') return;
  blockResource(resource, 'multiple-active');
  const { parent } = resource;
  const isTogether = parent?.variant === 'group' || parent?.variant === 'bundle';
  if (parent === undefined || !isTogether || parent.multipleActive !== 'block') return;
  for (const sibling of parent.children) blockResource(sibling, 'multiple-active');
}

/** Blocks all actions on the resource until an administrator intervenes. */
export function blockResource(resource: ClusterResource, cause: ResourceBlockCause): void {
  resource.blockCause ??= cause;
  resource.isManaged = false;
  resource.isBlocked = true;
}

/** Adds the resource's priority to its node and, for a guest node, to the host (A2.9.1). */
function addNodePriority({ priority, role }: ClusterResource, node: ClusterNode): void {
  if (priority === 0) return;
  const amount = priority + (role === 'Promoted' ? 1 : 0);
  node.priority += amount;
  for (const host of node.connection?.launcher?.active ?? []) host.priority += amount;
}

/** Returns the resource's current node, choosing one if it is active on several (A2.9.2). */
export function currentNode(resource: ClusterResource): ClusterNode | undefined {
  if (resource.variant === 'bundle') return currentOfBundle(resource);
  const { active, partialSource } = resource;
  if (partialSource !== undefined && active.includes(partialSource)) return partialSource;
  return preferred(resource, active);
}

function preferred(
  resource: ClusterResource,
  nodes: readonly ClusterNode[],
): ClusterNode | undefined {
  if (needsFencing(resource)) return nodes[0];
  return nodes.find(({ isOnline, isUnclean }) => isOnline && !isUnclean) ?? nodes[0];
}

function currentOfBundle(bundle: ClusterResource): ClusterNode | undefined {
  const containers = bundle.replicas
    .map(({ container }) => container)
    .filter(({ active }) => active.length > 0);
  const [first, second] = containers;
  if (first !== undefined && second === undefined) return currentNode(first);
  return preferred(bundle, [...new Set(containers.flatMap(({ active }) => active))]);
}

/** Bans a resource from `node` because of a failed operation, or from all nodes if `node` is undefined. */
export function applyHistoryBan(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode | undefined,
  entry: HistoryEntry,
): void {
  const nodes = node === undefined ? cluster.nodes : [node];
  const cause = { kind: 'operation', entry } as const;
  for (const each of nodes) addNodeScore(resource, each, MINUS_INFINITY, cause);
}
