/** Whether a failing check counts. `check-recovery.slow.test.ts` covers what happens then. */
import { pass } from '@holdfast/node/test/support/cluster.js';
import {
  locationXml,
  metaXml,
  primitiveXml,
} from '@holdfast/node/test/support/failing-resources.js';
import { isCurrentPass } from '@holdfast/recovery';
import { checkedServices } from '@holdfast/status';
import t from 'tap';
import { servedPair } from './support/served-pair.ts';

const CHECKED = { meta: { 'service-check': 'http://192.0.2.10/' } };
const ERROR = 'HTTP status 500';

const helperXml = (meta: Record<string, string>) =>
  primitiveXml('helper').replace('<operations>', `${metaXml('helper', meta)}$&`);

void t.test('the standby only reports', (t) => {
  const pair = servedPair(CHECKED);
  pair.respond = (node) => (node === 'b' ? ERROR : undefined);
  pair.pass(60_000);
  t.equal(pair.starts, 'a');
  t.match(pair.records.get('b'), [{ failure: null, clientFailure: ERROR }]);
  pair.configure({ meta: { 'service-check': '8080' } });
  pair.pass(60_000);
  t.same(pair.records.get('b'), [], 'a local port that it has never reached');
  t.end();
});

void t.test('a new check that has never passed restarts nothing', (t) => {
  const pair = servedPair();
  pair.respond = () => ERROR;
  pair.configure(CHECKED);
  pair.pass(60_000);
  t.equal(pair.starts, 'a');
  t.match(pair.records.get('a'), [{ failure: ERROR }]);
  t.end();
});

void t.test('a check that was added in maintenance mode is still new afterwards', (t) => {
  const pair = servedPair();
  pair.respond = () => ERROR;
  pair.configure({ meta: { ...CHECKED.meta, maintenance: 'true' } });
  pair.pass(5000);
  pair.configure(CHECKED);
  pair.pass(60_000);
  t.equal(pair.starts, 'a');
  t.end();
});

void t.test('a failure is only reported while a dependency is being repaired', (t) => {
  const site = (maintenance: string) => ({
    ...CHECKED,
    members: helperXml({ maintenance }) + primitiveXml('web'),
  });
  const pair = servedPair(site('false'));
  pair.configure(site('true'));
  pair.respond = () => ERROR;
  pair.pass(60_000);
  t.equal(pair.starts, 'a');
  t.match(pair.records.get('a'), [{ failure: ERROR }]);
  pair.configure(site('false'));
  pair.pass(30_000);
  t.equal(pair.starts, 'ab');
  t.end();
});

void t.test('without failure-retry, a check does not ban the last node', (t) => {
  const policy = { 'failure-retry': '0', 'migration-threshold': '1' };
  const pair = servedPair({ meta: { ...CHECKED.meta, ...policy } });
  pair.respond = () => ERROR;
  pair.pass(3_600_000, 60_000);
  t.same([pair.starts, pair.isRunning], ['ab', true]);
  t.end();
});

void t.test("a group's check applies without its last member if it passes then", (t) => {
  const members = primitiveXml('web') + helperXml({ 'target-role': 'Stopped' });
  const pair = servedPair({ members });
  pair.respond = () => ERROR;
  pair.configure({ ...CHECKED, members });
  pair.pass(40_000);
  t.same([...pair.records.values()], [[], []]);
  pair.respond = () => undefined;
  pair.pass(10_000);
  pair.respond = () => ERROR;
  pair.pass(40_000);
  t.equal(pair.starts, 'ab');
  t.end();
});

void t.test('such a check still applies after a move to a node where it fails', (t) => {
  const members = primitiveXml('web') + helperXml({ 'target-role': 'Stopped' });
  const pair = servedPair({ ...CHECKED, members });
  pair.pass(10_000);
  pair.respond = () => ERROR;
  pair.configure({ ...CHECKED, members, constraints: locationXml('site', 'b', 'INFINITY') });
  pair.pass(40_000);
  t.match(pair.starts, /^ab/);
  t.equal(pair.records.get('b')?.[0]?.failure, ERROR);
  t.end();
});

void t.test('a check restarts nothing while the switch is down', (t) => {
  const pair = servedPair(CHECKED);
  pair.unplugged.add('a').add('b');
  pair.respond = () => ERROR;
  pair.pass(60_000);
  t.equal(pair.starts, 'a');
  t.end();
});

for (const code of ['peer-stalled', 'container-suspended', 'unit-suspended'])
  void t.test(`a service is not recovered while a part of it reports ${code}`, (t) => {
    const pair = servedPair({ ...CHECKED, members: helperXml({}) + primitiveXml('web') });
    pair.respond = () => (pair.starts === 'a' ? ERROR : undefined);
    pair.warn('helper', code);
    pair.pass(240_000, 30_000);
    t.equal(pair.starts, 'a');
    pair.pass(150_000, 30_000);
    t.equal(pair.starts, 'ab', 'the wait is limited');
    t.end();
  });

void t.test('a pass counts neither for another check nor for a later start', (t) => {
  const pair = servedPair(CHECKED);
  const passes = () =>
    pair.records
      .get('a')
      ?.map((each) => [each.isPassing, isCurrentPass(each, checkedServices(pair.status))]);
  const meta = { 'service-check': 'http://192.0.2.10/new' };
  for (const changes of [[meta], [{ ...meta, 'target-role': 'Stopped' }, meta]]) {
    for (const each of changes) {
      pair.configure({ meta: each });
      pass(pair.cluster, 1000, 250);
    }
    t.ok(pair.isRunning);
    t.same(passes(), [[true, false]], 'before the next review');
    pair.pass(5000);
    t.same(passes(), [[true, true]]);
  }
  t.equal(pair.starts, 'aa');
  t.end();
});
