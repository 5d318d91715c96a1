/** The log records of a failover carry the fields that `crm explain` and `crm history` read. */
import type { LogFields } from '@holdfast/base';
import t from 'tap';
import { pass } from './support/cluster.ts';
import { node, powerOff, ring, scenario, WATCHDOGS } from './support/scenario.ts';

void t.test('each step of a failover is logged with its fields', (t) => {
  const s = scenario('abc', WATCHDOGS);
  powerOff(s, 'a');
  ring(s, 'bc');
  pass(s.c, 12_000);
  const fieldsOf = (wanted: string): readonly (LogFields | undefined)[] =>
    node(s, 'b').notes.flatMap(({ event, fields }) => (event === wanted ? [fields] : []));
  t.same(fieldsOf('membership').at(-1), { members: ['b', 'c'] });
  t.same(fieldsOf('node-lost'), [{ node: 'a', active: [{ resource: 'web', isPromoted: false }] }]);
  t.same(fieldsOf('fence-started'), [{ node: 'a', headline: 'b is fencing a (reboot)' }]);
  t.match(fieldsOf('fence-confirmed'), [{ node: 'a', isOff: true, tookMs: Number }]);
  t.same(
    fieldsOf('op-done').findLast((fields) => fields?.operation?.task === 'start'),
    { node: 'b', operation: { resource: 'web', task: 'start', intervalMs: 0, rc: 0 }, tookMs: 1 },
  );
  t.match(fieldsOf('transition').at(-1), { transition: Number, outcome: 'complete' });
  t.end();
});
