/** Tests that `shutdown-lock` keeps the resources of a node that shuts down from starting elsewhere. */
import { nodeName } from '@holdfast/base';
import t from 'tap';
import { ask, pass } from './support/cluster.ts';
import {
  node,
  owners,
  PAIR,
  powerOff,
  reconfigure,
  restartDaemon,
  ring,
  type Scenario,
  scenario,
  stopDaemon,
} from './support/scenario.ts';

const A = nodeName('a');
const LOCK = { 'shutdown-lock': 'true' };

function afterShutdown(properties: Readonly<Record<string, string>> = {}): Scenario {
  const s = scenario('ab', PAIR);
  reconfigure(s, 'a', { ...LOCK, ...properties });
  stopDaemon(s, 'a');
  ring(s, 'b');
  return s;
}

void t.test('a locked resource waits for its node, even if it prefers another one', (t) => {
  const s = afterShutdown();
  pass(s.c, 20_000);
  t.equal(owners(s), '');
  reconfigure(s, 'b', LOCK, (xml) => xml.replace('node="a" score', 'node="b" score'));
  t.equal(owners(s), '');
  const since = s.c.log.length;
  ring(s, 'a', 'ab');
  t.match(
    s.c.log.slice(since).find((line) => line.includes('web start')),
    /on a/,
  );
  t.same(node(s, 'b').machine.controller.replica.shutdownLocks, []);
  t.end();
});

void t.test('a lock ends after shutdown-lock-limit', (t) => {
  const s = afterShutdown({ 'shutdown-lock-limit': '10s' });
  pass(s.c, 7000);
  t.equal(owners(s), '');
  pass(s.c, 5000);
  t.equal(owners(s), 'b');
  ring(s, 'a', 'ab');
  t.equal(owners(s), 'a');
  t.end();
});

void t.test('a refresh ends a lock only if it names the absent node', (t) => {
  const s = afterShutdown();
  ask(s.c, node(s, 'b'), { kind: 'cleanup', resource: 'web', node: undefined });
  ask(s.c, node(s, 'b'), { kind: 'cleanup', resource: 'web', node: A, isOnlyFailed: true });
  t.equal(owners(s), '');
  ask(s.c, node(s, 'b'), { kind: 'cleanup', resource: 'web', node: A });
  t.equal(owners(s), 'b');
  t.end();
});

void t.test('fencing the node, or turning the option off, ends a lock', (t) => {
  const fenced = afterShutdown();
  ask(fenced.c, node(fenced, 'b'), { kind: 'fence', node: A, action: 'off' });
  t.equal(owners(fenced), 'b');
  const confirmed = afterShutdown();
  ask(confirmed.c, node(confirmed, 'b'), { kind: 'confirm-fenced', node: A, by: 'root' });
  t.equal(owners(confirmed), 'b');
  const off = afterShutdown();
  reconfigure(off, 'b');
  t.equal(owners(off), 'b');
  t.end();
});

void t.test('a node that fails locks nothing', (t) => {
  const s = scenario('ab', PAIR);
  reconfigure(s, 'a', LOCK);
  powerOff(s, 'a');
  ring(s, 'b');
  t.equal(owners(s), 'b');
  t.end();
});

void t.test('a member that joins later learns the lock', (t) => {
  const s = scenario('abc');
  reconfigure(s, 'a', LOCK);
  stopDaemon(s, 'a');
  ring(s, 'bc');
  stopDaemon(s, 'c');
  ring(s, 'b');
  restartDaemon(s, 'c');
  ring(s, 'bc');
  t.match(node(s, 'c').machine.controller.replica.shutdownLocks, [{ node: 'a', resource: 'web' }]);
  t.equal(owners(s), '');
  t.end();
});
