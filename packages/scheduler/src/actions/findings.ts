/** Turns the findings from the status section into actions, in the order in which they were found (B1.7). */
import type { HistoryEntry } from '@holdfast/cib';
import {
  canFenceNode,
  type ClusterNode,
  type ClusterResource,
  hasFailedParametersChanged,
  hasUnreachableNodeStatus,
  type StatusFinding,
} from '@holdfast/status';
import type { ActionCause, ScheduledAction } from '../work/action.ts';
import { oldestActionOf, scheduledOperationOf } from '../work/action-index.ts';
import { blockAction, requireAction, spareAction, unblockAction } from '../work/action-standing.ts';
import { scheduleFencing } from '../work/fence-action.ts';
import { FIRST_MAKES_THEN, relate } from '../work/relation.ts';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import { scheduleFailCountClearing } from './clear-failcount.ts';

export function scheduleForStatus(work: SchedulerWork): void {
  for (const finding of work.cluster.findings) actOnFinding(work, finding);
}

function actOnFinding(work: SchedulerWork, finding: StatusFinding): void {
  const { node } = finding;
  switch (finding.kind) {
    case 'fence': {
      const { reason, hasPriorityDelay } = finding;
      scheduleFencing(work, node, { requiredBy: undefined, reason, hasPriorityDelay });
      return;
    }
    case 'stop':
    case 'demote':
    case 'forget-history': {
      const { resource, kind, wasManaged, failure } = finding;
      const task = kind === 'forget-history' ? 'lrm_delete' : kind;
      const requiredBy = failure === undefined ? OF_FINDING[kind] : operationCause(failure);
      const action = scheduleAction(work, { resource, task, node, requiredBy });
      if (wasManaged) requireAction(action, requiredBy);
      return;
    }
    case 'spare-stops':
      spareStops(finding.resource, node);
      return;
    case 'recurring': {
      const { resource, task, intervalMs } = finding;
      scheduleAction(work, { resource, task, intervalMs, node, requiredBy: undefined });
      return;
    }
    case 'clear-fail-count': {
      const action = clearFailCount(work, finding.resource, node, finding.reason);
      if (finding.wasManaged) requireAction(action, 'fail-count');
      if (finding.wasReachable && hasUnreachableNodeStatus(node)) {
        if (canFenceNode(work.cluster, node)) unblockAction(action);
        else blockAction(action, 'node-state');
      }
      return;
    }
    case 'compare-parameters': {
      const { resource, entry } = finding;
      work.checkLater.push(() => {
        if (hasFailedParametersChanged(work.cluster, resource, node, entry)) {
          clearFailCount(work, resource, node, 'resource parameters have changed');
        }
      });
    }
  }
}

/**
 * Schedules the clearing of a fail count. For a remote connection with a reconnect interval, the clearing is ordered
 * after any fencing of its node.
 */
function clearFailCount(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  reason: string,
): ScheduledAction {
  const action = scheduleFailCountClearing(work, resource, node, reason);
  const { remoteNode } = resource;
  const isFenced = work.cluster.options.isFencing && resource.reconnectMs > 0;
  if (isFenced && remoteNode !== undefined) {
    const fence = scheduleFencing(work, remoteNode, { requiredBy: undefined });
    relate(fence, action, FIRST_MAKES_THEN);
  }
  return action;
}

const OF_FINDING = { stop: 'failed', demote: 'failed', 'forget-history': 'shutdown-lock' } as const;

function operationCause(entry: HistoryEntry): ActionCause {
  return { kind: 'operation', entry };
}

function spareStops(resource: ClusterResource, node: ClusterNode): void {
  let stop = oldestActionOf(scheduledOperationOf(resource, 'stop'));
  for (; stop !== undefined; stop = stop.nextOfOperation) {
    if (stop.node === node) spareAction(stop, 'unknown-state');
  }
}
