/** Tests that the DC schedules again after fencing, which can permit actions that its transition did not contain. */
import t from 'tap';
import { readNodeMachine } from '@holdfast/node';
import { ask, form, pass } from './support/cluster.ts';
import { on, primitive, recoveryPair } from './support/recovery.ts';

void t.test('the resources of a node in maintenance mode are recovered after its fencing', (t) => {
  const { c, a, b, events } = recoveryPair({
    resources: primitive('web'),
    constraints: on('b', 'web'),
  });
  const setting = { name: 'maintenance', value: 'true', lifetime: 'forever' } as const;
  ask(c, a, { kind: 'set-attribute', node: b.name, user: 'root', ...setting });
  pass(c, 2000);
  events();
  b.isUp = false;
  form(c, [a]);
  pass(c, 2000);
  t.same(events(), ['a shoots b', 'web start on a']);
  t.equal(readNodeMachine(a.machine).activity, 'idle');
  t.end();
});
