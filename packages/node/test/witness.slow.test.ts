/**
 * Tests the witness rule on complete nodes. A node that has returned never counts as down again without a new
 * confirmation.
 */
import { nodeName } from '@holdfast/base';
import { leftActiveWarnings } from '@holdfast/controller';
import t from 'tap';
import { bootWithArbitrator, connectArbitrator, vote } from './support/arbitrator.ts';
import { answerDevices, ask, pass } from './support/cluster.ts';
import { shots } from './support/fencing.ts';
import {
  beginRing,
  deliverUntil,
  formAndBreak,
  isolate,
  logged,
  MAINTENANCE,
  node,
  owners,
  powerOn,
  reconfigure,
  restartDaemon,
  ring,
  type Scenario,
  scenario,
  stopDaemon,
} from './support/scenario.ts';

function shotsAt(s: Scenario, target: string): number {
  return shots(s.c).filter((line) => line.endsWith(target)).length;
}

/**
 * Returns a scenario in which `b` is partitioned with a replica in which `a` is down, and `d` knows that `b` and `c`
 * are down.
 */
function withOlderReplica(): Scenario {
  const s = scenario('abcde');
  ring(s, 'bcde', 'cde');
  stopDaemon(s, 'c');
  ring(s, 'de', 'd', 'be', 'b');
  return s;
}

void t.test('five nodes: a member that never stored the term meets an older replica', (t) => {
  const s = withOlderReplica();
  node(s, 'e').disk.fails = 'ENOSPC';
  ring(s, 'ade');
  t.equal(owners(s), 'a', 'the start does not wait for the disk');
  node(s, 'e').disk.fails = undefined;
  isolate(s, 'ad');
  powerOn(s, 'ce');
  ring(s, 'bce');
  t.equal(owners(s), 'b');
  t.end();
});

void t.test('three nodes: two disks fail to store a term at different times', (t) => {
  const s = scenario('abc');
  node(s, 'a').disk.fails = 'ENOSPC';
  ring(s, 'ab', 'b');
  node(s, 'a').disk.fails = undefined;
  powerOn(s, 'ac');
  s.c.cutOff.add('a').add('c');
  ring(s, 'c', 'ac');
  stopDaemon(s, 'a');
  ring(s, 'c');
  s.c.cutOff.clear();
  node(s, 'b').disk.fails = 'ENOSPC';
  ring(s, 'ab');
  pass(s.c, 11_000);
  t.equal(owners(s), 'a');
  node(s, 'b').disk.fails = undefined;
  powerOn(s, 'b');
  isolate(s, 'a');
  ring(s, 'bc');
  t.equal(owners(s), 'b');
  t.end();
});

void t.test('four nodes and an arbitrator: a half starts no new term', (t) => {
  const s = scenario('abcd', { start: bootWithArbitrator });
  const half = (letters: string): void => {
    ring(s, letters);
    for (const name of letters) {
      connectArbitrator(s.c, node(s, name));
      vote(s.c, node(s, name), 'ack');
    }
  };
  ring(s, 'a', 'c', 'bd');
  stopDaemon(s, 'd');
  ring(s, 'b');
  powerOn(s, 'a');
  ring(s, 'd', 'ad');
  stopDaemon(s, 'a');
  ring(s, 'd');
  half('ab');
  t.equal(owners(s), 'a');
  s.c.slow.add('web stop');
  vote(s.c, node(s, 'a'), 'nack');
  s.c.slow.clear();
  powerOn(s, 'c');
  half('cd');
  t.equal(owners(s), 'c');
  t.end();
});

for (const kind of ['offer', 'snapshot', 'begin-term', 'execute'])
  void t.test(`five nodes: three miss everything from the first ${kind} on`, (t) => {
    const s = scenario('abcde');
    ring(s, 'bcde');
    powerOn(s, 'a');
    formAndBreak(s.c, 'abcde', kind, 'ab');
    isolate(s, 'ab');
    ring(s, 'cde');
    t.same([owners(s), shotsAt(s, 'a')], ['c', 2]);
    t.end();
  });

void t.test('a majority of witnesses keeps a node down when another member reboots', (t) => {
  const s = scenario('abcde');
  ring(s, 'bcde');
  powerOn(s, 'e');
  ring(s, 'bcde');
  t.equal(shotsAt(s, 'a'), 1);
  ring(s, 'bce');
  t.equal(shotsAt(s, 'a'), 1, 'the rebooted member is a witness from then on');
  t.end();
});

