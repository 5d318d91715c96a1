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
  beginnings.observe([{ service, findings: [newFinding('address-borrowed', '')] }], [], 1500);
  beginnings.observe([{ service, findings: [] }], [], 30_000);
  t.equal(beginnings.of(DOWN, lostAt(1000), 60_000), 60_000);
  t.equal(beginnings.of(DOWN, lostAt(55_000), 60_000), 55_000, 'another loss');
  t.end();
});

void t.test('a hot standby is down only if two observations in a row find it so', (t) => {
  const beginnings = new OutageBeginnings();
  const observe = (nowMs: number, ...down: readonly string[]): readonly string[] => {
    beginnings.observe([DOWN], down, nowMs);
    return [...beginnings.unconfirmed];
  };
  t.same([observe(1000, 'web'), observe(2000)], [['web'], []], 'a move');
  t.same([observe(3000, 'web'), observe(4000, 'web')], [['web'], []], 'an outage');
  t.equal(beginnings.of(DOWN, { recordedUntilMs: 0, lossTimes: [] }, 4000), 3000);
  t.end();
});
