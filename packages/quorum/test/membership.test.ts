/** Tests what a node derives from a new membership, and from a member that leaves. */
import { nodeId } from '@holdfast/base';
import { quorum, quorumDeadline, quorumInfo, quorumView } from '@holdfast/quorum';
import t from 'tap';
import type { QuorumMember } from '#src/protocol.js';
import { configOf, type Rules } from './support/cluster.ts';
import { member, nodeAfter, play, step } from './support/steps.ts';

const ring = (...members: QuorumMember[]) =>
  ({ kind: 'membership', ringSeq: 40, members }) as const;
const leaving = (id: number) => ({ kind: 'leaving', id: nodeId(id) }) as const;

void t.test('T5.31: only a quorate member ends the wait of a node that joins', (t) => {
  const rules = { nodes: 5, wfa: true };
  t.equal(play(rules, 'up 1,2,3,4,5', 'crash 4,5', 'up 4').say(), '{1,2,3,4}:Q t4/EV5/q3');
  const withoutOption = [1, 2, 3].map((id) =>
    member(id, { expectedVotes: 5, isWaiting: id === 1 }),
  );
  t.strictSame(step(nodeAfter(rules, ''), ring(...withoutOption)), ['– t3/EV5']);
  t.end();
});

void t.test('T5.25: without a quorate member, the highest expected votes apply', (t) => {
  const count = (...expected: number[]) => {
    const members = expected.map((expectedVotes, at) => member(at + 1, { expectedVotes }));
    return step(nodeAfter({ nodes: 5 }, ''), ring(...members)).at(-1);
  };
  t.equal(count(5, 7), '– t2/EV7');
  t.equal(count(0, 0), '– t2/EV5', 'no member knows a number');
  t.equal(quorumInfo(nodeAfter({ nodes: 3 }, 'up 1; expected 5')).expectedVotes, 5);
  t.end();
});

void t.test('T5.32: the window of last_man_standing opens only after a loss', (t) => {
  for (const events of ['up 1,2,3', 'up 1,2,3; up 4'])
    t.equal(quorumDeadline(nodeAfter({ nodes: 4, lms: true }, events)), undefined, events);
  t.end();
});

void t.test('T5.35: the votes of a leaving node are subtracted once', (t) => {
  const rules = { nodes: 4, votes: [3, 1, 2, 1], floor: 1 };
  t.strictSame(step(nodeAfter(rules, 'up 1,2,3,4; crash 4'), leaving(3)), [
    'notice expected-votes: expected votes changed from 7 to 5: n3 is leaving (allow_downscale)',
    'Q t6/EV5',
  ]);
  const node = nodeAfter(rules, 'up 1,2,3,4; leave 4; up 4');
  step(node, leaving(2));
  t.strictSame(step(node, leaving(2)), [], 'a repeated announcement');
  const pending = nodeAfter({ nodes: 4, device: 1, floor: 1 }, 'up 1,2,3,4; ack 1; split 12|34');
  t.strictSame(step(pending, leaving(2)), [], "the device's vote is outstanding");
  t.end();
});

void t.test('members and absent nodes are listed by ID', (t) => {
  const config = configOf({ nodes: 5, wfa: true }, 1);
  const node = quorum({ ...config, votes: new Map([...config.votes].reverse()) }, undefined);
  step(node, ring(member(3), member(1, { isWaiting: true, expectedVotes: 5 })));
  t.strictSame(
    node.members.map(({ id }) => id),
    [1, 3],
  );
  t.strictSame(quorumView(node).waitingFor, [2, 4, 5]);
  t.end();
});

void t.test('a warning names the other members whose known sections differ', (t) => {
  const node = nodeAfter({ nodes: 5, digests: { quorum: 'a', totem: 'a', newer: 'a' } }, '');
  const differing = { digests: { quorum: 'b', totem: 'b' }, expectedVotes: 5 };
  t.matchOnly(step(node, ring(member(1, differing), member(2, differing))), [
    /^warning configuration-differs: corosync.conf differs on n2 \(quorum, totem\);/,
    '– t2/EV5',
  ]);
  t.strictSame(step(node, ring(member(1, differing))), ['– t1/EV5'], 'that member has left');
  t.end();
});

void t.test("the flags have Corosync's names", (t) => {
  const rows: [Omit<Rules, 'nodes'>, string][] = [
    [{ lms: true }, 'LastManStanding'],
    [{ atb: 'lowest' }, 'AutoTieBreaker'],
    [{ floor: 1 }, 'AllowDownscale'],
    [{ device: 1 }, 'Qdevice'],
  ];
  for (const [option, flag] of rows)
    t.strictSame(quorumView(nodeAfter({ nodes: 2, ...option }, 'up 1,2')).flags, ['Quorate', flag]);
  t.end();
});
