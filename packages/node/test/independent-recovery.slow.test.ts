/** Tests that recovery waits for the operations in progress that it depends on, and for no others. */
import t, { type Test } from 'tap';
import { instant } from '@holdfast/base';
import { controllerDeadline, dcWaitAt } from '@holdfast/controller';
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

/** Runs the test twice. The second time, the membership changes after every configuration change. */
function testAcrossViews(
  name: string,
  body: (t: Test, newPair: typeof recoveryPair) => void,
): void {
  void t.test(name, (t) => {
    body(t, recoveryPair);
  });
  void t.test(`${name}, across a membership change`, (t) => {
    body(t, reformingPair);
  });
}

function reformingPair(design: Design): RecoveryPair {
  const pair = recoveryPair(design);
  const apply = (next: Design): void => {
    pair.apply(next);
    form(pair.c, pair.c.hosts);
  };
  return { ...pair, apply };
}

/** Returns a pair in which web is running, and the start of archive has been in progress for two seconds. */
function whileArchiveStarts(
  newPair: typeof recoveryPair,
  rest: Partial<Design> = {},
): RecoveryPair {
  const designWith = (archive: string): Design => ({
    constraints: on('a', 'web') + on('b', 'archive'),
    ...rest,
    resources: primitive('web') + archive + (rest.resources ?? ''),
  });
  const pair = newPair(designWith(primitive('archive', STOPPED)));
  pair.c.slow.add('archive start');
  pair.apply(designWith(primitive('archive')));
  if (!pair.events().some((line) => line.startsWith('archive start begins')))
    throw new Error('archive is not starting');
  return pair;
}

