/** Tests which reports of the device client are multicast, and when the members count them (T5.37). */
import { instant } from '@holdfast/base';
import {
  doesDeviceDecide,
  hasGivenUpDeviceVote,
  isQuorumAwaitingDevice,
  isQuorumOnlyWaiting,
  quorum,
  quorumDeadline,
  quorumInfo,
  type QuorumInput,
} from '@holdfast/quorum';
import t from 'tap';
import { configOf, DEVICE_MS, type Rules, SYNC_MS } from './support/cluster.ts';
import { delivery, nodeAfter, step } from './support/steps.ts';

const FOUR: Rules = { nodes: 4, device: 1 };
const TICK = { kind: 'tick' } as const;

/** The nodes in `clients` have reached the device. In the half, its vote decides; the ring forms at 300 ms. */
const half = (clients: string) => `up 1,2,3,4; ack ${clients}; split 12|34`;
const majority = (clients: string) => `up 1,2,3,4; ack ${clients}; crash 4`;

type Report = (QuorumInput & { kind: 'device' })['cast'];

void t.test('a report is multicast if it is news, or if the members wait for it', (t) => {
  const rows: [string, string, Report[], string[]][] = [
    ['a repeated vote', half('1'), ['yes', 'yes', 'no'], ['yes', 'no']],
    ['an undecided device', half('1'), ['waiting'], []],
    ['a vote is withdrawn', half('1'), ['yes', 'waiting'], ['yes', 'no']],
    ['a node that had the device', majority('1'), ['none'], ['none']],
    ['a node that never had the device', majority('2'), ['none'], []],
    ['the same node while the count is pending', half('2'), ['none'], ['no']],
    ['a node that would rely on the vote of another', `${half('2')}; ack 2`, ['none'], ['no']],
  ];
  for (const [why, events, casts, sent] of rows) {
    const node = nodeAfter(FOUR, events);
    t.strictSame(
      casts.flatMap((cast) => step(node, { kind: 'device', cast, ringSeq: 8 })),
      sent.map((cast) => `send device ${cast}`),
      why,
    );
  }
  const masterWins = nodeAfter({ ...FOUR, masterWins: true }, half('2'));
  t.strictSame(step(masterWins, { kind: 'device', cast: 'none', ringSeq: 8 }), [
    'send device none',
  ]);
  const without = nodeAfter({ nodes: 2 }, 'up 1');
  t.strictSame(step(without, { kind: 'device', cast: 'yes', ringSeq: 4 }), []);
  t.end();
});

void t.test('a node has given up the vote if its own report ends the quorum', (t) => {
  const masterWins = { ...FOUR, masterWins: true };
  const lone = 'up 1,2; ack 1,2; split 1|2';
  const rows: [string, Rules, string, Report, boolean][] = [
    ['a lone node without a vote', { nodes: 2, device: 1 }, lone, 'none', true],
    ['a lone node with the vote', { nodes: 2, device: 1 }, lone, 'yes', false],
    ['a member of a half', FOUR, half('1,2'), 'none', true],
    ['another member may have the vote', masterWins, half('1,2'), 'none', false],
    ['a refusal counts for all', masterWins, half('1,2'), 'no', true],
    ['a majority needs no vote', FOUR, majority('1'), 'no', false],
  ];
  for (const [why, rules, events, cast, expected] of rows) {
    const node = nodeAfter(rules, events);
    step(node, { kind: 'device', cast, ringSeq: node.ringSeq });
    t.equal(hasGivenUpDeviceVote(node), expected, why);
  }
  t.end();
});

