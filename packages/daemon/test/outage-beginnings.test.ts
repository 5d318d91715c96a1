/** Tests how far an outage is dated back. */
import { newFinding } from '@holdfast/findings';
import t from 'tap';
import { OutageBeginnings } from '#src/outages/beginnings.js';

const service = { name: 'web' };
const DOWN = { service, findings: [newFinding('resource-down', '')] };
const lostAt = (ms: number) => ({ recordedUntilMs: 0, lossTimes: [ms] });

void t.test('a loss that a loan has covered is not the beginning of a later outage', (t) => {
  const beginnings = new OutageBeginnings();
  t.equal(beginnings.of(DOWN, lostAt(1000), 60_000), 1000, 'without a loan');
  beginnings.observe([{ service, findings: [newFinding('address-borrowed', '')] }], 1500);
  beginnings.observe([{ service, findings: [] }], 30_000);
  t.equal(beginnings.of(DOWN, lostAt(1000), 60_000), 60_000);
  t.equal(beginnings.of(DOWN, lostAt(55_000), 60_000), 55_000, 'another loss');
  t.end();
});
