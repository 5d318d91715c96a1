/** Checks that stop an active service, whether it is healthy, crashed or hung. */
import { OCF } from '@holdfast/base';
import { callAgent } from '../calls.ts';
import { describeCallEnd } from '../outcomes.ts';
import { type AgentCheck, type CheckRun, type TestFacts, defineChecks } from '../facts.ts';
import { type CheckFindings, checkFault, NO_FINDINGS } from '../findings.ts';
import { FREEZE, judgeMonitorAfterCrash, KILL, START_AGAIN, STOP_LEFT } from './recovery.ts';

export const CHECKS_OF_STOP = defineChecks([
  {
    name: 'stop',
    title: 'stop',
    needs: 'started',
    leaves: 'stopped',
    act: (facts) => callAgent(facts, 'stop'),
    judge: judgeStop('stop', 'exit with 0 once the service has stopped'),
  },
  {
    name: 'stop-again',
    impliedBy: 'stop-stopped',
    title: 'a second stop',
    isQuiet: true,
    needs: 'stopped',
    act: (facts) => callAgent(facts, 'stop'),
    // Processes left behind by the first stop were already reported by that check.
    judge: ({ codes: [code], ends: [end] }) => {
      if (code === OCF.ok) return NO_FINDINGS;
      return checkFault(
        `a second stop, right after the first, ${describeCallEnd(end)}: exit with 0, because the cluster fences a node if a stop fails`,
      );
    },
  },
  {
    name: 'monitor-stopped',
    impliedBy: 'probe',
    title: 'monitor after the stop',
    needs: 'stopped',
    act: (facts) => callAgent(facts, 'monitor'),
    judge: expectStopped('monitor after the stop'),
  },
  ...STOP_LEFT,
  START_AGAIN,
  KILL,
  {
    name: 'monitor-killed',
    title: 'monitor after its process was killed',
    needs: 'killed',
    skip: withoutProcess,
    act: (facts) => callAgent(facts, 'monitor'),
    judge: judgeMonitorAfterCrash,
  },
  {
    name: 'stop-killed',
    impliedBy: 'stop-stopped',
    title: 'stop after its process was killed',
    needs: 'killed',
    leaves: 'stopped',
    skip: withoutProcess,
    act: (facts) => callAgent(facts, 'stop'),
    judge: judgeStop(
      'stop after a crash',
      'a crashed service counts as stopped, so clean up and exit with 0, or the node will be fenced',
    ),
  },
  ...STOP_LEFT,
  START_AGAIN,
  KILL,
  {
    name: 'start-killed',
    impliedBy: 'monitor-killed',
    title: 'start after its process was killed',
    needs: 'killed',
    leaves: 'started',
    skip: withoutProcess,
    act: (facts) => callAgent(facts, 'start'),
    judge: judgeStartAfterCrash,
  },
  ...STOP_LEFT,
  START_AGAIN,
  FREEZE,
  {
    name: 'stop-frozen',
    impliedBy: 'stop',
    title: 'stop of a hung service',
    mayBeSlow: true,
    needs: 'started',
    leaves: 'stopped',
    skip: withoutProcess,
    act: (facts) => callAgent(facts, 'stop'),
    judge: judgeStop(
      'stop of a hung service',
      'send SIGKILL if SIGTERM has no effect after a few seconds',
    ),
  },
  ...STOP_LEFT,
]);

function withoutProcess({ hasProcess }: TestFacts): string | undefined {
  return hasProcess ? undefined : 'no service process was found';
}

export function expectStopped(what: string): NonNullable<AgentCheck['judge']> {
  return ({ codes: [code], ends: [end] }) => {
    if (code === OCF.notRunning) return NO_FINDINGS;
    const way =
      code === OCF.ok
        ? 'make stop wait until the service has exited'
        : 'exit with 7 (not running) if the service is not running';
    return checkFault(`${what} ${describeCallEnd(end)}: ${way}`);
  };
}

export function judgeStop(what: string, way: string): NonNullable<AgentCheck['judge']> {
  return ({ codes: [code], ends: [end], observed }: CheckRun): CheckFindings => {
    if (code !== OCF.ok) return checkFault(`${what} ${describeCallEnd(end)}: ${way}`);
    const [left] = observed.processes.first;
    if (left === undefined) return NO_FINDINGS;
    return checkFault(
      `${what} exited with 0 while process ${left.pid} (${left.command}) was still running: wait for it to exit, and send SIGKILL if SIGTERM has no effect`,
    );
  };
}

function judgeStartAfterCrash({ codes: [code], ends: [end], observed }: CheckRun): CheckFindings {
  if (code !== OCF.ok) {
    return checkFault(
      `start after a crash ${describeCallEnd(end)}: overwrite the stale files of the dead process and start the service`,
    );
  }
  if (observed.processes.first.length > 0) return NO_FINDINGS;
  return checkFault(
    'start after a crash exited with 0 but started nothing: a stale file from the dead process does not mean that the service is running',
  );
}
