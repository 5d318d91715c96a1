/** Tests what the DC does with the operations and notifications that outlast a view. */
import t from 'tap';
import { dcWaitAt } from '@holdfast/controller';
import { ask, beginView, endSlow, form, pass, settle } from './support/cluster.js';
import { clone, colocation, on, order, primitive, recoveryPair } from './support/recovery.js';
import { instant } from '@holdfast/base';

const NOTIFYING = clone('db', { notify: 'true' });
const ban = (node: string) =>
  `<rsc_location id="ban" rsc="db-clone" node="${node}" score="-INFINITY"/>`;
const post = (task: string) => ({ CRM_meta_notify_type: 'post', CRM_meta_notify_operation: task });

for (const lost of ['a', 'b'] as const) {
  void t.test(`promotion after the loss of ${lost} does not wait for a joining instance`, (t) => {
    const next = lost === 'a' ? 'b' : 'a';
    const resources = clone('db', { promotable: 'true' }) + primitive('web');
    const constraints =
      '<rsc_order id="o" first="db-clone" first-action="promote" then="web" then-action="start"/>' +
      '<rsc_colocation id="c" rsc="web" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>';
    const pair = recoveryPair({ resources, constraints: constraints + ban('c') }, ['c']);
    const { c, apply, events } = pair;
    for (const [node, value] of [
      [pair[lost].name, '100'],
      [pair[next].name, '10'],
    ] as const)
      ask(c, pair.a, {
        kind: 'update-attributes',
        update: { kind: 'set', node, name: { exact: 'master-db' }, value },
      });
    c.slow.add('db start');
    apply({ resources, constraints });
    t.same(events(), [`db promote on ${lost}`, `web start on ${lost}`, 'db start begins on c']);
    pair[lost].isUp = false;
    form(
      c,
      c.hosts.filter(({ isUp }) => isUp),
    );
    t.same(events().slice(1), [`db promote on ${next}`, `web start on ${next}`]);
    t.end();
  });
}

for (const hasSeenRequest of [true, false]) {
  void t.test(
    `a new DC that has ${hasSeenRequest ? '' : 'not '}seen the request defers a move`,
    (t) => {
      const stack = ['web', 'archive'].map((id) => order('fs', id) + colocation(id, 'fs')).join('');
      const resources = primitive('fs') + primitive('web') + primitive('archive');
      const { c, a, b, apply, events } = recoveryPair({ resources: '' });
      c.slow.add('archive start');
      apply({ resources, constraints: on('a', 'fs') + stack });
      events();
      beginView(c, c.hosts);
      for (const { machine } of c.hosts) machine.controller.replica.seniority = [b.id, a.id];
      if (!hasSeenRequest) b.machine.controller.agreement.underWay.clear();
      settle(c);
      apply({ resources, constraints: on('b', 'fs') + stack });
      t.same(events(), []);
      t.match(dcWaitAt(b.machine.controller, instant(c.time)), { reason: 'archive start on a' });
      endSlow(c, 'archive start');
      t.ok(events().includes('web start on b'));
      t.equal(dcWaitAt(b.machine.controller, instant(c.time)), null);
      t.end();
    },
  );
}

void t.test('a post-notification survives the loss of another member', (t) => {
  const { c, a, b, apply, events } = recoveryPair({ resources: '' });
  c.slow.add('db start');
  apply({ resources: NOTIFYING, constraints: ban('b') });
  events();
  b.isUp = false;
  form(c, [a]);
  t.same(events(), ['a shoots b'], 'fencing does not wait');
  endSlow(c, 'db start');
  t.match(a.told.get('db notify'), post('start'));
  t.end();
});

void t.test('a clone learns of a fenced instance while its dependent is starting', (t) => {
  const { c, a, b, apply } = recoveryPair({ resources: NOTIFYING });
  c.slow.add('web start');
  apply({
    resources: NOTIFYING + primitive('web'),
    constraints: on('a', 'web') + order('db-clone', 'web'),
  });
  b.isUp = false;
  form(c, [a]);
  t.match(a.told.get('db notify'), post('stop'));
  t.end();
});

