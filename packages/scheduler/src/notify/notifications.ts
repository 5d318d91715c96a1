/** Creates the notifications for a clone's instances once the clone's actions are final (B6.2 to B6.4). */
import { INFINITY } from '@holdfast/base';
import {
  type ClusterNode,
  type ClusterResource,
  primitivesOf,
  topAncestorOf,
} from '@holdfast/status';
import { type ScheduledAction, notifyKey, addActionMeta } from '../work/action.ts';
import { actionsOf, scheduledOperationKeyOf } from '../work/action-index.ts';
import { requireAction, unblockAction } from '../work/action-standing.ts';
import { findActionByKey } from '../work/find.ts';
import { newestActionOf } from '../work/find.ts';
import { FIRST_MAKES_THEN, FIRST_BEFORE_THEN, relate } from '../work/relation.ts';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import { findNotifyActions, type NotifyActions } from './pseudo.ts';
import {
  collectNotifiedInstances,
  type NotifiedInstances,
  notifyVariablesOf,
} from './variables.ts';

const TASKS = ['start', 'stop', 'promote', 'demote'] as const;
type Task = (typeof TASKS)[number];

export function createNotifications(work: SchedulerWork, clone: ClusterResource): void {
  if (!clone.isNotified) return;
  for (const task of TASKS) {
    const pair = findNotifyActions(work, clone, task);
    if (pair === undefined) continue;
    const notice = collectNotifiedInstances(clone);
    const variables = notifyVariablesOf(work, clone, notice);
    if (notice[task].length > 0) {
      for (const action of [pair.pre, pair.preDone, pair.post, pair.postDone]) {
        requireAction(action, 'notification');
      }
    }
    for (const primitive of primitivesOf(clone)) {
      tell(work, primitive, { task, pair, notice, variables });
    }
  }
}

type Telling = {
  readonly task: Task;
  readonly pair: NotifyActions;
  readonly notice: NotifiedInstances;
  readonly variables: ReadonlyMap<string, string>;
};

function tell(work: SchedulerWork, primitive: ClusterResource, telling: Telling): void {
  const { task, notice, variables } = telling;
  tellOwn(primitive, variables);
  if (task !== 'stop' && notice[task].length === 0) return;
  if (task === 'stop' || task === 'demote') {
    if (primitive.role !== 'Stopped') tellGoing(work, primitive, telling);
  } else if (primitive.nextRole !== 'Stopped') {
    tellComing(work, primitive, telling);
  } else if (task === 'promote' && isHandover(notice)) {
    // The source of a handover stops only after the promotion, for which it has to prepare.
    for (const node of primitive.role === 'Promoted' ? primitive.active : [])
      createNotice(work, primitive, node, 'pre', telling);
  }
}

function isHandover({ promote }: NotifiedInstances): boolean {
  return promote.some(({ resource }) => newestActionOf(resource, 'promote')?.meta.has('handover'));
}

/** The instance's own actions get the same notify variables. */
function tellOwn(primitive: ClusterResource, variables: ReadonlyMap<string, string>): void {
  for (const action of actionsOf(primitive)) {
    if (action.isOptional || action.node === undefined) continue;
    if (!TASKS.some((each) => each === action.task)) continue;
    for (const [name, value] of variables) addActionMeta(action, name, value);
  }
}

function tellGoing(work: SchedulerWork, primitive: ClusterResource, telling: Telling): void {
  const stop = actionsOf(primitive).find(({ task }) => task === 'stop');
  for (const node of primitive.active) {
    const isDead = stop?.isPseudo === true && (node.isUnclean || node.needsReset);
    if (isDead) continue;
    createNotice(work, primitive, node, 'pre', telling);
    if (telling.task === 'demote' || stop === undefined || stop.isOptional) {
      createNotice(work, primitive, node, 'post', telling);
    }
  }
}

