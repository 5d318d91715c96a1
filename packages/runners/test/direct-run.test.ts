/** Tests that an agent run directly by an operator is subject to its timeout. */
import { epochMs, milliseconds } from '@holdfast/base';
import type { OperationResult } from '@holdfast/executor';
import t from 'tap';
import { runAgentDirectly } from '#src/direct-run.js';

const KILLED: OperationResult = {
  ...{ rc: 1, status: 'error', reason: 'killed', output: 'half' },
  ...{ startedAt: epochMs(1), execMs: milliseconds(20) },
};

void t.test('an agent that takes too long is killed and reported as timed out', async (t) => {
  const late = await runAgentDirectly(20, (onEnd) => ({
    kill: () => {
      onEnd(KILLED);
    },
  }));
  t.match(late, { rc: 1, status: 'timed-out', output: 'half', reason: /within specified timeout/ });
  const done = { ...KILLED, rc: 0, status: 'done', reason: '' } as const;
  const begin = (onEnd: (result: OperationResult) => void): { kill: () => void } => {
    setImmediate(onEnd, done);
    return { kill: () => t.fail('the agent had already exited') };
  };
  for (const timeoutMs of [0, 1000]) t.same(await runAgentDirectly(timeoutMs, begin), done);
});
