/** Tests which value of an attribute takes effect, and when (C5.1, C5.3). */
import { type NodeName, nodeName } from '@holdfast/base';
import type { CibNodeState } from '@holdfast/cib';
import t from 'tap';
import {
  type AttributeChange,
  type AttributeTable,
  changeAttributes,
  clearFailCountAttributes,
  incrementFailCountAttribute,
  mergeAttributeSettings,
  newestAttribute,
  publishDampenedAttributes,
  attributeChangeFor,
} from '#src/index.js';

const [ONE, TWO] = [nodeName('haone'), nodeName('hatwo')];

function table(values: Readonly<Record<string, string>> = {}): AttributeTable {
  const node = (name: NodeName): readonly [NodeName, CibNodeState] => {
    const state = { name, transientAttributes: name === ONE ? values : {}, history: [] };
    return [name, state as unknown as CibNodeState];
  };
  return { nodes: new Map([node(ONE), node(TWO)]), attributes: new Map() };
}

type Details = Partial<AttributeChange & { kind: 'set' }>;

function set(
  known: AttributeTable,
  name: string,
  value: string | null,
  more: Details = {},
): readonly string[] {
  return changeAttributes(known, { kind: 'set', names: [name], nodes: [ONE], value, ...more });
}

function counted({ nodes }: AttributeTable, node = ONE): Readonly<Record<string, string>> {
  return nodes.get(node)?.transientAttributes ?? {};
}

function newest({ nodes }: AttributeTable, name: string, node = ONE): string | null {
  const state = nodes.get(node);
  return state === undefined ? null : newestAttribute(state, name);
}

void t.test('value++ and value+=N add to the previous value', (t) => {
  const rows: readonly (readonly [string | undefined, string, string, string])[] = [
    [undefined, 'value++', '1', 'the first failure'],
    ['3', 'value++', '4', 'the next'],
    ['3', 'value+=10', '13', 'several at once'],
    ['3', 'value+=-1', '2', 'or fewer'],
    ['3', 'value+=many', '3', 'what is no number adds nothing'],
    ['999999', 'value+=5', '1000000', 'INFINITY is the end'],
    ['INFINITY', 'value++', '1000000', 'and stays it'],
    ['green', 'value++', '0', 'nothing can be added to a word'],
    ['3', 'c++', 'c++', 'a short word is a word'],
    ['3', 'value+', 'value+', 'and so is this'],
    ['3', '15 apples', '15 apples', 'and a longer one'],
  ];
  for (const [before, value, expected, why] of rows) {
    const known = table(before === undefined ? {} : { a: before });
    set(known, 'a', value);
    t.equal(counted(known)['a'], expected, `${before ?? 'nothing'}, ${value}: ${why}`);
  }
  t.end();
});

void t.test('only effective changes are reported', (t) => {
  const known = table({ colour: 'Red' });
  t.same(set(known, 'colour', 'red'), [], 'values are compared case-insensitively');
  t.equal(counted(known)['colour'], 'Red');
  t.same(set(known, 'score', '10'), ['score of haone']);
  t.same(set(known, 'score', '10'), []);
  t.same(set(known, 'score', null), ['score of haone']);
  t.same(set(known, 'score', null), []);
  t.same(set(known, 'lost', '1', { nodes: [nodeName('nobody')] }), []);
  t.same(set(known, 'constructor', '1'), ['constructor of haone'], 'any name is allowed');
  t.end();
});

void t.test(
  'a dampened value takes effect later, together with the values of all other nodes',
  (t) => {
    const known = table();
    const dampened = { delay: { ms: 5000, isForNewNames: false } };
    t.same(set(known, 'pingd', '100', dampened), []);
    t.same(
      set(known, 'pingd', '50', { nodes: [TWO] }),
      [],
      'the delay applies to the attribute on all nodes',
    );
    t.same([counted(known), counted(known, TWO)], [{}, {}]);
    t.equal(newest(known, 'pingd'), '100', 'the pending value can be queried');
    const changes = known.attributes.get('pingd')?.changes ?? 0;
    set(known, 'pingd', '60', { nodes: [TWO] });
    t.same(
      publishDampenedAttributes(known, [{ name: 'pingd', changes }]),
      [],
      'a newer change has superseded this timer',
    );
    t.same(publishDampenedAttributes(known, [{ name: 'pingd', changes: changes + 1 }]), [
      'pingd of haone',
      'pingd of hatwo',
    ]);
    t.same([counted(known), counted(known, TWO)], [{ pingd: '100' }, { pingd: '60' }]);
    set(known, 'pingd', '0');
    set(known, 'pingd', '100');
    t.same(
      changeAttributes(known, { kind: 'refresh' }),
      [],
      'the value was restored before the delay expired',
    );
    set(known, 'pingd', null);
    t.same(
      changeAttributes(known, { kind: 'refresh' }),
      ['pingd of haone'],
      'a refresh publishes immediately',
    );
    t.end();
  },
);

