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

/** Returns node 1 of a partition that has won a tie. */
function tieWinner(): QuorumState {
  const { act, machines } = cluster({ nodes: 4, atb: 'lowest', wfa: true });
  act('up 1,2,3,4');
  act('split 12|34');
  return stateOf(machines, 1);
}

void t.test('the daemon detects quorum without a basis', (t) => {
  expectViolations(t, tieWinner, checkQuorumRuntimeInvariants, [
    ['enough votes under the configured rules: 2 of 6', (s) => (s.expectedVotes = 6)],
    [
      'enough votes under the configured rules: 2 of 4',
      (s) => (s.config = { ...s.config, autoTieBreaker: undefined }),
    ],
    ['does not wait for all nodes', (s) => (s.isWaiting = true)],
    ['a count in the current ring', (s) => (s.ringSeq += 4)],
  ]);
});

void t.test('the full check detects an inconsistent count', (t) => {
  expectViolations(t, tieWinner, checkQuorumInvariants, [
    [
      'contains the tie-breaker node: node 4',
      (s) => (s.config = { ...s.config, autoTieBreaker: { kind: 'highest' } }),
    ],
    ['each member is counted once', (s) => (s.members = [...s.members, ...s.members])],
    ['a member of its own partition', (s) => (s.config = { ...s.config, self: nodeId(3) })],
    ['only members report', (s) => s.casts.set(nodeId(3), 'yes')],
    ['stored votes are at least', (s) => (s.highestVotes = 3)],
    ['all remaining members are expected', (s) => (s.expectedVotes = 1)],
    ['wait_for_all is armed', (s) => (s.isQuorate = false)],
  ]);
});
