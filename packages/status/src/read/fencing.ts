/** Marks nodes for fencing and checks whether they can be fenced (A2.3, B5.1, B5.2). */
import type { HistoryEntry } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode, NodeFenceCause } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';

/**
 * Marks a node for fencing. A guest node is fenced by recovering its launcher. Returns true if the node needs its own
 * fencing action.
 */
export function markNodeStatusUnclean(node: ClusterNode, cause: NodeFenceCause): boolean {
  node.fenceCause ??= cause;
  const { connection } = node;
  if (node.kind === 'guest') {
    markGuest(node);
    return false;
  }
  if (connection?.isRemovedLaunched === true && connection.launcher === undefined) {
    connection.isFailed = true;
    connection.mustStop = true;
    return false;
  }
  if (node.kind === 'remote') {
    if (connection === undefined || connection.isManaged) node.needsReset = true;
    node.isUnclean = true;
    return true;
  }
  if (node.isUnclean) return false;
  node.isUnclean = true;
  return true;
}

/** Records, while the status is being read, that `node` must be fenced because of `reason`. */
export function addFencingFinding(
  { findings }: Cluster,
  node: ClusterNode,
  reason: string | Omit<NodeFenceCause, 'constraint'>,
  hasPriorityDelay = false,
): void {
  const cause = typeof reason === 'string' ? { reason } : reason;
  if (markNodeStatusUnclean(node, { ...cause, constraint: undefined })) {
    findings.push({ kind: 'fence', node, reason: cause.reason, hasPriorityDelay });
  }
}

/**
 * Records, while the status is being read, that a resource must be stopped. If the node is unreachable, it is marked
 * for fencing.
 */
export function addStopFinding(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
  failure?: HistoryEntry,
): void {
  const { isManaged: wasManaged } = resource;
  cluster.findings.push({ kind: 'stop', resource, node, wasManaged, failure });
  if (hasUnreachableNodeStatus(node) && resource.isManaged && !node.isUnclean) {
    addFencingFinding(cluster, node, 'stop is unrunnable');
  }
}

export function hasUnreachableNodeStatus({ isOnline, kind, needsReset }: ClusterNode): boolean {
  return !isOnline && (kind !== 'guest' || needsReset);
}

function markGuest(node: ClusterNode): void {
  const launcher = node.connection?.launcher;
  if (launcher === undefined || launcher.isFailed || !launcher.isManaged) return;
  node.needsReset = true;
  launcher.isFailed = true;
  launcher.mustStop = true;
}

export function canFenceNode(cluster: Cluster, node: ClusterNode): boolean {
  const { options } = cluster;
  if (node.kind === 'guest') {
    const hosts = node.connection?.launcher?.active ?? [];
    return hosts.every((host) => host.isOnline || canFenceNode(cluster, host));
  }
  if (!options.isFencing || !isFencingAvailable(cluster)) return false;
  if (options.isQuorate || options.quorumPolicy === 'ignore') return true;
  if (!node.isOnline) return false;
  if (node.kind === 'member' || options.fencesRemoteWithoutQuorum) return true;
  const entries = node.connection?.allowed.values() ?? [];
  return [...entries].every((entry) => entry.node.isOnline);
}

/** Returns true if a fence device or watchdog is available (A1.3.3). */
export function isFencingAvailable({ hasFenceDevice, options }: Cluster): boolean {
  return hasFenceDevice || options.hasWatchdog;
}