testAcrossViews('a failed resource is restarted during an unrelated start', (t, newPair) => {
  const { c, a, crash, events } = whileArchiveStarts(newPair);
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
  testAcrossViews(`recovery ${mustWait ? 'waits' : 'does not wait'} if ${why}`, (t, newPair) => {
    const { c, crash, events } = whileArchiveStarts(newPair, {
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

testAcrossViews(
  'a dependent starts only after the start in progress has succeeded',
  (t, newPair) => {
    for (const isGood of [true, false]) {
      const { c, crash, events } = whileArchiveStarts(newPair, {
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
  },
);

testAcrossViews('a healthy service is not stopped for a move that has to wait', (t, newPair) => {
  const stack = ['web', 'archive'].map((id) => order('fs', id) + colocation(id, 'fs')).join('');
  const { c, apply, events } = whileArchiveStarts(newPair, {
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

testAcrossViews('a deleted dependency still applies to the operation in progress', (t, newPair) => {
  const { c, apply, events } = whileArchiveStarts(newPair, {
    constraints: order('web', 'archive'),
  });
  apply({ resources: '' });
  t.same(events(), []);
  endSlow(c, 'archive start');
  t.match(events().join(), /web stop/);
  t.end();
});

testAcrossViews(
  'a failed start is recovered during an unrelated start of the same transition',
  (t, newPair) => {
    const { c, a, apply, events } = newPair({ resources: '' });
    c.slow.add('archive start').add('web start');
    const constraints = on('a', 'web') + on('b', 'archive');
    apply({ resources: primitive('web') + primitive('archive'), constraints });
    events();
    c.broken.add('web start');
    endSlow(c, 'web start');
    t.same(events().slice(0, 3), ['web start on a', 'web stop on a', 'web start on b']);
    t.match(dcWaitAt(a.machine.controller, instant(c.time)), { reason: 'archive start on b' });
    t.end();
  },
);

testAcrossViews('the DC waits one second for an operation that has just begun', (t, newPair) => {
  const { c, a, b, events } = newPair({ resources: primitive('web') + primitive('archive') });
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

testAcrossViews('a failed stop is fenced during an unrelated start', (t, newPair) => {
  const { c, crash, events } = whileArchiveStarts(newPair, {
    constraints: on('b', 'web') + on('a', 'archive'),
  });
  c.broken.add('web stop');
  crash('web');
  t.same(events(), ['web stop on b', 'a shoots b', 'web start on a']);
  t.end();
});

testAcrossViews(
  'a lost node is recovered during a start that shares a prerequisite',
  (t, newPair) => {
    const { c, a, b, events } = whileArchiveStarts(newPair, {
      resources: clone('fs', { interleave: 'true' }),
      constraints:
        on('a', 'web') +
        on('b', 'archive') +
        order('fs-clone', 'web') +
        order('fs-clone', 'archive'),
    });
    a.isUp = false;
    form(c, [b]);
    t.same(events(), ['b shoots a', 'web start on b']);
    t.end();
  },
);

testAcrossViews('a failover continues during a slow start that it has begun', (t, newPair) => {
  const { c, a, b, crash, events } = newPair({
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

testAcrossViews('a new DC takes over the operations of a draining transition', (t, newPair) => {
  const { c, a, b, crash, events } = whileArchiveStarts(newPair);
  crash('web');
  events();
  a.isUp = false;
  form(c, [b]);
  endSlow(c, 'archive start');
  t.same(events(), ['b shoots a', 'web start on b', 'archive start on b']);
  t.end();
});

testAcrossViews('a draining transition still sends its post-notifications', (t, newPair) => {
  const constraints = on('a', 'web');
  const { c, a, apply, crash, events } = newPair({ resources: primitive('web'), constraints });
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

testAcrossViews('an operation of a draining transition is still declared lost', (t, newPair) => {
  const { c, a, b, crash } = whileArchiveStarts(newPair, { options: { 'cluster-delay': '1s' } });
  crash('web');
  freeze(b);
  pass(c, 58_000);
  t.ok(a.said.includes('action-lost: b did not report the result of an action in time'));
  t.end();
});

testAcrossViews('the operations of a draining transition count toward the limits', (t, newPair) => {
  const { c, crash, events } = whileArchiveStarts(newPair, { options: { 'batch-limit': 1 } });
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
  testAcrossViews(
    `capacity is not reused while a ${task} operation is in progress`,
    (t, newPair) => {
      const designWith = (vmNode: string, web: string): Design => ({
        resources: primitive('db') + primitive('vm', meta) + web,
        constraints: on('a', 'db', 'web') + on(vmNode, 'vm'),
        options: { 'placement-strategy': 'utilization' },
      });
      const { c, apply, events } = newPair(designWith('a', primitive('web', STOPPED)));
      c.slow.add(`vm ${task}`);
      apply(designWith('b', primitive('web', STOPPED)));
      apply(designWith('b', primitive('web')));
      t.same(events(), [`vm ${task} begins on a`]);
      endSlow(c, `vm ${task}`);
      t.match(events().join(), /vm stop on a.*web start on a/);
      t.end();
    },
  );
}

testAcrossViews('a node that shuts down waits only for its own operations', (t, newPair) => {
  for (const name of ['a', 'b'] as const) {
    const pair = whileArchiveStarts(newPair);
    ask(pair.c, pair[name], { kind: 'stop' });
    t.equal(pair.events().includes(`${name} leaves`), name === 'a');
  }
  t.end();
});

testAcrossViews('a node that shuts down waits for outstanding post-notifications', (t, newPair) => {
  const { c, a, b, apply } = newPair({ resources: '' });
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

testAcrossViews(
  'a renamed resource is probed on the target only after its migration',
  (t, newPair) => {
    const resources = primitive('vm', { 'allow-migrate': 'true' });
    const { c, b, apply, events } = newPair({ resources, constraints: on('a', 'vm') });
    c.slow.add('vm migrate_to');
    apply({ resources, constraints: on('b', 'vm') });
    form(c, c.hosts);
    apply({ resources: primitive('guest'), constraints: on('a', 'guest') });
    b.runs.add('guest');
    endSlow(c, 'vm migrate_to');
    t.match(events().join(), /guest stop on b.*guest start on a/);
    t.end();
  },
);
