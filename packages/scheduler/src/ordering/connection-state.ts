/** Determines the state of the connection to a remote node (B4.13.2). */
import {
  activeNodeCount,
  type ClusterNode,
  currentNode,
  isShutdownRequested,
} from '@holdfast/status';

type ConnectionState = 'unknown' | 'alive' | 'resting' | 'failed' | 'stopped';

export function remoteConnectionState(node: ClusterNode): ConnectionState {
  const { connection, isFenced } = node;
  if (connection === undefined) return 'unknown';
  const at = currentNode(connection);
  if (connection.nextRole === 'Stopped' || connection.assigned === undefined) {
    if (at?.isUnclean === true) return 'failed';
    if (!connection.isFailed) return 'stopped';
    const waits = connection.nextRole === 'Stopped' && connection.reconnectMs > 0;
    return waits && isFenced && !isShutdownRequested(node) ? 'unknown' : 'failed';
  }
  if (at === undefined) return 'unknown';
  if (at.isUnclean || !at.isOnline) return 'resting';
  const isPartial =
    activeNodeCount(connection) > 1 &&
    connection.partialSource !== undefined &&
    connection.partialTarget !== undefined;
  return isPartial ? 'resting' : 'alive';
}
