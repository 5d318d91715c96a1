/** Finds or creates a requested action and reevaluates whether it is required and runnable (B1.2). */
import {
  canFenceNode,
  type ClusterNode,
  type ClusterResource,
  decideNextRole,
  hasUnreachableNodeStatus,
  needsFencing,
  resourceStatusRoleRank,
} from '@holdfast/status';
import { type ActionCause, type ScheduledAction, isScheduledOnDc, newAction } from './action.ts';
import { scheduledOperationKeyOf, rememberAction } from './action-index.ts';
import { blockAction, requireAction, spareAction, unblockAction } from './action-standing.ts';
import { scheduleFencingIfPossible } from './fence-action.ts';
import { findActionByKey } from './find.ts';
import type { SchedulerWork } from './work.ts';

type ActionRequest = {
  readonly resource: ClusterResource;
  readonly task: string;
  readonly intervalMs?: number;
  readonly node: ClusterNode | undefined;
  /** If undefined, the action runs only if another action requires it. */
  readonly requiredBy: ActionCause | undefined;
  /** Overrides the default operation key. */
  readonly key?: string;
};

export function scheduleAction(work: SchedulerWork, asked: ActionRequest): ScheduledAction {
  const { resource, task, intervalMs = 0, node, requiredBy } = asked;
  const key = asked.key ?? scheduledOperationKeyOf(resource, task, intervalMs);
  return judged(
    work,
    findActionByKey(work, resource, key, node) ?? create(work, asked, key),
    requiredBy,
  );
}

/** Like `scheduleAction`, but skips the lookup because the action cannot exist yet. */
export function scheduleNewAction(work: SchedulerWork, asked: ActionRequest): ScheduledAction {
  const action = create(
    work,
    asked,
    scheduledOperationKeyOf(asked.resource, asked.task, asked.intervalMs),
  );
  return judged(work, action, asked.requiredBy);
}

function judged(
  work: SchedulerWork,
  action: ScheduledAction,
  requiredBy: ActionCause | undefined,
): ScheduledAction {
  if (isLeftAlone(action)) spareAction(action, 'unmanaged');
  else if (requiredBy !== undefined) requireAction(action, requiredBy);
  if (!action.isPseudo) judgeRunnable(work, action);
  return action;
}

function create(work: SchedulerWork, asked: ActionRequest, key: string): ScheduledAction {
  const { resource, task, intervalMs = 0, node } = asked;
  const action = newAction({
    id: work.actions.length + 1,
    key,
    task,
    intervalMs,
    node,
    resource,
    needs: needsOf(resource, task),
  });
  rememberAction(work, action);
  return action;
}

/** Returns the prerequisite of a task: fencing, quorum or nothing (B1.5.2). */
function needsOf(resource: ClusterResource, task: string): ScheduledAction['needs'] {
  if (task !== 'start' && task !== 'promote') return 'nothing';
  if (needsFencing(resource)) return 'fencing';
  return resource.requires === 'quorum' ? 'quorum' : 'nothing';
}

/** The actions of an unmanaged resource are optional, except for recurring operations (B1.2.3). */
function isLeftAlone({ resource, node, isPseudo, intervalMs }: ScheduledAction): boolean {
  if (resource === undefined || node === undefined) return false;
  return !isPseudo && !resource.isManaged && intervalMs === 0;
}

/** Decides whether the action is runnable. The first matching condition applies (B1.2.5). */
function judgeRunnable(work: SchedulerWork, action: ScheduledAction): void {
  const { node, resource } = action;
  if (resource === undefined) return;
  const { cluster } = work;
  if (node === undefined) {
    blockAction(action, 'no-node');
    return;
  }
  if (!isScheduledOnDc(action) && hasUnreachableNodeStatus(node)) {
    blockAction(action, 'node-state');
    if (resource.isManaged && action.task === 'stop' && !node.isUnclean) {
      scheduleFencingIfPossible(work, node, 'stop is unrunnable');
    }
    return;
  }
  if (!isScheduledOnDc(action) && node.isPending) {
    blockAction(action, 'node-state');
    return;
  }
  if (action.needs === 'nothing') {
    action.reason = undefined;
    if (node.kind === 'guest' && !canFenceNode(cluster, node)) blockAction(action, 'node-state');
    else unblockAction(action);
    return;
  }
  judgeQuorum(work, action, resource);
}

function judgeQuorum(
  work: SchedulerWork,
  action: ScheduledAction,
  resource: ClusterResource,
): void {
  switch (policyFor(work, resource)) {
    case 'stop':
      blockAction(action, 'no-quorum');
      action.reason = 'no quorum';
      return;
    case 'freeze':
      if (
        !isFullyActive(resource) ||
        resourceStatusRoleRank(resource.nextRole) > resourceStatusRoleRank(resource.role)
      ) {
        blockAction(action, 'no-quorum');
        action.reason = 'quorum freeze';
        return;
      }
      break;
    case 'go':
      break;
  }
  unblockAction(action);
}

function policyFor(
  { cluster }: SchedulerWork,
  resource: ClusterResource,
): 'stop' | 'freeze' | 'go' {
  const { isQuorate, quorumPolicy } = cluster.options;
  if (isQuorate) return 'go';
  switch (quorumPolicy) {
    case 'stop':
    case 'freeze':
      return quorumPolicy;
    case 'demote':
      if (resource.role !== 'Promoted' && resource.role !== 'Unpromoted') return 'stop';
      decideNextRole(resource, 'no-quorum-demote');
      return 'go';
    case 'ignore':
    case 'fence':
      return 'go';
  }
}

/** A group is fully active only if all of its members are. */
function isFullyActive(resource: ClusterResource): boolean {
  if (resource.variant === 'group') return resource.children.every(isFullyActive);
  return resource.active.length > 0;
}

/** Finds or creates a pseudo-action, which marks a point in the transition and executes nothing (B1.2.6). */
export function pseudoAction(
  work: SchedulerWork,
  name: string,
  node?: ClusterNode,
): ScheduledAction {
  const found = findActionByKey(work, undefined, name, undefined);
  if (found !== undefined) return found;
  const action = newAction({
    id: work.actions.length + 1,
    key: name,
    task: name,
    intervalMs: 0,
    node,
    resource: undefined,
    needs: 'nothing',
  });
  action.isPseudo = true;
  rememberAction(work, action);
  return action;
}

/** Schedules a pseudo-action of a collective resource (B1.2.7). */
export function collectiveAction(
  work: SchedulerWork,
  resource: ClusterResource,
  task: string,
  { requiredBy, isRunnable }: Pick<ActionRequest, 'requiredBy'> & { readonly isRunnable: boolean },
): ScheduledAction {
  const action = scheduleAction(work, { resource, task, node: undefined, requiredBy });
  action.isPseudo = true;
  if (isRunnable) unblockAction(action);
  return action;
}
