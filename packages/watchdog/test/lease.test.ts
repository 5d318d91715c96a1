/** Tests which lease the daemon grants after ring changes, quorum changes and its own pauses. */
import { instant, milliseconds } from '@holdfast/base';
import {
  checkLeaseInvariants,
  endIdleLease,
  newLeaseState,
  renewLease,
  type WatchdogPartitionRights,
} from '@holdfast/watchdog';
import t from 'tap';

const TIMES = { consensusMs: milliseconds(1200) };

type Row = readonly [
  at: number,
  isAgreed: boolean,
  standing: WatchdogPartitionRights,
  given: string,
];

/**
 * Renews the lease at the time of each row, and returns the actual and the expected leases. At time 0 the node is in
 * a partition that may run resources, unless `runs` is false.
 */
function story(rows: readonly Row[], runs = true): string[][] {
  const state = newLeaseState();
  const standing = runs ? 'allowed' : 'lost';
  renewLease(state, { isAgreed: true, rights: standing, times: TIMES }, instant(0));
  const given: string[] = [];
  for (const [at, isAgreed, standing] of rows) {
    const effects = renewLease(state, { isAgreed, rights: standing, times: TIMES }, instant(at));
    checkLeaseInvariants(state);
    given.push(effects.flatMap((each) => (each.kind === 'lease' ? [each.lease] : [])).join());
  }
  return [given, rows.map(([, , , expected]) => expected)];
}

void t.test('a lease follows quorum, with a grace period while a ring forms', (t) => {
  const stories: readonly { why: string; rows: readonly Row[] }[] = [
    {
      why: 'a lost quorum counts at once, and so does its return',
      rows: [
        [500, true, 'allowed', 'allowed'],
        [1000, true, 'lost', 'lost'],
        [1500, true, 'vouched', 'vouched'],
      ],
    },
    {
      why: 'while a ring forms, the last view counts; one that does not form is no ring',
      rows: [
        [500, true, 'allowed', 'allowed'],
        [1000, false, 'lost', 'allowed'],
        [1700, false, 'lost', 'allowed'],
        [1701, false, 'lost', 'lost'],
        [2300, true, 'allowed', 'allowed'],
      ],
    },
    {
      why: 'a host that pauses for longer than the token again and again keeps its node',
      rows: [
        [900, true, 'allowed', 'allowed'],
        [3900, true, 'allowed', 'allowed'],
        [6900, false, 'allowed', 'lost'],
        [7000, true, 'allowed', 'allowed'],
      ],
    },
  ];
  for (const { why, rows } of stories) {
    const [given, expected] = story(rows);
    t.same(given, expected, why);
  }
  t.end();
});

void t.test('a node that waits for its peers after startup is not reset', (t) => {
  const [given] = story(
    [
      [500, true, 'lost', ''],
      [1000, false, 'lost', ''],
      [1500, true, 'allowed', ''],
      [2000, true, 'lost', ''],
    ],
    false,
  );
  t.same(
    given,
    ['idle', 'idle', 'allowed', 'lost'],
    'the lease is no longer idle once the node may run resources',
  );
  const state = newLeaseState();
  t.same(endIdleLease(state, 'monitor'), [], 'a monitor does not end the idle lease');
  t.same(endIdleLease(state, 'stop'), []);
  t.match(
    endIdleLease(state, 'start'),
    [{ kind: 'lease', lease: 'lost' }],
    'a start ends it immediately',
  );
  t.same(endIdleLease(state, 'start'), [], 'only the first start has an effect');
  t.end();
});

void t.test("a ring that is forming does not prolong an arbitrator's expired vote", (t) => {
  const state = newLeaseState();
  renewLease(state, { isAgreed: true, rights: 'allowed', times: TIMES }, instant(0));
  const forming = { isAgreed: false, rights: 'lost', times: TIMES, hasVoteExpired: true } as const;
  t.same(renewLease(state, forming, instant(100)), [{ kind: 'lease', lease: 'lost' }]);
  t.end();
});
