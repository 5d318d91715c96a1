import t from 'tap';
import {
  beginPluginHangCheck,
  continuePluginHangCheck,
  isPluginProcessHung,
  type PluginProcessUse,
} from '#src/plugins/hang-check.js';

const LOOK_MS = 500;
const LIMIT_MS = 3000;

/** Takes `count` samples of a thread whose usage grows by `each` per sample, and returns true if it counts as hung. */
function looks(count: number, each: PluginProcessUse, everyMs = LOOK_MS): boolean {
  let use: PluginProcessUse = { runMs: 0, waitMs: 0, isAsleep: false };
  let silence = beginPluginHangCheck(use, 0);
  for (let look = 1; look <= count; look += 1) {
    use = {
      runMs: use.runMs + each.runMs,
      waitMs: use.waitMs + each.waitMs,
      isAsleep: each.isAsleep,
    };
    silence = continuePluginHangCheck(silence, use, look * everyMs);
  }
  return isPluginProcessHung(silence, LIMIT_MS);
}

const ROWS: readonly (readonly [string, boolean, number, PluginProcessUse, number?])[] = [
  ['it works without end', true, 6, { runMs: 500, waitMs: 0, isAsleep: false }],
  ['it has worked for less', false, 5, { runMs: 500, waitMs: 0, isAsleep: false }],
  ['it waits for a processor', false, 200, { runMs: 10, waitMs: 490, isAsleep: false }],
  ['it works without end, with a tenth', true, 60, { runMs: 50, waitMs: 450, isAsleep: false }],
  ['it sleeps in a call while the host is idle', true, 6, { runMs: 0, waitMs: 0, isAsleep: true }],
  ['it sleeps while the host is busy', false, 30, { runMs: 0, waitMs: 400, isAsleep: true }],
  ['it never wakes on a busy host', true, 60, { runMs: 0, waitMs: 400, isAsleep: true }],
  ['it reads from a slow disk', false, 200, { runMs: 0, waitMs: 0, isAsleep: false }],
  ['this process was stopped', false, 6, { runMs: 0, waitMs: 0, isAsleep: true }, 20_000],
];

void t.test('an unresponsive thread counts as hung only if it had enough time to respond', (t) => {
  for (const [why, expected, count, each, everyMs] of ROWS)
    t.equal(looks(count, each, everyMs), expected, why);
  t.end();
});
