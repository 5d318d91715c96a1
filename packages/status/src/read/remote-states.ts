/**
 * Reads the state of remote and guest nodes. Such a node is online if its connection is active, regardless of its
 * status entry (A2.5).
 */
import { nodeOption } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import { nextRoleAfter } from '../next-role.ts';
import { mergeNodeAttributes, isShutdownRequested } from './node-states.ts';

export function readRemoteState(cluster: Cluster, node: ClusterNode): void {
  determineRemoteOnline(node);
  const { state, connection } = node;
  if (state === undefined) return;
  node.hadMaintenance = state.inMaintenance;
  if (!node.needsReset) {
    node.isUnclean = false;
    node.isSeen = true;
  }
  mergeNodeAttributes(node, state);
  if (isShutdownRequested(node)) node.isLeaving = true;
  if (nodeOption(node.attributes, 'standby')) node.isStandby = true;
  if (nodeOption(node.attributes, 'maintenance') || connection?.isManaged === false) {
    node.isMaintenance = true;
  }
  readDiscovery(cluster, node);
}

function readDiscovery({ options }: Cluster, node: ClusterNode): void {
  if (nodeOption(node.attributes, 'resource-discovery-enabled')) return;
  if (node.kind === 'guest' || options.isFencing) node.isProbed = false;
}

/** Uses the connection and launcher of a remote or guest node to determine whether the node is online (A2.5.1). */
export function determineRemoteOnline(node: ClusterNode): void {
  const { connection } = node;
  if (connection === undefined) {
    node.isOnline = false;
    return;
  }
  const { launcher } = connection;
  if (connection.role === 'Started') {
    node.isOnline = true;
    if (nextRoleAfter(connection, 'status-read') === 'Stopped') node.isLeaving = true;
  }
  if (launcher?.isFailed === true) {
    node.isOnline = false;
    node.needsReset = true;
  } else if (connection.isFailed) {
    node.isOnline = false;
  } else if (connection.role === 'Stopped' || launcher?.role === 'Stopped') {
    node.isOnline = false;
    node.needsReset = false;
  } else if (isHostLost(node)) {
    node.isOnline = false;
    node.needsReset = true;
  }
}

function isHostLost({ kind, connection }: ClusterNode): boolean {
  if (kind !== 'guest' || connection?.active.length !== 1) return false;
  const [host] = connection.active;
  return host !== undefined && !host.isOnline && host.isUnclean;
}
