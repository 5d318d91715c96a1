/** The short form of `npm run accept:ring`: the ring's promises between real processes, under load. */
import { missingBenchmarkFilterTools } from '@holdfast/bench-ring';
import t from 'tap';
import { acceptRow } from './accept.ts';
import { type Row, ROWS } from './rows.ts';

/** Most of a row is waiting: two at a time. */
const AT_ONCE = 2;

const skip = missingBenchmarkFilterTools() ?? false;

void t.test('real members lose nothing and agree on the order', { skip }, async (t) => {
  const waiting = ROWS.filter(({ isShort }) => isShort);
  const prove = async (row: Row): Promise<void> => {
    const { faults, measured, heard } = await acceptRow(row, true);
    t.same(faults, [], `${row.name}: ${measured}; ${heard} deliveries`);
    t.ok(heard > 1000, `${heard} deliveries`);
  };
  const lane = async (): Promise<void> => {
    for (let row = waiting.shift(); row !== undefined; row = waiting.shift()) await prove(row);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, lane));
});
