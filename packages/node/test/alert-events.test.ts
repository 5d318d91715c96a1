/** Tests which node raises each kind of alert: every member, the node that ran an operation, or the DC. */
import type { AlertEvent } from '@holdfast/alerts';
import { nodeName } from '@holdfast/base';
import t from 'tap';
import { ask, boot, type Cluster, form } from './support/cluster.ts';
import { three } from './support/fencing.ts';

function textOf(event: AlertEvent): string {
  switch (event.kind) {
    case 'node':
      return `${event.node} ${event.state}`;
    case 'fencing':
    case 'failover':
    case 'incident':
      return event.description;
    case 'resource':
      return `${event.resource} ${event.task} ${event.intervalMs}: ${event.description}`;
    case 'attribute':
      return `${event.name} of ${event.node}: ${event.value ?? 'none'}`;
  }
}

/** Returns and removes the alerts of this kind that each host has raised since the last call. */
function told(c: Cluster, kind: AlertEvent['kind']): readonly (readonly string[])[] {
  return c.hosts.map(({ alerts }) => {
    const found = alerts.filter((event) => event.kind === kind);
    for (const event of found) alerts.splice(alerts.indexOf(event), 1);
    return found.map(textOf);
  });
}

void t.test(
  'every member raises alerts for nodes that join, are lost, are fenced or restart',
  (t) => {
    const { c, a, b, d } = three();
    const all = ['a member', 'b member', 'c member'];
    t.same(told(c, 'node'), [all, all, all]);
    d.isUp = false;
    form(c, [a, b]);
    t.same(told(c, 'node'), [['c lost'], ['c lost'], []]);
    const [[first = ''] = [], second] = told(c, 'fencing');
    t.match(first, /^[ab] fenced c \(reboot\): c confirmed off in/);
    t.same(second, [first]);
    boot(c, d);
    form(c, c.hosts);
    t.same(told(c, 'node'), [['c member'], ['c member'], all]);
    boot(c, d);
    form(c, c.hosts);
    t.same(told(c, 'node').slice(0, 2), [
      ['c lost', 'c member'],
      ['c lost', 'c member'],
    ]);
    t.end();
  },
);

void t.test(
  'fencing raises an alert when it finally fails, and when it is confirmed manually',
  (t) => {
    const { c, a, d } = three();
    for (const host of c.hosts) c.cutOff.add(host.name);
    ask(c, a, { kind: 'fence', node: d.name, action: 'off' });
    const tries = told(c, 'fencing');
    t.match(tries[0], [/could not fence c \(off\): kill: it failed with exit code 1/]);
    t.ok(tries.every((each) => each.length === 1));
    d.isUp = false;
    form(c, c.hosts.slice(0, 2));
    told(c, 'fencing');
    ask(c, a, { kind: 'confirm-fenced', node: d.name, by: 'me' });
    t.match(told(c, 'fencing')[1], [/fenced c \(.*\): confirmed by me/]);
    t.end();
  },
);

void t.test(
  'an operation raises an alert on its own node, but a probe that finds nothing does not',
  (t) => {
    const { c, a, b } = three();
    const [onA, ...others] = told(c, 'resource');
    t.same(
      onA?.filter((text) => text.startsWith('web')),
      ['web start 0: ok', 'web monitor 10000: ok'],
    );
    t.notOk(others.flat().some((text) => text.startsWith('web')));
    c.broken.add('web stop');
    ask(c, b, {
      kind: 'set-attribute',
      node: a.name,
      name: 'standby',
      value: 'on',
      lifetime: 'forever',
      user: 'me',
    });
    const stops = told(c, 'resource').map((each) =>
      each.filter((text) => text.includes('web stop')),
    );
    t.same(stops[0]?.[0], 'web stop 0: error');
    t.same(stops.slice(1), [[], []]);
    t.end();
  },
);

void t.test('only one member raises an alert for a changed attribute', (t) => {
  const { c, b } = three();
  told(c, 'attribute');
  const set = {
    kind: 'set-attribute',
    node: nodeName('b'),
    name: 'ping',
    lifetime: 'reboot',
  } as const;
  for (const value of ['5', '5', null]) ask(c, b, { ...set, value, user: 'me' });
  t.same(told(c, 'attribute').flat(), ['ping of b: 5', 'ping of b: none']);
  t.end();
});
