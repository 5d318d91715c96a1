/**
 * The grace period: how long a node that held the vote survives an outage of the arbitrator.
 *
 * Invariant: a node stops feeding its watchdog less than `quorum.device.timeout` (1.25 heartbeats)
 * after the server can have given the vote to another partition. That partition waits for the watchdog
 * timeout plus `quorum.device.timeout` before it counts the node as reset.
 *
 * With `ffsplit`, a server that remembers its votes moves one no earlier than 1.5 heartbeats after the last request
 * it answered, even across a restart, unless the node refuses the vote or closes the connection. The
 * grace period ends after 2.25 heartbeats, which leaves half a heartbeat to spare. During it the node
 * never closes a connection that the server may have accepted. Any other server or algorithm may move the vote at
 * once, so the grace period lasts one heartbeat.
 *
 * Without fencing nothing makes the other partition wait, so the period ends before the vote can move.
 */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import type { QdeviceClientState, QdeviceGrace } from './state.ts';

/** These durations are in heartbeats, measured from when the last answered request was sent. */
const LONG_GRACE = 2.25;
const SHORT_GRACE = 1;
const LONG_VOTE = 1.875;
/** The server holds the vote for 1.5; the difference allows for clock drift. */
const HELD = 1.45;

/** Extends the grace period from the latest contact, if the server has granted its vote on this connection. */
export function renewQdeviceGrace(state: QdeviceClientState): void {
  const { phase, provenAt, wasGranted, doesServerRemember, hasFencing, config } = state;
  if (phase.kind !== 'ready' || provenAt === undefined || !wasGranted) return;
  const after = (heartbeats: number): Instant =>
    instantAfter(provenAt, milliseconds(config.heartbeatMs * heartbeats));
  if (!doesServerRemember) {
    const grace = { until: after(SHORT_GRACE), heldUntil: undefined, vote: undefined };
    state.grace = hasFencing ? grace : undefined;
    return;
  }
  const isHeld = config.algorithm === 'ffsplit';
  const voteUntil = after(
    state.vote === 'ack' && isVoteHeldLonger(state) ? LONG_VOTE : SHORT_GRACE,
  );
  const until = hasFencing && isHeld ? after(LONG_GRACE) : voteUntil;
  const vote = keptVote(state, voteUntil);
  state.grace = { until, heldUntil: isHeld ? after(HELD) : undefined, vote };
}

function keptVote({ ring, vote }: QdeviceClientState, until: Instant): QdeviceGrace['vote'] {
  return vote === 'ack' && ring !== undefined ? { ringSeq: ring.id.seq, until } : undefined;
}

/**
 * Returns true if the server holds this node's vote for two heartbeats or more, even across a restart. The server
 * does this for the half that won an even split. An ordinary failover is not delayed, because there the lost node's
 * vote was granted to the whole cluster.
 */
function isVoteHeldLonger({ doesServerHoldHalves, config, ring }: QdeviceClientState): boolean {
  if (!doesServerHoldHalves || config.algorithm !== 'ffsplit') return false;
  return config.identity !== undefined && (ring?.members.length ?? 0) * 2 === config.nodes.length;
}
