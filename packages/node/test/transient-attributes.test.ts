/**
 * Tests transient attributes, which last while their node is a member: how they propagate, when they take effect, and
 * when they are lost.
 */
import { nodeName } from '@holdfast/base';
import { type AttributeRequest, newestAttribute } from '@holdfast/attributes';
import { attributesHere, type OperatorRequest } from '@holdfast/controller';
import t from 'tap';
import {
  ask,
  boot,
  type Cluster,
  cluster,
  configure,
  feed,
  form,
  type Host,
  pass,
  settle,
} from './support/cluster.js';
import { counted, valuesOf } from './support/attribute-values.js';

type Pair = { readonly c: Cluster; readonly a: Host; readonly b: Host };

function pair(): Pair {
  const c = cluster(['a', 'b'], true);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  return { c, a, b };
}

type Details = Partial<AttributeRequest & { kind: 'set' }>;

function set(name: string, value: string | null, more: Details = {}): OperatorRequest {
  const update = {
    kind: 'set',
    name: { exact: name },
    node: nodeName('a'),
    value,
    ...more,
  } as const;
  return { kind: 'update-attributes', update };
}

function decisions(hosts: readonly Host[]): number {
  return hosts.flatMap(({ said }) => said.filter((text) => text.startsWith('schedule: '))).length;
}

void t.test('rewriting an unchanged score on every monitor causes no work', (t) => {
  const { c, a, b } = pair();
  ask(c, a, set('master-db', '100'));
  const before = decisions(c.hosts);
  t.ok(before > 0);
  for (let monitor = 0; monitor < 50; monitor += 1) {
    feed(c, a, { kind: 'request', id: `monitor-${monitor}`, request: set('master-db', '100') });
    t.equal(c.stream.length, 0, 'nothing is multicast');
    t.equal(a.answers.get(`monitor-${monitor}`)?.kind, 'outcome');
  }
  ask(c, a, {
    ...{ kind: 'set-attribute', node: nodeName('a'), name: 'master-db', value: '100' },
    ...{ lifetime: 'reboot', user: 'test' },
  });
  t.equal(decisions(c.hosts), before, 'the scheduler does not run again');
  ask(c, a, set('master-db', '50'));
  t.equal(decisions(c.hosts), before + 1);
  t.same(
    [counted(a, 'master-db'), counted(b, 'master-db')],
    [
      ['50', undefined],
      ['50', undefined],
    ],
  );
  t.end();
});

void t.test(
  'dampened values of all nodes take effect together when the last delay expires',
  (t) => {
    const { c, a, b } = pair();
    const delay = { ms: 5000, isForNewNames: false };
    ask(c, a, set('pingd', '100', { delay }));
    pass(c, 3000);
    ask(c, b, set('pingd', '90', { node: nodeName('b') }));
    const before = decisions(c.hosts);
    pass(c, 4000);
    t.same(counted(a, 'pingd'), [undefined, undefined]);
    t.equal(
      attributesHere(b.machine.controller).nodes.get(nodeName('a'))?.unpublishedAttributes?.[
        'pingd'
      ],
      '100',
    );
    pass(c, 1500);
    t.same(
      [counted(a, 'pingd'), counted(b, 'pingd')],
      [
        ['100', '90'],
        ['100', '90'],
      ],
    );
    t.equal(decisions(c.hosts), before + 1, 'one scheduler run covers both values');
    ask(c, a, set('pingd', '0'));
    ask(c, a, set('pingd', '100'));
    pass(c, 6000);
    t.equal(
      decisions(c.hosts),
      before + 1,
      'a change that is reverted within the delay has no effect',
    );
    t.end();
  },
);

void t.test('a new DC restarts the dampening delay and keeps the pending values', (t) => {
  const { c, a, b } = pair();
  ask(c, b, set('pingd', '90', { node: nodeName('b'), delay: { ms: 5000, isForNewNames: false } }));
  pass(c, 4000);
  a.isUp = false;
  form(c, [b]);
  pass(c, 4000);
  t.same(counted(b, 'pingd'), [undefined, undefined]);
  pass(c, 1500);
  t.same(counted(b, 'pingd'), [undefined, '90']);
  t.end();
});

void t.test('an accepted update survives a view change and is applied once', (t) => {
  const { c, a, b } = pair();
  ask(c, a, set('count', '5'));
  for (const host of c.hosts) {
    const request = set('count', 'value++');
    feed(c, host, { kind: 'request', id: `up-${host.name}`, request });
  }
  const lost = c.stream.splice(0);
  form(c, c.hosts);
  // In the new view, the ring delivers the messages that it could not send in the old one.
  c.stream.push(...lost.map((each) => ({ ...each, view: c.ringSeq })));
  settle(c);
  t.same([counted(a, 'count')[0], counted(b, 'count')[0]], ['7', '7']);
  for (const host of c.hosts) t.equal(host.answers.get(`up-${host.name}`)?.kind, 'outcome');
  t.end();
});

void t.test('a client waits at most one second and can read its accepted update', (t) => {
  const { c, a } = pair();
  feed(c, a, { kind: 'request', id: 'late', request: set('colour', 'red') });
  c.stream.length = 0;
  t.equal(a.answers.get('late'), undefined);
  const here = (): string | undefined =>
    attributesHere(a.machine.controller).nodes.get(nodeName('a'))?.transientAttributes['colour'];
  t.equal(here(), 'red');
  pass(c, 1000);
  t.equal(a.answers.get('late')?.kind, 'outcome');
  form(c, c.hosts);
  t.same(counted(a, 'colour'), ['red', undefined]);
  t.end();
});