void t.test('a pending count ends with the first vote, or when every client has none', (t) => {
  const rows: [string, string, number, Report, string[]][] = [
    ['a vote', half('1,2'), 2, 'yes', ['Q t3/EV5']],
    ["the node's own vote", half('1,2'), 1, 'yes', ['Q t3/EV5', 'device-counted']],
    ['one of two clients has none', half('1,2'), 2, 'none', []],
    ['the only client has none', half('2'), 2, 'none', ['– t2/EV5']],
    ['a member lacks the vote', half('1,2'), 2, 'no', ['– t2/EV5']],
    ['a second vote changes nothing', `${half('1,2')}; ack 1`, 2, 'yes', []],
  ];
  for (const [why, events, from, cast, expected] of rows) {
    const order = delivery({ kind: 'device', ringSeq: 8, cast }, from);
    t.strictSame(step(nodeAfter(FOUR, events), order), expected, why);
  }
  const node = nodeAfter(FOUR, half('1,2'));
  const none = { kind: 'device', ringSeq: 8, cast: 'none' } as const;
  step(node, delivery(none, 1));
  t.strictSame(step(node, delivery(none, 2)), ['– t2/EV5'], 'both clients have none');
  t.end();
});

void t.test(
  'the lowest member ends the wait after sync_timeout, and a silent client expires',
  (t) => {
    const lateMs = 300 + SYNC_MS;
    const rows: [number, number, string[]][] = [
      [1, lateMs - 1, []],
      [1, lateMs, ['send device-late']],
      [2, lateMs, []],
      [2, lateMs + DEVICE_MS, ['send device no']],
    ];
    for (const [id, nowMs, expected] of rows)
      t.strictSame(
        step(nodeAfter(FOUR, half('1,2'), id), TICK, nowMs),
        expected,
        `${id} at ${nowMs}`,
      );
    t.end();
  },
);

void t.test('a node tells the next ring whether it is in contact with the device', (t) => {
  for (const [events, hasDevice] of [
    [half('1'), true],
    [half('2'), false],
    [`${half('1')}; none 1`, false],
  ] as const)
    t.equal(quorumInfo(nodeAfter(FOUR, events)).hasDevice, hasDevice, events);
  t.end();
});

void t.test('the device decides only if its vote would make the partition quorate', (t) => {
  const rows: [Rules, string, boolean][] = [
    [FOUR, 'up 1,2,3', false],
    [FOUR, 'up 1,2', true],
    [FOUR, 'up 1', false],
    [{ ...FOUR, masterWins: true }, 'up 1', true],
    [{ nodes: 5 }, 'up 1,2', false],
  ];
  for (const [rules, events, decides] of rows)
    t.equal(doesDeviceDecide(nodeAfter(rules, events), 5), decides, events);
  t.notOk(nodeAfter(FOUR, 'up 1; ack 1').isQuorate, 'without master_wins, the votes must suffice');
  t.end();
});

void t.test('the two reasons for which a partition only waits', (t) => {
  const [pair, waiting] = [
    { nodes: 2, twoNode: true },
    { nodes: 3, device: 2, wfa: true },
  ];
  const rows: [Rules, string, [forNodes: boolean, forDevice: boolean]][] = [
    [pair, 'up 1', [true, false]],
    [pair, 'up 1,2', [false, false]],
    [waiting, 'up 1', [false, false]],
    [waiting, 'up 1; ack 1', [true, false]],
    [waiting, 'up 1; ack 1; up 2', [false, false]],
    [FOUR, half('1'), [false, true]],
  ];
  for (const [rules, events, expected] of rows) {
    const node = nodeAfter(rules, events);
    t.strictSame([isQuorumOnlyWaiting(node), isQuorumAwaitingDevice(node)], expected, events);
  }
  const pending = { ...nodeAfter(pair, 'up 1'), pendingUntil: instant(1) };
  t.notOk(isQuorumOnlyWaiting(pending), 'the votes have not been counted yet');
  t.end();
});

void t.test('a node that has not joined a ring has no quorum and no timer', (t) => {
  const node = nodeAfter({ nodes: 2, device: 3, masterWins: true }, '');
  t.equal(quorumDeadline(node), undefined);
  step(node, delivery({ kind: 'device', ringSeq: 0, cast: 'yes' }));
  t.match(node, { isQuorate: false, expectedVotes: 2 });
  t.end();
});

void t.test("the device's votes are still expected after a restart", (t) => {
  t.equal(quorum(configOf(FOUR, 1), { allSeen: true, expectedVotes: 9 }).expectedVotes, 5);
  t.end();
});
