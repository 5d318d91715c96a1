/** Tests the responses to an operator's requests, and the orders that members deliver to each other. */
import { type QuorumAsk, readQuorumVotingOrder } from '@holdfast/quorum';
import t from 'tap';
import type { Rules } from './support/cluster.ts';
import { delivery, effectsOn, member, nodeAfter, play, step } from './support/steps.ts';

const ARBITRATED: Rules = { nodes: 2, device: 1 };
const AWAITING_DEVICE = 'up 1,2; ack 1,2; split 1|2';

const ask = (what: QuorumAsk, id = 'x') => ({ kind: 'ask', id, ask: what }) as const;
const expect = (votes: number) => ({ kind: 'expect', votes }) as const;

void t.test('a request that cannot succeed is refused without a multicast', (t) => {
  const rows: [Rules, string, QuorumAsk, RegExp][] = [
    [{ nodes: 3 }, '', expect(3), /^refused: this node has not joined/],
    [ARBITRATED, AWAITING_DEVICE, expect(3), /^refused: waiting for the quorum device/],
    [{ nodes: 3 }, 'up 1,2,3', expect(2), /^refused: .* specify 3 or more$/],
    [{ nodes: 2, votes: [0, 1] }, 'up 1', expect(0), /^refused: .* specify 1 or more$/],
  ];
  for (const [rules, events, what, answer] of rows)
    t.matchOnly(step(nodeAfter(rules, events), ask(what)), [answer], String(answer));
  t.end();
});

void t.test('at most 64 requests wait, and a membership change answers each once', (t) => {
  const node = nodeAfter({ nodes: 3 }, 'up 1');
  const effects = Array.from({ length: 65 }, (_, id) => step(node, ask(expect(3), `${id}`)));
  t.matchOnly(effects.slice(63).flat(), ['send expect 63', /^refused: 64 requests/]);
  const members = [member(1, { expectedVotes: 3 })];
  t.equal(step(node, { kind: 'membership', ringSeq: 8, members }).length, 64 + 1);
  t.strictSame(step(node, { kind: 'membership', ringSeq: 12, members }), ['– t1/EV3']);
  t.end();
});

void t.test(
  'of two simultaneous requests, each is judged on delivery and answered on its node',
  (t) => {
    const rows: [QuorumAsk, (string | RegExp)[]][] = [
      [
        { kind: 'unblock' },
        [
          ...[
            'send unblock x',
            /^warning unblock: no longer waiting for absent nodes: requested on n1/,
          ],
          ...['Q t2/EV3', /^refused: this partition is not waiting/],
        ],
      ],
      [
        { kind: 'reload' },
        ['send reload x', 'reread', /^refused: a reload is already in progress/],
      ],
    ];
    for (const [what, expected] of rows) {
      const nodes = play({ nodes: 3, wfa: true }, 'up 1,2', 'wait 0');
      nodes.hold(() => {
        for (const id of [1, 2]) nodes.give(id, ask(what));
      });
      t.matchOnly(effectsOn(nodes, 2), expected, what.kind);
    }
    t.end();
  },
);

void t.test('an operator can give quorum to a partition that depends on returning nodes', (t) => {
  const nodes = play({ nodes: 5, lms: true, wfa: true }, 'up 1,2,3,4,5', 'split 123|45');
  nodes.act('split 145|23');
  t.match(nodes.say(), '{1,4,5}:– ');
  nodes.act('unblock');
  t.match(nodes.say(), '{1,4,5}:Q ');
  t.end();
});

void t.test('an order takes effect only in the ring and the state for which it was sent', (t) => {
  const shrinking: Rules = { nodes: 5, lms: true };
  const shrink = (ringSeq: number, expectedVotes: number) => ({
    kind: 'shrink',
    ringSeq,
    expectedVotes,
  });
  const late = (ringSeq: number) => ({ kind: 'device-late', ringSeq });
  const [four, two] = ['up 1,2,3,4,5; crash 5', 'up 1,2,3,4,5; crash 3,4,5'];
  const rows: [Rules, string, object, (string | RegExp)[]][] = [
    [shrinking, four, shrink(8, 4), [/^notice expected-votes: /, 'Q t4/EV4']],
    [shrinking, four, shrink(4, 4), []],
    [shrinking, four, shrink(8, 5), []],
    [shrinking, four, shrink(8, 3), []],
    [shrinking, two, shrink(8, 2), []],
    [ARBITRATED, AWAITING_DEVICE, late(8), [/^warning device-late: .* not counted/, '– t1/EV3']],
    [ARBITRATED, AWAITING_DEVICE, late(4), []],
    [ARBITRATED, 'up 1,2', late(4), []],
    [ARBITRATED, AWAITING_DEVICE, { kind: 'device', ringSeq: 4, cast: 'yes' }, []],
    [ARBITRATED, AWAITING_DEVICE, { kind: 'wait-again' }, []],
    [
      { nodes: 3 },
      'up 1,2',
      { kind: 'expect', ask: 'x', votes: 3 },
      [/^warning expect: /, 'Q t2/EV3'],
    ],
    [{ nodes: 3 }, 'up 1,2', { kind: 'later' }, [/^warning unknown-order: n1 sent /]],
  ];
  for (const [rules, events, order, expected] of rows)
    t.matchOnly(step(nodeAfter(rules, events), delivery(order)), expected, JSON.stringify(order));
  t.match(step(nodeAfter({ nodes: 3 }, 'up 1'), delivery({}, 9)), [/: node-9 sent /]);
  t.end();
});

void t.test('a node resumes alone only if it has the votes, and can wait again', (t) => {
  const [resume, waitAgain] = [delivery({ kind: 'resume' }), delivery({ kind: 'wait-again' })];
  const node = nodeAfter({ nodes: 2, twoNode: true }, 'up 1');
  t.strictSame(
    [resume, resume, waitAgain].map((input) => step(node, input)),
    [['Q t1/EV2'], [], ['– t1/EV2']],
  );
  t.strictSame(step(nodeAfter({ nodes: 3, wfa: true }, 'up 1'), resume), []);
  const pending = nodeAfter({ nodes: 3, device: 2, wfa: true }, 'up 1; ack 1; up 2');
  step(pending, resume);
  t.ok(pending.isWaiting, "the device's vote is still outstanding");
  t.end();
});

void t.test('every field of an order from the network is validated', (t) => {
  const reread = { kind: 'reread', of: 'x', fault: null, digests: { a: 'b' }, running: {} };
  const late = { kind: 'device-late', ringSeq: 0 };
  for (const [order, read] of [
    [late, late],
    [{ ...reread, of: 1 }, undefined],
    [{ ...reread, digests: 'a' }, undefined],
    [{ ...reread, digests: { a: 'b', c: 1 } }, reread],
  ])
    t.strictSame(readQuorumVotingOrder(order), read, JSON.stringify(order));
  t.end();
});
