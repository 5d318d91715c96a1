/** Monitors that whoever runs agents repeats by itself: with many of them, each turn costs the least this way. */
import { type Instant, instant, instantAfter, milliseconds, resourceId } from '@holdfast/base';
import {
  type AliveOperation,
  type ExecutorState,
  isSameOperationKey,
  type RepeatedOperation,
  type ResourceQueue,
} from './lane.ts';
import type { ExecutorEffect, RepeatEnded } from './protocol.ts';

/** Nothing where another operation of the resource waits, or recurs: they run one after the other. */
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

/** Another operation is due. It begins when `repeat-ended` has come, and what runs has ended. */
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
      own.phase = { kind: 'idle', dueAt: instantAfter(now, ended.dueInMs) };
    return;
  }
  // One that was killed meanwhile ends as such.
  if (running.kind === 'dying') return;
  // C1.8.5: what was asked for again meanwhile is what runs.
  if (own?.phase.kind === 'queued') {
    own.phase = { kind: 'running' };
    lane.queue = lane.queue.filter((waiting) => !isSameOperationKey(waiting.op, running.op));
  }
  const { call, op } = running;
  const startedAt = instant(now - ended.runningForMs);
  const killAt = op.timeoutMs > 0 ? instantAfter(startedAt, op.timeoutMs) : undefined;
  lane.running = { kind: 'alive', call, op, startedAt, queueMs: milliseconds(0), killAt };
}

/** Makes the most frequent monitor due. The next tick queues it, so a node that has been frozen still waits. */
export function advanceMonitor(state: ExecutorState, resource: string, now: Instant): void {
  const [monitor] = (state.lanes.get(resourceId(resource))?.recurring ?? [])
    .filter(({ op }) => op.task === 'monitor')
    .sort((a, b) => a.op.intervalMs - b.op.intervalMs);
  if (monitor?.phase.kind === 'idle' && monitor.phase.dueAt > now)
    monitor.phase = { kind: 'idle', dueAt: now };
}
