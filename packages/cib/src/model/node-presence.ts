/** Determines from the status section what is known about a node that is not a member. */
import { OCF, OCF_OPERATION_STATUS } from '@holdfast/base';
import type { CibNodeState, HistoryEntry, ResourceHistory } from './status-model.ts';

/** Returns true if the node's daemon is known to have stopped. Its resources may still be active. */
export function isCibNodeDaemonStopped(state: CibNodeState | undefined): state is CibNodeState {
  return state !== undefined && state.inCluster !== true && state.expected === 'down';
}

/**
 * Returns true if nothing is running on the node because it was fenced, was confirmed off, or left the cluster with no
 * active resources.
 */
export function isCibNodeDown(state: CibNodeState | undefined): boolean {
  return isCibNodeDaemonStopped(state) && !state.history.some(mayResourceBeActive);
}

/** Returns false if the history shows that the resource is stopped, or if it is a fence device. */
export function mayResourceBeActive({ agent, ops }: ResourceHistory): boolean {
  if (agent.class === 'stonith') return false;
  let last: HistoryEntry | undefined;
  for (const op of ops) {
    if (op.task === 'notify') continue;
    if (op.opStatus === OCF_OPERATION_STATUS.pending) return true;
    if (last === undefined || op.callId > last.callId) last = op;
  }
  return last !== undefined && !provesStopped(last);
}

/**
 * Returns whether a history entry shows that the resource is stopped. This includes a probe that reports that the
 * service cannot run on this node.
 */
function provesStopped({ task, intervalMs, rc }: HistoryEntry): boolean {
  if (task === 'stop') return rc === OCF.ok;
  if (task !== 'monitor') return false;
  if (rc === OCF.notRunning) return true;
  return intervalMs === 0 && (rc === OCF.notInstalled || rc === OCF.badArgument);
}
