/** Tests when the watchdog is fed and how messages in an SBD slot are handled. */
import { type Instant, instant, milliseconds } from '@holdfast/base';
import {
  checkKeeperInvariants,
  newWatchdogGuard,
  watchdogGuardDeadline,
  type WatchdogGuardEffect,
  type WatchdogGuardInput,
  type WatchdogGuardState,
  type Lease,
  stepWatchdogGuard,
} from '@holdfast/watchdog';
import t from 'tap';

const TIMEOUT = milliseconds(4000);

function step(
  state: WatchdogGuardState,
  input: WatchdogGuardInput,
  now: Instant,
): WatchdogGuardEffect[] {
  const effects = stepWatchdogGuard(state, input, now);
  checkKeeperInvariants(state);
  return effects;
}

function say(effects: readonly WatchdogGuardEffect[]): string {
  return effects
    .filter((each) => each.kind !== 'note')
    .map((each) => (each.kind === 'end-machine' ? each.how : each.kind))
    .join(' ');
}

function give(state: WatchdogGuardState, lease: Lease, at: number, ageMs = 0): string {
  return say(step(state, { kind: 'lease', lease, at: instant(at - ageMs) }, instant(at)));
}

/** Simulates the result of reading one disk in one round. */
function read(
  state: WatchdogGuardState,
  [disk, round]: readonly [disk: number, round: number],
  at: number,
  word = 'clear',
): string {
  const reading =
    word === 'dead' ? { kind: 'failed', why: 'no answer' } : { kind: 'read', word, from: 'hatwo' };
  const input = { kind: 'slot', disk, round, reading } as WatchdogGuardInput;
  return say(step(state, input, instant(at)));
}

void t.test('without disks, only a valid lease feeds the watchdog', (t) => {
  const rows: readonly [Lease, number, string, string][] = [
    ['idle', 0, 'feed', 'nothing runs here'],
    ['allowed', 0, 'feed', 'the partition has its quorum'],
    ['vouched', 0, 'feed', 'the more so'],
    ['lost', 0, '', 'the quorum is gone'],
    ['allowed', 1000, 'feed', 'a quarter of the timeout old'],
    ['allowed', 1001, '', 'too old: the daemon may have died since'],
  ];
  for (const [lease, ageMs, expected, why] of rows)
    t.equal(give(newWatchdogGuard(TIMEOUT, 0, instant(0)), lease, 2000, ageMs), expected, why);
  t.end();
});

void t.test('with three disks, feeding requires two successful reads or a vouched lease', (t) => {
  const state = newWatchdogGuard(TIMEOUT, 3, instant(0));
  t.equal(give(state, 'allowed', 100), '', 'an allowed lease alone is not enough');
  t.equal(read(state, [0, 1], 110), '');
  t.equal(read(state, [1, 1], 120), 'feed', 'the second read makes a majority');
  t.equal(read(state, [2, 1], 130), '', 'the third read does not feed again');
  t.equal(read(state, [0, 2], 140), '');
  t.equal(read(state, [2, 1], 150), '', 'a read from the previous round is too late');
  t.equal(read(state, [1, 2], 160, 'dead'), '');
  t.equal(read(state, [2, 2], 170, 'dead'), '', 'one of three is not a majority');
  t.equal(
    give(state, 'vouched', 180),
    'feed',
    'no other partition could continue without this node',
  );
  t.equal(give(state, 'lost', 1100), '');
  t.equal(read(state, [0, 3], 1110), '');
  t.equal(
    read(state, [1, 3], 1120),
    'feed',
    'a node that can be fenced through its disks does not need quorum',
  );
  t.equal(read(state, [0, 4], 2200), '');
  t.equal(read(state, [1, 4], 2210), '', 'but it needs a running daemon');
  t.end();
});

void t.test('messages in the slot are acted on', (t) => {
  const rows: readonly [string, string, string][] = [
    ['test', 'clear-slot feed', 'is only told'],
    ['exit', 'clear-slot leave feed', 'leaves the cluster cleanly'],
    ['reset', 'reset', 'and the message stays'],
    ['off', 'off', 'and the message stays'],
    ['crashdump', 'crashdump', 'and the message stays'],
  ];
  for (const [word, expected, why] of rows) {
    const state = newWatchdogGuard(TIMEOUT, 1, instant(0));
    give(state, 'allowed', 10);
    t.equal(read(state, [0, 1], 20, word), expected, `${word}: ${why}`);
    if (expected === word) {
      t.equal(give(state, 'vouched', 30), '', 'the watchdog is never fed again');
      t.equal(
        say(step(state, { kind: 'goodbye' }, instant(40))),
        '',
        'the watchdog is not disarmed',
      );
    }
  }
  t.end();
});

void t.test('the watchdog is disarmed only by a goodbye, or by a daemon exit while idle', (t) => {
  const rows: readonly [Lease, 'goodbye' | 'daemon-lost', string][] = [
    ['allowed', 'goodbye', 'disarm'],
    ['lost', 'goodbye', 'disarm'],
    ['idle', 'daemon-lost', 'disarm'],
    ['allowed', 'daemon-lost', ''],
    ['lost', 'daemon-lost', ''],
  ];
  for (const [lease, kind, expected] of rows) {
    const state = newWatchdogGuard(TIMEOUT, 0, instant(0));
    give(state, lease, 10);
    t.equal(say(step(state, { kind }, instant(20))), expected, `${lease}, ${kind}`);
  }
  t.end();
});

void t.test('the watchdog is fed by a timer while idle, so a slow start causes no reset', (t) => {
  const state = newWatchdogGuard(TIMEOUT, 0, instant(0));
  for (const at of [1000, 2000]) {
    t.equal(watchdogGuardDeadline(state), at);
    t.equal(say(step(state, { kind: 'tick' }, instant(at))), 'feed');
  }
  give(state, 'allowed', 2100);
  t.equal(
    watchdogGuardDeadline(state),
    4500,
    'once an agent has run, the next tick only logs a warning',
  );
  t.equal(say(step(state, { kind: 'tick' }, instant(4500))), '');
  t.end();
});

void t.test('the reason for a reset is logged before the watchdog fires', (t) => {
  const rows: readonly [(state: WatchdogGuardState) => void, RegExp][] = [
    [
      (state) => give(state, 'allowed', 0),
      /because the daemon is not responding: it will reset this machine in 1.6s/,
    ],
    [
      (state) => give(state, 'lost', 2300),
      /because this node is not in a partition that is allowed to run resources/,
    ],
    [
      (state) => {
        give(state, 'lost', 1);
        step(state, { kind: 'daemon-lost' }, instant(2));
      },
      /because the daemon exited without leaving the cluster/,
    ],
  ];
  for (const [before, words] of rows) {
    const state = newWatchdogGuard(TIMEOUT, 0, instant(0));
    before(state);
    t.equal(watchdogGuardDeadline(state), 2400);
    const told = step(state, { kind: 'tick' }, instant(2400));
    t.match(told, [{ kind: 'note', severity: 'critical', text: words }]);
    t.equal(watchdogGuardDeadline(state), undefined, 'once');
  }
  t.end();
});

void t.test('one of two disks keeps a node alive', (t) => {
  const state = newWatchdogGuard(TIMEOUT, 2, instant(0));
  give(state, 'lost', 100);
  t.equal(read(state, [0, 1], 200, 'dead'), '');
  t.equal(read(state, [1, 1], 200), 'feed');
  t.equal(read(state, [1, 2], 300, 'dead'), '');
  t.equal(read(state, [1, 3], 400, 'reset'), 'reset');
  t.end();
});
