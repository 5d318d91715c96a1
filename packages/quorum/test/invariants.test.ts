/** Tests that the invariant checks detect a corrupted state. */
import { nodeId } from '@holdfast/base';
import { expectViolations } from '@holdfast/base/test/violations.js';
import {
  checkQuorumInvariants,
  checkQuorumRuntimeInvariants,
  type QuorumState,
} from '@holdfast/quorum';
import t from 'tap';
import { cluster, stateOf } from './support/cluster.ts';
import { member, nodeAfter } from './support/steps.ts';

/** Returns node 1 of a partition that has won a tie. */
function tieWinner(): QuorumState {
  const { act, machines } = cluster({ nodes: 4, atb: 'lowest', wfa: true });
  act('up 1,2,3,4');
  act('split 12|34');
  return stateOf(machines, 1);
}

const epochOf = (ringSeq: number, ...ids: number[]) => ({
  epoch: { ringSeq, members: ids.map(nodeId) },
});

void t.test('the daemon detects quorum without a basis', (t) => {
  expectViolations(t, tieWinner, checkQuorumRuntimeInvariants, [
    ['enough votes under the configured rules: 2 of 6', (s) => (s.expectedVotes = 6)],
    [
      'enough votes under the configured rules: 2 of 4',
      (s) => (s.config = { ...s.config, autoTieBreaker: undefined }),
    ],
    ['does not wait for all nodes', (s) => (s.isWaiting = true)],
    ['a count in the current ring: counted in ring 8,', (s) => (s.ringSeq += 4)],
    ['counted in ring none', (s) => (s.epoch = undefined)],
  ]);
});

void t.test('the full check detects an inconsistent count', (t) => {
  expectViolations(t, tieWinner, checkQuorumInvariants, [
    [
      'contains the tie-breaker node: node 4',
      (s) => (s.config = { ...s.config, autoTieBreaker: { kind: 'highest' } }),
    ],
    ['each member is counted once', (s) => (s.members = [member(1), member(1)])],
    ['does not wait for all nodes', (s) => (s.isWaiting = true)],
    ['tie-breaker node: node none', (s) => (s.members = [member(1), member(2)])],
    ['tie-breaker node: node 3', (s) => (s.members = [member(1, epochOf(0, 3, 4)), member(2)])],
    [
      'tie-breaker node: node 3',
      (s) => (s.members = [member(1, epochOf(8, 3, 4)), member(2, epochOf(4, 1, 2))]),
    ],
    ['a member of its own partition', (s) => (s.config = { ...s.config, self: nodeId(3) })],
    ['only members report', (s) => s.casts.set(nodeId(3), 'yes')],
    ['stored votes are at least', (s) => (s.highestVotes = 3)],
    ['all remaining members are expected', (s) => (s.expectedVotes = 1)],
    ['wait_for_all is armed', (s) => (s.isQuorate = false)],
  ]);
});

void t.test("the device's vote is a basis only if it is granted and not refused", (t) => {
  const create = () => nodeAfter({ nodes: 4, device: 1, masterWins: true }, 'up 1,2; ack 1');
  const statement = 'enough votes under the configured rules';
  expectViolations(t, create, checkQuorumRuntimeInvariants, [
    [statement, (s) => s.casts.set(nodeId(1), 'none')],
    [statement, (s) => s.casts.set(nodeId(2), 'no')],
    [statement, (s) => Object.assign(s, { config: nodeAfter({ nodes: 4, device: 0 }, '').config })],
  ]);
});

void t.test('two_node is no basis for a partition without votes', (t) => {
  const create = () => nodeAfter({ nodes: 2, twoNode: true }, 'up 1,2; crash 2');
  expectViolations(t, create, checkQuorumRuntimeInvariants, [
    ['rules: 0 of 2', (s) => (s.members = [member(1, { votes: 0 })])],
  ]);
});

void t.test('a node that has not joined a ring is in a valid state', (t) => {
  t.doesNotThrow(() => {
    checkQuorumInvariants(nodeAfter({ nodes: 2 }, ''));
  });
  t.end();
});
