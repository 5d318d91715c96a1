/** Tests that a resource without a failure limit is retried indefinitely, but with a backoff. */
import t from 'tap';
import {
  ask,
  boot,
  cluster,
  type Cluster,
  configure,
  form,
  type Host,
  pass,
} from './support/cluster.js';
import { instant } from '@holdfast/base';
import { readNodeResourceRetries } from '@holdfast/node';

type Options = Readonly<Record<string, string>>;

function inside(options: Options, meta: Options, constraint = ''): string {
  const pairs = (id: string, all: Options): string =>
    Object.entries(all)
      .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
      .join('');
  const dummy = (id: string, more = ''): string =>
    `<primitive id="${id}" class="ocf" provider="holdfast" type="dummy">${more}</primitive>`;
  const monitor =
    '<operations><op id="w-m" name="monitor" interval="1s" timeout="20s"/></operations>';
  return `<crm_config><cluster_property_set id="o">${pairs('o', { 'stonith-enabled': 'false', ...options })}</cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
<resources>${dummy('web', `${monitor}<meta_attributes id="wm">${pairs('wm', meta)}</meta_attributes>`)}${dummy('other')}</resources>
<constraints><rsc_location id="l" rsc="web" node="a" score="100"/>${constraint}</constraints>`;
}

type Pair = { readonly c: Cluster; readonly a: Host; readonly b: Host };

function failing(options: Options, meta: Options, constraint?: string): Pair {
  const c = cluster(['a', 'b'], true);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  c.broken.add('web start');
  configure(c, a, inside(options, meta, constraint));
  return { c, a, b };
}

function starts({ c }: Pair, resource = 'web'): number {
  return c.log.filter((line) => line.startsWith(`${resource} start`)).length;
}

const ENDLESS: readonly (readonly [string, Options, Options])[] = [
  ['migration-threshold=0', {}, { 'migration-threshold': '0' }],
  ['start-failure-is-fatal=false', { 'start-failure-is-fatal': 'false' }, {}],
];

for (const [name, options, meta] of ENDLESS) {
  void t.test(`${name}: a failing start is retried at growing intervals`, (t) => {
    const pair = failing(options, meta);
    const { c, a, b } = pair;
    t.equal(starts(pair), 2, 'the first retry is immediate');
    t.equal(starts(pair, 'other'), 1, 'other resources are not delayed');
    pass(c, 1000);
    t.equal(starts(pair), 3, 'the second retry follows after one second');
    pass(c, 2000);
    t.equal(starts(pair), 4, 'the third retry follows after two seconds');
    pass(c, 120_000);
    t.equal(starts(pair), 9, 'later retries happen once a minute');
    t.ok(c.log.includes('web start on a'));
    t.equal(a.said.filter((line) => line.startsWith('start-postponed')).length, 1, 'logged once');
    for (const host of [a, b])
      t.match(readNodeResourceRetries(host.machine, instant(c.time)), [
        /^web failed on a 9 times in a row; next attempt on that node in 1m$/,
      ]);
    t.end();
  });
}

void t.test('a cleanup, a configuration change or a success resets the backoff', (t) => {
  const pair = failing({}, { 'migration-threshold': '0' });
  const { c, a, b } = pair;
  pass(c, 40_000);
  const before = starts(pair);
  ask(c, b, { kind: 'cleanup', resource: 'web', node: undefined });
  t.equal(starts(pair), before + 2, 'a clean-up');
  pass(c, 40_000);
  const later = starts(pair);
  c.broken.clear();
  configure(c, a, inside({ 'cluster-delay': '61s' }, { 'migration-threshold': '0' }));
  t.equal(starts(pair), later + 1, 'a change');
  t.same(readNodeResourceRetries(a.machine, instant(c.time)), []);
  t.end();
});

void t.test('a resource with a migration threshold moves as soon as it is reached', (t) => {
  const pair = failing({ 'start-failure-is-fatal': 'false' }, { 'migration-threshold': '6' });
  const six = (node: string): readonly string[] => Array<string>(6).fill(`web start on ${node}`);
  t.same(
    pair.c.log.filter((line) => line.startsWith('web start')),
    [...six('a'), ...six('b')],
  );
  t.same(readNodeResourceRetries(pair.a.machine, instant(pair.c.time)), []);
  t.end();
});

void t.test('a postponed start does not block other actions', (t) => {
  const { c, a, b } = failing({}, { 'migration-threshold': '0' });
  pass(c, 40_000);
  t.ok(b.runs.has('other'));
  const answer = ask(c, b, { kind: 'stop' });
  t.match(answer(), { kind: 'outcome' }, 'a node can shut down');
  t.ok(a.runs.has('other'), 'its service has moved first');
  t.end();
});

void t.test('a resource ordered after the failing one starts when that one does', (t) => {
  const order = '<rsc_order id="o1" first="web" then="other"/>';
  const pair = failing({}, { 'migration-threshold': '0' }, order);
  const { c } = pair;
  pass(c, 40_000);
  t.equal(starts(pair, 'other'), 0);
  c.broken.clear();
  pass(c, 30_000);
  t.equal(starts(pair, 'other'), 1);
  t.end();
});

void t.test('a new membership or a new DC resets the backoff', (t) => {
  const pair = failing({}, { 'migration-threshold': '0' });
  const { c, a, b } = pair;
  pass(c, 40_000);
  const before = starts(pair);
  form(c, [b, a]);
  t.equal(starts(pair), before + 2);
  a.isUp = false;
  form(c, [b]);
  ask(c, b, { kind: 'confirm-fenced', node: a.name, by: 'test' });
  t.equal(
    c.log.filter((line) => line === 'web start on b').length,
    2,
    'the new DC retries immediately',
  );
  t.equal(b.said.filter((line) => line.startsWith('start-postponed')).length, 1);
  t.end();
});

void t.test('the backoff also applies to a service that fails soon after each start', (t) => {
  const pair = failing({}, {});
  const { c, a } = pair;
  c.broken.clear();
  ask(c, a, { kind: 'cleanup', resource: 'web', node: undefined });
  const first = starts(pair);
  c.broken.add('web monitor');
  pass(c, 60_000);
  t.ok(
    starts(pair) > first && starts(pair) <= first + 9,
    `${starts(pair) - first} starts in a minute`,
  );
  t.end();
});
