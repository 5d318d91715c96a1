import { parseReport } from '@holdfast/ipc/reports';
import t from 'tap';
import { TimerRecords } from '#src/timers/records.js';

const NOW = 1_800_000_000_000;
const TIMER = 'bills.timer';

function records(): TimerRecords {
  return new TimerRecords(() => NOW);
}

void t.test('the later run wins in either order, however often the other was written', (t) => {
  const [old, recent] = [records(), records()];
  for (const outcome of ['running', 'failed', 'done'] as const)
    old.write(TIMER, { stampMs: NOW - 1000, outcome });
  recent.write(TIMER, { stampMs: NOW, outcome: 'running' });
  recent.merge(old.report() ?? undefined);
  old.merge(recent.report() ?? undefined);
  for (const each of [old, recent]) t.match(each.read(TIMER), { stampMs: NOW, outcome: 'running' });
  recent.write(TIMER, { stampMs: NOW, outcome: 'done' });
  recent.merge(old.report() ?? undefined);
  t.equal(recent.read(TIMER)?.outcome, 'done');
  t.end();
});

void t.test('a stamp from a wrong clock hides no later run', (t) => {
  const own = records();
  own.write(TIMER, { stampMs: 2 * NOW, outcome: 'done' });
  const wrong = own.report() ?? undefined;
  own.write(TIMER, { stampMs: NOW, outcome: 'done' });
  own.merge(wrong);
  t.equal(own.read(TIMER)?.stampMs, NOW);
  t.end();
});

void t.test('damaged entries are ignored', (t) => {
  const own = records();
  for (const stampMs of ['1', -1, 1e300]) {
    const entries = [{ timer: TIMER, stampMs, outcome: 'done', serial: 1 }];
    own.merge(parseReport('timers', JSON.stringify({ entries })));
  }
  t.equal(own.report(), null);
  t.end();
});
