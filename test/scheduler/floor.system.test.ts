/** Tests that the number of recorded cases that the scheduler matches does not regress. */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { fallen, raised, runScorer, type Tally } from './floor.ts';
import { FLOOR, skip } from './places.ts';

void t.test('no match count falls below the recorded floor', { skip }, async (t) => {
  const floor = JSON.parse(readFileSync(FLOOR, 'utf8')) as Tally;
  const { tally, total } = await runScorer();
  t.same(fallen(floor, tally), []);
  t.ok((total['cases'] ?? 0) > 0, 'there is at least one case');
});

void t.test('a lower count is reported, and the floor can only rise', (t) => {
  const floor = { clone: { L1: 3, L2: 2 } };
  const now = { clone: { L1: 2, L2: 3 }, group: { L1: 1 } };
  t.same(fallen(floor, now), ['clone: L1 was 3, is 2']);
  t.same(fallen(floor, {}), ['clone: L1 was 3, is 0', 'clone: L2 was 2, is 0']);
  t.same(raised(floor, now), { clone: { L1: 3, L2: 3 }, group: { L1: 1 } });
  t.end();
});
