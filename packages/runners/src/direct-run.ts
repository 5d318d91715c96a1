/** Runs an agent on behalf of a waiting client, independently of the cluster's own operations. */
import type { OperationResult } from '@holdfast/executor';
import { timerDelayMs } from '@holdfast/base';
import type { AgentRun } from './types.ts';

const LATE = {
  rc: 1,
  status: 'timed-out',
  reason: 'Resource agent did not exit within specified timeout',
} as const;

/** Runs an agent with a timeout. A `timeoutMs` of 0 means no limit. */
export function runAgentDirectly(
  timeoutMs: number,
  begin: (onEnd: (result: OperationResult) => void) => AgentRun,
): Promise<OperationResult> {
  return new Promise((resolve) => {
    let isLate = false;
    const kill = (): void => {
      isLate = true;
      run.kill();
    };
    const timer = timeoutMs === 0 ? undefined : setTimeout(kill, timerDelayMs(timeoutMs));
    const run = begin((result) => {
      clearTimeout(timer);
      resolve(isLate ? { ...result, ...LATE } : result);
    });
  });
}
