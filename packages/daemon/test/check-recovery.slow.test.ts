/** What two complete nodes do about a check that keeps failing. */
import { nodeName, resourceId } from '@holdfast/base';
import {
  locationXml,
  metaXml,
  primitiveXml,
} from '@holdfast/node/test/support/failing-resources.js';
import { effectiveFailCount } from '@holdfast/status';
import t from 'tap';
import { servedPair } from './support/served-pair.ts';

type Pair = ReturnType<typeof servedPair>;

const MINUTE = 60_000;
const CHECK = { 'service-check': 'http://192.0.2.10/' };
const CHECKED = { meta: CHECK };
const ERROR = 'HTTP status 500';
const TWO_UNITS = { ...CHECKED, members: primitiveXml('app') + primitiveXml('web') };
/** The site runs beside another service, on whose node it depends. */
const BESIDE_WIKI = {
  ...TWO_UNITS,
  others: primitiveXml('wiki'),
  constraints: `${locationXml('site', 'a', 5000)}<rsc_colocation id="c" rsc="site" with-rsc="wiki" score="INFINITY"/>`,
};

const withMeta = (xml: string, id: string, meta: Record<string, string>) =>
  xml.replace('<operations>', `${metaXml(id, meta)}$&`);

const withStartTimeout = (timeout: string) =>
  primitiveXml('web').replace(
    '<operations>',
    `$&<op id="web-start" name="start" interval="0" timeout="${timeout}"/>`,
  );

/** The service fails for as long as it runs on one of the nodes. */
function failOn(pair: Pair, nodes: string): void {
  pair.respond = () => (nodes.includes(pair.starts.at(-1) ?? '') ? ERROR : undefined);
}

function failCounts({ status }: Pair): readonly number[] {
  const web = status.byId.get('web');
  return status.nodes.map((node) => (web ? effectiveFailCount(status, web, node) : NaN));
}

function standby(pair: Pair, node: string, value: string | null): void {
  const update = { kind: 'set', name: { exact: 'standby' }, node: nodeName(node), value } as const;
  pair.request({ kind: 'update-attributes', update });
}

const stopGraceOf = (pair: Pair, id: string) =>
  pair.cluster.hosts[0]?.told.get(`${id} stop`)?.['CRM_meta_stop_grace'];

void t.test('a lasting failure moves the service once, and bans no node', (t) => {
  const pair = servedPair({ ...TWO_UNITS, constraints: locationXml('site', 'a', 'INFINITY') });
  failOn(pair, 'a');
  pair.pass(20_000, 1000);
  t.equal(pair.starts, 'a');
  pair.pass(7000, 1000);
  t.equal(pair.starts, 'ab');
  t.same([stopGraceOf(pair, 'app'), stopGraceOf(pair, 'web')], ['5000', '5000']);
  pair.pass(120 * MINUTE, 10 * MINUTE);
  t.same([pair.starts, failCounts(pair)], ['ab', [0, 0]], 'a preference does not pull it back');
  t.same(pair.records.get('a'), []);
  failOn(pair, '');
  pair.unplugged.add('b');
  pair.pass(20_000);
  t.equal(pair.starts, 'aba', 'the first node is still eligible');
  pair.unplugged.clear();
  pair.configure({ ...TWO_UNITS, meta: { ...CHECK, 'target-role': 'Stopped' } });
  t.equal(stopGraceOf(pair, 'web'), undefined, 'a planned stop keeps its time');
  t.end();
});

void t.test('a service on a volume keeps its time to stop', (t) => {
  const members = primitiveXml('fs').replace('dummy', 'filesystem') + primitiveXml('web');
  const pair = servedPair({ ...CHECKED, members });
  failOn(pair, 'a');
  pair.pass(40_000);
  t.same([pair.starts, stopGraceOf(pair, 'web')], ['ab', undefined]);
  t.end();
});

void t.test('only a move that is requested after the failure takes the service back', (t) => {
  const movedAt = (time: string) => ({
    ...CHECKED,
    constraints: `<rsc_location id="cli-prefer-site" rsc="site" node="a" score="INFINITY"><!-- by root at ${time}--></rsc_location>`,
  });
  const pair = servedPair(movedAt('2020-01-01T00:00:00Z'));
  failOn(pair, 'a');
  pair.pass(MINUTE);
  t.equal(pair.starts, 'ab');
  pair.configure(movedAt('2030-01-01T00:00:00Z'));
  t.equal(pair.starts, 'aba');
  t.end();
});

void t.test('without another node, all units restart in place', (t) => {
  const pair = servedPair(TWO_UNITS);
  standby(pair, 'b', 'on');
  pair.respond = () => (pair.starts === 'a' ? ERROR : undefined);
  pair.pass(MINUTE);
  t.same(pair.laterStarts, ['app a', 'web a']);
  standby(pair, 'b', null);
  pair.configure({ ...TWO_UNITS, meta: { ...CHECK, 'target-role': 'Stopped' } });
  pair.configure(TWO_UNITS);
  t.equal(pair.starts, 'aaa', 'the old failure moves nothing');
  t.end();
});

