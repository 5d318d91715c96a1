/**
 * Tests two partitions that both change the configuration. One configuration wins as a whole, and the other partition
 * reports its lost changes.
 */
import { nodeName } from '@holdfast/base';
import { changeChild, cibChangeBetween, firstChild, formatXml, parseXml } from '@holdfast/cib';
import t from 'tap';
import {
  ask,
  beginView,
  boot,
  cluster,
  configure,
  deliverNext,
  feed,
  form,
  type Cluster,
  type Host,
} from './support/cluster.js';

const IGNORES =
  '<crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/><nvpair id="o-q" name="no-quorum-policy" value="ignore"/></cluster_property_set></crm_config><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources/><constraints/>';

function setForever(c: Cluster, host: Host, name: string, value: string): void {
  const node = nodeName('a');
  const request = { kind: 'set-attribute', node, name, value, lifetime: 'forever' } as const;
  const answer = ask(c, host, { ...request, user: 'test' })();
  t.match(answer, { kind: 'receipt' });
}

/** Returns two partitioned nodes that both accept changes. `a` is alone in its ring. */
function apart(): { readonly c: Cluster; readonly a: Host; readonly b: Host } {
  const c = cluster(['a', 'b'], false);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  configure(c, a, IGNORES);
  form(c, [a]);
  return { c, a, b };
}

void t.test('a node that restarted in the meantime still reports its lost changes', (t) => {
  const { c, a, b } = apart();
  setForever(c, a, 'colour', 'red');
  a.isUp = false;
  boot(c, a);
  form(c, [a]);
  form(c, [b]);
  for (const size of ['1', '2', '3']) setForever(c, b, 'size', size);
  form(c, c.hosts);
  t.match(
    a.said.filter((text) => text.startsWith('changes-lost: ')),
    [/nodes-1-colour; review/],
  );
  t.match(b.disk.replaced, [/name="colour" value="red"/]);
  t.equal(ask(c, b, { kind: 'see-lost-configurations' })()?.kind, 'outcome');
  t.same([a.disk.isReplacedSeen, b.disk.isReplacedSeen], [true, true]);
  t.end();
});

void t.test('a node that received a change from a peer also reports its loss', (t) => {
  for (const isRestarted of [false, true]) {
    const c = cluster(['a', 'b', 'c', 'd'], false);
    for (const host of c.hosts) boot(c, host);
    form(c, c.hosts);
    const [a, b, third, fourth] = c.hosts;
    if (a === undefined || b === undefined || third === undefined || fourth === undefined)
      throw new Error('four hosts');
    configure(c, a, IGNORES);
    form(c, [a]);
    setForever(c, a, 'colour', 'red');
    form(c, [third, fourth]);
    form(c, [b]);
    form(c, [a, b]);
    t.match(formatXml(b.machine.controller.store.root), 'name="colour"');
    a.isUp = false;
    if (isRestarted) {
      b.isUp = false;
      boot(c, b);
    }
    form(c, [b]);
    form(c, [third, fourth]);
    for (const size of ['1', '2', '3', '4', '5']) setForever(c, third, 'size', size);
    form(c, [b, third, fourth]);
    t.notMatch(formatXml(b.machine.controller.store.root), 'name="colour"');
    const told = b.said.filter((text) => text.startsWith('changes-lost: '));
    t.match(told, [/nodes-1-colour; review/], isRestarted ? 'after a restart' : 'while it runs');
    t.match(third.disk.replaced, [/name="colour" value="red"/]);
  }
  t.end();
});

