/** How a connection to the arbitrator begins and ends, and when the next one is tried. */
import { type Instant, instantAfter, milliseconds, note } from '@holdfast/base';
import type { QdeviceClientEffect } from './protocol.ts';
import {
  qdeviceGraceEnd,
  mayQdeviceVoteCount,
  type QdeviceClientState,
  resetQdeviceConnection,
} from './state.ts';

/** The longest random pause between two attempts, in heartbeats (T7.14). */
const PAUSE = 0.25;
/** The same during the grace period, and the time that a TCP connection may then take. */
const GRACE_PAUSE = 1 / 32;
const GRACE_CONNECT = 0.25;

export function openQdeviceConnection(
  state: QdeviceClientState,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  resetQdeviceConnection(state);
  state.connection += 1;
  const { connectTimeoutMs, heartbeatMs } = state.config;
  // The kernel repeats a lost SYN at growing intervals; a new attempt gets through sooner.
  const isUrgent = qdeviceGraceEnd(state, now) !== undefined;
  const limitMs = Math.min(connectTimeoutMs, isUrgent ? heartbeatMs * GRACE_CONNECT : Infinity);
  const until = instantAfter(now, milliseconds(limitMs));
  state.phase = { kind: 'opening', step: 'connect', until };
  out.push({ kind: 'connect', connection: state.connection });
}

/** This side ends it. The server may give its vote to others at once, so that it must not count here any more. */
export function loseQdeviceConnection(
  state: QdeviceClientState,
  why: string,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  tellTrouble(state, why, out);
  resetQdeviceConnection(state);
  state.grace = undefined;
  if (!mayQdeviceVoteCount(state)) {
    closeQdeviceConnection(state, now, out);
    return;
  }
  state.phase = { kind: 'closing', until: instantAfter(now, state.config.heartbeatMs) };
}

/** Ends an attempt that the server has not accepted. The server still holds this node's earlier vote. */
export function abandonQdeviceAttempt(
  state: QdeviceClientState,
  why: string,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  tellTrouble(state, why, out);
  resetQdeviceConnection(state);
  closeQdeviceConnection(state, now, out);
}

export function closeQdeviceConnection(
  state: QdeviceClientState,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  out.push({ kind: 'disconnect', connection: state.connection });
  pause(state, now);
}

/** It is closed already. */
export function dropQdeviceConnection(
  state: QdeviceClientState,
  why: string,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  if (state.phase.kind !== 'closing') tellTrouble(state, why, out);
  resetQdeviceConnection(state);
  pause(state, now);
}

/** Of random length: after its restart, the server is not asked by everybody at once. */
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
