/** Tests that the invariant checks detect a corrupted state. */
import { instant, milliseconds } from '@holdfast/base';
import { expectViolations } from '@holdfast/base/test/violations.js';
import {
  checkKeeperInvariants,
  checkLeaseInvariants,
  newLeaseState,
  newWatchdogGuard,
  stepWatchdogGuard,
  type WatchdogGuardState,
} from '@holdfast/watchdog';
import t from 'tap';

/** Returns a keeper without disks that has just fed the watchdog. */
function fed(): WatchdogGuardState {
  const state = newWatchdogGuard(milliseconds(4000), 0, instant(0));
  stepWatchdogGuard(state, { kind: 'lease', lease: 'allowed', at: instant(100) }, instant(100));
  return state;
}

void t.test('a feed without evidence is detected', (t) => {
  const lost = { lease: 'lost', at: instant(100) } as const;
  expectViolations(t, fed, checkKeeperInvariants, [
    ['a recent lease: the lease was 1001 ms old', (s) => (s.fedAt = instant(1101))],
    ['a partition that may run resources', (s) => (s.fedWith = { lease: lost, disksRead: 0 })],
    [
      '1 of 3 disks were read',
      (s) => Object.assign(s, { diskCount: 3, fedWith: { ...s.fedWith, disksRead: 1 } }),
    ],
    [
      'stays armed if the daemon dies',
      (s) => Object.assign(s, { phase: 'disarmed', isDaemonLost: true }),
    ],
    ['only configured disks', (s) => s.seen.add(0)],
  ]);
});

void t.test('an idle lease in a quorate partition is detected', (t) => {
  expectViolations(t, newLeaseState, checkLeaseInvariants, [
    ['is not idle', (s) => (s.rights = 'allowed')],
  ]);
});
