import t from 'tap';
import { catchUpMs } from '#src/systemd/timers/runs.js';

void t.test('a move during the random delay of a timer does not drop its run', (t) => {
  const hours = (delay: string) => catchUpMs({ RandomizedDelayUSec: delay }) / 3_600_000;
  t.same(['', '0', '12h', '1h 30min'].map(hours), [1, 1, 13, 2.5]);
  t.end();
});
