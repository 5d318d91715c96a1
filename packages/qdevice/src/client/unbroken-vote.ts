/**
 * Tracks whether another partition may have had the vote since the whole cluster last had it.
 *
 * A vote for the whole cluster settles that only if its ring still exists. A node that was paused may report a ring
 * that its peer has left, and is granted the vote if that peer has used it and crashed. After an interruption, the ring
 * must therefore be a new one, or outlast any such vote and the "off" that was sent with it.
 */
import { isWholeCluster, type QdeviceClientState } from './state.ts';

/** Covers the rest of the other partition's vote, and the age of this node's last contact. */
const OTHER_VOTE_HEARTBEATS = 3;
/** The default `power_timeout` of fence agents. */
const OFF_MS_MAX = 20_000;

export function recordVoteInterruption(state: QdeviceClientState): void {
  const { ring, provenAt, initSentAt, config } = state;
  const until = (provenAt ?? initSentAt) + OTHER_VOTE_HEARTBEATS * config.heartbeatMs + OFF_MS_MAX;
  state.isVoteUnbroken = false;
  state.doubtedRing = ring && { seq: ring.id.seq, until };
}

export function recordWholeClusterVote(state: QdeviceClientState): void {
  const { vote, ring, doubtedRing, provenAt = 0 } = state;
  const isDoubted =
    doubtedRing !== undefined && doubtedRing.seq === ring?.id.seq && provenAt < doubtedRing.until;
  state.isVoteUnbroken ||= vote === 'ack' && isWholeCluster(state) && !isDoubted;
}