void t.test('if a minority may act, all members must be witnesses', (t) => {
  const s = scenario('abcde');
  reconfigure(s, 'a', { 'no-quorum-policy': 'ignore' });
  ring(s, 'bcde');
  powerOn(s, 'e');
  ring(s, 'bcde');
  t.equal(shotsAt(s, 'a'), 2);
  t.match(logged(s, 'b', 'node-unconfirmed'), [/a is no longer considered down/]);
  t.end();
});

void t.test('a clean restart keeps the list of down nodes, and a crash loses it', (t) => {
  for (const isClean of [true, false]) {
    const s = scenario('abc');
    ring(s, 'bc');
    if (isClean) stopDaemon(s, 'c');
    restartDaemon(s, 'c');
    ring(s, 'bc');
    t.equal(shotsAt(s, 'a'), isClean ? 1 : 2);
  }
  t.end();
});

void t.test('a node that is still in the next ring after its clean shutdown is not fenced', (t) => {
  const s = scenario('abc');
  stopDaemon(s, 'a');
  beginRing(s, 'abc');
  ring(s, 'bc');
  t.same([owners(s), shots(s.c)], ['b', []]);
  t.end();
});

void t.test('an outdated record of what a node left running is not trusted', (t) => {
  const s = scenario('abc');
  reconfigure(s, 'b', MAINTENANCE);
  stopDaemon(s, 'a');
  ring(s, 'b');
  restartDaemon(s, 'a');
  node(s, 'c').disk.fails = 'ENOSPC';
  ring(s, 'ac');
  node(s, 'c').disk.fails = undefined;
  powerOn(s, 'c');
  ring(s, 'bc');
  t.same(leftActiveWarnings(node(s, 'b').machine.controller), []);
  t.match(logged(s, 'b', 'node-unconfirmed'), [/^node-unconfirmed: a /]);
  t.end();
});

void t.test('a fencing result repeated in a later view makes only its executor a witness', (t) => {
  const s = scenario('abc');
  beginRing(s, 'bc');
  deliverUntil(s.c, 'fence-end');
  // The result is lost with the ring. Then a returns to c, and its history shows web as active.
  s.c.stream.length = 0;
  node(s, 'c').disk.fails = 'ENOSPC';
  s.c.cutOff.add('a').add('c');
  ring(s, 'ac');
  node(s, 'a').runs.add('web');
  node(s, 'c').disk.fails = undefined;
  s.c.cutOff.clear();
  powerOn(s, 'c');
  ring(s, 'bc');
  t.match(logged(s, 'b', 'fence-stale'), [/before the current membership formed/]);
  t.equal(owners(s), 'b');
  t.end();
});

void t.test('a member that drops out of the ring while being fenced is fenced only once', (t) => {
  const s = scenario('abc');
  s.c.isSlow = true;
  ask(s.c, node(s, 'b'), { kind: 'fence', node: nodeName('a'), action: 'reboot' });
  s.c.unanswered.shift()?.();
  pass(s.c, 500);
  ring(s, 'bc');
  answerDevices(s.c);
  t.same([owners(s), shotsAt(s, 'a')], ['b', 1]);
  t.end();
});

void t.test('a frozen partition does not move a resource to a node that has returned', (t) => {
  const s = scenario('abcde');
  reconfigure(s, 'a', { 'no-quorum-policy': 'freeze' });
  ring(s, 'bcde');
  t.equal(owners(s), 'b');
  ring(s, 'ab');
  t.equal(owners(s), 'b', 'web prefers a, which the other nodes still list as down');
  ring(s, 'cde');
  t.equal(owners(s), 'c');
  ring(s, 'acde');
  t.equal(owners(s), 'a', 'a may run web once it has been in a quorate partition');
  t.end();
});

void t.test('a node that boots into a frozen partition does not recover a resource', (t) => {
  const s = scenario('abc');
  reconfigure(s, 'a', { 'no-quorum-policy': 'freeze' });
  ring(s, 'bc', 'a');
  ask(s.c, node(s, 'a'), { kind: 'fail-resource', resource: 'web', node: nodeName('a') });
  t.equal(owners(s), 'b');
  t.end();
});

void t.test('a frozen partition moves a resource between the nodes that have stayed', (t) => {
  const s = scenario('abcde');
  reconfigure(s, 'a', { 'no-quorum-policy': 'freeze' });
  ring(s, 'ab');
  stopDaemon(s, 'a');
  t.equal(owners(s), 'b');
  t.end();
});

void t.test('a frozen partition keeps a resource on a node whose daemon has restarted', (t) => {
  const s = scenario('abcde');
  reconfigure(s, 'a', { 'no-quorum-policy': 'freeze' });
  restartDaemon(s, 'a');
  ring(s, 'ab');
  t.equal(owners(s), 'a');
  t.end();
});