void t.test('a healthy neighbor is moved only after a restart in place has not helped', (t) => {
  const pair = servedPair(BESIDE_WIKI);
  failOn(pair, 'a');
  pair.pass(4 * MINUTE, 10_000);
  t.same(pair.laterStarts, ['app a', 'web a']);
  pair.pass(3 * MINUTE, 10_000);
  t.same(pair.laterStarts.slice(2).sort(), ['app b', 'ip b', 'web b', 'wiki b']);
  t.end();
});

void t.test('a cause that both nodes share leaves the neighbor alone after one move', (t) => {
  const pair = servedPair(BESIDE_WIKI);
  failOn(pair, 'ab');
  pair.pass(60 * MINUTE, 30_000);
  t.same(
    pair.laterStarts.filter((each) => each.startsWith('wiki')),
    ['wiki b'],
  );
  t.end();
});

void t.test('an earlier service in the same group is a neighbor too', (t) => {
  const members = ['shop', 'web'].map((id) => withMeta(primitiveXml(id), id, CHECK)).join('');
  const pair = servedPair({ members });
  pair.respond = (_, resource) => (resource === 'web' && pair.starts === 'a' ? ERROR : undefined);
  pair.pass(MINUTE);
  t.same(pair.laterStarts, ['web a']);
  t.end();
});

void t.test('a service is not recovered while one that it needs is starting', (t) => {
  const members = ['db', 'web'].map((id) => withMeta(primitiveXml(id), id, CHECK)).join('');
  const pair = servedPair({
    members: members.replace(
      /<op id="db-m"/,
      '<op id="s" name="start" interval="0" timeout="20min"/>$&',
    ),
  });
  pair.pass(10_000);
  failOn(pair, 'ab');
  pair.pass(15 * MINUTE, 10_000);
  t.equal(pair.starts, 'ab', 'only the database has moved');
  t.end();
});

void t.test('a check that fails everywhere backs off, and the service recovers by itself', (t) => {
  const pair = servedPair(CHECKED);
  failOn(pair, 'ab');
  pair.pass(5 * MINUTE, 10_000);
  t.same([pair.starts, pair.isRunning], ['ab', true]);
  t.match(pair.records.get('b'), [{ failure: ERROR, startLimitMs: 5 * MINUTE }]);
  pair.pass(2 * MINUTE, 10_000);
  t.equal(pair.starts, 'aba', 'the second node may be the broken one');
  pair.pass(12 * 60 * MINUTE, 5 * MINUTE);
  t.match(pair.starts, /^(ab){3,5}a?$/);
  t.same([pair.isRunning, failCounts(pair)], [true, [0, 0]]);
  const { starts } = pair;
  failOn(pair, '');
  pair.pass(20_000);
  t.same(
    [pair.starts, [...pair.records.values()].flat().map(({ failure }) => failure)],
    [starts, [null, null]],
  );
  t.end();
});

void t.test('the backoff ends after ten minutes of passes, or with a cleanup', (t) => {
  const pair = servedPair(CHECKED);
  const overload = (passingMs: number) => {
    failOn(pair, '');
    pair.pass(passingMs, 10_000);
    failOn(pair, pair.starts.at(-1) ?? '');
    pair.pass(MINUTE, 10_000);
    return pair.starts;
  };
  t.same([MINUTE, MINUTE, 9 * MINUTE, 11 * MINUTE].map(overload), ['ab', 'ab', 'ab', 'aba']);
  pair.request({ kind: 'cleanup', resource: 'web', node: undefined, isOnlyFailed: true });
  t.equal(overload(MINUTE), 'abab');
  t.end();
});

for (const [name, members, neededMs, starts] of [
  ['gets five minutes', primitiveXml('web'), 4 * MINUTE, 'ab'],
  ['gets twice as long after each expiry', primitiveXml('web'), 15 * MINUTE, 'abab'],
  ['gets a longer timeout', withStartTimeout('20min'), 15 * MINUTE, 'ab'],
  ['keeps a shorter timeout at first', withStartTimeout('30s'), 50_000, 'aba'],
] as const)
  void t.test(`a slow start ${name}`, (t) => {
    const pair = servedPair({ ...CHECKED, members });
    pair.configure({ ...CHECKED, members, constraints: locationXml('site', 'b', 1000) });
    let [known, since] = [pair.starts, 0];
    for (let now = 0; now < 3 * neededMs; now += 10_000) {
      if (pair.starts !== known) [known, since] = [pair.starts, now];
      failOn(pair, now - since < neededMs ? 'ab' : '');
      pair.pass(10_000, 10_000);
    }
    t.equal(pair.starts, starts);
    t.match(pair.records.get(starts.at(-1) ?? ''), [{ isPassing: true }]);
    t.end();
  });

