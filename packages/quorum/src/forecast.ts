/** Predicts the vote count after the loss of a member. */
import type { NodeId } from '@holdfast/base';
import { quorumInfo, type QuorumState, recountVotes } from './state.ts';

/**
 * Returns true if the other members would be quorate without `lost`. A quorum device is assumed to vote for them if
 * one of them holds its vote now.
 */
export function wouldKeepQuorum(state: QuorumState, lost: NodeId): boolean {
  // The information in `members` dates from before the current membership was counted.
  const current = quorumInfo(state);
  const members = state.members
    .filter(({ id }) => id !== lost)
    .map((member) => ({ ...member, info: { ...current, votes: member.info.votes } }));
  const casts = new Map([...state.casts].filter(([id]) => id !== lost));
  const after = { ...state, members, casts, isOverridden: false };
  recountVotes(after);
  return after.isQuorate;
}
