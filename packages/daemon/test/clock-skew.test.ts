/** Tests that only a proven difference between two clocks is reported. */
import { nodeName } from '@holdfast/base';
import t from 'tap';
import { ClockSkew } from '#src/members/clock-skew.js';

async function measured(aheadMs: number | undefined, delayMs: number) {
  const local = { now: 0, offsetMs: 1e12 };
  const skew = new ClockSkew({
    monotonicNow: () => local.now,
    wallClockNow: () => local.now + local.offsetMs,
    readClock: () => {
      local.now += delayMs;
      return Promise.resolve(aheadMs === undefined ? undefined : local.offsetMs + aheadMs);
    },
  });
  await skew.update('1.4', () => [nodeName('hatwo')]);
  return { local, warnings: () => skew.warnings('haone', ['haone', 'hatwo']) };
}

void t.test('a skew is shown until a clock is corrected', async (t) => {
  const { local, warnings } = await measured(-3_600_000, 10);
  t.match(warnings(), ['the clock of hatwo is 1h behind that of haone']);
  local.offsetMs -= 3_600_000;
  t.same(warnings(), []);
});

void t.test('a slow response and an older member prove no skew', async (t) => {
  t.same((await measured(0, 60_000)).warnings(), []);
  t.same((await measured(undefined, 10)).warnings(), []);
});
