/** The fast check of a hot standby, with the real scheduler in virtual time. */
import { locationXml } from '@holdfast/node/test/support/failing-resources.js';
import { LinkHistory } from '@holdfast/recovery';
import t from 'tap';
import { type Behavior, HotPair } from './support/hot-pair.ts';

const FROZEN: Behavior = { ms: Infinity };
const ERRORS: Behavior = { answer: { result: 'failed', reason: 'HTTP status 500' } };
const UNKNOWN: Behavior = { answer: { result: 'unknown', reason: 'SERVFAIL' } };

/** Returns the time that the address takes to leave its node, or Infinity. */
function moveMs(pair: HotPair, fault: Behavior, limitMs = 5000): number {
  const { holder, now } = pair;
  pair.behave = (node) => (node === holder ? fault : {});
  while (pair.holder === holder && pair.now - now < limitMs) pair.pass(50);
  return pair.holder === holder ? Infinity : pair.now - now;
}

void t.test('the address leaves a failing node within a second, and nothing is restarted', (t) => {
  for (const [fault, limitMs] of [
    [ERRORS, 400],
    [FROZEN, 850],
  ] as const) {
    const pair = new HotPair();
    t.ok(moveMs(pair, fault) <= limitMs);
    t.match(pair.notes, [/^a: c: the fast check failed: /]);
    pair.behave = () => ({});
    pair.pass(5000);
    t.equal(pair.starts(), 'ab', 'it does not return');
    t.equal(pair.starts('web').length, 2);
  }
  t.end();
});

void t.test('only a confirmed failure moves the address', (t) => {
  const rows = {
    'a slow answer within the limit': { ms: 450 },
    'no result': UNKNOWN,
    'a daemon that was paused': { ...FROZEN, pauseMs: 300 },
  };
  for (const [name, fault] of Object.entries(rows))
    t.equal(moveMs(new HotPair(), fault, 3000), Infinity, name);
  const pair = new HotPair();
  let count = 0;
  pair.behave = (node) => (node === 'a' && (count += 1) % 2 === 0 ? ERRORS : {});
  pair.pass(3000);
  t.equal(pair.starts(), 'a', 'single errors');
  t.equal(moveMs(new HotPair({ 'hot-standby-limit': '2s' }), { ms: 1500 }), Infinity, 'the limit');
  t.equal(moveMs(new HotPair({ 'hot-standby': 'false' }), ERRORS, 2000), Infinity, 'a plain clone');
  const foreign = new HotPair({ 'service-check': 'http://192.0.2.10/' });
  t.equal(moveMs(foreign, ERRORS, 2000), Infinity, 'a check of the floating address');
  t.end();
});

void t.test('the address moves only to a node that passes', (t) => {
  for (const standby of [ERRORS, FROZEN, UNKNOWN]) {
    const pair = new HotPair();
    pair.behave = (node) => (node === 'b' ? standby : {});
    pair.pass(6000);
    pair.behave = (node) => (node === 'b' ? standby : ERRORS);
    pair.pass(2000);
    t.equal(pair.starts(), 'a');
    pair.behave = (node) => (node === 'b' ? {} : ERRORS);
    pair.pass(4500);
    t.equal(pair.starts(), 'ab', 'it follows the repair');
  }
  const banned = new HotPair({}, locationXml('ip', 'b', '-INFINITY'));
  t.equal(moveMs(banned, ERRORS, 2000), Infinity);
  t.notOk(banned.hasStopped, 'an address that has no other node keeps running');
  t.end();
});

void t.test('the end of a common failure moves nothing', (t) => {
  const pair = new HotPair();
  pair.behave = (node) => (node === 'b' ? ERRORS : {});
  pair.pass(500);
  pair.behave = () => ERRORS;
  pair.pass(2000);
  pair.behave = (node) => (node === 'a' ? ERRORS : {});
  pair.pass(1500);
  pair.behave = () => ({});
  pair.pass(5000);
  t.equal(pair.starts(), 'a');
  t.end();
});

void t.test('a load that follows the address moves it twice at most', (t) => {
  for (const strain of [{ ms: 3000 }, ERRORS]) {
    const pair = new HotPair();
    // The errors come in bursts, because an instance that only fails is not overloaded but broken.
    pair.behave = (node) => (node === pair.holder && pair.now % 10_000 < 8000 ? strain : {});
    pair.pass(11 * 60_000);
    t.equal(pair.starts(), 'aba');
    t.match(pair.notes.join('\n'), /must now fail for 2s\n[^]*must now fail for 20s/);
    if (strain === ERRORS) continue;
    pair.behave = () => ({});
    pair.pass(10 * 60_000 + 5000);
    t.ok(moveMs(pair, FROZEN) <= 850, 'the limit returns after ten calm minutes');
  }
  t.end();
});

void t.test('a crash moves the address at once, and does not lengthen the limit', (t) => {
  const pair = new HotPair();
  pair.behave = (node) => (node === 'a' ? ERRORS : {});
  pair.crash('a');
  pair.pass(100);
  t.equal(pair.starts(), 'ab');
  pair.pass(1500);
  pair.behave = () => ({});
  pair.pass(5000);
  t.ok(moveMs(pair, FROZEN) <= 850);
  t.end();
});

void t.test('the link of a hot standby is down as soon as its loss has been published', (t) => {
  const stateOf = (isHotStandby: boolean) =>
    new LinkHistory().next(
      { condition: 'no-link', published: 'unsettled', peers: ['up'], isHotStandby },
      0,
    );
  t.same([stateOf(true), stateOf(false)], ['down', 'unsettled']);
  t.end();
});

void t.test('the address leaves a unit that was stopped through systemd', (t) => {
  for (const meta of [{}, { 'service-check': '/bin/true' }]) {
    const pair = new HotPair(meta);
    pair.suspended.add('a');
    pair.pass(2000);
    t.equal(pair.starts(), 'ab');
    pair.suspended.add('b');
    pair.pass(2000);
    t.equal(pair.starts(), 'ab', 'it stays if no node is better');
    pair.suspended.delete('a');
    pair.pass(3000);
    t.equal(pair.starts(), 'aba');
    t.equal(pair.starts('web').length, 2, 'nothing is restarted');
  }
  t.end();
});
