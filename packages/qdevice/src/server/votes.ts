/** Notifies nodes of their vote. */
import type { QnetdEffect } from './protocol.ts';
import type { QdeviceVote } from '../wire/values.ts';
import type { QnetdNode } from './state.ts';

export function rememberVote(node: QnetdNode, vote: QdeviceVote): void {
  if (vote !== 'no-change') node.lastVote = vote;
  if (vote === 'ack' || vote === 'nack') node.lastDecision = vote;
  if (vote !== 'ack') return;
  // A late reply to an earlier NACK must not count as giving up this vote.
  node.unansweredNack = undefined;
  node.hasGivenUpVote = false;
}

/** Sends an unsolicited vote, with a sequence number that the node echoes in its reply. */
export function sendVoteInfo(
  node: QnetdNode,
  vote: 'ack' | 'nack',
  afterVersion?: number,
): QnetdEffect {
  rememberVote(node, vote);
  node.voteSeq += 1;
  node.unansweredNack = vote === 'nack' ? node.voteSeq : undefined;
  return {
    kind: 'send',
    client: node.client,
    message: { kind: 'vote-info', seq: node.voteSeq, vote, ringId: node.ringId },
    ...(afterVersion === undefined ? {} : { afterVersion }),
  };
}
