/** Runs a resource's monitor early because of an event, such as the exit of a process. Only its result is reported. */
import { type Instant, note, OCF, resourceId } from '@holdfast/base';
import {
  type ExecutorState,
  isSameOperationKey,
  type Recurring,
  type ResourceQueue,
} from './lane.ts';
import type { ExecutorEffect, ExecutorInput, Operation, OperationResult } from './protocol.ts';
import { isRunningResult } from './results.ts';

/**
 * Makes the most frequent monitor due. The next tick queues it, so a node that has been frozen still waits. A run in
 * progress may have checked the process before it exited, so the monitor is due again when that run has finished.
 *
 * Maintenance mode and operations that change the resource cancel its monitors, in which case nothing happens.
 */
export function advanceMonitor(
  state: ExecutorState,
  input: ExecutorInput & { kind: 'process-exited' | 'monitor-due' },
  now: Instant,
): ExecutorEffect[] {
  const { resource } = input;
  const lane = state.lanes.get(resourceId(resource));
  const [monitor] = (lane?.recurring ?? [])
    .filter(({ op }) => op.task === 'monitor')
    .sort((a, b) => a.op.intervalMs - b.op.intervalMs);
  if (lane === undefined || monitor === undefined) return [];
  if (input.kind === 'monitor-due') {
    monitor.checkFailure ??= input.failure;
    makeDue(monitor, now);
    return [];
  }
  // An agent may report a dead service as an error, for example if worker processes remain.
  monitor.tolerated = 'ended';
  const text = `a process of ${resource} has exited; running the monitor now`;
  return makeDue(monitor, now) ? [note('info', 'process-exited', text, { resource })] : [];
}

/** Returns false if the monitor is already due. */
function makeDue(monitor: Recurring, now: Instant): boolean {
  switch (monitor.phase.kind) {
    case 'queued':
      return false;
    case 'idle':
      if (monitor.phase.dueAt <= now) return false;
      monitor.phase = { kind: 'idle', dueAt: now };
      return true;
    case 'running':
      monitor.phase = { kind: 'running', isDueAgain: true };
      return true;
  }
}

/** Applies a failed service check to one result. The check has its own tolerance, so `failure-threshold` adds none. */
export function withCheckFailure(
  lane: ResourceQueue,
  op: Operation,
  result: OperationResult,
): OperationResult {
  const monitor = lane.recurring.find((each) => isSameOperationKey(each.op, op));
  if (monitor?.checkFailure === undefined || lane.running?.kind !== 'alive') return result;
  const { reason, recovery } = monitor.checkFailure;
  monitor.checkFailure = undefined;
  monitor.tolerated = 'ended';
  if (!isRunningResult(result)) return result;
  const isPromoted = result.rc === OCF.promoted || result.rc === OCF.promotedDegraded;
  return {
    ...result,
    rc: isPromoted ? OCF.promotedFailed : OCF.error,
    reason,
    checkRecovery: recovery,
  };
}
