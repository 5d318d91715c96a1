/**
 * Delegates the repetition of monitors to the driver, which minimizes the cost per run when there are many monitors.
 */
import { type Instant, instant, instantAfter, milliseconds } from '@holdfast/base';
import {
  type AliveOperation,
  type ExecutorState,
  isSameOperationKey,
  type RepeatedOperation,
  type ResourceQueue,
} from './lane.ts';
import type { ExecutorEffect, RepeatEnded } from './protocol.ts';

/**
 * Hands a monitor over to the driver, unless the resource has another queued or recurring operation, because those
 * must run sequentially.
 */
export function repeatOperation(
  lane: ResourceQueue,
  { call, op }: AliveOperation,
  rc: number,
): ExecutorEffect[] {
  const [recurring, ...others] = lane.recurring;
  if (recurring === undefined || others.length > 0 || lane.queue.length > 0) return [];
  if (recurring.phase.kind !== 'idle' || !isSameOperationKey(recurring.op, op)) return [];
  recurring.phase = { kind: 'running' };
  lane.running = { kind: 'repeated', call, op: recurring.op, isEnding: false };
  return [{ kind: 'repeat', call, op: recurring.op, rc }];
}

/**
 * Ends a repetition because another operation is due. That operation starts after `repeat-ended` has arrived and any
 * run in progress has finished.
 */
export function endRepeat(lane: ResourceQueue, repeated: RepeatedOperation): ExecutorEffect[] {
  if (repeated.isEnding) return [];
  lane.running = { ...repeated, isEnding: true };
  return [{ kind: 'end-repeat', call: repeated.call }];
}

export function onRepeatEnded(state: ExecutorState, ended: RepeatEnded, now: Instant): void {
  const lane = [...state.lanes.values()].find(({ running }) => running?.call === ended.call);
  if (lane?.running === undefined || lane.running.kind === 'alive') return;
  const { running, recurring } = lane;
  const own = recurring.find((each) => isSameOperationKey(each.op, running.op));
  if ('dueInMs' in ended) {
    lane.running = undefined;
    if (own?.phase.kind === 'running')
      own.phase = {
        kind: 'idle',
        dueAt: own.phase.isDueAgain === true ? now : instantAfter(now, ended.dueInMs),
      };
    return;
  }
  // A call that was killed in the meantime stays in the `dying` state.
  if (running.kind === 'dying') return;
  // If the operation was requested again in the meantime, the run in progress satisfies that request (C1.8.5).
  if (own?.phase.kind === 'queued') {
    own.phase = { kind: 'running' };
    lane.queue = lane.queue.filter((waiting) => !isSameOperationKey(waiting.op, running.op));
  }
  const { call, op } = running;
  const startedAt = instant(now - ended.runningForMs);
  const killAt = op.timeoutMs > 0 ? instantAfter(startedAt, op.timeoutMs) : undefined;
  lane.running = { kind: 'alive', call, op, startedAt, queueMs: milliseconds(0), killAt };
}
