/** Tests that tickets are replicated, control their resources, and are not brought back by restarts or merges. */
import type { OperatorAnswer } from '@holdfast/controller';
import { readNodeMachine } from '@holdfast/node';
import t from 'tap';
import { ask, feed, settle } from './support/cluster.ts';
import { shots, words } from './support/fencing.ts';
import {
  breakRing,
  logged,
  node,
  owners,
  PAIR,
  powerOff,
  reconfigure,
  restartDaemon,
  ring,
  type Scenario,
  scenario,
  type ScenarioOptions,
  stopDaemon,
} from './support/scenario.ts';

type Values = Readonly<Record<string, string | null>>;

const GRANT = { granted: 'true' };
const REVOKE = { granted: 'false' };
const REQUEST = { kind: 'change-ticket', ticket: 'T', user: 'root' } as const;

function change(s: Scenario, letter: string, values: Values): OperatorAnswer | undefined {
  return ask(s.c, node(s, letter), { ...REQUEST, values })();
}

/** Returns a cluster that holds the ticket on which `web` depends. */
function site(letters: string, options: ScenarioOptions = {}, policy = 'stop'): Scenario {
  const s = scenario(letters, options);
  change(s, 'a', GRANT);
  const constraint = `<rsc_ticket id="t" rsc="web" ticket="T" loss-policy="${policy}"/>`;
  reconfigure(s, 'a', {}, (xml) => xml.replace('</constraints>', `${constraint}</constraints>`));
  return s;
}

const ticketsOn = (s: Scenario, letter: string) =>
  readNodeMachine(node(s, letter).machine).cib.status.tickets;

/** Returns the running nodes that consider the ticket granted. */
function holders(s: Scenario): string {
  return s.c.hosts
    .filter(({ isUp, name }) => isUp && ticketsOn(s, name).some(({ granted }) => granted))
    .map(({ name }) => name)
    .join('');
}

void t.test('a resource follows its ticket', (t) => {
  const s = site('ab', PAIR);
  t.match(ticketsOn(s, 'b'), [{ id: 'T', granted: true, lastGranted: /^17\d{8}$/ }]);
  for (const [values, owner] of [
    [{ standby: 'on' }, ''],
    [{ standby: 'false' }, 'a'],
    [REVOKE, ''],
    [GRANT, 'a'],
    [{ granted: null }, ''],
  ] as const) {
    t.equal(words(change(s, 'b', values)), '', 'no warning');
    t.equal(owners(s), owner, JSON.stringify(values));
  }
  t.equal(logged(s, 'a', 'ticket').at(-1), 'ticket: ticket T was revoked by root on b');
  ask(s.c, node(s, 'a'), { ...REQUEST, values: {}, isCleanup: true });
  t.same(ticketsOn(s, 'b'), []);
  t.end();
});

void t.test('a revocation applies the loss policy, and standby never fences', (t) => {
  for (const [policy, values, owner, fenced] of [
    ['stop', REVOKE, '', 0],
    ['demote', REVOKE, '', 0],
    ['freeze', REVOKE, 'a', 0],
    ['fence', { standby: 'true' }, '', 0],
  ] as const) {
    const s = site('ab', PAIR, policy);
    change(s, 'b', values);
    t.same([owners(s), shots(s.c).length], [owner, fenced], policy);
  }
  const s = site('ab', PAIR, 'fence');
  change(s, 'b', REVOKE);
  t.match(shots(s.c), [/^b shoots a/]);
  t.notOk(node(s, 'b').runs.has('web'));
  t.end();
});

void t.test('the renewal of a lease does not run the scheduler', (t) => {
  const s = site('ab', PAIR);
  const before = JSON.stringify(node(s, 'a').machine.controller.transitionRunner);
  change(s, 'a', { ...GRANT, expires: '1700000600' });
  t.equal(JSON.stringify(node(s, 'a').machine.controller.transitionRunner), before);
  t.match(ticketsOn(s, 'b'), [{ attributes: { expires: '1700000600' } }]);
  t.end();
});

void t.test('a grant survives the restart of each node in turn, but not of all at once', (t) => {
  const s = site('ab', PAIR);
  for (const [letter, peer] of ['ab', 'ba']) {
    restartDaemon(s, letter ?? '');
    ring(s, letter ?? '', 'ab');
    powerOff(s, letter ?? '');
    ring(s, peer ?? '', letter ?? '', 'ab');
    t.equal(holders(s), 'ab');
  }
  t.equal(owners(s), 'a');
  for (const letter of 'ab') restartDaemon(s, letter);
  ring(s, 'ab');
  t.same([holders(s), owners(s)], ['', '']);
  t.end();
});

