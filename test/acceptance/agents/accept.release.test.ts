/**
 * Runs two acceptance rows: a promoted resource with a colocated IP address, and a disk
 * mounted on one machine at a time.
 */
import t from 'tap';
import { missingPacketFilter } from '@holdfast/harness/namespaces.js';
import { missing } from '@holdfast/base/test/needs.js';
import { judgeAll } from '../judge.ts';
import { ROWS, ROWS_COUNT } from './rows.ts';

const IN_THE_GATE: readonly number[] = [1, 3];

void t.test('the acceptance list is complete', (t) => {
  const numbers = Array.from({ length: ROWS_COUNT }, (_, at) => at + 1);
  t.same(
    ROWS.map(({ number }) => number),
    numbers,
  );
  t.end();
});

const skip =
  missing({
    root: true,
    loopDevices: true,
    packages: ['corosync', 'iproute2', 'kmod', 'pacemaker-resource-agents', 'resource-agents'],
  }) ||
  (missingPacketFilter() ?? false);

void t.test("Debian's agents run, fail, move and survive a power cut", { skip }, async (t) => {
  const rows = ROWS.filter(({ number }) => IN_THE_GATE.includes(number));
  await judgeAll(rows, ({ number, name, why }) => {
    t.equal(why, '', `${number} ${name}`);
  });
});
