/**
 * Decides whether the arbitrator's vote replaces the fencing delays of a pair
 * (`docs/internals/decisions/0032-shorter-fencing-delays.md`).
 *
 * Invariant: a node is `first` only if its peer cannot have sent an "off" since both were members. Having the vote now
 * is not enough, because a device executes an "off" even after its sender has lost the vote.
 */
import { clusterOption } from '@holdfast/cib';
import { pendingFences } from '@holdfast/controller';
import type { VoteOrder } from '@holdfast/fencer';
import { hasExclusiveQdeviceVote } from '@holdfast/qdevice';
import { currentPartitionRules, quorumView } from '@holdfast/quorum';
import type { NodeMachine } from './state.ts';

/** Returns undefined if the delays apply as configured. While both nodes are members, the result is a forecast. */
export function voteOrder(state: NodeMachine): VoteOrder | undefined {
  const { qdevice, peerFencing } = state;
  if (qdevice === undefined || !hasExclusiveQdeviceVote(qdevice)) return undefined;
  if (peerFencing === 'needs-no-vote' || !doesFencingNeedVote(state)) return undefined;
  return qdevice.isVoteUnbroken && peerFencing === 'needs-vote' ? 'first' : 'later';
}

/** A lost peer keeps the rules that it had as a member, even if they are changed on this node afterward. */
export function recordPeerFencing(state: NodeMachine): void {
  const { qdevice, quorum, controller, power } = state;
  if (qdevice === undefined || controller.view.kind !== 'agreed' || quorum.members.length < 2)
    return;
  const isTarget = pendingFences(controller.replica).some(({ target }) => target === power.self);
  if (!doesFencingNeedVote(state) || quorumView(quorum).strangers.length > 0)
    state.peerFencing = 'needs-no-vote';
  else state.peerFencing = isTarget ? 'may-have-begun' : 'needs-vote';
}

export function doesFencingNeedVote({ config, quorum, controller }: NodeMachine): boolean {
  return (
    config.names.size === 2 &&
    currentPartitionRules(quorum).isExclusive &&
    clusterOption(controller.store.configuration, 'no-quorum-policy') !== 'ignore'
  );
}
