/** Counts the votes of a membership and persists the relevant part of the result. */
import { instantAfter, type Instant, type NodeId } from '@holdfast/base';
import type { QuorumEffect } from './protocol.ts';
import { recountVotes, type QuorumState, tallyVotes } from './state.ts';
import { quorumView } from './view.ts';
import { agreedExpectedVotes, latestQuorateMembership, memberVotes } from './votes.ts';

/** Counts the votes of a new membership from the information that its members contributed. */
export function countVotes(state: QuorumState, now: Instant): QuorumEffect[] {
  const { config, members } = state;
  const remembered = state.highestVotes;
  state.pendingUntil = undefined;
  const { seen } = tallyVotes(state);
  state.expectedVotes = agreedExpectedVotes(config, members, seen);
  if (config.waitForAll) state.isWaiting = mustWait(state);
  recountVotes(state);
  state.shrinkAt = shrinkTime(state, now);
  return [...remember(state, remembered), { kind: 'quorum', view: quorumView(state) }];
}

/**
 * Returns true unless a member is quorate and not waiting. `recountVotes` also ends the wait when all nodes are
 * present.
 */
function mustWait(state: QuorumState): boolean {
  return !state.members.some(({ info }) => info.isQuorate && !info.isWaiting);
}

/**
 * Returns the time at which last_man_standing will lower the expected votes, or undefined if it does not apply. It
 * applies to a previously quorate partition with fewer votes than expected, after a full window without changes
 * (T9.29). Because last_man_standing counts nodes, it is disabled if the nodes have unequal votes (T5.32).
 */
function shrinkTime(state: QuorumState, now: Instant): Instant | undefined {
  const { config, members, expectedVotes } = state;
  if (config.lastManStanding === undefined || !state.isQuorate) return undefined;
  if (latestQuorateMembership(members) === undefined || memberVotes(members) >= expectedVotes)
    return undefined;
  if ([...config.votes.values()].some((votes) => votes > 1)) return undefined;
  return instantAfter(now, config.lastManStanding.windowMs);
}

/** Runs an order, completes anything that was waiting for it, and persists any resulting increase in votes. */
export function runAndPersistVotes(state: QuorumState, run: () => QuorumEffect[]): QuorumEffect[] {
  const remembered = state.highestVotes;
  return [...run(), ...remember(state, remembered)];
}

function remember(state: QuorumState, remembered: number): QuorumEffect[] {
  const sawAll = tallyVotes(state).total >= state.config.expectedVotes;
  const isNews = (sawAll && !state.allSeen) || state.highestVotes !== remembered;
  state.allSeen ||= sawAll;
  if (!isNews) return [];
  const record = { allSeen: state.allSeen, expectedVotes: state.highestVotes };
  return [{ kind: 'persist-quorum', record }];
}

/** Responds to the operator's request, but only on the node that received it. */
export function answerAsk(
  state: QuorumState,
  from: NodeId,
  ask: string,
  outcome: { readonly isDone: boolean; readonly text: string },
): QuorumEffect[] {
  if (from !== state.config.self || !state.asks.delete(ask)) return [];
  return [{ kind: 'answer', id: ask, ...outcome }];
}
