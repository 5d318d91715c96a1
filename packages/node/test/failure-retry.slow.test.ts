/** Tests that a failing resource moves, and is retried with a backoff when no node is left. */
import t from 'tap';
import { instant } from '@holdfast/base';
import { RECOMMENDED_FAILURE_POLICY } from '@holdfast/cib';
import { upcomingBanRetries } from '@holdfast/controller';
import { ask, configure, endSlow, form, pass } from './support/cluster.js';
import {
  type Design,
  designXml,
  locationXml,
  PROMOTABLE,
  primitiveXml,
  startDesign,
  startsOf,
} from './support/failing-resources.js';

const OVER_AN_HOUR_MS = 3_700_000;
const PREFERS_A = { constraints: locationXml('web', 'a', 500) };
const BOTH = primitiveXml('ip') + primitiveXml('web');
const GROUP = { resources: `<group id="g">${BOTH}</group>` };
const CLONE = { resources: `<clone id="c">${primitiveXml('web')}</clone>` };
const COLOCATED = {
  resources: BOTH,
  constraints: '<rsc_colocation id="w" rsc="web" with-rsc="ip" score="INFINITY"/>',
};
const SET = {
  resources: BOTH,
  constraints:
    '<rsc_colocation id="w" score="INFINITY"><resource_set id="s"><resource_ref id="ip"/><resource_ref id="web"/></resource_set></rsc_colocation>',
};

void t.test('a service leaves a broken node, and returns only when it has to', (t) => {
  const { c, a, b } = startDesign(PREFERS_A, 'web monitor on a');
  t.equal(startsOf(c), 'aaab');
  pass(c, OVER_AN_HOUR_MS, 60_000);
  t.equal(startsOf(c), 'aaab', 'the preference does not bring it back');
  c.broken.clear();
  ask(c, b, { kind: 'stop' });
  t.ok(a.runs.has('web'), 'an old ban is lifted without a delay');
  t.end();
});

void t.test('the delay doubles up to the limit, and every member knows it', (t) => {
  const { c, a, b } = startDesign({}, 'web start');
  for (const [round, seconds] of [10, 20, 40, 80, 160, 300, 300].entries()) {
    const inMs = seconds * 1000;
    for (const { machine } of [a, b])
      t.match(upcomingBanRetries(machine.controller, instant(c.time)), [{ inMs }, { inMs }]);
    pass(c, inMs - 500, 5000);
    t.equal(startsOf(c), 'ab'.repeat(round + 1));
    pass(c, 500);
  }
  configure(c, a, designXml(PREFERS_A));
  pass(c, 60_000);
  t.equal(startsOf(c), 'ab'.repeat(8), 'an unrelated change does not reset it');
  ask(c, b, { kind: 'cleanup', resource: 'web', node: undefined });
  pass(c, 10_000);
  t.equal(startsOf(c), 'ab'.repeat(10), 'a cleanup does');
  t.end();
});

const KINDS: Readonly<Record<string, Design>> = {
  primitive: {},
  group: GROUP,
  clone: CLONE,
  'cloned group': { resources: `<clone id="c">${GROUP.resources}</clone>` },
  'promotable clone': PROMOTABLE,
  'colocated resource': COLOCATED,
  'colocated set': SET,
};

for (const [name, design] of Object.entries(KINDS)) {
  void t.test(`a ${name} that fails everywhere runs on the node that is repaired`, (t) => {
    for (const task of ['start', 'monitor', ...(design === PROMOTABLE ? ['promote'] : [])])
      for (const repaired of ['a', 'b'] as const) {
        const pair = startDesign(design, `web ${task} on a`, `web ${task} on b`);
        pass(pair.c, 15_000);
        pair.c.broken.delete(`web ${task} on ${repaired}`);
        pass(pair.c, 20_000);
        const { runs, promoted } = pair[repaired];
        t.ok((design === PROMOTABLE ? promoted : runs).has('web'), `${task} on ${repaired}`);
      }
    t.end();
  });
}

void t.test('a clone instance returns without disturbing the promoted one', (t) => {
  const { c, a, b } = startDesign(PROMOTABLE, 'web start on a');
  pass(c, 15_000);
  c.broken.clear();
  pass(c, 20_000);
  t.ok(a.runs.has('web') && b.promoted.has('web'));
  t.notOk(c.log.includes('web demote on b'));
  t.end();
});

