/** Tests that recovery waits for the operations in progress that it depends on, and for no others. */
import t from 'tap';
import { instant } from '@holdfast/base';
import { controllerDeadline } from '@holdfast/controller';
import { readNodeMachine } from '@holdfast/node';
import { ask, endSlow, form, freeze, pass } from './support/cluster.js';
import {
  clone,
  colocation,
  type Design,
  on,
  order,
  primitive,
  recoveryPair,
  type RecoveryPair,
} from './support/recovery.js';

const STOPPED = { 'target-role': 'Stopped' };
const WEB_RESTART = ['web stop on a', 'web start on a'];

/** Returns a pair in which web is running, and the start of archive has been in progress for two seconds. */
function whileArchiveStarts(rest: Partial<Design> = {}): RecoveryPair {
  const designWith = (archive: string): Design => ({
    constraints: on('a', 'web') + on('b', 'archive'),
    ...rest,
    resources: primitive('web') + archive + (rest.resources ?? ''),
  });
  const pair = recoveryPair(designWith(primitive('archive', STOPPED)));
  pair.c.slow.add('archive start');
  pair.apply(designWith(primitive('archive')));
  if (!pair.events().some((line) => line.startsWith('archive start begins')))
    throw new Error('archive is not starting');
  return pair;
}

void t.test('a failed resource is restarted during an unrelated start', (t) => {
  const { c, a, crash, events } = whileArchiveStarts();
  crash('web');
  t.same(events(), WEB_RESTART);
  t.equal(readNodeMachine(a.machine).activity, 'transition');
  endSlow(c, 'archive start');
  t.same(events(), ['archive start on b'], 'the start is not repeated');
  t.ok(a.said.includes('op-done: archive monitor every 2000 ms on b: exit code 0'));
  t.equal(readNodeMachine(a.machine).activity, 'idle');
  t.end();
});

const DEPENDENCIES: readonly (readonly [string, string, boolean])[] = [
  ['archive is ordered after web', order('web', 'archive'), true],
  ['archive is colocated with web', colocation('archive', 'web'), true],
  ['archive needs web through fs', order('web', 'fs') + colocation('archive', 'fs'), true],
  ['both need fs', order('fs', 'web') + order('fs', 'archive') + colocation('web', 'fs'), false],
  ['fs needs both', order('web', 'fs') + order('archive', 'fs'), false],
];

for (const [why, constraints, mustWait] of DEPENDENCIES) {
  void t.test(`recovery ${mustWait ? 'waits' : 'does not wait'} if ${why}`, (t) => {
    const { c, crash, events } = whileArchiveStarts({
      resources: primitive('fs'),
      constraints: on('a', 'web', 'fs') + constraints,
    });
    crash('web');
    t.same(events(), mustWait ? [] : WEB_RESTART);
    endSlow(c, 'archive start');
    t.equal(events().includes('web start on a'), mustWait);
    t.end();
  });
}

void t.test('a dependent starts only after the start in progress has succeeded', (t) => {
  for (const isGood of [true, false]) {
    const { c, crash, events } = whileArchiveStarts({
      resources: primitive('index'),
      constraints: on('a', 'web', 'index') + on('b', 'archive') + order('archive', 'index'),
    });
    crash('web');
    t.same(events(), WEB_RESTART);
    if (!isGood) c.broken.add('archive start');
    endSlow(c, 'archive start');
    t.equal(events().includes('index start on a'), isGood);
  }
  t.end();
});

void t.test('a healthy service is not stopped for a move that has to wait', (t) => {
  const stack = ['web', 'archive'].map((id) => order('fs', id) + colocation(id, 'fs')).join('');
  const { c, apply, events } = whileArchiveStarts({
    resources: primitive('fs'),
    constraints: on('a', 'fs') + stack,
  });
  const resources = primitive('web') + primitive('archive') + primitive('fs');
  apply({ resources, constraints: on('b', 'fs') + stack });
  t.same(events(), []);
  endSlow(c, 'archive start');
  t.ok(events().includes('web start on b'));
  t.end();
});

void t.test('a deleted dependency still applies to the operation in progress', (t) => {
  const { c, apply, events } = whileArchiveStarts({ constraints: order('web', 'archive') });
  apply({ resources: '' });
  t.same(events(), []);
  endSlow(c, 'archive start');
  t.match(events().join(), /web stop/);
  t.end();
});

void t.test('a failed start is recovered during an unrelated start of the same transition', (t) => {
  const { c, a, apply, events } = recoveryPair({ resources: '' });
  c.slow.add('archive start').add('web start');
  const constraints = on('a', 'web') + on('b', 'archive');
  apply({ resources: primitive('web') + primitive('archive'), constraints });
  events();
  c.broken.add('web start');
  endSlow(c, 'web start');
  t.same(events().slice(0, 3), ['web start on a', 'web stop on a', 'web start on b']);
  t.ok(a.said.some((line) => line.endsWith('waits for archive start on b')));
  t.end();
});

void t.test('the DC waits one second for an operation that has just begun', (t) => {
  const { c, a, b, events } = recoveryPair({ resources: primitive('web') + primitive('archive') });
  c.slow.add('archive stop');
  const fail = (resource: string): unknown => {
    const node = a.runs.has(resource) ? a.name : b.name;
    return ask(c, a, { kind: 'fail-resource', resource, node });
  };
  fail('archive');
  fail('web');
  t.notMatch(events().join(), /web/);
  t.equal(controllerDeadline(a.machine.controller), instant(c.time + 1000));
  pass(c, 1000);
  t.match(events().join(), /web stop.*web start/);
  t.end();
});

