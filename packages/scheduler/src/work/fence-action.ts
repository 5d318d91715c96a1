/** Schedules the action that fences a node (B5.6). */
import {
  canFenceNode,
  type Cluster,
  type ClusterNode,
  markNodeStatusUnclean,
} from '@holdfast/status';
import { type ActionCause, type ScheduledAction, newAction, addActionMeta } from './action.ts';
import { rememberAction } from './action-index.ts';
import { requireAction } from './action-standing.ts';
import { findActionByKey } from './find.ts';
import type { SchedulerWork } from './work.ts';
import { noteDigests } from './unfencing-digests.ts';

type FenceWanted = {
  /** Defaults to the cluster's fencing action. */
  readonly op?: string;
  /** If undefined, the action runs only if another action requires it. */
  readonly requiredBy: ActionCause | undefined;
  readonly reason?: string;
  readonly hasPriorityDelay?: boolean;
};

/** Marks the node unclean for `reason` and schedules its fencing if possible. */
export function scheduleFencingIfPossible(
  work: SchedulerWork,
  node: ClusterNode,
  reason: string,
): void {
  if (markNodeStatusUnclean(node, { reason, constraint: work.constraint })) {
    scheduleFencing(work, node, { requiredBy: undefined, reason });
  }
}

export function scheduleFencing(
  work: SchedulerWork,
  node: ClusterNode,
  wanted: FenceWanted,
): ScheduledAction {
  const { cluster } = work;
  const op = wanted.op ?? cluster.options.fencingAction;
  const key = `stonith-${node.name}-${op}`;
  const action = findActionByKey(work, undefined, key, node) ?? create(work, node, key, op);
  delay(work, node, action, wanted.hasPriorityDelay === true);
  const { requiredBy, reason } = wanted;
  if (requiredBy !== undefined && canFenceNode(cluster, node)) requireAction(action, requiredBy);
  if (reason !== undefined) action.reason ??= reason;
  return action;
}

function create(work: SchedulerWork, node: ClusterNode, key: string, op: string): ScheduledAction {
  const action = newAction({
    id: work.actions.length + 1,
    key,
    task: 'stonith',
    intervalMs: 0,
    node,
    resource: undefined,
    needs: 'nothing',
  });
  addActionMeta(action, 'on_node', node.name);
  addActionMeta(action, 'on_node_uuid', node.id);
  addActionMeta(action, 'stonith_action', op);
  rememberAction(work, action);
  if (work.cluster.usesUnfencing) noteDigests(work, node, action);
  return action;
}

function delay(
  { cluster }: SchedulerWork,
  node: ClusterNode,
  action: ScheduledAction,
  isAsked: boolean,
): void {
  const ms = cluster.options.priorityFencingDelayMs;
  if (ms <= 0 || (!isAsked && !action.meta.has('priority-fencing-delay'))) return;
  const isDue = deservesDelay(cluster, node);
  addActionMeta(action, 'priority-fencing-delay', String(isDue ? Math.round(ms / 1000) : 0));
}

/**
 * In a partition without a majority, fencing of the lost node with the highest priority is delayed, so that the lost
 * node has a chance to fence this partition first.
 */
function deservesDelay({ nodes }: Cluster, target: ClusterNode): boolean {
  if (target.kind !== 'member' || target.isOnline) return false;
  const members = nodes.filter(({ kind }) => kind === 'member');
  const online = members.filter(({ isOnline }) => isOnline).length;
  if (online > Math.floor(members.length / 2)) return false;
  const priorities = members.map(({ priority }) => priority);
  const top = Math.max(...priorities);
  return Math.min(...priorities) !== top && target.priority === top;
}
