/** Reports the results of operations, including those that time out. */
import { formatDuration, type Instant, instantAfter, note } from '@holdfast/base';
import { killRunningOperation } from './accept.ts';
import {
  type AliveOperation,
  type DyingOperation,
  type ExecutorState,
  isSameOperationKey,
  type ResourceQueue,
  resourceQueueOf,
  type UnreportedTimeout,
} from './lane.ts';
import type { ExecutorEffect, OperationResult } from './protocol.ts';
import { describeAgentOutput, timedOutOperation, withLastOutput } from './results.ts';
import { tolerateFailure } from './tolerance.ts';

/**
 * Reports a result (C2.2.1). A one-time operation is always reported. A recurring operation is reported after its
 * first run, and then only when its rc or status changes.
 */
export function reportOperation(
  state: ExecutorState,
  { call, op, queueMs }: UnreportedTimeout['running'],
  actual: OperationResult,
  now: Instant,
): ExecutorEffect[] {
  const recurring = resourceQueueOf(state, op.resource).recurring.find((each) =>
    isSameOperationKey(each.op, op),
  );
  const tolerated = recurring && tolerateFailure(state, recurring, actual, now);
  const result = tolerated?.substitute ?? actual;
  const notes =
    tolerated?.text === undefined
      ? []
      : [note('warning', 'failure-tolerated', tolerated.text, { resource: op.resource })];
  if (recurring !== undefined) {
    if (tolerated !== undefined && recurring.lastReport !== undefined) return notes;
    const said = `${result.rc} ${result.status}`;
    if (recurring.lastReport === said) return [];
    recurring.lastReport = said;
  }
  const said = describeAgentOutput(op, result);
  if (said !== undefined) notes.push(note('notice', 'agent-output', said));
  return [...notes, { kind: 'report', call, op, result: withLastOutput(result), queueMs }];
}

/** Logs an error if a killed operation has still not exited by its deadline. */
export function tellOverdue(
  state: ExecutorState,
  lane: ResourceQueue,
  dying: DyingOperation,
  now: Instant,
): ExecutorEffect[] {
  const { op, overdueAt, repeats } = dying;
  if (overdueAt === undefined || overdueAt > now) return [];
  lane.running = { ...dying, overdueAt: undefined, repeats: undefined };
  const text = `${op.task} of ${op.resource} was killed but has not exited; no other operation will run on ${op.resource} until it exits`;
  const effects: ExecutorEffect[] = [note('error', 'will-not-die', text)];
  if (repeats !== undefined) effects.push(...reportTimeout(state, repeats, now));
  return effects;
}

/** Kills an operation that has timed out. A probe is retried once; otherwise the timeout is reported. */
export function endLate(
  state: ExecutorState,
  lane: ResourceQueue,
  running: AliveOperation,
  now: Instant,
): ExecutorEffect[] {
  const { op, call } = running;
  killRunningOperation(lane, op, now);
  // With on-fail=block, the agent's child processes are left running for an administrator to inspect (C1.7.1).
  const isAlone = op.parameters['CRM_meta_on_fail'] === 'block';
  const kill: ExecutorEffect = isAlone ? { kind: 'kill', call, isAlone } : { kind: 'kill', call };
  const isProbe = op.task === 'monitor' && op.intervalMs === 0;
  const text = `${op.task} of ${op.resource} did not finish within ${formatDuration(op.timeoutMs)}`;
  if (isProbe && running.isRepeated !== true && lane.running?.kind === 'dying') {
    lane.running = { ...lane.running, repeats: running };
    return [kill, note('warning', 'operation-timed-out', `${text}; retrying once`)];
  }
  const effects = [kill, note('warning', 'operation-timed-out', text)];
  if (state.outputWaitMs === 0 || lane.running?.kind !== 'dying')
    return [...effects, ...reportTimeout(state, running, now)];
  const result = timedOutOperation(state, op, running.startedAt, now);
  const until = instantAfter(now, state.outputWaitMs);
  lane.running = { ...lane.running, unreported: { running, result, until } };
  return effects;
}

/**
 * Reports a timeout that was deferred to collect the agent's output. `killed` is the result of the killed agent, or
 * undefined if the agent did not exit in time.
 */
export function reportDeferredTimeout(
  state: ExecutorState,
  { running, result }: UnreportedTimeout,
  killed: OperationResult | undefined,
  now: Instant,
): ExecutorEffect[] {
  const { intervalMs, userData } = running.op;
  const lane = resourceQueueOf(state, running.op.resource);
  // The monitor has been canceled or requested again in the meantime.
  if (intervalMs > 0 && !lane.recurring.some(({ op }) => op.userData === userData)) return [];
  const { output = '', lastOutput } = killed ?? {};
  return reportOperation(state, running, { ...result, output, lastOutput }, now);
}

function reportTimeout(
  state: ExecutorState,
  running: AliveOperation,
  now: Instant,
): ExecutorEffect[] {
  const result = timedOutOperation(state, running.op, running.startedAt, now);
  return reportOperation(state, running, result, now);
}
