/** Schedules the clearing of failures that no longer count (B1.7.1). */
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import { type ScheduledAction, addActionMeta, rareScheduledActionFields } from '../work/action.ts';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';

export function scheduleFailCountClearing(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  reason: string,
): ScheduledAction {
  const action = scheduleAction(work, {
    resource,
    task: 'clear_failcount',
    node,
    requiredBy: 'fail-count',
  });
  addActionMeta(action, 'op_no_wait', 'true');
  rareScheduledActionFields(action).purpose = `its failures are cleared: ${reason}`;
  return action;
}
