/**
 * Runs operations on resources: one at a time for each resource, in the order they came.
 *
 *   execute ──> queue ──run──> alive ──exited──> report ──(recurring)──> due at now + interval
 *                                └──timeout, cancel──> kill + report ──> dying ──exited──> free
 *
 * A monitor that ends as before may be repeated by the driver itself, until something else is to run.
 *
 * The machine decides; a driver runs the processes. It reads no clock: `step` is told the time, and
 * `deadline` says when to call again.
 */
import {
  instantAfter,
  type CallId,
  callId,
  formatDuration,
  type Instant,
  milliseconds,
  note,
  OCF,
} from '@holdfast/base';
import {
  acceptOperation,
  cancelRecurringOperation,
  killRunningOperation,
  refuseQueuedOperations,
} from './accept.ts';
import {
  type AliveOperation,
  type DyingOperation,
  type ExecutorState,
  forgetEmptyQueues,
  isSameOperationAgent,
  isSameOperationKey,
  type ResourceQueue,
} from './lane.ts';
import type { ExecutorEffect, ExecutorInput, Operation, OperationResult } from './protocol.ts';
import { endRepeat, onRepeatEnded, repeatOperation } from './repeat.ts';
import { describeAgentOutput, timedOutExecutorOperation } from './results.ts';
import { recordOperationWarnings } from './warnings.ts';

/** Exit codes that say the resource runs: ok, promoted, and both degraded (C0.1). */
const RUNS: ReadonlySet<number> = new Set([
  OCF.ok,
  OCF.promoted,
  OCF.degraded,
  OCF.promotedDegraded,
]);

/** The DC waits for a minute longer than an operation may take, and then calls it lost. */
const POSTPONED_MS_MAX = 45_000;

/**
 * One lost answer to a probe would have a healthy service restarted, so it is asked once more. Both
 * attempts fit into the time that the DC waits.
 */
const REPEATED_PROBE_MS_MAX = 45_000;

const SHOWS_PARAMETERS: ReadonlySet<string> = new Set([
  'start',
  'monitor',
  'reload',
  'reload-agent',
]);

export function executor(): ExecutorState {
  return {
    lanes: new Map(),
    lastCall: 0,
    wallOffsetMs: undefined,
    warnings: new Map(),
    warningsRevision: 0,
  };
}

/** Takes one input at `now`, and answers with what the world must do, in order. */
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

/** When `step` must be called with a tick, if nothing happens before; undefined: never. */
export function executorDeadline(state: ExecutorState): Instant | undefined {
  let soonest: Instant | undefined;
  const consider = (due: Instant | undefined): void => {
    if (due !== undefined && (soonest === undefined || due < soonest)) soonest = due;
  };
  for (const { queue, running, recurring } of state.lanes.values()) {
    for (const { phase } of recurring) if (phase.kind === 'idle') consider(phase.dueAt);
    if (running === undefined) consider(queue[0]?.notBefore);
    else if (running.kind === 'alive') consider(running.killAt);
    else if (running.kind === 'dying') consider(running.overdueAt);
    else if (!running.isEnding) consider(queue[0]?.notBefore);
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
    case 'repeat-ended':
      onRepeatEnded(state, input, now);
      return [];
    case 'refuse-waiting':
      return [...state.lanes.values()].flatMap((lane) => refuseQueuedOperations(lane, now));
    case 'tick':
      return [...state.lanes.values()].flatMap((lane) => expire(state, lane, now));
  }
}

