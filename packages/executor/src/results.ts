/**
 * Results that the executor generates itself when no agent result is available, each with a message and codes for the
 * history.
 */
import { epochMs, formatDuration, type Instant, milliseconds, OCF } from '@holdfast/base';
import type { ExecutorState } from './lane.ts';
import type { Operation, OperationResult } from './protocol.ts';

/** The OCF generic error code. */
const RC_ERROR = 1;

/** Returns the result of an operation that was killed at its timeout (C1.6). */
export function timedOutOperation(
  state: ExecutorState,
  op: Operation,
  startedAt: Instant,
  now: Instant,
): OperationResult {
  return {
    rc: RC_ERROR,
    status: 'timed-out',
    reason: `Resource agent did not complete within ${formatDuration(op.timeoutMs)}`,
    output: '',
    startedAt: epochMs(state.wallOffsetMs === undefined ? 0 : state.wallOffsetMs + startedAt),
    execMs: milliseconds(now - startedAt),
  };
}

/**
 * The reason is stored in the operation history, so it reaches every member and remains available if this node is
 * lost.
 */
export function withLastOutput(result: OperationResult): OperationResult {
  const { reason, lastOutput = '' } = result;
  if (lastOutput === '') return result;
  return { ...result, reason: `${reason === '' ? '' : `${reason}; `}last output: ${lastOutput}` };
}

/** Returns the result of a canceled recurring operation. */
export function cancelledOperation(): OperationResult {
  return withoutRun(0, 'cancelled', '');
}

/** Returns the result of an operation that was refused because the resource's queue is full. */
export function refusedOperation(reason: string): OperationResult {
  return withoutRun(RC_ERROR, 'error', reason);
}

/** Maximum length of the agent output that is logged. The end is kept, because it usually contains the reason. */
const OUTPUT_SHOWN = 2000;

const WELL: ReadonlySet<number> = new Set([
  ...[OCF.ok, OCF.promoted, OCF.degraded, OCF.promotedDegraded],
]);

/** Returns a log message with the output of a failed agent (C1.5.3), or undefined if there is nothing to log. */
export function describeAgentOutput(op: Operation, result: OperationResult): string | undefined {
  const output = result.output.trim();
  const isWell = WELL.has(result.rc) || (op.task === 'monitor' && result.rc === OCF.notRunning);
  if (isWell || output === '') return undefined;
  const shown = output.length > OUTPUT_SHOWN ? `…${output.slice(-OUTPUT_SHOWN)}` : output;
  return `${op.task} of ${op.resource} printed: ${shown}`;
}

function withoutRun(
  rc: number,
  status: OperationResult['status'],
  reason: string,
): OperationResult {
  return { rc, status, reason, output: '', startedAt: epochMs(0), execMs: milliseconds(0) };
}

/** Exit codes that mean the resource is running: ok, promoted, and their degraded variants (C0.1). */
const RUNS: ReadonlySet<number> = new Set([
  OCF.ok,
  OCF.promoted,
  OCF.degraded,
  OCF.promotedDegraded,
]);

/** Returns true if the agent has finished with an exit code that means that the resource is running. */
export function isRunningResult({ rc, status }: OperationResult): boolean {
  return status === 'done' && RUNS.has(rc);
}