void t.test('a daemon that crashes while its host stays up loses no attribute', (t) => {
  for (const isMissed of [false, true]) {
    const { c, a, b } = pair();
    ask(c, b, set('master-db', '100', { node: nodeName('b') }));
    ask(c, b, set('key', 'x', { node: nodeName('b'), isPrivate: true }));
    feed(c, b, { kind: 'request', id: 'last', request: set('late', '1', { node: nodeName('b') }) });
    c.stream.length = 0;
    if (isMissed) form(c, [a]);
    boot(c, b);
    form(c, c.hosts);
    const kept = isMissed ? undefined : '100';
    const why = isMissed ? 'the other has gone on without it' : 'it is back at once';
    t.equal(counted(a, 'master-db')[1], kept, why);
    t.equal(counted(b, 'master-db')[1], kept);
    const key = b.machine.controller.local.own.unpublishedAttributes?.['key'];
    t.equal(key, isMissed ? undefined : 'x');
    t.equal(counted(a, 'late')[1], '1', 'an update accepted just before the crash is kept');
    boot(c, b);
    form(c, c.hosts);
    t.equal(counted(a, 'master-db')[1], kept, 'the result is the same after a second restart');
  }
  const alone = pair();
  ask(alone.c, alone.a, set('master-db', '100'));
  for (const host of alone.c.hosts) boot(alone.c, host);
  form(alone.c, alone.c.hosts);
  t.equal(
    counted(alone.b, 'master-db')[0],
    '100',
    'the value is kept if no node continued without its owner',
  );
  t.end();
});

void t.test('a healthy promoted instance stays promoted when its daemon is killed', (t) => {
  const { c, a, b } = pair();
  const monitor = ['Promoted', 'Unpromoted'].map(
    (role, index) => `<op id="m${index}" name="monitor" interval="${10 + index}s" role="${role}"/>`,
  );
  configure(
    c,
    a,
    `<crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
<resources><clone id="dbs"><meta_attributes id="dm"><nvpair id="dm-p" name="promotable" value="true"/></meta_attributes>
<primitive id="db" class="ocf" provider="pacemaker" type="Stateful"><operations>${monitor.join('')}</operations></primitive></clone></resources><constraints/>`,
  );
  ask(c, a, set('master-db', '5'));
  ask(c, b, set('master-db', '10', { node: nodeName('b') }));
  t.same([[...a.promoted], [...b.promoted]], [[], ['db']]);
  c.log.length = 0;
  const { runs, promoted } = b;
  const living = [[...runs], [...promoted]] as const;
  boot(c, b);
  for (const each of living[0]) runs.add(each);
  for (const each of living[1]) promoted.add(each);
  form(c, c.hosts);
  pass(c, 20_000);
  t.same([[...a.promoted], [...b.promoted]], [[], ['db']]);
  t.same(
    c.log.filter((line) => /demote|stop|promote/.test(line)),
    [],
    'no action was taken on the instance',
  );
  t.end();
});

void t.test(
  'values are removed when their node leaves, and cannot be set for an unseen node',
  (t) => {
    const { c, a, b } = pair();
    ask(c, a, set('colour', 'red', { node: undefined }));
    t.same(counted(a, 'colour'), ['red', 'red']);
    b.isUp = false;
    form(c, [a]);
    t.same(counted(a, 'colour'), ['red', undefined]);
    boot(c, b);
    form(c, c.hosts);
    t.same(counted(b, 'colour'), ['red', undefined]);
    const alone = cluster(['a', 'b'], false);
    const [first] = alone.hosts;
    if (first === undefined) throw new Error('two hosts');
    boot(alone, first);
    form(alone, [first]);
    const refused = ask(alone, first, set('colour', 'red', { node: nodeName('b') }));
    t.match(refused(), {
      kind: 'fault',
      fault: { message: /^cannot set a transient attribute for b, which has not joined since/ },
    });
    const unknown = ask(alone, first, set('colour', 'red', { node: nodeName('bb') }));
    t.match(unknown(), { kind: 'fault', fault: { message: /unknown node bb/ } });
    t.end();
  },
);

void t.test('a private value can be queried on any node, but is not in the CIB', (t) => {
  const { c, a, b } = pair();
  ask(c, a, set('key', 'x', { node: nodeName('b'), isPrivate: true }));
  ask(c, a, set('colour', 'red', { node: nodeName('b') }));
  for (const host of c.hosts) {
    const { nodes } = attributesHere(host.machine.controller);
    t.equal(newestAttribute(valuesOf(nodes, 'b'), 'key'), 'x');
    t.equal(newestAttribute(valuesOf(nodes, 'a'), 'key'), null);
  }
  t.same([counted(a, 'key'), counted(b, 'key')], Array(2).fill([undefined, undefined]));
  t.same([counted(a, 'colour'), counted(b, 'colour')], Array(2).fill([undefined, 'red']));
  t.end();
});

void t.test('merging partitions keep the values of their own nodes', (t) => {
  const { c, a, b } = pair();
  ask(c, a, set('colour', 'red', { node: undefined }));
  form(c, [a]);
  ask(c, a, set('colour', 'blue'));
  form(c, [b]);
  ask(c, b, set('colour', 'green', { node: nodeName('b') }));
  form(c, c.hosts);
  t.same([counted(a, 'colour'), counted(b, 'colour')], Array(2).fill(['blue', 'green']));
  t.end();
});
