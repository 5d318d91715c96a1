/** Steps between the checks, which give the next one what it needs; reported only where they fail. */
import { OCF } from '@holdfast/base';
import { callAgent } from '../calls.ts';
import { describeCallEnd } from '../ends.ts';
import type { AgentCheck, AgentCheckRun } from '../facts.ts';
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

/** Whatever the last check has left: the next one begins with nothing. */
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

/** After a crash, or a fault that has left nobody knows what, while the resource is to go on. */
export const RECOVER: readonly AgentCheck[] = [
  { ...STOP, appliesTo: ({ role }) => role === 'unknown' || role === 'killed' },
  { ...END_LEFT, needs: 'stopped' },
  { ...START_AGAIN, appliesTo: ({ canStart }) => canStart },
];

export const KILL: AgentCheck = {
  name: 'kill',
  title: 'kill of the service process',
  isQuiet: true,
  needs: 'started',
  leaves: 'killed',
  appliesTo: ({ hasProcess }) => hasProcess,
  act: () => ({ kind: 'signal', signal: 'SIGKILL' }),
};

/** Its first process; what that has started goes on. */
export const FREEZE: AgentCheck = {
  name: 'freeze',
  title: 'suspension of the service process',
  isQuiet: true,
  needs: 'started',
  appliesTo: ({ hasProcess }) => hasProcess,
  act: () => ({ kind: 'signal', signal: 'SIGSTOP' }),
};

/** 7, 1 and 9 all say that it does not run as it should. */
export function judgeMonitorAfterCrash({
  codes: [code = OCF.error],
  ends: [end],
  observed,
}: AgentCheckRun): CheckFindings {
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