void t.test('the delay is set with the first value or changed explicitly', (t) => {
  const known = table();
  const [first, later] = [true, false].map((isForNewNames) => ({
    delay: { ms: isForNewNames ? 1000 : 2000, isForNewNames },
  }));
  set(known, 'a', '1', first);
  t.equal(known.attributes.get('a')?.delayMs, 1000);
  set(known, 'a', '2', { delay: { ms: 9000, isForNewNames: true } });
  t.equal(known.attributes.get('a')?.delayMs, 1000);
  t.same(
    set(known, 'a', '3', later),
    ['a of haone'],
    'changing the delay publishes pending values immediately',
  );
  const none = { delay: { ms: 0, isForNewNames: false } };
  changeAttributes(known, { kind: 'set', names: ['a'], nodes: [ONE], ...none });
  t.equal(known.attributes.get('a')?.delayMs, 0);
  t.equal(counted(known)['a'], '3', 'changing only the delay keeps the value');
  t.end();
});

void t.test('private values are never published, and utilization is stored separately', (t) => {
  const known = table();
  t.same(set(known, 'key', 'secret', { isPrivate: true }), []);
  t.same(changeAttributes(known, { kind: 'refresh' }), []);
  t.same([counted(known), newest(known, 'key')], [{}, 'secret']);
  t.same(set(known, 'key', 'other'), [], 'an attribute that was created as private stays private');
  t.same(set(known, 'cpu', '8', { isUtilization: true }), ['cpu of haone']);
  t.same([counted(known), known.nodes.get(ONE)?.transientUtilization], [{}, { cpu: '8' }]);
  set(known, 'cpu', null);
  t.same(
    set(known, 'cpu', 'fast'),
    ['cpu of haone'],
    'a deleted name can be reused as an ordinary attribute',
  );
  t.same(counted(known), { cpu: 'fast' });
  t.end();
});

void t.test('failures are counted by operation, and cleared by resource or by operation', (t) => {
  const known = table();
  const monitor = { task: 'monitor', intervalMs: 10_000 };
  const fail = (resource: string, task: string, isFatal = false): void => {
    const intervalMs = task === 'monitor' ? monitor.intervalMs : 0;
    incrementFailCountAttribute(known, ONE, { resource, task, intervalMs }, { isFatal, at: 1700 });
  };
  fail('web', 'monitor');
  fail('web', 'monitor');
  fail('web', 'start', true);
  fail('web-2', 'promote');
  t.same(counted(known), {
    'fail-count-web#monitor_10000': '2',
    'last-failure-web#monitor_10000': '1700',
    'fail-count-web#start_0': 'INFINITY',
    'last-failure-web#start_0': '1700',
    'fail-count-web-2#promote_0': '1',
    'last-failure-web-2#promote_0': '1700',
  });
  clearFailCountAttributes(known, ONE, 'web', monitor);
  t.equal(Object.keys(counted(known)).length, 4);
  clearFailCountAttributes(known, ONE, 'web');
  t.same(Object.keys(counted(known)), [
    'fail-count-web-2#promote_0',
    'last-failure-web-2#promote_0',
  ]);
  set(known, 'colour', 'red');
  clearFailCountAttributes(known, ONE, null);
  t.same(counted(known), { colour: 'red' });
  t.end();
});

void t.test('attribute settings merge to the same result in any order', (t) => {
  const settings = { delayMs: 0, isPrivate: false, isUtilization: false, changes: 3 };
  const [one, two] = [{ a: settings }, { a: { ...settings, changes: 12 }, b: settings }];
  t.same(mergeAttributeSettings([one, two]), new Map(Object.entries(two)));
  t.same(mergeAttributeSettings([two, one]), new Map(Object.entries(two)));
  t.end();
});

for (const isPrivate of [false, true])
  void t.test(`only the latest deleted names are kept (private: ${String(isPrivate)})`, (t) => {
    const known = table();
    set(known, 'kept', '1', { isPrivate });
    set(known, 'pingd', '1', { delay: { ms: 5000, isForNewNames: false } });
    for (let job = 0; job < 1050; job += 1) {
      for (const value of ['1', null]) set(known, `job-${job}`, value, { isPrivate });
      if (job === 900) set(known, 'pingd', null);
    }
    t.equal(known.attributes.size, 1001);
    t.equal(newest(known, 'kept'), '1');
    t.equal(known.attributes.get('pingd')?.delayMs, 5000, 'a recent deletion keeps the delay');
    t.notOk(JSON.stringify([...known.nodes, ...known.attributes]).includes('job-0'));
    t.end();
  });

void t.test('deleted names do not count toward the limit', (t) => {
  const names = Array.from({ length: 10_000 }, (_, job) => `job-${job}`);
  const request = { kind: 'set', name: { exact: 'master-db' }, node: ONE, value: '10' } as const;
  const known = table();
  changeAttributes(
    known,
    { kind: 'set', names, nodes: [ONE], value: null },
    { keepsDeletedNames: true },
  );
  t.equal(known.attributes.size, 10_000);
  t.ok(attributeChangeFor(known, request).ok);
  const full = table(Object.fromEntries(names.map((name) => [name, '1'])));
  t.match(attributeChangeFor(full, request), { ok: false, fault: /limit of 10000/ });
  t.end();
});