void t.test('the partition with more changes wins, and the other reports its lost changes', (t) => {
  const { c, a, b } = apart();
  setForever(c, a, 'colour', 'red');
  form(c, [b]);
  for (const size of ['1', '2', '3']) setForever(c, b, 'size', size);
  form(c, c.hosts);
  for (const { machine } of c.hosts) {
    const text = formatXml(machine.controller.store.root);
    t.match(text, /name="size" value="3"/);
    t.notMatch(text, /colour/);
  }
  const told = (host: Host): readonly string[] =>
    host.said.filter((text) => text.startsWith('changes-lost: '));
  t.match(told(a), [/while b was absent have been lost because .*: nodes-1-colour; review/]);
  t.same(told(b), []);
  t.match(
    a.disk.replaced,
    [/name="colour" value="red"/],
    'the losing configuration is saved in full',
  );
  t.same(b.disk.replaced, a.disk.replaced, 'on both nodes');
  form(c, [a]);
  form(c, c.hosts);
  t.equal(told(a).length, 1, 'once');
  t.equal(a.disk.replaced.length, 1);
  t.end();
});

void t.test('a change committed only on the other node is not reported as rolled back', (t) => {
  const { c, a, b } = apart();
  form(c, c.hosts);
  const about = { node: nodeName('a'), name: 'colour', value: 'red', user: 'test' } as const;
  const request = { kind: 'set-attribute', ...about, lifetime: 'forever' } as const;
  feed(c, a, { kind: 'request', id: 'colour', request });
  const isPrepared = (payload: Uint8Array | undefined): boolean =>
    new TextDecoder().decode(payload).includes('"kind":"prepared"');
  while (!isPrepared(c.stream[0]?.payload)) deliverNext(c);
  deliverNext(c);
  const last = c.stream.find(({ payload }) => isPrepared(payload));
  if (last === undefined) throw new Error('the other node has not prepared it');
  feed(c, b, { kind: 'ring', event: { kind: 'delivered', ...last } });
  form(c, [a]);
  form(c, [b]);
  form(c, c.hosts);
  t.match(formatXml(a.machine.controller.store.root), 'name="colour"');
  t.match(a.answers.get('colour'), {
    fault: { code: 'lost', message: /check whether the change was applied/ },
  });
  t.end();
});

/**
 * Returns two nodes with different configurations of the same epoch. The winning one contains `ofa`, and the other
 * `ofb`.
 */
function bothChanged(): { readonly c: Cluster; readonly a: Host; readonly b: Host } {
  const { c, a, b } = apart();
  const add = (host: Host, id: string): void => {
    const one = `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;
    configure(c, host, IGNORES.replace('<resources/>', `<resources>${one}</resources>`));
  };
  add(a, 'ofa');
  form(c, [b]);
  add(b, 'ofb');
  const [one, other] = [a, b].map(({ machine }) => machine.controller.store.root.attributes);
  t.equal(one?.['epoch'], other?.['epoch']);
  return { c, a, b };
}

void t.test('a replacement based on a different CIB with the same version is rejected', (t) => {
  const { c, a, b } = bothChanged();
  beginView(c, c.hosts);
  const inside = formatXml(b.machine.controller.store.root)
    .replace(/^[\s\S]*<configuration>|<\/configuration>[\s\S]*$/g, '')
    .replace('"Dummy"', '"Stateful"');
  const answer = configure(c, b, inside)();
  t.match(answer, { fault: { code: 'not-ready', message: /agreeing on a new membership; try/ } });
  for (const { machine } of [a, b])
    t.match(formatXml(machine.controller.store.root), /id="ofa" .*type="Dummy"/);
  t.end();
});

void t.test(
  'a change verified against one configuration is verified again against another',
  (t) => {
    const { c, a, b } = bothChanged();
    beginView(c, c.hosts);
    const before = firstChild(b.machine.controller.store.root, 'configuration');
    const order = parseXml('<constraints><rsc_location id="l" rsc="ofb" node="a"/></constraints>');
    if (before === undefined || !order.ok) throw new Error('no configuration');
    const after = changeChild(before, 'constraints', () => order.value);
    const change = cibChangeBetween(before, after);
    const answer = ask(c, b, { kind: 'change-configuration', change, user: 'test' })();
    t.match(answer, { fault: { code: 'stale', message: /ofb no longer exists/ } });
    t.notMatch(formatXml(a.machine.controller.store.root), 'rsc_location');
    t.end();
  },
);
