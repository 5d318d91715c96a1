/** Executes a transition on an in-memory cluster, where actions succeed by default (B8.6). */
import { assert } from '@holdfast/base';
import type { Cluster } from '@holdfast/status';
import { walkTransitionGraphAtOnce } from '@holdfast/transition';
import type { ScheduledAction } from '../work/action.ts';
import type { ScheduleCalculation } from '../calculate.ts';
import { filedActionKey } from '../output/names.ts';
import { transitionGraphOf } from '../output/transition.ts';

/** An executed action. `rc` is its exit code if it failed. */
export type ExecutedAction = { readonly action: ScheduledAction; readonly rc: number | undefined };

/**
 * Returns the actions in execution order. `failureOf` returns the exit code of an action that should fail. After a
 * failure, the transition continues as it would in a real cluster. Actions that would wait forever are omitted.
 */
export function executionOrder(
  { work, graph }: ScheduleCalculation,
  failureOf: (action: ScheduledAction) => number | undefined = () => undefined,
): readonly ExecutedAction[] {
  const order: ExecutedAction[] = [];
  walkTransitionGraphAtOnce(transitionGraphOf(work, graph).graph, (id) => {
    const action = work.actions[id - 1];
    assert(action !== undefined, 'every action in the graph is a scheduled action');
    const rc = failureOf(action);
    order.push({ action, rc });
    return rc === undefined;
  });
  return order;
}

/** Formats the output line for an executed action. */
export function executionLine(cluster: Cluster, action: ScheduledAction): string {
  const { resource, node, task, meta } = action;
  const place = node === undefined ? '' : ` on ${node.name}`;
  if (task === 'stonith' && !action.isPseudo) {
    return `Fencing ${node?.name ?? ''} (${meta.get('stonith_action') ?? ''})`;
  }
  if (action.isPseudo || resource === undefined) {
    if (task === 'do_shutdown') return `Cluster action:  do_shutdown${place}`;
    return `Pseudo action:   ${filedActionKey(action)}${task === 'stonith' ? place : ''}`;
  }
  if (task === 'clear_failcount' || task === 'lrm_delete') {
    return `Cluster action:  ${task} for ${resource.xmlId}${place}`;
  }
  const interval = action.intervalMs > 0 ? `=${action.intervalMs}` : '';
  return `Resource action: ${shownName(cluster, action).padEnd(15)} ${task}${interval}${place}`;
}

/** Returns the configured resource ID if it identifies a resource, otherwise the instance's own name. */
function shownName({ byId, byHistoryName }: Cluster, { resource }: ScheduledAction): string {
  if (resource === undefined) return '';
  const { id, xmlId, historyName, isUnique, isRemoved } = resource;
  if (isRemoved && historyName !== undefined && isUnique) return historyName;
  if (isUnique) return id;
  if (byId.has(xmlId) || byHistoryName.has(xmlId)) return xmlId;
  return historyName !== undefined && historyName !== xmlId ? historyName : id;
}
