/** Steps between checks that set up the state for the next check. They are reported only if they fail. */
import { OCF } from '@holdfast/base';
import { callAgent } from '../calls.ts';
import { describeCallEnd } from '../outcomes.ts';
import type { AgentCheck, CheckRun } from '../facts.ts';
import { type CheckFindings, checkFault, NO_FINDINGS } from '../findings.ts';

const STOP: AgentCheck = {
  name: 'stop-left',
  title: 'cleanup stop',
  isQuiet: true,
  appliesTo: ({ role }) => role !== 'stopped',
  leaves: 'stopped',
  act: (facts) => callAgent(facts, 'stop'),
};

export const END_LEFT: AgentCheck = {
  name: 'end-left',
  title: 'cleanup of remaining processes',
  isQuiet: true,
  act: () => ({ kind: 'end-all-processes' }),
};

/** Cleans up after the previous check, so that the next one starts with nothing running. */
export const STOP_LEFT: readonly AgentCheck[] = [STOP, END_LEFT];

export const START_AGAIN: AgentCheck = {
  name: 'start-again',
  title: 'start after a stop',
  isQuiet: true,
  needs: 'stopped',
  leaves: 'started',
  appliesTo: ({ canStart, hasProcess }) => canStart && hasProcess,
  act: (facts) => callAgent(facts, 'start'),
};

/** Restarts the resource after a crash, or after a failure that left its state unknown. */
export const RECOVER: readonly AgentCheck[] = [
  { ...STOP, appliesTo: ({ role }) => role === 'unknown' || role === 'killed' },
  { ...END_LEFT, needs: 'stopped' },
  { ...START_AGAIN, appliesTo: ({ canStart }) => canStart },
];

export const KILL: AgentCheck = {
  name: 'kill',
  title: 'killing the service process',
  isQuiet: true,
  needs: 'started',
  leaves: 'killed',
  appliesTo: ({ hasProcess }) => hasProcess,
  act: () => ({ kind: 'signal', signal: 'SIGKILL' }),
};

/** Suspends the service's top-level process. Its children keep running. */
export const FREEZE: AgentCheck = {
  name: 'freeze',
  title: 'suspending the service process',
  isQuiet: true,
  needs: 'started',
  appliesTo: ({ hasProcess }) => hasProcess,
  act: () => ({ kind: 'signal', signal: 'SIGSTOP' }),
};

/**
 * Judges a monitor after a crash. Exit codes 7, 1 and 9 are all acceptable, because each reports that the service is
 * not running properly.
 */
export function judgeMonitorAfterCrash({
  codes: [code = OCF.error],
  ends: [end],
  observed,
}: CheckRun): CheckFindings {
  if (observed.processes.first.length > 0) {
    return checkFault(
      'monitor restarted the service after its process was killed: only check the state, and leave recovery to the cluster',
    );
  }
  if (code !== OCF.ok && code !== OCF.promoted) return NO_FINDINGS;
  return checkFault(
    `monitor ${describeCallEnd(end)} after the service's process was killed: check the process itself, not just a PID or state file`,
  );
}
