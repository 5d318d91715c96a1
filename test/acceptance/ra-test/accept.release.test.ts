/**
 * A short selection of rows: Holdfast's own agents except those for databases, one promotable Debian agent, and one
 * that runs a process. `npm run accept -- ra-test` runs all rows.
 */
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { judgeAll } from '../judge.ts';
import { ROWS } from './rows.ts';

const OWN = fileURLToPath(new URL('../../../../agents/ocf/holdfast', import.meta.url));
const SELECTED = /^ocf:(holdfast:(?!postgres |kine )|pacemaker:Stateful |heartbeat:anything )/;

void t.test('every Holdfast agent has a row', (t) => {
  for (const name of readdirSync(OWN))
    t.ok(
      ROWS.some((row) => row.name.startsWith(`ocf:holdfast:${name} `)),
      `${name}: add it to test/acceptance/ra-test/rows.ts`,
    );
  t.end();
});

const skip = missing({
  root: true,
  loopDevices: true,
  packages: ['iproute2', 'pacemaker-resource-agents', 'resource-agents'],
});

void t.test('agents conform to the resource agent contract', { skip }, async (t) => {
  const rows = ROWS.filter((row) => 'run' in row && SELECTED.test(row.name));
  await judgeAll(rows, ({ name, why }) => {
    t.equal(why, '', name);
  });
});
