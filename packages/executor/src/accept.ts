/** Handles the executor's requests: running operations and canceling recurring ones. */
import {
  instantAfter,
  callId,
  type Instant,
  milliseconds,
  note,
  type ResourceId,
  assertNever,
} from '@holdfast/base';
import {
  isSameOperationKey,
  isSameOperation,
  type OperationKey,
  type ResourceQueue,
  resourceQueueOf,
  type ExecutorState,
} from './lane.ts';
import type { ExecutorEffect, ExecutorInput, Operation } from './protocol.ts';
import { cancelledOperation, refusedOperation } from './results.ts';
import { dropMonitorWarnings } from './warnings.ts';

/**
 * Limits on queued and recurring operations per resource. Operations beyond these limits are refused because they
 * indicate a bug in the caller.
 */
export const OPERATION_QUEUE_MAX = 64;
const RECURRING_MAX = 64;

/** If a process has not exited this long after SIGKILL, an error is logged (C1.7.2). */
const GONE_WITHIN = milliseconds(5000);

const CHANGES_NOTHING: ReadonlySet<string> = new Set([
  'monitor',
  'status',
  'notify',
  'meta-data',
  'validate-all',
]);
/** Returns true if the task may change the state of the resource. */
export function isStateChangingOperation(task: string): boolean {
  return !CHANGES_NOTHING.has(task);
}

/** Returns true if the task cancels the resource's monitors. A reload does not, because the service keeps running. */
function endsMonitors(task: string): boolean {
  return isStateChangingOperation(task) && task !== 'reload' && task !== 'reload-agent';
}

const NEVER_RECURS: ReadonlySet<string> = new Set(['start', 'stop']);

export function acceptOperation(
  state: ExecutorState,
  asked: Operation,
  now: Instant,
): ExecutorEffect[] {
  const lane = resourceQueueOf(state, asked.resource);
  const { op, effects } = normalise(asked);
  if (lane.queue.length >= OPERATION_QUEUE_MAX || lane.recurring.length >= RECURRING_MAX) {
    const result = refusedOperation(`${op.resource} has too many queued operations`);
    effects.push({ kind: 'report', call: callId(0), op, result, queueMs: milliseconds(0) });
    return effects;
  }
  if (op.intervalMs > 0) return [...effects, ...acceptRecurring(lane, op, now)];
  if (endsMonitors(op.task)) effects.push(...endAllRecurring(lane, op.task, now));
  enqueue(lane, op, now);
  return effects;
}

/** A start or stop never recurs, and the timeout defaults to the interval (C1.1.6). */
function normalise(asked: Operation): { op: Operation; effects: ExecutorEffect[] } {
  const effects: ExecutorEffect[] = [];
  let op = asked;
  if (op.intervalMs > 0 && NEVER_RECURS.has(op.task)) {
    const text = `${op.task} of ${op.resource} cannot have an interval; running it once`;
    effects.push(note('error', 'interval-ignored', text));
    op = { ...op, intervalMs: milliseconds(0) };
  }
  if (op.timeoutMs <= 0) op = { ...op, timeoutMs: op.intervalMs };
  return { op, effects };
}

function enqueue(lane: ResourceQueue, op: Operation, now: Instant): void {
  lane.queue.push({ op, notBefore: instantAfter(now, op.startDelayMs) });
}

/**
 * Accepts a recurring operation. If the same operation already exists, it is replaced and its result is reported
 * again (C1.8.5).
 */
function acceptRecurring(lane: ResourceQueue, op: Operation, now: Instant): ExecutorEffect[] {
  const known = lane.recurring.find((each) => isSameOperationKey(each.op, op));
  if (known === undefined) {
    lane.recurring.push({ op, phase: { kind: 'queued' }, lastReport: undefined });
    enqueue(lane, op, now);
    return [];
  }
  const before = known.op;
  known.op = op;
  known.lastReport = undefined;
  switch (known.phase.kind) {
    case 'idle':
      known.phase = { kind: 'queued' };
      enqueue(lane, op, now);
      return [];
    case 'queued':
      lane.queue = lane.queue.map((waiting) =>
        isSameOperationKey(waiting.op, op) ? { ...waiting, op } : waiting,
      );
      return [];
    case 'running':
      if (lane.running?.kind === 'alive' && isSameOperation(before, op)) {
        lane.running = { ...lane.running, op };
        return [];
      }
      known.phase = { kind: 'queued' };
      enqueue(lane, op, now);
      return killRunningOperation(lane, op, now);
    default:
      return assertNever(known.phase);
  }
}

