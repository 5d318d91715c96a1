/** Tolerates the failures of a recurring monitor until `failure-threshold` of them have occurred in a row. */
import { type Instant, OCF } from '@holdfast/base';
import type { ExecutorState, Recurring } from './lane.ts';
import type { OperationResult } from './protocol.ts';
import { isRunningResult } from './results.ts';
import { setToleratedWarning } from './warnings.ts';

type ToleratedFailure = {
  /** The message to log, if any. */
  readonly text: string | undefined;
  /** The result to report instead. The DC waits for the first result of a monitor, so it cannot simply be omitted. */
  readonly substitute: OperationResult;
};

/** Counts the result. Returns undefined if it must be reported as it is. */
export function tolerateFailure(
  state: ExecutorState,
  monitor: Recurring,
  result: OperationResult,
  now: Instant,
): ToleratedFailure | undefined {
  const { op, tolerated = 0 } = monitor;
  if (isRunningResult(result)) {
    monitor.hasPassed = true;
    // A run that is repeated at once may have missed the exit of a process.
    if (!isDue(monitor, now)) monitor.tolerated = 0;
    return undefined;
  }
  monitor.tolerated = 'ended';
  if (op.tolerance === undefined || op.task !== 'monitor') return undefined;
  const { threshold, expectedRc, mustPassFirst } = op.tolerance;
  const passed = { rc: expectedRc, status: 'done', reason: '', lastOutput: undefined } as const;
  const substitute = { ...result, ...passed };
  // The agent may have no usable monitor, like a script that runs once. Its resource must not be restarted forever.
  if (mustPassFirst === true && !isConclusive(state, monitor, result)) {
    const text = `the default monitor has not succeeded since the start (${reasonOf(result)}), so the resource is not recovered; configure op monitor, or set harmless-warnings=no-monitor`;
    setToleratedWarning(state, op, text, now);
    return { text: undefined, substitute };
  }
  if (tolerated === 'ended' || tolerated + 1 >= threshold || !mayBeTransient(result, expectedRc)) {
    setToleratedWarning(state, op, undefined, now);
    return undefined;
  }
  monitor.tolerated = tolerated + 1;
  const text = `monitor failure ${tolerated + 1} in a row is tolerated (failure-threshold=${threshold}): ${reasonOf(result)}`;
  setToleratedWarning(state, op, text, now);
  return { text: `${op.resource}: ${text}`, substitute };
}

/** Returns true if the monitor has succeeded before, or reports the end of a resource that the probe found running. */
function isConclusive(
  { lanes }: ExecutorState,
  { op, hasPassed }: Recurring,
  { rc }: OperationResult,
): boolean {
  const wasFound = lanes.get(op.resource)?.startedWith?.task === 'monitor';
  return hasPassed === true || (wasFound && rc === OCF.notRunning);
}

function reasonOf({ reason, rc }: OperationResult): string {
  return reason || `exit code ${rc}`;
}

function isDue({ phase }: Recurring, now: Instant): boolean {
  return phase.kind === 'idle' && phase.dueAt <= now;
}

/** The exit codes from 2 to 7 are definite: the resource is not running, or cannot run here. So is a wrong role. */
function mayBeTransient({ rc, status }: OperationResult, expectedRc: number): boolean {
  if (expectedRc === OCF.notRunning) return false;
  if (status !== 'done') return status === 'timed-out' || status === 'error';
  if (rc === OCF.promotedFailed) return expectedRc === OCF.promoted;
  return rc < OCF.badArgument || rc > OCF.notRunning;
}
