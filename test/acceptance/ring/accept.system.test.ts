/** The short form of `npm run accept -- ring`. Tests the ring's guarantees with real processes under load. */
import { missingPacketFilter } from '@holdfast/harness/namespaces.js';
import t from 'tap';
import { acceptRow } from './accept.ts';
import { type Row, ROWS } from './rows.ts';

/** A row spends most of its time waiting, so run two at a time. */
const AT_ONCE = 2;

const skip = missingPacketFilter() ?? false;

void t.test('real members lose no messages and agree on their order', { skip }, async (t) => {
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
