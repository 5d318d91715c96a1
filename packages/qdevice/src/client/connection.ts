/** Opens and closes the connection to the arbitrator, and schedules reconnection attempts. */
import { type Instant, instantAfter, milliseconds, note } from '@holdfast/base';
import type { QdeviceClientEffect } from './protocol.ts';
import {
  qdeviceGraceEnd,
  mayVoteCount,
  type QdeviceClientState,
  resetConnection,
} from './state.ts';

/** Maximum random delay between two attempts, in heartbeats (T7.14). */
const PAUSE = 0.25;
/**
 * The maximum delay between attempts during the grace period. `GRACE_CONNECT` is the TCP connect timeout during that
 * period.
 */
const GRACE_PAUSE = 1 / 32;
const GRACE_CONNECT = 0.25;

export function openConnection(
  state: QdeviceClientState,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  if (state.isReplaced) {
    pause(state, instantAfter(now, state.config.heartbeatMs));
    return;
  }
  resetConnection(state);
  state.connection += 1;
  const { connectTimeoutMs, heartbeatMs } = state.config;
  // The kernel retransmits a lost SYN at increasing intervals, so a new attempt will get through sooner than a
  // retransmission.
  const isUrgent = qdeviceGraceEnd(state, now) !== undefined;
  const limitMs = Math.min(connectTimeoutMs, isUrgent ? heartbeatMs * GRACE_CONNECT : Infinity);
  const until = instantAfter(now, milliseconds(limitMs));
  state.phase = { kind: 'opening', step: 'connect', until };
  out.push({ kind: 'connect', connection: state.connection, limitMs });
}

/**
 * Closes the connection from the client side. The server may then give its vote to another partition immediately, so
 * this node must stop counting the vote first.
 */
export function loseConnection(
  state: QdeviceClientState,
  why: string,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  tellTrouble(state, why, out);
  resetConnection(state);
  state.grace = undefined;
  if (!mayVoteCount(state)) {
    closeConnection(state, now, out);
    return;
  }
  state.phase = { kind: 'closing', until: instantAfter(now, state.config.heartbeatMs) };
}

/** Ends an attempt that the server has not accepted. The server still holds this node's earlier vote. */
export function abandonAttempt(
  state: QdeviceClientState,
  why: string,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  tellTrouble(state, why, out);
  resetConnection(state);
  closeConnection(state, now, out);
}

export function closeConnection(
  state: QdeviceClientState,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  out.push({ kind: 'disconnect', connection: state.connection });
  pause(state, now);
}

/** Handles a connection that is already closed. */
export function dropConnection(
  state: QdeviceClientState,
  why: string,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  if (state.phase.kind !== 'closing') tellTrouble(state, why, out);
  resetConnection(state);
  pause(state, now);
}

/**
 * Schedules the next attempt after a random delay, so that clients do not all reconnect at once after a server
 * restart.
 */
function pause(state: QdeviceClientState, now: Instant): void {
  const share = qdeviceGraceEnd(state, now) === undefined ? PAUSE : GRACE_PAUSE;
  const pauseMs = state.dice.below(Math.ceil(state.config.heartbeatMs * share));
  state.phase = { kind: 'away', retryAt: instantAfter(now, milliseconds(pauseMs)) };
}

function tellTrouble(state: QdeviceClientState, why: string, out: QdeviceClientEffect[]): void {
  if (state.trouble === why) return;
  state.trouble = why;
  const text = `no vote from the arbitrator: ${why}; retrying`;
  out.push(note('warning', 'qdevice-lost', text));
}
