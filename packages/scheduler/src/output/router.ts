/** Determines which cluster member routes an action to a remote or guest node (B7.5). */
import { type ClusterNode, type ClusterResource, currentNode } from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';

/** Tasks that run before the connection moves to another node. */
const BEFORE_MOVE: ReadonlySet<string> = new Set(['cancel', 'stop', 'demote', 'migrate_to']);

/**
 * Returns the node that hosts the connection when the action runs, or undefined if the action is not on a remote or
 * guest node.
 */
export function routerNodeOf(action: ScheduledAction): ClusterNode | undefined {
  const connection = action.resource === undefined ? undefined : connectionOf(action.node);
  if (connection === undefined) return undefined;
  const from = currentNode(connection);
  const to = connection.assigned?.node;
  if (from === undefined || to === undefined) return to ?? from;
  const isArriving = connection.partialTarget === to && connection.partialSource === from;
  return BEFORE_MOVE.has(subjectOf(action)) && !isArriving ? from : to;
}

function connectionOf(node: ClusterNode | undefined): ClusterResource | undefined {
  return node?.kind === 'member' ? undefined : node?.connection;
}

/** A notification is routed like the operation that it announces. */
function subjectOf({ task, meta }: ScheduledAction): string {
  return task === 'notify' ? (meta.get('notify_operation') ?? '') : task;
}
