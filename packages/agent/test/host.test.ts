/** Tests the time limit of a command with real processes. */
import { readFileSync } from 'node:fs';
import { hostAgentContext } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';

for (const end of ['timeout', 'cancellation'])
  void t.test(`a ${end} kills the orphaned children of a command`, async (t) => {
    const file = `${t.testdir({ pid: '' })}/pid`;
    const controller = new AbortController();
    const timers: (() => void)[] = [];
    const host = {
      ...processHost,
      setTimeout: (act: () => void, ms: number) => {
        timers.push(act);
        return setTimeout(act, ms);
      },
    };
    const { run, processes } = hostAgentContext(host, {
      env: process.env,
      stateFolder: '',
      log: () => undefined,
      signal: controller.signal,
    });
    const script = '(sleep 100 & echo $! >"$0"); exec sleep 100';
    const running = run(['sh', '-c', script, file], { timeoutMs: 100_000, killsChildren: true });
    const pid = (): number => Number(readFileSync(file, 'utf8'));
    await eventually('the child has started', () => pid() > 0);
    if (end === 'timeout') timers[0]?.();
    else controller.abort();
    t.match(await running, { failure: /did not finish|canceled/ });
    await eventually(
      'the child is dead',
      async () => (await processes.info(pid()))?.isZombie !== false,
    );
  });
