/** Tests `transition-delay`, which makes the DC wait for further events before it runs the scheduler. */
import t from 'tap';
import { ask, pass } from './support/cluster.ts';
import { two } from './support/fencing.ts';

void t.test('each new event restarts the delay', (t) => {
  const { c, a, b } = two({
    properties: '<nvpair id="o2" name="transition-delay" value="3s"/>',
  });
  pass(c, 10_000);
  t.ok(a.runs.has('web'));
  const set = (name: string, value: string): void => {
    const what = { node: a.name, name, value, lifetime: 'reboot', user: 'me' } as const;
    ask(c, b, { kind: 'set-attribute', ...what });
  };
  set('standby', 'on');
  pass(c, 2000);
  set('other', '1');
  pass(c, 2000);
  t.ok(a.runs.has('web'), 'nothing is scheduled yet');
  pass(c, 1500);
  t.notOk(a.runs.has('web'), 'web moves once the events have stopped');
  pass(c, 10_000);
  t.ok(b.runs.has('web'));
  t.end();
});
