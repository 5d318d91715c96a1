/** Compares the replay window with a set that stores every counter. */
import * as fc from 'fast-check';
import t from 'tap';
import {
  advanceReplayWindow,
  markSeenInWindow,
  replayWindow,
  wasSeenInWindow,
  REPLAY_WINDOW_SIZE,
} from '#src/replay-window.js';

void t.test('each counter within the window is accepted once, in any order', async (t) => {
  const step = fc.oneof(
    { weight: 6, arbitrary: fc.integer({ min: -40, max: 40 }) },
    { weight: 2, arbitrary: fc.integer({ min: -REPLAY_WINDOW_SIZE - 10, max: 10 }) },
    { weight: 1, arbitrary: fc.integer({ min: 1, max: 3 * REPLAY_WINDOW_SIZE }) },
  );
  await t.resolves(
    fc.assert(
      fc.property(fc.array(step, { maxLength: 300 }), (steps) => {
        const window = replayWindow();
        const seen = new Set<number>();
        let highest = 0;
        for (const each of steps) {
          const counter = Math.max(1, highest + each);
          const isOld = counter <= highest - REPLAY_WINDOW_SIZE;
          if (wasSeenInWindow(window, counter) !== (isOld || seen.has(counter))) return false;
          markSeenInWindow(window, counter);
          if (!isOld) seen.add(counter);
          highest = Math.max(highest, counter);
        }
        return true;
      }),
      { numRuns: 300 },
    ),
  );
});

void t.test('advancing the window preserves the state of higher counters', (t) => {
  const window = replayWindow();
  for (const counter of [5, 9, 12]) markSeenInWindow(window, counter);
  advanceReplayWindow(window, 10);
  const open = [1, 5, 8, 10, 11, 12, 13].filter((counter) => !wasSeenInWindow(window, counter));
  t.same(open, [11, 13]);
  advanceReplayWindow(window, 50);
  t.ok(wasSeenInWindow(window, 13) && wasSeenInWindow(window, 50));
  t.notOk(wasSeenInWindow(window, 51));
  const far = 2 ** 40;
  markSeenInWindow(window, far);
  t.ok(wasSeenInWindow(window, far));
  t.notOk(wasSeenInWindow(window, far - 1));
  t.end();
});