function tellComing(work: SchedulerWork, primitive: ClusterResource, telling: Telling): void {
  const node = primitive.assigned?.node;
  const start = newestActionOf(primitive, 'start');
  if (node === undefined || isUnreachable(work, node)) return;
  if (telling.task !== 'start' || start === undefined || start.isOptional) {
    createNotice(work, primitive, node, 'pre', telling);
  }
  createNotice(work, primitive, node, 'post', telling);
}

function isUnreachable(work: SchedulerWork, { connection, kind }: ClusterNode): boolean {
  if (kind === 'member' || connection === undefined) return false;
  const start = findActionByKey(
    work,
    connection,
    scheduledOperationKeyOf(connection, 'start'),
    undefined,
  );
  return start?.isRunnable === false;
}

function createNotice(
  work: SchedulerWork,
  primitive: ClusterResource,
  node: ClusterNode,
  type: 'pre' | 'post',
  { task, pair, variables }: Telling,
): void {
  const [around, done] = type === 'pre' ? [pair.pre, pair.preDone] : [pair.post, pair.postDone];
  if (node.isOnline && around.isRunnable && done.isRunnable) {
    const action = scheduleAction(work, {
      resource: primitive,
      key: notifyKey(primitive, type, task),
      task: 'notify',
      node,
      requiredBy: around.isOptional ? undefined : around,
    });
    for (const [name, value] of around.meta) {
      if (!action.meta.has(name)) addActionMeta(action, name, value);
    }
    for (const [name, value] of variables) addActionMeta(action, name, value);
    relate(around, action, FIRST_BEFORE_THEN);
    relate(action, done, FIRST_BEFORE_THEN);
    if (type === 'post') action.priority = INFINITY;
  }
  if (type === 'post') letMonitorsWait(primitive, done);
}

/** Orders the instance's recurring operations after the post-notifications (B6.4). */
function letMonitorsWait(primitive: ClusterResource, done: ScheduledAction): void {
  for (const action of actionsOf(primitive)) {
    if (action.intervalMs > 0 && action.task !== 'cancel') relate(done, action, FIRST_BEFORE_THEN);
  }
}

/** Schedules notifications for a stop that is implied by fencing (B6.6). */
export function scheduleFenceNotifications(
  work: SchedulerWork,
  primitive: ClusterResource,
  fence: ScheduledAction,
  node: ClusterNode,
): void {
  const of = (type: string): ScheduledAction => {
    const action = scheduleAction(work, {
      resource: primitive,
      key: notifyKey(primitive, type, 'stonith'),
      task: type === 'post' ? 'notify' : 'notified',
      node: undefined,
      requiredBy: fence.isOptional ? undefined : fence,
    });
    action.isPseudo = true;
    unblockAction(action);
    addActionMeta(action, 'notify_key_type', type);
    addActionMeta(action, 'notify_key_operation', 'stonith');
    addActionMeta(action, 'notify_type', 'post');
    addActionMeta(action, 'notify_operation', 'stop');
    return action;
  };
  const post = of('post');
  const postDone = of('confirmed-post');
  post.priority = INFINITY;
  postDone.priority = INFINITY;
  relate(fence, post, FIRST_MAKES_THEN);
  relate(post, postDone, FIRST_MAKES_THEN);
  const variables = new Map([
    ['notify_stop_resource', primitive.id],
    ['notify_stop_uname', node.name],
  ]);
  const notice = { ...collectNotifiedInstances(topAncestorOf(primitive)) };
  const pair: NotifyActions = { pre: post, preDone: postDone, post, postDone };
  for (const each of primitivesOf(topAncestorOf(primitive))) {
    tellOwn(each, variables);
    if (each.role === 'Stopped') continue;
    const stop = actionsOf(each).find(({ task }) => task === 'stop');
    for (const at of each.active) {
      if (stop?.isPseudo === true && (at.isUnclean || at.needsReset)) continue;
      if (stop !== undefined && !stop.isOptional) continue;
      createNotice(work, each, at, 'post', { task: 'stop', pair, notice, variables });
    }
  }
}
