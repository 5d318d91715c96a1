/**
 * Runs the scenario table of the specification (section 5.7) as chains of events, and checks the state of every
 * partition after each event.
 *
 * S32–S36 (two_node with three nodes) are counted as in the reference implementation. The daemon refuses to start
 * with such a file (T5.30), because it ends with one of three nodes being quorate.
 *
 * S57, S84 and S118 differ from the reference on purpose and are marked below. In these rows the reference lets
 * members of one ring disagree, which T0.3 forbids.
 */
import { type Chain, runChains } from './support/chains.ts';

const THREE = '{1,2,3}:Q t3/EV3/q2';
const FOUR = '{1,2,3,4}:Q t4/EV4/q3';

const CHAINS: readonly Chain[] = [
  {
    rows: 'S1–S6: three nodes, one after the other, and back',
    rules: { nodes: 3 },
    steps: [
      ['up 1', '{1}:– t1/EV3/q2'],
      ['up 2', '{1,2}:Q t2/EV3/q2'],
      ['up 3', THREE],
      ['crash 3', '{1,2}:Q t2/EV3/q2'],
      ['crash 2', '{1}:– t1/EV3/q2'],
      ['up 2', '{1,2}:Q t2/EV3/q2'],
    ],
  },
  {
    rows: 'S7–S11: three nodes, split and healed; expected votes raised by an operator',
    rules: { nodes: 3 },
    steps: [
      ['up 1,2,3', THREE],
      ['split 1|23', '{1}:– t1/EV3/q2; {2,3}:Q t2/EV3/q2'],
      ['split 123', THREE],
      ['expected 4', '{1,2,3}:Q t3/EV4/q3'],
      ['leave 3', '{1,2}:– t2/EV4/q3'],
    ],
  },
  {
    rows: 'S12–S14: two nodes by majority alone',
    rules: { nodes: 2 },
    steps: [
      ['up 1', '{1}:– t1/EV2/q2'],
      ['up 2', '{1,2}:Q t2/EV2/q2'],
      ['split 1|2', '{1}:– t1/EV2/q2; {2}:– t1/EV2/q2'],
    ],
  },
  {
    rows: 'S15–S20: two_node, which waits for all after every start',
    rules: { nodes: 2, twoNode: true },
    steps: [
      ['up 1', '{1}:– t1/EV2/q1'],
      ['up 2', '{1,2}:Q t2/EV2/q1'],
      ['crash 2', '{1}:Q t1/EV2/q1'],
      ['up 2', '{1,2}:Q t2/EV2/q1'],
      ['crash 1', '{2}:Q t1/EV2/q1'],
      ['crash 2; up 1', '{1}:– t1/EV2/q1'],
    ],
  },
  {
    rows: 'S21–S24: two_node without wait_for_all',
    rules: { nodes: 2, twoNode: true, wfa: false },
    steps: [
      ['up 1', '{1}:Q t1/EV2/q1'],
      ['up 2', '{1,2}:Q t2/EV2/q1'],
      ['split 1|2', '{1}:Q t1/EV2/q1; {2}:Q t1/EV2/q1'],
      ['split 12', '{1,2}:Q t2/EV2/q1'],
    ],
  },
  {
    rows: "S25–S31: the seed's two_node, wait_for_all and last_man_standing",
    rules: { nodes: 2, twoNode: true, lms: true },
    steps: [
      ['up 1', '{1}:– t1/EV2/q1'],
      ['up 2', '{1,2}:Q t2/EV2/q1'],
      ['crash 2', '{1}:Q t1/EV2/q1'],
      ['window', '{1}:Q t1/EV1/q1'],
      ['up 2', '{1,2}:Q t2/EV2/q1'],
      ['split 1|2', '{1}:Q t1/EV2/q1; {2}:Q t1/EV2/q1'],
      ['window', '{1}:Q t1/EV1/q1; {2}:Q t1/EV1/q1'],
    ],
  },
  {
    rows: 'S32–S36: two_node with three nodes, as the reference would have it',
    rules: { nodes: 3, twoNode: true },
    steps: [
      ['up 1', '{1}:– t1/EV3/q1'],
      ['up 2', '{1,2}:– t2/EV3/q1'],
      ['up 3', THREE],
      ['crash 3', '{1,2}:Q t2/EV3/q1'],
      ['crash 2', '{1}:Q t1/EV3/q1'],
    ],
  },
  {
    rows: 'S37–S42: wait_for_all is armed again whenever quorum is lost',
    rules: { nodes: 3, wfa: true },
    steps: [
      ['up 1,2', '{1,2}:– t2/EV3/q2'],
      ['up 3', THREE],
      ['crash 3', '{1,2}:Q t2/EV3/q2'],
      ['crash 2', '{1}:– t1/EV3/q2'],
      ['up 2', '{1,2}:– t2/EV3/q2'],
      ['up 3', THREE],
    ],
  },
  {
    rows: 'S43–S48: wait_for_all through splits of four nodes',
    rules: { nodes: 4, wfa: true },
    steps: [
      ['up 1,2,3,4', FOUR],
      ['split 123|4', '{1,2,3}:Q t3/EV4/q3; {4}:– t1/EV4/q3'],
      ['split 1234', FOUR],
      ['split 12|34', '{1,2}:– t2/EV4/q3; {3,4}:– t2/EV4/q3'],
      ['split 123|4', '{1,2,3}:– t3/EV4/q3; {4}:– t1/EV4/q3'],
      ['split 1234', FOUR],
    ],
  },
  {
    rows: 'S77–S83: a tie breaker breaks ties only of what was quorate before',
    rules: { nodes: 4, atb: 'lowest' },
    steps: [
      ['up 1', '{1}:– t1/EV4/q3'],
      ['up 2', '{1,2}:– t2/EV4/q3'],
      ['up 3,4', FOUR],
      ['split 12|34', '{1,2}:Q t2/EV4/q3; {3,4}:– t2/EV4/q3'],
      ['split 1234', FOUR],
      ['split 1|234', '{1}:– t1/EV4/q3; {2,3,4}:Q t3/EV4/q3'],
      // Node 2, the lowest node of the last quorum {2,3,4}, breaks the tie in favor of {1,2}.
      ['split 12|34', '{1,2}:Q t2/EV4/q3; {3,4}:– t2/EV4/q3'],
    ],
  },
  {
    rows: 'S84: memories of different quorums do not make two winners',
    rules: { nodes: 4, atb: 'lowest' },
    // The reference implementation reports {1}:Q; {3}:–; {2,4}:Q.
    steps: [['up 1,2,3,4; split 1|234; split 13|24', '{1,3}:– t2/EV4/q3; {2,4}:Q t2/EV4/q3']],
  },
  {
    rows: 'S85: the highest wins',
    rules: { nodes: 4, atb: 'highest' },
    steps: [['up 1,2,3,4; split 12|34', '{1,2}:– t2/EV4/q3; {3,4}:Q t2/EV4/q3']],
  },
  {
    rows: 'S86–S89: the first of a list wins',
    rules: { nodes: 4, atb: [4, 2] },
    steps: [
      ['up 1,2,3,4; split 12|34', '{1,2}:– t2/EV4/q3; {3,4}:Q t2/EV4/q3'],
      ['split 1234', FOUR],
      ['crash 4', '{1,2,3}:Q t3/EV4/q3'],
      ['split 1|23', '{1}:– t1/EV4/q3; {2,3}:Q t2/EV4/q3'],
    ],
  },
  {
    rows: 'S90–S93: two nodes with a tie breaker instead of two_node',
    rules: { nodes: 2, atb: 'lowest' },
    steps: [
      ['up 1', '{1}:– t1/EV2/q2'],
      ['up 2', '{1,2}:Q t2/EV2/q2'],
      ['split 1|2', '{1}:Q t1/EV2/q2; {2}:– t1/EV2/q2'],
      ['crash 1,2; up 1', '{1}:– t1/EV2/q2'],
    ],
  },
  {
    rows: 'S94–S96: two nodes with tie breaker and last_man_standing',
    rules: { nodes: 2, lms: true, wfa: true, atb: 'lowest' },
    steps: [
      ['up 1,2; split 1|2', '{1}:Q t1/EV2/q2; {2}:– t1/EV2/q2'],
      ['window', '{1}:Q t1/EV1/q1; {2}:– t1/EV2/q2'],
      ['split 12', '{1,2}:Q t2/EV2/q2'],
    ],
  },
  {
    rows: 'S97–S102: an odd cluster with a tie breaker',
    rules: { nodes: 3, wfa: true, atb: 'lowest' },
    steps: [
      ['up 1,2', '{1,2}:– t2/EV3/q2'],
      ['up 3', THREE],
      ['split 1|23', '{1}:– t1/EV3/q2; {2,3}:Q t2/EV3/q2'],
      ['split 123', THREE],
      ['crash 3', '{1,2}:Q t2/EV3/q2'],
      ['split 1|2', '{1}:Q t1/EV3/q2; {2}:– t1/EV3/q2'],
      // This step is not in the table. Node 3 is back, but {2,3} must not be quorate at the same time as node 1, even
      // though it is a majority.
      ['up 3; split 1|23', '{1}:Q t1/EV3/q2; {2,3}:– t2/EV3/q2'],
    ],
  },
  {
    rows: 'S103: an odd cluster whose tie breaker was turned off',
    rules: { nodes: 3 },
    steps: [['up 1,2,3; crash 3; split 1|2', '{1}:– t1/EV3/q2; {2}:– t1/EV3/q2']],
  },
  {
    rows: 'S104–S105: more votes expected than nodes have',
    rules: { nodes: 5, expected: 8 },
    steps: [
      ['up 1,2,3,4', '{1,2,3,4}:– t4/EV8/q5'],
      ['up 5', '{1,2,3,4,5}:Q t5/EV8/q5'],
    ],
  },
  {
    rows: 'S106–S108: unequal votes',
    rules: { nodes: 3, votes: [3, 1, 1] },
    steps: [
      ['up 1', '{1}:Q t3/EV5/q3'],
      ['up 2,3', '{1,2,3}:Q t5/EV5/q3'],
      ['crash 1', '{2,3}:– t2/EV5/q3'],
    ],
  },
  {
    rows: 'S109: a node without a vote',
    rules: { nodes: 3, votes: [1, 1, 0] },
    steps: [['up 1,2,3; crash 2', '{1,3}:– t1/EV2/q2']],
  },
  {
    rows: 'S110–S112: five nodes in pieces',
    rules: { nodes: 5 },
    steps: [
      ['up 1,2,3,4,5; split 12|345', '{1,2}:– t2/EV5/q3; {3,4,5}:Q t3/EV5/q3'],
      ['split 12|3|45', '{1,2}:– t2/EV5/q3; {3}:– t1/EV5/q3; {4,5}:– t2/EV5/q3'],
      ['split 123|45', '{1,2,3}:Q t3/EV5/q3; {4,5}:– t2/EV5/q3'],
    ],
  },
  {
    rows: 'S113–S115: too few votes expected; those that are seen raise them',
    rules: { nodes: 3, expected: 1 },
    steps: [
      ['up 1', '{1}:Q t1/EV1/q1'],
      ['up 2,3', THREE],
      ['split 1|23', '{1}:– t1/EV3/q2; {2,3}:Q t2/EV3/q2'],
    ],
  },
  {
    rows: 'S116–S122: two nodes and a device of one vote',
    rules: { nodes: 2, device: 1 },
    steps: [
      ['up 1', '{1}:– t1/EV2/q2'],
      ['ack 1', '{1}:Q t2/EV2/q2'],
      // The reference implementation reports {1}:Q t3, {2}:Q t2 within one ring. In Holdfast, the device's vote
      // counts for both nodes.
      ['up 2; ack 1', '{1,2}:Q t3/EV3/q2'],
      ['ack 2', '{1,2}:Q t3/EV3/q2'],
      ['split 1|2; ack 1; nack 2', '{1}:Q t2/EV3/q2; {2}:– t1/EV3/q2'],
      ['split 12; ack 1,2', '{1,2}:Q t3/EV3/q2'],
      ['nack 1,2', '{1,2}:Q t2/EV3/q2'],
    ],
  },
  {
    rows: 'S123–S124: a device that outlives all nodes but one',
    rules: { nodes: 4, device: 3, expected: 7 },
    steps: [
      [
        'up 1,2,3,4; ack 1,2,3,4; crash 2; ack 1; crash 3; ack 1; crash 4; ack 1',
        '{1}:Q t4/EV7/q4',
      ],
      ['none 1', '{1}:– t1/EV7/q4'],
    ],
  },
];

runChains(CHAINS);
