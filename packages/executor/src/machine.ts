/**
 * Runs resource operations, one at a time per resource, in order of arrival.
 *
 * An operation is queued on `execute`, is `alive` while it runs, and is reported when it exits. A recurring operation
 * is then due again after its interval. On a timeout or cancellation, the operation is killed and reported, and is
 * `dying` until it has exited; only then can the next one start.
 *
 * This state machine only makes decisions; a driver runs the processes. It reads no clock: `stepExecutor` is given
 * the time, and `executorDeadline` returns when to call it again.
 */
import { instantAfter, type CallId, callId, type Instant, milliseconds, OCF } from '@holdfast/base';
import { acceptOperation, cancelRecurringOperation, refuseQueuedOperations } from './accept.ts';
import {
  type DyingOperation,
  type ExecutorState,
  forgetEmptyQueues,
  isSameOperationAgent,
  isSameOperationKey,
  type ResourceQueue,
  resourceQueueOf,
} from './lane.ts';
import { advanceMonitor, withCheckFailure } from './process-exit.ts';
import type { ExecutorEffect, ExecutorInput, Operation, OperationResult } from './protocol.ts';
import { endLate, reportDeferredTimeout, reportOperation, tellOverdue } from './reports.ts';
import { isRunningResult } from './results.ts';
import { recordOperationWarnings } from './warnings.ts';

/** Limit for postponing an operation. The DC considers an operation lost one minute after its timeout. */
const POSTPONED_MS_MAX = 45_000;

/**
 * Maximum timeout for the retry of a probe. A probe that times out is retried once, because a single lost response
 * would otherwise cause a healthy service to be restarted. Both attempts fit within the DC's timeout for the
 * operation.
 */
const REPEATED_PROBE_MS_MAX = 45_000;

const SHOWS_PARAMETERS: ReadonlySet<string> = new Set([
  'start',
  'migrate_from',
  'monitor',
  'reload',
  'reload-agent',
]);

export function executor(outputWaitMs = milliseconds(0)): ExecutorState {
  return {
    outputWaitMs,
    lanes: new Map(),
    lastCall: 0,
    wallOffsetMs: undefined,
    warnings: new Map(),
    warningsRevision: 0,
  };
}

/** Processes one input at `now`, and returns the effects for the driver to perform, in order. */
export function stepExecutor(
  state: ExecutorState,
  input: ExecutorInput,
  now: Instant,
): ExecutorEffect[] {
  const effects = take(state, input, now);
  for (const lane of state.lanes.values())
    if (lane.queue.length > 0) effects.push(...startNext(state, lane, now));
  forgetEmptyQueues(state);
  return effects;
}

/**
 * Returns the time at which `stepExecutor` will need a tick if no other input arrives first, or undefined if no tick
 * is needed.
 */
export function executorDeadline(state: ExecutorState): Instant | undefined {
  let soonest: Instant | undefined;
  const consider = (due: Instant | undefined): void => {
    if (due !== undefined && (soonest === undefined || due < soonest)) soonest = due;
  };
  for (const { queue, running, recurring } of state.lanes.values()) {
    for (const { phase } of recurring) if (phase.kind === 'idle') consider(phase.dueAt);
    if (running === undefined) consider(queue[0]?.notBefore);
    else if (running.kind === 'alive') consider(running.killAt);
    else consider(running.unreported?.until ?? running.overdueAt);
  }
  return soonest;
}

function take(state: ExecutorState, input: ExecutorInput, now: Instant): ExecutorEffect[] {
  switch (input.kind) {
    case 'execute':
      return acceptOperation(state, input.op, now);
    case 'cancel':
      return cancelRecurringOperation(state, input, now);
    case 'exited':
      return exited(state, input, now);
    case 'postponed':
      return postpone(state, input.call, now);
    case 'own-timeout':
      return applyOwnTimeout(state, input);
    case 'process-exited':
    case 'monitor-due':
      return advanceMonitor(state, input, now);
    case 'refuse-waiting':
      return [...state.lanes.values()].flatMap((lane) => refuseQueuedOperations(lane, now));
    case 'tick':
      return [...state.lanes.values()].flatMap((lane) => expire(state, lane, now));
  }
}

function startNext(state: ExecutorState, lane: ResourceQueue, now: Instant): ExecutorEffect[] {
  const head = lane.queue[0];
  if (head === undefined || head.notBefore > now) return [];
  if (lane.running !== undefined) return [];
  lane.queue.shift();
  state.lastCall += 1;
  const call = callId(state.lastCall);
  const { op, isRepeated } = head;
  const timeoutMs =
    isRepeated === true
      ? milliseconds(Math.min(op.timeoutMs, REPEATED_PROBE_MS_MAX))
      : op.timeoutMs;
  lane.running = {
    kind: 'alive',
    call,
    op,
    startedAt: now,
    queueMs: milliseconds(now - head.notBefore),
    killAt: timeoutMs > 0 ? instantAfter(now, timeoutMs) : undefined,
    isRepeated,
  };
  const recurring = lane.recurring.find((each) => isSameOperationKey(each.op, op));
  if (recurring !== undefined) recurring.phase = { kind: 'running' };
  return [{ kind: 'run', call, op: withOldParameters(lane, op) }];
}

