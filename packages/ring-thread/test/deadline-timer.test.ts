import { instant, monotonicNow } from '@holdfast/base';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { RingThreadTimer } from '#src/deadline-timer.js';

void t.test(
  'the timer fires once, at the most recently set deadline, and never late',
  async (t) => {
    let fired = 0;
    const timer = new RingThreadTimer(() => {
      fired += 1;
    });
    const now = monotonicNow();
    for (const wait of [30, 20, 5000, 80]) timer.set(instant(now + wait), now);
    await sleep(50);
    t.equal(fired, 0, 'superseded deadlines do not fire');
    await sleep(60);
    t.equal(fired, 1);
    timer.clear();
  },
);

void t.test('a timer that is postponed repeatedly fires early rather than late', async (t) => {
  let fired = 0;
  const timer = new RingThreadTimer(() => {
    fired += 1;
  });
  const now = monotonicNow();
  for (let wait = 10; wait < 5000; wait += 10) timer.set(instant(now + wait), now);
  timer.set(instant(now + 3_600_000), now);
  await eventually('the timer fires', () => fired > 0);
  t.equal(fired, 1, 'the timer fired before the last deadline, which is an hour away');
  timer.clear();
});