void t.test('a node with an older ban is tried again if a restart has not helped', (t) => {
  const pair = servedPair(CHECKED);
  pair.cluster.broken.add('web start');
  standby(pair, 'a', 'on');
  pair.cluster.broken.clear();
  standby(pair, 'a', null);
  pair.pass(5000);
  t.same([pair.starts.at(-1), failCounts(pair)], ['a', [0, 1_000_000]]);
  failOn(pair, 'a');
  pair.pass(7 * MINUTE, 5000);
  t.match(pair.starts, /aab$/);
  t.end();
});

for (const [name, site, starts, counts] of [
  [
    'a threshold on the service',
    { meta: { ...CHECK, 'migration-threshold': '3' } },
    'aaab',
    [3, 0],
  ],
  [
    'a threshold in the defaults',
    { ...CHECKED, defaults: { 'migration-threshold': '2' } },
    'aab',
    [2, 0],
  ],
  [
    'on-fail=ignore',
    { ...CHECKED, members: primitiveXml('web', 'on-fail="ignore"') },
    'a',
    undefined,
  ],
  ['on-fail=stop', { ...CHECKED, members: primitiveXml('web', 'on-fail="stop"') }, 'a', [1, 0]],
] as const)
  void t.test(`${name} keeps its meaning`, (t) => {
    const pair = servedPair(site);
    for (let round = 0; round < 3; round += 1) {
      const before = pair.starts;
      pair.respond = () => (pair.starts === before && before.endsWith('a') ? ERROR : undefined);
      pair.pass(MINUTE, 10_000);
    }
    t.equal(pair.starts, starts);
    if (counts !== undefined) t.same(failCounts(pair), counts);
    t.end();
  });

void t.test('failure-timeout lets a service return to the node that it prefers', (t) => {
  const pair = servedPair({
    meta: { ...CHECK, 'failure-timeout': '10min' },
    constraints: locationXml('site', 'a', 'INFINITY'),
  });
  pair.respond = () => (pair.starts === 'a' ? ERROR : undefined);
  pair.pass(5 * MINUTE, 10_000);
  t.equal(pair.starts, 'ab');
  pair.pass(10 * MINUTE, 30_000);
  t.equal(pair.starts, 'aba');
  t.end();
});

void t.test("a clone's instance restarts, and its address leaves the node", (t) => {
  const pair = servedPair({
    members: '',
    others: `<clone id="webs">${withMeta(primitiveXml('web'), 'web', { 'service-check': '80' })}</clone>`,
    constraints: `${locationXml('site', 'a', 'INFINITY')}<rsc_colocation id="c" rsc="site" with-rsc="webs" score="INFINITY"/>`,
  });
  pair.pass(10_000);
  pair.respond = (node) => (node === 'a' ? ERROR : undefined);
  pair.pass(MINUTE);
  standby(pair, 'b', 'off');
  t.same(pair.laterStarts.slice(1).sort(), ['ip b', 'web a']);
  t.end();
});

void t.test("a neighbor's old ban does not leave the service stopped", (t) => {
  const pair = servedPair(BESIDE_WIKI);
  pair.cluster.broken.add('wiki start');
  standby(pair, 'a', 'on');
  pair.cluster.broken.clear();
  standby(pair, 'a', null);
  pair.pass(10_000);
  failOn(pair, 'a');
  pair.pass(9 * MINUTE, 20_000);
  t.ok(pair.isRunning);
  t.end();
});

void t.test('a failure does not take a neighbor back to the node that it has left', (t) => {
  const pair = servedPair({
    ...BESIDE_WIKI,
    others: withMeta(primitiveXml('wiki'), 'wiki', { 'service-check': '81' }),
  });
  failOn(pair, 'a');
  const { respond } = pair;
  pair.respond = (node, resource) => (resource === 'web' ? respond(node, resource) : undefined);
  pair.pass(9 * MINUTE, 20_000);
  const before = pair.laterStarts.length;
  pair.respond = (_, resource) =>
    resource === 'wiki' && pair.laterStarts.length === before ? ERROR : undefined;
  pair.pass(MINUTE);
  t.same([pair.starts.at(-1), pair.laterStarts.slice(before)], ['b', ['wiki b']]);
  t.end();
});

void t.test('restarts from outside renew the time to start only once', (t) => {
  const pair = servedPair(TWO_UNITS);
  failOn(pair, 'a');
  for (let minute = 0; minute < 6; minute += 1) {
    const lane = pair.cluster.hosts[0]?.machine.executor.lanes.get(resourceId('app'));
    if (lane !== undefined) lane.invocation = `${minute}`;
    t.equal(pair.starts, 'a');
    pair.pass(55_000, 11_000);
  }
  t.equal(pair.starts, 'ab');
  t.end();
});
