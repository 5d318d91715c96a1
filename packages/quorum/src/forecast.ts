/** Predicts vote counts by running the real count on a copy of the state. */
import type { NodeId } from '@holdfast/base';
import type { QuorumConfig } from './protocol.ts';
import { quorum, quorumInfo, type QuorumState, recountVotes } from './state.ts';

/**
 * Returns true if the other members would be quorate without `lost`. A quorum device is assumed to vote for them if
 * one of them holds its vote now.
 */
export function wouldKeepQuorum(state: QuorumState, ...lost: readonly NodeId[]): boolean {
  // The information in `members` dates from before the current membership was counted.
  const current = quorumInfo(state);
  const members = state.members
    .filter(({ id }) => !lost.includes(id))
    .map((member) => ({ ...member, info: { ...current, votes: member.info.votes } }));
  const casts = new Map([...state.casts].filter(([id]) => !lost.includes(id)));
  const after = { ...state, members, casts, isOverridden: false };
  recountVotes(after);
  return after.isQuorate;
}

/** Returns true if `side` would be quorate right after a split of a cluster in which all nodes were members. */
export function wouldBeQuorateAfterSplit(
  config: QuorumConfig,
  side: readonly NodeId[],
  hasDeviceVote: boolean,
): boolean {
  const whole = quorum(config, undefined);
  const info = quorumInfo(whole);
  whole.members = [...config.votes].map(([id, votes]) => ({ id, info: { ...info, votes } }));
  for (const id of config.votes.keys()) whole.casts.set(id, 'yes');
  recountVotes(whole);
  if (!hasDeviceVote) whole.casts.clear();
  return wouldKeepQuorum(whole, ...[...config.votes.keys()].filter((id) => !side.includes(id)));
}
