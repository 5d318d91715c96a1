import t from 'tap';
import { hiddenOutage, outagesIn } from './verdict.ts';

const served = (atMs: number) => ({ kind: 'served', atMs }) as const;
const beat = (seconds: number, ok: boolean, node = 'a') =>
  ({ kind: 'heartbeat', atMs: seconds * 1000, ok, node, text: '' }) as const;

void t.test('outages include the beginning and the end of the period', (t) => {
  const observations = [served(5), served(30), served(31), served(50), served(99)];
  t.same(outagesIn(observations, { fromMs: 10, toMs: 70 }, 2), [
    { fromMs: 10, toMs: 30 },
    { fromMs: 31, toMs: 50 },
    { fromMs: 50, toMs: 70 },
  ]);
  t.end();
});

void t.test('a long outage needs a timely alarm that lasts', (t) => {
  const outage = { fromMs: 10_000, toMs: 200_000 };
  const before = [beat(0, true), beat(0, true, 'b')];
  t.equal(hiddenOutage([...before, beat(60, false), beat(199, true)], outage, true), undefined);
  t.match(hiddenOutage([...before, beat(80, false)], outage, true), /no heartbeat/);
  t.match(hiddenOutage([beat(60, false), beat(90, true, 'b')], outage, true), /b sent "ok".*80 s/);
  t.equal(hiddenOutage(before, outage, false), undefined, 'a blackout');
  t.equal(hiddenOutage(before, { ...outage, toMs: 60_000 }, true), undefined, 'a short outage');
  t.end();
});
