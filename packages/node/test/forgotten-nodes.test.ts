/** The configuration forgets no node that may still run something: nobody would fence it any more. */
import { nodeName } from '@holdfast/base';
import { readNodeMachine } from '@holdfast/node';
import t from 'tap';
import { ask, boot, type Cluster, configure, form, type Host } from './support/cluster.ts';
import { configuration, three, words } from './support/fencing.ts';

const B = nodeName('b');

/** The nodes in the configuration of this host. */
function known(host: Host): readonly string[] {
  return readNodeMachine(host.machine).cib.configuration.nodes.map(({ name }) => name);
}

/** b is gone, and no device works. */
function lose(c: Cluster, b: Host): void {
  for (const { name } of c.hosts) c.cutOff.add(name);
  b.isUp = false;
  form(
    c,
    c.hosts.filter((host) => host !== b),
  );
}

void t.test('a crashed node stays known until somebody confirms that it is off', (t) => {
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

void t.test('one that was fenced, or shut down, may be forgotten', (t) => {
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

void t.test('one that was never seen may run since before the others started', (t) => {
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
  t.match(state, { id: '2', expected: 'down' }, 'without an id the CIB would not show it');
  t.end();
});

void t.test('a node outside corosync.conf can be confirmed off, too', (t) => {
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
