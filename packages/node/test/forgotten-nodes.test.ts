/**
 * Tests that a node that may still run resources cannot be removed from the configuration, because it would then
 * never be fenced.
 */
import { nodeName } from '@holdfast/base';
import { readNodeMachine } from '@holdfast/node';
import t from 'tap';
import { ask, boot, type Cluster, configure, form, type Host } from './support/cluster.ts';
import { configuration, three, words } from './support/fencing.ts';

const B = nodeName('b');

/** Returns the names of the nodes in the host's configuration. */
function known(host: Host): readonly string[] {
  return readNodeMachine(host.machine).cib.configuration.nodes.map(({ name }) => name);
}

/** Simulates the loss of b while no fence device works. */
function lose(c: Cluster, b: Host): void {
  for (const { name } of c.hosts) c.cutOff.add(name);
  b.isUp = false;
  form(
    c,
    c.hosts.filter((host) => host !== b),
  );
}

void t.test('a crashed node cannot be removed until it is confirmed off', (t) => {
  const { c, a, b } = three();
  lose(c, b);
  const refused = configure(c, a, configuration(['a', 'c'], {}))();
  t.match(refused, { kind: 'fault', fault: { code: 'unsafe' } });
  t.match(words(refused), /^b may still be running .*crm node fence b.*crm fence confirm b/);
  t.same(known(a), ['a', 'b', 'c']);
  t.match(ask(c, a, { kind: 'confirm-fenced', node: B, by: 'anna' })(), { kind: 'outcome' });
  t.equal(configure(c, a, configuration(['a', 'c'], {}))()?.kind, 'receipt');
  t.same(known(a), ['a', 'c']);
  t.end();
});

void t.test('a node that was fenced or shut down can be removed', (t) => {
  for (const end of ['fenced', 'shut down']) {
    const { c, a, b, d } = three();
    if (end === 'fenced') b.isUp = false;
    else ask(c, b, { kind: 'stop' });
    t.notOk(b.isUp, end);
    form(c, [a, d]);
    t.equal(configure(c, a, configuration(['a', 'c'], {}))()?.kind, 'receipt', end);
    t.same(known(a), ['a', 'c'], end);
  }
  t.end();
});

void t.test(
  'a node not seen since the cluster started cannot be removed, as it may be running',
  (t) => {
    const { c, a, b, d } = three();
    for (const host of c.hosts) host.isUp = false;
    for (const { name } of c.hosts) c.cutOff.add(name);
    boot(c, a);
    boot(c, d);
    form(c, [a, d]);
    t.notOk(b.isUp);
    t.match(words(configure(c, a, configuration(['a', 'c'], {}))()), /^b may still be running/);
    ask(c, a, { kind: 'confirm-fenced', node: B, by: 'anna' });
    const state = readNodeMachine(a.machine).cib.status.nodes.find(({ name }) => name === B);
    t.match(
      state,
      { id: '2', expected: 'down' },
      'the state has an ID, which it needs to appear in the CIB',
    );
    t.end();
  },
);

void t.test('a node that is not in corosync.conf can also be confirmed off', (t) => {
  const { c, a } = three();
  configure(c, a, configuration(['a', 'b', 'c', 'old'], {}));
  t.match(
    words(configure(c, a, configuration(['a', 'b', 'c'], {}))()),
    /^old may still be running/,
  );
  const old = nodeName('old');
  t.match(ask(c, a, { kind: 'confirm-fenced', node: old, by: 'anna' })(), { kind: 'outcome' });
  t.equal(configure(c, a, configuration(['a', 'b', 'c'], {}))()?.kind, 'receipt');
  t.end();
});
