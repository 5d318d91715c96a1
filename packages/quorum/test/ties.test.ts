/** Tests the rules that keep two partitions from being quorate if less than a majority can be (T5.14, T5.33). */
import { nodeId } from '@holdfast/base';
import { dependsOnQuorateMemberships } from '@holdfast/quorum';
import t from 'tap';
import { couldOthersWinTie, hasQuorumWithoutNewcomers, votesNeeded, winsTie } from '#src/votes.js';
import { configOf, type Rules } from './support/cluster.ts';
import { member } from './support/steps.ts';

const FIVE: Rules = { nodes: 5, atb: 'lowest', wfa: true };

const idsOf = (digits: string) => Array.from(digits, (digit) => nodeId(Number(digit)));

/** Returns members that remember `last` as the last quorate membership. */
const partition = (digits: string, last: string, info = {}, ringSeq = 8) =>
  idsOf(digits).map((id) => member(id, { epoch: { ringSeq, members: idsOf(last) }, ...info }));

void t.test('a partition without a majority wins a tie', (t) => {
  const rows: [string, Rules, string, string, boolean][] = [
    ['half, rounded down', FIVE, '12', '1234', true],
    ['the tie-breaker is on the other side', FIVE, '34', '1234', false],
    ['the lowest ID is not listed first', FIVE, '12', '3142', true],
    ['the highest ID is not listed last', { ...FIVE, atb: 'highest' }, '34', '3412', true],
    ['the others may have a majority', FIVE, '12', '12345', false],
    ['less than half', FIVE, '1', '123', false],
    ['a member comes from elsewhere', FIVE, '15', '123', false],
    ['no wait_for_all', { ...FIVE, wfa: false }, '12', '1234', false],
    ['unequal votes', { ...FIVE, votes: [1, 1, 1, 2, 0] }, '12', '1234', false],
  ];
  for (const [why, rules, side, last, wins] of rows) {
    const config = configOf(rules, 1);
    const counts = {
      total: side.length,
      expectedVotes: 5,
      needed: votesNeeded(config, 5, side.length),
    };
    t.equal(winsTie(config, partition(side, last), counts), wins, why);
  }
  t.end();
});

void t.test('a majority gives way if the other nodes could win an odd tie', (t) => {
  const rows: [string, Rules, string, string, boolean][] = [
    ['the others have half and the tie-breaker', FIVE, '345', '1234', true],
    ['the majority has the tie-breaker', FIVE, '125', '1234', false],
    ['the others have less than half', FIVE, '2345', '1234', false],
    ['all nodes were members', FIVE, '345', '12345', false],
    ['no wait_for_all', { ...FIVE, wfa: false }, '345', '1234', false],
    ['no tie-breaker', { nodes: 5, wfa: true }, '345', '1234', false],
    ['even votes', { ...FIVE, nodes: 6 }, '456', '1234', false],
  ];
  for (const [why, rules, side, last, couldWin] of rows) {
    const counts = { expectedVotes: rules.nodes };
    t.equal(couldOthersWinTie(configOf(rules, 1), partition(side, last), counts), couldWin, why);
  }
  t.end();
});

void t.test('returning nodes cannot supply the votes that keep a partition quorate', (t) => {
  const quorate = (digits: string, expectedVotes: number, ringSeq = 8) =>
    partition(digits, '123', { isQuorate: true, expectedVotes }, ringSeq);
  const returning = (digits: string) => partition(digits, '12345', {}, 4);
  const [plain, shrinking] = [{ nodes: 5 }, { nodes: 5, lms: true, wfa: true }];
  const rows: [string, Rules, ReturnType<typeof partition>, boolean][] = [
    ['enough members stayed', shrinking, [...quorate('12', 3), ...returning('4')], true],
    ['too few stayed', shrinking, [...quorate('1', 5), ...returning('45')], false],
    ['all nodes are present', shrinking, [...quorate('1', 3), ...returning('2345')], true],
    [
      'a node has hung since an earlier ring',
      shrinking,
      [...quorate('1', 3), ...quorate('4', 3, 4)],
      false,
    ],
    ['the higher expected votes count', shrinking, [...quorate('1', 3), ...quorate('2', 5)], false],
    ['a simple majority', plain, [...quorate('1', 5), ...returning('45')], true],
    ['an operator has lowered the votes', plain, [...quorate('1', 3), ...returning('45')], false],
  ];
  for (const [why, rules, members, expected] of rows)
    t.equal(hasQuorumWithoutNewcomers(configOf(rules, 1), members), expected, why);
  t.end();
});

void t.test(
  'quorum depends on earlier memberships only with a tie-breaker or shrinking votes',
  (t) => {
    const rows: [Omit<Rules, 'nodes'>, boolean][] = [
      [{ wfa: true }, false],
      [{ twoNode: true, lms: true }, false],
      [{ atb: 'lowest' }, true],
      [{ lms: true }, true],
      [{ floor: 1 }, true],
    ];
    for (const [option, depends] of rows)
      t.equal(dependsOnQuorateMemberships(configOf({ nodes: 2, ...option }, 1)), depends);
    t.end();
  },
);
