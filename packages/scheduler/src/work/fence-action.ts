/** Schedules the action that fences a node (B5.6). */
import {
  canFenceNode,
  type ClusterNode,
  markNodeStatusUnclean,
  priorityFencingDelay,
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
  const delayMs = priorityFencingDelay(cluster, node.name, ({ isOnline }) => isOnline);
  addActionMeta(action, 'priority-fencing-delay', String(Math.round(delayMs / 1000)));
}