/** Parameters that belong to the request, not to the service: cluster meta-attributes and trace settings. */
const OF_THE_REQUEST = /^(CRM_meta_|trace_(ra|dir|file)$)/;

/**
 * Stops a resource with the parameters that it was started with, such as an old address, regardless of the current
 * configuration (C1.1.5).
 */
function withOldParameters(lane: ResourceQueue, op: Operation): Operation {
  const { startedWith } = lane;
  if (op.task !== 'stop' || startedWith === undefined || !isSameOperationAgent(startedWith, op))
    return op;
  const isOfRequest = ([name]: [string, string]): boolean => OF_THE_REQUEST.test(name);
  const old = Object.entries(startedWith.parameters).filter((entry) => !isOfRequest(entry));
  const asked = Object.entries(op.parameters).filter(isOfRequest);
  return { ...op, parameters: Object.fromEntries([...old, ...asked]) };
}

/**
 * The exit of a killed call does not count as a separate result, but it allows the resource's next operation to start.
 */
function exited(
  state: ExecutorState,
  { call, result: ofAgent }: ExecutorInput & { kind: 'exited' },
  now: Instant,
): ExecutorEffect[] {
  for (const lane of state.lanes.values()) {
    const { running } = lane;
    if (running?.call !== call) continue;
    const result = withCheckFailure(lane, running.op, ofAgent);
    lane.running = undefined;
    rearm(lane, running.op, result, now);
    if (running.kind === 'dying') return onKilledExit(state, running, result, now);
    if (result.startedAt > 0) state.wallOffsetMs = result.startedAt - running.startedAt;
    remember(lane, running.op, result);
    recordOperationWarnings(state, running.op, result, now);
    return reportOperation(state, running, result, now);
  }
  return [];
}

function onKilledExit(
  state: ExecutorState,
  { op, repeats, unreported }: DyingOperation,
  result: OperationResult,
  now: Instant,
): ExecutorEffect[] {
  const lane = resourceQueueOf(state, op.resource);
  if (repeats !== undefined)
    lane.queue.unshift({ op: repeats.op, notBefore: now, isRepeated: true });
  return unreported === undefined ? [] : reportDeferredTimeout(state, unreported, result, now);
}

function applyOwnTimeout(
  state: ExecutorState,
  input: ExecutorInput & { kind: 'own-timeout' },
): ExecutorEffect[] {
  for (const lane of state.lanes.values()) {
    const { running } = lane;
    if (running?.kind !== 'alive' || running.call !== input.call) continue;
    const { op, startedAt } = running;
    if (op.timeoutLimitMs === undefined) continue;
    const timeoutMs = milliseconds(
      Math.max(op.timeoutMs, Math.min(input.timeoutMs, op.timeoutLimitMs)),
    );
    lane.running = {
      ...running,
      op: { ...op, timeoutMs },
      killAt: instantAfter(startedAt, timeoutMs),
    };
  }
  return [];
}

function postpone(state: ExecutorState, call: CallId, now: Instant): ExecutorEffect[] {
  for (const lane of state.lanes.values()) {
    const { running } = lane;
    if (running?.kind !== 'alive' || running.call !== call || running.killAt === undefined)
      continue;
    if (now - running.startedAt > POSTPONED_MS_MAX) continue;
    lane.running = { ...running, killAt: instantAfter(now, running.op.timeoutMs) };
  }
  return [];
}

/**
 * Schedules the next run one interval after the end of this one, whatever its result (C2.1.1). The next run is due
 * now instead if this run may have missed the exit of a process. A failed run is not repeated
 * early, because a different exit code would count as a second failure.
 */
function rearm(lane: ResourceQueue, op: Operation, result: OperationResult, now: Instant): void {
  const recurring = lane.recurring.find((each) => isSameOperationKey(each.op, op));
  if (recurring?.phase.kind !== 'running') return;
  const isDueAgain = recurring.phase.isDueAgain === true && isRunningResult(result);
  recurring.phase = { kind: 'idle', dueAt: isDueAgain ? now : instantAfter(now, op.intervalMs) };
}

function remember(lane: ResourceQueue, op: Operation, result: OperationResult): void {
  const { rc, status, invocation = lane.invocation } = result;
  lane.invocation = invocation;
  if (op.intervalMs > 0 || status !== 'done') return;
  if (SHOWS_PARAMETERS.has(op.task) && isRunningResult(result)) lane.startedWith = op;
  if (op.task === 'stop' && rc === OCF.ok) lane.startedWith = undefined;
}

function expire(state: ExecutorState, lane: ResourceQueue, now: Instant): ExecutorEffect[] {
  for (const recurring of lane.recurring) {
    if (recurring.phase.kind !== 'idle' || recurring.phase.dueAt > now) continue;
    lane.queue.push({ op: recurring.op, notBefore: recurring.phase.dueAt });
    recurring.phase = { kind: 'queued' };
  }
  const { running } = lane;
  if (running?.kind === 'alive' && running.killAt !== undefined && running.killAt <= now)
    return endLate(state, lane, running, now);
  if (running?.kind !== 'dying') return [];
  const { unreported } = running;
  if (unreported === undefined || unreported.until > now)
    return tellOverdue(state, lane, running, now);
  lane.running = { ...running, unreported: undefined };
  return reportDeferredTimeout(state, unreported, undefined, now);
}
