/** Tests concurrent updates of permanent node attributes. */
import { nodeName } from '@holdfast/base';
import t from 'tap';
import { ask, boot, cluster, configure, feed, form, settle } from './support/cluster.js';

void t.test('every attribute is set despite concurrent configuration changes', (t) => {
  const c = cluster(['a', 'b'], true);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a] = c.hosts;
  if (a === undefined) throw new Error('two hosts');
  const ids = Array.from({ length: 40 }, (_, index) => `set-${index}`);
  for (const id of ids) {
    for (const host of c.hosts) {
      const name = `${id}-${host.name}`;
      const change = { node: nodeName('b'), name, value: 'x', lifetime: 'forever' } as const;
      feed(c, host, {
        kind: 'request',
        id: name,
        request: { kind: 'set-attribute', ...change, user: 'test' },
      });
    }
  }
  settle(c);
  const text = JSON.stringify(a.machine.controller.store.root);
  for (const host of c.hosts) {
    const kinds = new Set(ids.map((id) => host.answers.get(`${id}-${host.name}`)?.kind));
    t.same([...kinds], ['receipt'], `${host.name} gets its receipts`);
    t.ok(
      ids.every((id) => text.includes(`"${id}-${host.name}"`)),
      'all attributes are in the CIB',
    );
  }
  t.match(configure(c, a, '<crm_config/><nodes/><resources/><constraints/>')(), {
    kind: 'receipt',
  });
  t.end();
});

void t.test('setting an attribute to its current value is not a change', (t) => {
  const c = cluster(['a', 'b'], true);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a] = c.hosts;
  if (a === undefined) throw new Error('two hosts');
  const set = (value: string): unknown => {
    const what = { node: nodeName('b'), name: 'rack', value, lifetime: 'forever' } as const;
    return ask(c, a, { kind: 'set-attribute', ...what, user: 'test' })();
  };
  const first = set('r1');
  t.match(first, { kind: 'receipt', receipt: { durable: true } });
  t.same(set('r1'), first, 'the version is unchanged');
  t.notSame(set('R1'), first, 'values of permanent attributes are case-sensitive');
  t.end();
});

void t.test('without quorum only no-quorum-policy=ignore lets the configuration change', (t) => {
  for (const [policy, kind] of [
    ['ignore', 'receipt'],
    ['stop', 'fault'],
  ] as const) {
    const c = cluster(['a', 'b', 'c'], false);
    for (const host of c.hosts) boot(c, host);
    form(c, c.hosts);
    const [a] = c.hosts;
    if (a === undefined) throw new Error('three hosts');
    const properties = `<cluster_property_set id="o"><nvpair id="o-q" name="no-quorum-policy" value="${policy}"/></cluster_property_set>`;
    configure(c, a, `<crm_config>${properties}</crm_config><nodes/><resources/><constraints/>`);
    form(c, [a]);
    const what = { node: nodeName('a'), name: 'rack', value: 'r1', lifetime: 'forever' } as const;
    const answer = ask(c, a, { kind: 'set-attribute', ...what, user: 'test' })();
    t.equal(answer?.kind, kind, policy);
    if (answer?.kind === 'receipt')
      t.notOk(answer.receipt.durable, 'the receipt says that the change is not durable');
  }
  t.end();
});
