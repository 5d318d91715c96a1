import t from 'tap';
import { disagreement } from './verdict.ts';

const TIMES = Array.from({ length: 60 }, (_, index) => index * 2000);

/** Both periods begin after 30 s. */
function judge(outageMs: number, alarmMs: number, mayBeBrief = false): string | undefined {
  const isWithin = (atMs: number, lengthMs: number): boolean =>
    atMs >= 30_000 && atMs < 30_000 + lengthMs;
  return disagreement(
    TIMES.filter((atMs) => !isWithin(atMs, outageMs)),
    TIMES.filter((atMs) => atMs >= 30_000).map((atMs) => ({
      atMs,
      state: isWithin(atMs, alarmMs) ? 'DOWN' : 'serving',
    })),
    mayBeBrief,
  );
}

void t.test('the status may lag behind the client, but not contradict it for long', (t) => {
  t.equal(judge(60_000, 70_000), undefined);
  t.equal(judge(2000, 4000, true), undefined, 'a short move');
  t.match(judge(0, 2000), /^shown as DOWN/, 'a short false alarm');
  t.equal(judge(60_000, 58_000), undefined, 'the status sees the recovery first');
  t.match(judge(60_000, 50_000), /^shown as serving/);
  t.match(judge(60_000, 0), /^shown as serving/);
  t.match(judge(0, 30_000, true), /^shown as DOWN/);
  t.end();
});