function startNext(state: ExecutorState, lane: ResourceQueue, now: Instant): ExecutorEffect[] {
  const head = lane.queue[0];
  if (head === undefined || head.notBefore > now) return [];
  if (lane.running?.kind === 'repeated') return endRepeat(lane, lane.running);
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

/** What belongs to the request and not to the service: the cluster's words, and how an agent is traced. */
const OF_THE_REQUEST = /^(CRM_meta_|trace_(ra|dir|file)$)/;

/** C1.1.5: what was started with an old address is stopped with it, whatever is configured now. */
function withOldParameters(lane: ResourceQueue, op: Operation): Operation {
  const { startedWith } = lane;
  if (op.task !== 'stop' || startedWith === undefined || !isSameOperationAgent(startedWith, op))
    return op;
  const isOfRequest = ([name]: [string, string]): boolean => OF_THE_REQUEST.test(name);
  const old = Object.entries(startedWith.parameters).filter((entry) => !isOfRequest(entry));
  const asked = Object.entries(op.parameters).filter(isOfRequest);
  return { ...op, parameters: Object.fromEntries([...old, ...asked]) };
}

/** The exit of a killed call is not reported, but the resource's next operation may begin. */
function exited(
  state: ExecutorState,
  { call, result }: ExecutorInput & { kind: 'exited' },
  now: Instant,
): ExecutorEffect[] {
  for (const lane of state.lanes.values()) {
    const { running } = lane;
    if (running?.call !== call) continue;
    lane.running = undefined;
    rearm(lane, running.op, now);
    if (running.kind === 'dying') {
      const { repeats } = running;
      if (repeats !== undefined)
        lane.queue.unshift({ op: repeats.op, notBefore: now, isRepeated: true });
      return [];
    }
    // Told without its `repeat-ended`: the next run shows what became of it.
    if (running.kind === 'repeated') return [];
    if (result.startedAt > 0) state.wallOffsetMs = result.startedAt - running.startedAt;
    remember(lane, running.op, result);
    recordOperationWarnings(state, running.op, result, now);
    const effects = report(lane, running, result);
    const isOver = effects.length > 0 || result.isRepeatable !== true;
    return isOver ? effects : repeatOperation(lane, running, result.rc);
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

/** C2.1.1: again one interval after the end, whatever the end was. */
function rearm(lane: ResourceQueue, op: Operation, now: Instant): void {
  const recurring = lane.recurring.find((each) => isSameOperationKey(each.op, op));
  if (recurring?.phase.kind !== 'running') return;
  recurring.phase = { kind: 'idle', dueAt: instantAfter(now, op.intervalMs) };
}

function remember(lane: ResourceQueue, op: Operation, { rc, status }: OperationResult): void {
  if (op.intervalMs > 0 || status !== 'done') return;
  if (SHOWS_PARAMETERS.has(op.task) && RUNS.has(rc)) lane.startedWith = op;
  if (op.task === 'stop' && rc === OCF.ok) lane.startedWith = undefined;
}

/** C2.2.1: one-offs always; recurring ones first, and then only where rc or status changed. */
function report(
  lane: ResourceQueue,
  { call, op, queueMs }: AliveOperation,
  result: OperationResult,
): ExecutorEffect[] {
  const recurring =
    op.intervalMs > 0 ? lane.recurring.find((each) => isSameOperationKey(each.op, op)) : undefined;
  if (recurring !== undefined) {
    const said = `${result.rc} ${result.status}`;
    if (recurring.lastReport === said) return [];
    recurring.lastReport = said;
  }
  const said = describeAgentOutput(op, result);
  const notes = said === undefined ? [] : [note('notice', 'agent-output', said)];
  return [...notes, { kind: 'report', call, op, result, queueMs }];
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
  return running?.kind === 'dying' ? tellOverdue(state, lane, running, now) : [];
}

/** It was killed long ago, and is still there. */
function tellOverdue(
  state: ExecutorState,
  lane: ResourceQueue,
  dying: DyingOperation,
  now: Instant,
): ExecutorEffect[] {
  const { op, overdueAt, repeats } = dying;
  if (overdueAt === undefined || overdueAt > now) return [];
  lane.running = { ...dying, overdueAt: undefined, repeats: undefined };
  const text = `${op.task} of ${op.resource} was killed, but has not exited; no other operation of ${op.resource} runs until it has`;
  const effects: ExecutorEffect[] = [note('error', 'will-not-die', text)];
  if (repeats !== undefined) effects.push(...reportTimeout(state, lane, repeats, now));
  return effects;
}

/** It did not finish in time. */
function endLate(
  state: ExecutorState,
  lane: ResourceQueue,
  running: AliveOperation,
  now: Instant,
): ExecutorEffect[] {
  const { op, call } = running;
  killRunningOperation(lane, op, now);
  // Where people are to look into it, what the agent has started is left to them (C1.7.1).
  const isAlone = op.parameters['CRM_meta_on_fail'] === 'block';
  const kill: ExecutorEffect = isAlone ? { kind: 'kill', call, isAlone } : { kind: 'kill', call };
  const isProbe = op.task === 'monitor' && op.intervalMs === 0;
  const text = `${op.task} of ${op.resource} did not finish within ${formatDuration(op.timeoutMs)}`;
  if (isProbe && running.isRepeated !== true && lane.running?.kind === 'dying') {
    lane.running = { ...lane.running, repeats: running };
    return [kill, note('warning', 'operation-timed-out', `${text}; it is asked once more`)];
  }
  const effects = [kill, note('warning', 'operation-timed-out', text)];
  return [...effects, ...reportTimeout(state, lane, running, now)];
}

function reportTimeout(
  state: ExecutorState,
  lane: ResourceQueue,
  running: AliveOperation,
  now: Instant,
): ExecutorEffect[] {
  const result = timedOutExecutorOperation(state, running.op, running.startedAt, now);
  return report(lane, running, result);
}
