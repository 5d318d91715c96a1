/** Tests that a node that shuts down reports exactly the resources that may still be active on it. */
import t from 'tap';
import { ask, endSlow, form, pass, settle } from './support/cluster.ts';
import { type Design, on, primitive, recoveryPair, type RecoveryPair } from './support/recovery.ts';

const CLEAN = ['goodbye: b left the cluster; all its resources have stopped'];
const ACTIVE = ['goodbye: b left the cluster but is not down; resources still active on it: vm'];
const UNMANAGED = { 'is-managed': 'false' };

function vmOn(node: string, meta: Readonly<Record<string, string>> = {}): Design {
  const resources = primitive('vm', { 'allow-migrate': 'true', ...meta });
  return { resources, constraints: on(node, 'vm') };
}

function goodbyes({ a }: RecoveryPair): readonly string[] {
  return a.said.filter((line) => line.startsWith('goodbye: '));
}

/** Returns a pair in which `migrate_to` is running on a. */
function whileMigrating(pair = recoveryPair(vmOn('a'))): RecoveryPair {
  pair.c.slow.add('vm migrate_to');
  pair.apply(vmOn('b'));
  return pair;
}

void t.test('the target of an earlier migration leaves cleanly', (t) => {
  const pair = recoveryPair(vmOn('a'));
  pair.apply(vmOn('b'));
  pair.apply(vmOn('a', { 'target-role': 'Stopped' }));
  pair.apply(vmOn('a'));
  ask(pair.c, pair.b, { kind: 'stop' });
  t.same(goodbyes(pair), CLEAN);
  t.end();
});

void t.test('the target of a failed migration leaves cleanly after the recovery', (t) => {
  const pair = whileMigrating();
  pair.apply(vmOn('a'));
  pair.c.broken.add('vm migrate_to');
  endSlow(pair.c, 'vm migrate_to');
  ask(pair.c, pair.b, { kind: 'stop' });
  t.same(goodbyes(pair), CLEAN);
  t.end();
});

void t.test('a target leaves cleanly while the source is still stopping the resource', (t) => {
  const pair = whileMigrating();
  const { c, b } = pair;
  c.slow.add('vm stop');
  ask(c, b, { kind: 'stop' });
  endSlow(c, 'vm migrate_to');
  c.running.find(({ host }) => host === b)?.end();
  settle(c);
  t.same(goodbyes(pair), CLEAN);
  t.end();
});

void t.test('the target of an unfinished migration leaves with the resource', (t) => {
  const pair = whileMigrating();
  pair.apply(vmOn('b', UNMANAGED));
  endSlow(pair.c, 'vm migrate_to');
  ask(pair.c, pair.b, { kind: 'stop' });
  t.same(goodbyes(pair), ACTIVE);
  t.end();
});

void t.test('an earlier stop on the source does not hide a migration in progress', (t) => {
  const pair = recoveryPair(vmOn('a'));
  const { c, a, b, apply } = pair;
  // The simulated agent does not move the service during a migration.
  b.runs.add('vm');
  apply(vmOn('b'));
  a.runs.add('vm');
  apply(vmOn('a'));
  whileMigrating(pair);
  apply(vmOn('b', UNMANAGED));
  form(c, c.hosts);
  // A DC of an older release does not wait for the migration after a membership change.
  a.machine.controller.transitionRunner.draining = [];
  ask(c, b, { kind: 'stop' });
  t.same(goodbyes(pair), ACTIVE);
  t.end();
});

void t.test('a recurring operation of an unmanaged resource does not delay a shutdown', (t) => {
  const designWith = (meta: Readonly<Record<string, string>>): Design => ({
    resources: primitive('vm', meta).replace(
      '</operations>',
      '<op id="vm-check" name="check" interval="5s"/></operations>',
    ),
    constraints: on('b', 'vm'),
  });
  const pair = recoveryPair(designWith({}));
  pair.apply(designWith(UNMANAGED));
  ask(pair.c, pair.b, { kind: 'stop' });
  pass(pair.c, 1000);
  t.same(goodbyes(pair), ACTIVE);
  t.end();
});