void t.test('a revocation in any partition wins over the grant of the others', (t) => {
  for (const letter of 'abc') {
    const s = site('abc');
    s.c.isSlow = true;
    ring(s, ...(letter === 'c' ? ['ab', 'c'] : ['c', 'ab']));
    t.match(words(change(s, letter, REVOKE)), /has not reached .* may still hold ticket T/);
    ring(s, 'abc');
    t.equal(holders(s), '', `revoked on ${letter}`);
  }
  t.end();
});

void t.test('a revocation by a restarted node wins over a grant that it has never seen', (t) => {
  const s = site('ab', PAIR);
  restartDaemon(s, 'b');
  ring(s, 'b');
  change(s, 'b', REVOKE);
  ring(s, 'ab');
  t.same([holders(s), owners(s)], ['', '']);
  t.end();
});

void t.test('a new grant wins over the revocation that preceded it', (t) => {
  const s = site('abc');
  s.c.isSlow = true;
  change(s, 'a', REVOKE);
  ring(s, 'c', 'ab');
  change(s, 'b', GRANT);
  ring(s, 'abc');
  t.equal(holders(s), 'abc');
  t.end();
});

void t.test('a stale grant does not return after a restart has erased the revocation', (t) => {
  const s = site('abc');
  s.c.isSlow = true;
  ring(s, 'c', 'ab');
  change(s, 'a', REVOKE);
  powerOff(s, 'ab');
  t.equal(holders(s), 'c');
  ring(s, 'bc');
  t.equal(holders(s), '');
  t.end();
});

void t.test('a grant that a stopped node has learned without quorum does not return', (t) => {
  const s = site('abcde');
  stopDaemon(s, 'e');
  ring(s, 'abcd');
  powerOff(s, 'e');
  s.c.isSlow = true;
  ring(s, 'abc', 'de');
  ring(s, 'e', 'abcd');
  t.equal(words(change(s, 'a', REVOKE)), '', 'the majority considers e down');
  t.equal(holders(s), 'e');
  powerOff(s, 'abcd');
  ring(s, 'abe');
  t.same([holders(s), owners(s)], ['', '']);
  t.end();
});

void t.test('a revocation that one member has missed is not acknowledged, but is kept', (t) => {
  const s = site('ab', PAIR);
  const request = { ...REQUEST, values: {}, isCleanup: true };
  feed(s.c, node(s, 'b'), { kind: 'request', id: 'cleanup', request });
  breakRing(s.c, 'b');
  settle(s.c);
  t.equal(node(s, 'b').answers.get('cleanup'), undefined);
  ring(s, 'ab');
  t.match(node(s, 'b').answers.get('cleanup'), { fault: { code: 'lost' } });
  t.equal(holders(s), '');
  ring(s, 'ab');
  t.same(node(s, 'a').machine.controller.replica.ticketValues, [], 'the deletion is forgotten');
  t.end();
});

void t.test('a node that has left cleanly causes no warning', (t) => {
  const s = site('ab', PAIR);
  stopDaemon(s, 'a');
  ring(s, 'b');
  t.equal(owners(s), 'b');
  t.equal(words(change(s, 'b', REVOKE)), '');
  t.end();
});

void t.test('without quorum, a ticket can only be withdrawn', (t) => {
  const s = site('abc');
  ring(s, 'c');
  for (const values of [GRANT, { standby: 'false' }, { standby: null }])
    t.match(change(s, 'c', values), { fault: { code: 'no-quorum' } });
  for (const values of [REVOKE, { standby: 'true' }, { owner: '1' }])
    t.match(change(s, 'c', values), { kind: 'outcome' });
  t.end();
});

void t.test('invalid names and values are refused', (t) => {
  const s = site('ab', PAIR);
  const many = Object.fromEntries(Array.from({ length: 2048 }, (_, at) => [`a${at}`, '1']));
  for (const [values, message] of [
    [{ granted: 'maybe' }, /granted of ticket T: "maybe" is not a valid boolean/],
    [{ id: 'U' }, /"id" is not a valid name/],
    [{ 'a="b" c': '1' }, /is not a valid name/],
    [{ note: 'a\nb' }, /no control characters/],
    [many, /at most 2048 attributes/],
  ] as const)
    t.match(words(change(s, 'a', values)), message);
  const answer = ask(s.c, node(s, 'a'), { ...REQUEST, ticket: 'a b', values: GRANT })();
  t.match(words(answer), /"a b" is not a valid ticket name/);
  t.end();
});