/** Cancels a recurring operation. The cancellation is reported exactly once, even if there was no such operation. */
export function cancelRecurringOperation(
  state: ExecutorState,
  input: ExecutorInput & { kind: 'cancel' },
  now: Instant,
): ExecutorEffect[] {
  const lane = resourceQueueOf(state, input.resource);
  const known = lane.recurring.find((each) => isSameOperationKey(each.op, input));
  const call = lane.running?.call ?? callId(0);
  const effects = known === undefined ? [] : endRecurring(lane, known.op, now);
  dropMonitorWarnings(state, input, now);
  const op = { ...(known?.op ?? nothing(input.resource, input)), userData: input.userData };
  effects.push({
    kind: 'report',
    call: effects.length > 0 ? call : callId(0),
    op,
    result: cancelledOperation(),
    queueMs: milliseconds(0),
  });
  return effects;
}

/** Returns a placeholder for reporting an unknown operation. */
function nothing(resource: ResourceId, key: OperationKey): Operation {
  return {
    resource,
    agent: { class: '', provider: '', type: '' },
    task: key.task,
    intervalMs: key.intervalMs,
    timeoutMs: milliseconds(0),
    startDelayMs: milliseconds(0),
    parameters: {},
    userData: '',
  };
}

/** Empties a queue and refuses its operations, newest first, because the caller rolls them back in that order. */
export function refuseQueuedOperations(lane: ResourceQueue, now: Instant): ExecutorEffect[] {
  const refused = lane.queue.filter(({ op }) => op.intervalMs === 0).reverse();
  lane.queue = [];
  for (const recurring of lane.recurring)
    if (recurring.phase.kind === 'queued') recurring.phase = { kind: 'idle', dueAt: now };
  return refused.map(({ op }) => ({ kind: 'refused', op }));
}

/**
 * Cancels all recurring operations before an operation that changes the resource's state (C1.8.3, C2.3.1b). The
 * history keeps its entries, so a cancellation is reported only for operations that have no result yet.
 */
function endAllRecurring(lane: ResourceQueue, because: string, now: Instant): ExecutorEffect[] {
  const effects: ExecutorEffect[] = [];
  for (const { op, lastReport } of [...lane.recurring]) {
    effects.push(...endRecurring(lane, op, now));
    const name = `${op.resource} ${op.task} every ${op.intervalMs} ms`;
    effects.push(note('debug', 'recurring-ended', `canceled ${name} before ${because}`));
    if (lastReport !== undefined) continue;
    const result = cancelledOperation();
    effects.push({ kind: 'report', call: callId(0), op, result, queueMs: milliseconds(0) });
  }
  return effects;
}

function endRecurring(lane: ResourceQueue, key: OperationKey, now: Instant): ExecutorEffect[] {
  lane.recurring = lane.recurring.filter((each) => !isSameOperationKey(each.op, key));
  lane.queue = lane.queue.filter(({ op }) => !isSameOperationKey(op, key));
  return killRunningOperation(lane, key, now);
}

/** Kills the running operation if it matches `key`. The queue stays blocked until the process has exited. */
export function killRunningOperation(
  lane: ResourceQueue,
  key: OperationKey,
  now: Instant,
): ExecutorEffect[] {
  const { running } = lane;
  if (running === undefined || running.kind === 'dying') return [];
  if (!isSameOperationKey(running.op, key)) return [];
  const { call, op } = running;
  lane.running = { kind: 'dying', call, op, overdueAt: instantAfter(now, GONE_WITHIN) };
  return [{ kind: 'kill', call }];
}