void t.test('the ban of a prerequisite is lifted too', (t) => {
  for (const design of [GROUP, COLOCATED, SET]) {
    const { c, a } = startDesign(design, 'ip start on a', 'web start on b');
    c.broken.delete('ip start on a');
    pass(c, 35_000);
    t.same([...a.runs].sort(), ['ip', 'web']);
  }
  t.end();
});

void t.test('attempts that move a healthy resource become rare, but do not end', (t) => {
  for (const design of [GROUP, COLOCATED]) {
    const { c, a, b } = startDesign(design, 'web start on a', 'web start on b');
    pass(c, OVER_AN_HOUR_MS, 10_000);
    c.log.length = 0;
    pass(c, OVER_AN_HOUR_MS, 60_000);
    t.ok(c.log.filter((line) => line.startsWith('ip stop')).length <= 2);
    t.ok(startsOf(c).length >= 12, 'the attempts in place continue');
    const [name, other] = a.runs.has('ip') ? ['b', b] : ['a', a];
    c.broken.delete(`web start on ${name}`);
    pass(c, 2 * OVER_AN_HOUR_MS, 600_000);
    t.ok(other.runs.has('web'));
  }
  t.end();
});

void t.test('the only eligible node is retried, also by a new DC', (t) => {
  const { c, a, b } = startDesign(
    { constraints: locationXml('web', 'a', '-INFINITY') },
    'web start',
  );
  pass(c, 10_000);
  t.equal(startsOf(c), 'bb');
  a.isUp = false;
  form(c, [b]);
  c.broken.clear();
  pass(c, 20_000);
  t.ok(b.runs.has('web'));
  t.end();
});

void t.test('a ban stays while the resource waits to start elsewhere', (t) => {
  const { c } = startDesign({ ...GROUP, constraints: locationXml('g', 'a', 500) });
  c.slow.add('ip start');
  c.broken.add('web monitor on a');
  pass(c, 25_000);
  endSlow(c, 'ip start');
  pass(c, 60_000);
  t.equal(startsOf(c), 'aaab');
  t.end();
});

void t.test('rare failures do not add up to a ban', (t) => {
  const { c, a } = startDesign(PREFERS_A);
  for (const waitMs of [10_000, OVER_AN_HOUR_MS, 10_000, 10_000]) {
    a.runs.delete('web');
    pass(c, waitMs, waitMs / 50);
  }
  t.equal(startsOf(c), 'aaaaa');
  t.end();
});

void t.test('failures that need an operator are never cleared', (t) => {
  const rows = [
    ['restart', 'web stop', 'a'],
    ['block', '', 'a'],
    ['stop', '', 'a'],
    ['standby', '', 'ab'],
  ] as const;
  for (const [onFail, broken, starts] of rows) {
    const resources = primitiveXml('web', `on-fail="${onFail}"`);
    const { c, a } = startDesign({ resources }, 'web monitor on a', 'web monitor on b', broken);
    c.broken.clear();
    pass(c, OVER_AN_HOUR_MS, 60_000);
    t.equal(startsOf(c), starts, `on-fail=${onFail} ${broken}`);
    t.match(a.machine.controller.replica.nodes.get(a.name)?.transientAttributes, {
      'fail-count-web#monitor_10000': '1',
    });
  }
  t.end();
});

void t.test(
  'a resource is not retried without the setting, or if it is stopped or unmanaged',
  (t) => {
    for (const defaults of [
      {},
      { ...RECOMMENDED_FAILURE_POLICY, 'target-role': 'Stopped' },
      { ...RECOMMENDED_FAILURE_POLICY, 'is-managed': 'false' },
    ]) {
      const { c, a } = startDesign({}, 'web start');
      configure(c, a, designXml({ defaults }));
      pass(c, 60_000);
      t.notOk(a.said.some((line) => line.startsWith('failure-retry')));
    }
    t.end();
  },
);

void t.test(
  'the healthy members of a group move once per round, or never if the failing one is not critical',
  (t) => {
    for (const [critical, moves] of [
      ['true', 1],
      ['false', 0],
    ] as const) {
      const { c } = startDesign({
        ...GROUP,
        defaults: { ...RECOMMENDED_FAILURE_POLICY, critical },
      });
      c.slow.add('ip start');
      c.broken.add('web monitor on a').add('web start');
      pass(c, 12_000);
      endSlow(c, 'ip start');
      c.log.length = 0;
      pass(c, 15_000);
      t.equal(c.log.filter((line) => line.startsWith('ip stop')).length, moves);
      t.not(startsOf(c), '');
    }
    t.end();
  },
);
