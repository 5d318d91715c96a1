/** The invariants of the executor. The check visits every resource, so the daemon does not run it. */
import { InvariantError, type ResourceId } from '@holdfast/base';
import { type ExecutorState, isSameOperationKey, type ResourceQueue } from './lane.ts';
import type { Operation } from './protocol.ts';

/** Checks all invariants of the executor. */
export function checkExecutorInvariants({ lanes, lastCall }: ExecutorState): void {
  const calls = new Set<number>();
  for (const [resource, lane] of lanes) {
    for (const { op } of lane.queue) checkOperation(resource, lane, op);
    for (const recurring of lane.recurring) checkRecurring(lane, recurring);
    const { running } = lane;
    if (running === undefined) continue;
    // A killed operation may have been canceled.
    if (running.kind !== 'dying') checkOperation(resource, lane, running.op);
    if (running.call > lastCall || calls.has(running.call))
      throw new InvariantError(
        `each running operation has its own call number: call ${running.call} for ${resource}, last issued ${lastCall}`,
      );
    calls.add(running.call);
  }
}

/** A queue runs one operation at a time, so a resource has one running operation as long as it has only one queue. */
function checkOperation(resource: ResourceId, lane: ResourceQueue, op: Operation): void {
  if (op.resource !== resource)
    throw new InvariantError(
      `all operations of a resource pass through its own queue: ${describe(op)} is in the queue of ${resource}`,
    );
  if (op.intervalMs === 0) return;
  for (const each of lane.recurring) if (isSameOperationKey(each.op, op)) return;
  throw new InvariantError(`a canceled recurring operation does not run again: ${describe(op)}`);
}

function checkRecurring(
  { queue, running }: ResourceQueue,
  { op, phase }: ResourceQueue['recurring'][number],
): void {
  if (op.task === 'start' || op.task === 'stop')
    throw new InvariantError(`a start or stop never recurs: ${describe(op)}`);
  let queued = 0;
  for (const each of queue) if (isSameOperationKey(each.op, op)) queued += 1;
  const isRunning = running !== undefined && isSameOperationKey(running.op, op);
  if (queued !== Number(phase.kind === 'queued') || (phase.kind === 'running' && !isRunning))
    throw new InvariantError(
      `a recurring operation is scheduled exactly once: ${describe(op)} is marked as ${phase.kind} and has ${queued} queue entries`,
    );
}

function describe({ task, resource, intervalMs }: Operation): string {
  return `${task} of ${resource} (interval ${intervalMs} ms)`;
}
