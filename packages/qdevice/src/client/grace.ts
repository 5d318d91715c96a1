/**
 * The grace period: how long a node that held the vote survives an outage of the arbitrator.
 *
 * Invariant: a node stops feeding its watchdog less than `quorum.device.timeout` (1.25 heartbeats) after the earliest
 * time at which the server could have given the vote to another partition. That partition waits for the watchdog
 * timeout plus `quorum.device.timeout` before it considers the node reset.
 *
 * With `ffsplit`, and with `lms` if the server supports the extended hold, a server that persists its votes does not
 * reassign a vote until at least 1.5 heartbeats after the last request it answered, even across a restart, unless the
 * node refuses the vote or closes the connection. The grace period ends after 2.25 heartbeats, which leaves half a
 * heartbeat to spare. During the grace period, the node never closes a connection that the server may have accepted.
 * Any other server or algorithm may reassign the vote immediately, so in that case the grace period lasts one
 * heartbeat.
 *
 * Without fencing, nothing makes the other partition wait, so the grace period ends before the vote can be reassigned.
 */
import { assert, type Instant, instantAfter, milliseconds } from '@holdfast/base';
import { isWholeCluster, type QdeviceClientState, type QdeviceGrace } from './state.ts';

/** These durations are in heartbeats, measured from when the last answered request was sent. */
const LONG_GRACE = 2.25;
const SHORT_GRACE = 1;
const LONG_VOTE = 1.95;
/** The server holds the vote for 1.5 heartbeats. This value is slightly lower to allow for clock drift. */
const HELD = 1.45;
/** A reservation lasts for 2 heartbeats. */
const RESERVED = 1.95;

const NOT_HELD = { heldUntil: undefined, reservedUntil: undefined };

/** Extends the grace period from the latest contact, if the server has granted its vote on this connection. */
export function renewGrace(state: QdeviceClientState): void {
  const { phase, provenAt, wasGranted, doesServerRemember, hasFencing, config } = state;
  if (phase.kind !== 'ready' || provenAt === undefined || !wasGranted) return;
  const after = (heartbeats: number): Instant =>
    instantAfter(provenAt, milliseconds(config.heartbeatMs * heartbeats));
  if (!doesServerRemember) {
    const grace = { until: after(SHORT_GRACE), ...NOT_HELD, vote: undefined };
    state.grace = hasFencing ? grace : undefined;
    return;
  }
  const isHeld = isVoteHeld(state);
  const voteUntil = after(
    state.vote === 'ack' && isVoteHeldLonger(state) ? LONG_VOTE : SHORT_GRACE,
  );
  const until = hasFencing && isHeld ? after(LONG_GRACE) : voteUntil;
  const vote = keptVote(state, voteUntil);
  const reservedUntil = isHoldExtended(state) ? after(RESERVED) : undefined;
  state.grace = { until, ...(isHeld ? { heldUntil: after(HELD), reservedUntil } : NOT_HELD), vote };
}

/** Returns true if the server that has just accepted this node cannot have reassigned its vote in the meantime. */
export function isVoteStillHeld(
  { doesServerRemember, grace }: QdeviceClientState,
  isReserved: boolean,
  now: Instant,
): boolean {
  const until = (isReserved ? grace?.reservedUntil : undefined) ?? grace?.heldUntil;
  return doesServerRemember && until !== undefined && now < until;
}

/** Returns true if this node has a vote that the server cannot give to another partition without this node finding out. */
export function hasExclusiveQdeviceVote(state: QdeviceClientState): boolean {
  return state.told?.cast === 'yes' && isHoldExtended(state) && isVoteHeld(state);
}

function isHoldExtended({ doesServerExtendHold, sentIdentity }: QdeviceClientState): boolean {
  return doesServerExtendHold && sentIdentity !== undefined;
}

function isVoteHeld(state: QdeviceClientState): boolean {
  const { algorithm } = state.config;
  return algorithm === 'ffsplit' || (algorithm === 'lms' && isHoldExtended(state));
}

function keptVote({ ring, vote }: QdeviceClientState, until: Instant): QdeviceGrace['vote'] {
  return vote === 'ack' && ring !== undefined ? { ringSeq: ring.id.seq, until } : undefined;
}

/**
 * Returns true if the server holds this node's vote for two heartbeats or more, even across a restart. The server does
 * this for a partition that won the vote in a split. An ordinary failover is not delayed, because in that case the
 * lost node's vote was granted to the whole cluster.
 */
function isVoteHeldLonger(state: QdeviceClientState): boolean {
  const { config, ring } = state;
  if (!isHoldExtended(state) || !isVoteHeld(state)) return false;
  if (config.algorithm === 'lms') return !isWholeCluster(state);
  assert(ring !== undefined, 'a vote is granted only to a reported ring');
  return ring.members.length * 2 === config.nodes.length;
}