void t.test('a failed stop is fenced during an unrelated start', (t) => {
  const { c, crash, events } = whileArchiveStarts({
    constraints: on('b', 'web') + on('a', 'archive'),
  });
  c.broken.add('web stop');
  crash('web');
  t.same(events(), ['web stop on b', 'a shoots b', 'web start on a']);
  t.end();
});

void t.test('a lost node is recovered during a start that shares a prerequisite', (t) => {
  const { c, a, b, events } = whileArchiveStarts({
    resources: clone('fs', { interleave: 'true' }),
    constraints:
      on('a', 'web') + on('b', 'archive') + order('fs-clone', 'web') + order('fs-clone', 'archive'),
  });
  a.isUp = false;
  form(c, [b]);
  t.same(events(), ['b shoots a', 'web start on b']);
  t.end();
});

void t.test('a failover continues during a slow start that it has begun', (t) => {
  const { c, a, b, crash, events } = recoveryPair({
    resources: primitive('web') + primitive('archive'),
    constraints: on('b', 'web', 'archive'),
  });
  c.slow.add('archive start');
  b.isUp = false;
  form(c, [a]);
  t.equal(events().length, 3);
  crash('web');
  t.same(events(), WEB_RESTART);
  t.end();
});

void t.test('a new DC takes over the operations of a draining transition', (t) => {
  const { c, a, b, crash, events } = whileArchiveStarts();
  crash('web');
  events();
  a.isUp = false;
  form(c, [b]);
  endSlow(c, 'archive start');
  t.same(events(), ['b shoots a', 'web start on b', 'archive start on b']);
  t.end();
});

void t.test('a draining transition still sends its post-notifications', (t) => {
  const constraints = on('a', 'web');
  const { c, a, apply, crash, events } = recoveryPair({ resources: primitive('web'), constraints });
  c.slow.add('db start');
  apply({ resources: primitive('web') + clone('db', { notify: 'true' }), constraints });
  events();
  crash('web');
  t.same(events(), WEB_RESTART);
  endSlow(c, 'db start');
  t.match(a.told.get('db notify'), {
    CRM_meta_notify_type: 'post',
    CRM_meta_notify_operation: 'start',
  });
  t.equal(c.log.filter((line) => line.startsWith('db notify')).length, 2);
  t.end();
});

void t.test('an operation of a draining transition is still declared lost', (t) => {
  const { c, a, b, crash } = whileArchiveStarts({ options: { 'cluster-delay': '1s' } });
  crash('web');
  freeze(b);
  pass(c, 58_000);
  t.ok(a.said.includes('action-lost: b did not report the result of an action in time'));
  t.end();
});

void t.test('the operations of a draining transition count toward the limits', (t) => {
  const { c, crash, events } = whileArchiveStarts({ options: { 'batch-limit': 1 } });
  crash('web');
  t.same(events(), []);
  endSlow(c, 'archive start');
  t.same(events(), ['archive start on b', ...WEB_RESTART]);
  t.end();
});

for (const [task, meta] of [
  ['stop', {}],
  ['migrate_to', { 'allow-migrate': 'true' }],
] as const) {
  void t.test(`capacity is not reused while a ${task} operation is in progress`, (t) => {
    const designWith = (vmNode: string, web: string): Design => ({
      resources: primitive('db') + primitive('vm', meta) + web,
      constraints: on('a', 'db', 'web') + on(vmNode, 'vm'),
      options: { 'placement-strategy': 'utilization' },
    });
    const { c, apply, events } = recoveryPair(designWith('a', primitive('web', STOPPED)));
    c.slow.add(`vm ${task}`);
    apply(designWith('b', primitive('web', STOPPED)));
    apply(designWith('b', primitive('web')));
    t.same(events(), [`vm ${task} begins on a`]);
    endSlow(c, `vm ${task}`);
    t.match(events().join(), /vm stop on a.*web start on a/);
    t.end();
  });
}

void t.test('a node that shuts down waits only for its own operations', (t) => {
  for (const name of ['a', 'b'] as const) {
    const pair = whileArchiveStarts();
    ask(pair.c, pair[name], { kind: 'stop' });
    t.equal(pair.events().includes(`${name} leaves`), name === 'a');
  }
  t.end();
});

void t.test('a node that shuts down waits for outstanding post-notifications', (t) => {
  const { c, a, b, apply } = recoveryPair({ resources: '' });
  c.slow.add('db start');
  apply({
    resources: clone('db', { notify: 'true' }),
    constraints: '<rsc_location id="ban" rsc="db-clone" node="a" score="-INFINITY"/>',
  });
  ask(c, a, { kind: 'stop' });
  endSlow(c, 'db start');
  t.match(b.told.get('db notify'), { CRM_meta_notify_type: 'post' });
  t.notOk(a.isUp);
  t.end();
});

void t.test('a renamed resource is probed on the target only after its migration', (t) => {
  const resources = primitive('vm', { 'allow-migrate': 'true' });
  const { c, b, apply, events } = recoveryPair({ resources, constraints: on('a', 'vm') });
  c.slow.add('vm migrate_to');
  apply({ resources, constraints: on('b', 'vm') });
  form(c, c.hosts);
  apply({ resources: primitive('guest'), constraints: on('a', 'guest') });
  b.runs.add('guest');
  endSlow(c, 'vm migrate_to');
  t.match(events().join(), /guest stop on b.*guest start on a/);
  t.end();
});
