/** The pre- and post-notification pseudo-actions around an action of a clone with notifications enabled (B6.1). */
import { INFINITY } from '@holdfast/base';
import type { ClusterResource } from '@holdfast/status';
import { type ScheduledAction, notifyKey, addActionMeta } from '../work/action.ts';
import { blockAction, unblockAction } from '../work/action-standing.ts';
import { findActionByKey } from '../work/find.ts';
import { FIRST_MAKES_THEN, FIRST_BEFORE_THEN, relate } from '../work/relation.ts';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';

export type NotifyActions = {
  readonly pre: ScheduledAction;
  readonly preDone: ScheduledAction;
  readonly post: ScheduledAction;
  readonly postDone: ScheduledAction;
};

const DONE: Readonly<Record<string, string>> = {
  start: 'running',
  stop: 'stopped',
  promote: 'promoted',
  demote: 'demoted',
};

function doneForm(task: string): string {
  return DONE[task] ?? task;
}

/** Creates the notification pseudo-actions for a task, or returns them unchanged if they already exist (B6.5). */
export function createNotifyActions(
  work: SchedulerWork,
  clone: ClusterResource,
  task: string,
  action: ScheduledAction,
  done: ScheduledAction,
): NotifyActions | undefined {
  if (!clone.isNotified || clone.variant === 'bundle') return undefined;
  const known = findNotifyActions(work, clone, task);
  if (known !== undefined) return known;
  const of = (
    type: string,
    operation: string,
    like: ScheduledAction,
    isRunnable: boolean,
  ): ScheduledAction => {
    const isDoneForm = type.startsWith('confirmed');
    const made = scheduleAction(work, {
      resource: clone,
      key: notifyKey(clone, type, operation),
      task: isDoneForm ? 'notified' : 'notify',
      node: undefined,
      requiredBy: like.isOptional ? undefined : like,
    });
    made.isPseudo = true;
    if (isRunnable) unblockAction(made);
    else blockAction(made, like);
    addActionMeta(made, 'notify_key_type', type);
    addActionMeta(made, 'notify_key_operation', operation);
    addActionMeta(made, 'notify_type', type.endsWith('pre') ? 'pre' : 'post');
    addActionMeta(made, 'notify_operation', task);
    return made;
  };
  const pre = of('pre', task, action, true);
  const preDone = of('confirmed-pre', task, action, true);
  const post = of('post', doneForm(task), done, done.isRunnable);
  const postDone = of('confirmed-post', doneForm(task), done, done.isRunnable);
  post.priority = INFINITY;
  postDone.priority = INFINITY;
  relate(pre, preDone, FIRST_BEFORE_THEN);
  relate(preDone, action, FIRST_BEFORE_THEN);
  relate(done, post, FIRST_MAKES_THEN);
  relate(post, postDone, FIRST_BEFORE_THEN);
  relate(preDone, post, FIRST_BEFORE_THEN);
  return { pre, preDone, post, postDone };
}

export function findNotifyActions(
  work: SchedulerWork,
  clone: ClusterResource,
  task: string,
): NotifyActions | undefined {
  const find = (type: string, operation: string): ScheduledAction | undefined =>
    findActionByKey(work, clone, notifyKey(clone, type, operation), undefined);
  const done = doneForm(task);
  const [pre, preDone] = [find('pre', task), find('confirmed-pre', task)];
  const [post, postDone] = [find('post', done), find('confirmed-post', done)];
  if (pre === undefined || preDone === undefined) return undefined;
  if (post === undefined || postDone === undefined) return undefined;
  return { pre, preDone, post, postDone };
}
