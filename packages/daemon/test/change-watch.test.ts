/** Tests the wait for the end of a burst of changes, with simulated time. */
import { mock } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { NodeInput } from '@holdfast/node';
import t from 'tap';
import { ChangeWatch } from '#src/node/change-watch.js';

/** Returns when the wait has ended, if the state changes every 50 ms until `burstMs`. */
async function waitedMs(burstMs: number): Promise<number> {
  const changes = new ChangeWatch();
  const wait = { hasEnded: false };
  let nowMs = 0;
  mock.timers.enable({ apis: ['setTimeout'] });
  try {
    void changes.untilQuiet(250, 1000).then(() => (wait.hasEnded = true));
    for (; !wait.hasEnded && nowMs < 5000; nowMs += 50) {
      if (nowMs < burstMs) changes.onStep({ kind: 'ring' } as NodeInput, []);
      mock.timers.tick(50);
      await setImmediate();
    }
  } finally {
    mock.timers.reset();
  }
  return nowMs;
}

void t.test('the wait outlasts a burst, but not its own limit', async (t) => {
  t.equal(await waitedMs(0), 250);
  t.equal(await waitedMs(400), 750);
  t.equal(await waitedMs(Infinity), 1000);
});
