/**
 * Tests watchdog fencing. Waiting confirms a reset only if the target promised to reset and no second partition can
 * be quorate.
 */
import { milliseconds, nodeName } from '@holdfast/base';
import { formatXml, setCibClusterProperty } from '@holdfast/cib';
import { nodePartitionRights } from '@holdfast/node';
import t from 'tap';
import { ask, feed, pass } from './support/cluster.ts';
import { words } from './support/fencing.ts';
import {
  askQuorum,
  beginRing,
  breakRing,
  deliverUntil,
  logged,
  MAINTENANCE,
  node,
  owners,
  powerOff,
  reconfigure,
  restartDaemon,
  ring,
  type Scenario,
  scenario,
  stopDaemon,
  WATCHDOGS,
} from './support/scenario.ts';

const IGNORE = { 'no-quorum-policy': 'ignore' };
const LAST_MAN = { lastManStanding: { windowMs: milliseconds(10_000) } };

/** Returns true if `b` considers `a` reset after the wait. The scenario's watchdogs never fire. */
function isResetAssumed(s: Scenario): boolean {
  pass(s.c, 12_000);
  return logged(s, 'b', 'fence-confirmed').some((line) =>
    line.includes('a is assumed to have been reset'),
  );
}

void t.test('a lost node that promised to reset counts as reset after the wait', (t) => {
  const s = scenario('abc', WATCHDOGS);
  ring(s, 'bc');
  t.ok(isResetAssumed(s));
  t.end();
});

void t.test('a policy set after the split does not bind the target', (t) => {
  const s = scenario('abc', WATCHDOGS);
  reconfigure(s, 'b', IGNORE);
  ring(s, 'bc');
  reconfigure(s, 'b');
  t.notOk(isResetAssumed(s));
  t.end();
});

void t.test('a policy set before the split binds the target', (t) => {
  const s = scenario('abc', WATCHDOGS);
  reconfigure(s, 'b', IGNORE);
  reconfigure(s, 'b');
  ring(s, 'bc');
  t.ok(isResetAssumed(s));
  t.end();
});

void t.test('a change to ignore that only the target has committed ends its promise', (t) => {
  const s = scenario('abc', WATCHDOGS);
  const { root } = node(s, 'a').machine.controller.store;
  const base = `0.${root.attributes['epoch'] ?? ''}`;
  const change = {
    base,
    root: setCibClusterProperty(root, 'no-quorum-policy', 'ignore'),
    user: 'test',
  };
  feed(s.c, node(s, 'a'), {
    kind: 'request',
    id: 'ignore',
    request: { kind: 'replace-configuration', ...change },
  });
  deliverUntil(s.c, 'prepared');
  breakRing(s.c, 'a');
  ring(s, 'a', 'bc');
  t.equal(nodePartitionRights(node(s, 'a').machine), 'allowed');
  t.notMatch(formatXml(node(s, 'b').machine.controller.store.root), 'ignore');
  t.notOk(isResetAssumed(s));
  t.end();
});

void t.test('last_man_standing without wait_for_all: two quorate partitions do not wait', (t) => {
  const s = scenario('abcde', { ...WATCHDOGS, quorum: LAST_MAN });
  powerOff(s, 'de');
  ring(s, 'abc');
  pass(s.c, 25_000);
  ring(s, 'ab', 'c', 'cde');
  pass(s.c, 15_000);
  t.same([owners(s), nodePartitionRights(node(s, 'a').machine) === 'lost'], ['a', false]);
  t.end();
});

void t.test('last_man_standing with wait_for_all keeps watchdog fencing', (t) => {
  const s = scenario('abcde', { ...WATCHDOGS, quorum: { ...LAST_MAN, waitForAll: true } });
  ring(s, 'bcd');
  t.ok(isResetAssumed(s));
  t.end();
});

void t.test('a minority that lowers its expected votes does not wait for the majority', (t) => {
  const s = scenario('abcde', WATCHDOGS);
  ring(s, 'bc');
  t.match(words(askQuorum(s, 'b', { kind: 'expect', votes: 2 })), /has quorum/);
  t.notOk(isResetAssumed(s));
  t.end();
});

void t.test('manual fencing is not confirmed if quorum is lost during the wait', (t) => {
  const s = scenario('abc', WATCHDOGS);
  reconfigure(s, 'b', MAINTENANCE);
  ring(s, 'bc');
  const answer = ask(s.c, node(s, 'b'), { kind: 'fence', node: nodeName('a'), action: 'off' });
  pass(s.c, 2000);
  ring(s, 'ac', 'b');
  t.notOk(isResetAssumed(s));
  t.match(words(answer()), /cannot confirm that the watchdog reset a/);
  t.end();
});

void t.test('a promise that was withdrawn in another partition is not relied on', (t) => {
  const s = scenario('abc', WATCHDOGS);
  reconfigure(s, 'b', MAINTENANCE);
  ring(s, 'b', 'ac');
  stopDaemon(s, 'a');
  powerOff(s, 'c');
  ring(s, 'bc');
  reconfigure(s, 'b');
  t.notOk(isResetAssumed(s));
  t.equal(owners(s), 'a');
  t.end();
});

void t.test('a node that returns without quorum does not renew its promise', (t) => {
  const s = scenario('abcde', WATCHDOGS);
  reconfigure(s, 'b', MAINTENANCE);
  stopDaemon(s, 'a');
  restartDaemon(s, 'a');
  // The node's watchdog is fed until the node has had quorum, although web is still active.
  ring(s, 'ab', 'ac', 'ad', 'bcd');
  reconfigure(s, 'b');
  t.notOk(isResetAssumed(s));
  t.end();
});

void t.test(
  'watchdog fencing still applies to a node that is lost while a view is forming',
  (t) => {
    const s = scenario('abc', WATCHDOGS);
    beginRing(s, 'abc');
    ring(s, 'bc');
    t.ok(isResetAssumed(s));
    t.end();
  },
);