void t.test('a DC sends the post-notifications of its own shutdown before it leaves', (t) => {
  const { c, a, b } = recoveryPair({
    resources: clone('db', { notify: 'true', 'clone-max': 1 }),
    constraints: on('a', 'db-clone'),
  });
  c.slow.add('db start');
  ask(c, a, { kind: 'stop' });
  pass(c, 5000);
  t.ok(a.isUp);
  endSlow(c, 'db start');
  t.match(b.told.get('db notify'), post('start'));
  t.notOk(a.isUp);
  t.end();
});

void t.test('a start that keeps failing elsewhere does not keep the DC from leaving', (t) => {
  const { c, a } = recoveryPair({
    resources: clone('db', { notify: 'true', 'clone-max': 1 }),
    constraints: on('a', 'db-clone'),
    options: { 'start-failure-is-fatal': 'false' },
  });
  c.broken.add('db start');
  ask(c, a, { kind: 'stop' });
  pass(c, 121_000);
  t.notOk(a.isUp);
  t.end();
});

void t.test('the DC reports the end of a timed wait', (t) => {
  const { c, a, apply } = recoveryPair({ resources: '' });
  apply({ resources: primitive('web'), options: { 'transition-delay': '30s' } });
  t.same(dcWaitAt(a.machine.controller, instant(c.time)), {
    reason: 'transition-delay to expire',
    inMs: 28_000,
  });
  t.end();
});

void t.test('a partition without quorum stops what a start in progress does not need', (t) => {
  const stack = ['web', 'archive'].map((id) => order('fs', id) + colocation(id, 'fs')).join('');
  const { c, a, apply, events } = recoveryPair({ resources: '' }, ['c']);
  c.slow.add('archive start');
  apply({
    resources: primitive('fs') + primitive('web') + primitive('archive'),
    constraints: on('a', 'fs') + stack,
  });
  events();
  form(c, [a]);
  t.same(events(), ['web stop on a']);
  endSlow(c, 'archive start');
  t.same(events(), ['archive start on a', 'archive stop on a', 'fs stop on a']);
  t.end();
});

void t.test('a service fails over between two instances while a third is starting', (t) => {
  const resources = clone('db') + primitive('web');
  const constraints = on('b', 'web') + colocation('web', 'db-clone');
  const { c, b, apply, events } = recoveryPair({ resources, constraints: constraints + ban('c') }, [
    'c',
  ]);
  c.slow.add('db start');
  apply({
    resources,
    constraints: `${constraints}<rsc_location id="next" rsc="web" node="a" score="50"/>`,
  });
  events();
  b.isUp = false;
  form(
    c,
    c.hosts.filter(({ isUp }) => isUp),
  );
  t.same(events().slice(1), ['web start on a']);
  t.end();
});

void t.test('the first promotion waits until every instance has started', (t) => {
  const { c, a, apply, events } = recoveryPair({ resources: '' });
  c.slow.add('db start');
  apply({ resources: clone('db', { promotable: 'true' }) });
  c.running.find(({ host }) => host === a)?.end();
  ask(c, a, {
    kind: 'update-attributes',
    update: { kind: 'set', node: a.name, name: { exact: 'master-db' }, value: '10' },
  });
  form(c, c.hosts);
  t.notMatch(events().join(), /promote/);
  endSlow(c, 'db start');
  t.match(events().join(), /db promote on a/);
  t.end();
});

void t.test('an interrupted transition does not report a stop on a lost node', (t) => {
  const { c, a, apply } = recoveryPair({ resources: NOTIFYING }, ['c']);
  c.slow.add('db stop');
  apply({ resources: NOTIFYING, constraints: ban('b') });
  a.said.length = 0;
  form(c, [a]);
  t.match(
    a.said.find((line) => /^(op-done|transition):/.test(line)),
    /is aborted/,
  );
  t.end();
});
