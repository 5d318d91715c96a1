/** Handles messages from the server. */
import { type Instant, instant } from '@holdfast/base';
import { decodeQdeviceMessage } from '../wire/codec.ts';
import type { QdeviceFrame } from '../wire/frames.ts';
import type { QdeviceMessage, QdeviceMessageOf } from '../wire/messages.ts';
import {
  describeQdeviceError,
  QDEVICE_ERROR,
  type QdeviceRingId,
  type QdeviceTlsSupport,
  type QdeviceVote,
} from '../wire/values.ts';
import {
  EXTENDED_HOLD_OPTION,
  REMEMBERS_VOTES_OPTION,
  VOTE_RESERVED_OPTION,
} from '../server/introduction.ts';
import { abandonAttempt, loseConnection } from './connection.ts';
import { isVoteStillHeld } from './grace.ts';
import type { QdeviceClientConfig, QdeviceClientEffect } from './protocol.ts';
import { beginReport } from './report.ts';
import {
  acknowledgeRefusal,
  beginSession,
  sendInit,
  sendMessage,
  sendRequest,
} from './requests.ts';
import { mayVoteCount, type QdeviceClientState } from './state.ts';
import { recordVoteInterruption } from './unbroken-vote.ts';

/** The option number for `keepsActivePartition` (T7.3). */
const KEEP_ACTIVE_OPTION = 23;

export function onMessage(
  state: QdeviceClientState,
  frame: QdeviceFrame,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  const read = frame.kind === 'message' ? decodeQdeviceMessage(frame.type, frame.body) : undefined;
  if (read?.ok !== true) {
    const why = `it sent an unreadable message of type ${frame.type}`;
    loseConnection(state, why, now, out);
    return;
  }
  const fault =
    state.phase.kind === 'ready'
      ? onReadyMessage(state, read.value, out)
      : onOpeningMessage(state, read.value, now, out);
  if (fault !== undefined) loseConnection(state, fault, now, out);
}

function unexpected({ kind }: QdeviceMessage): string {
  return `it sent an unexpected ${kind} message`;
}

/** Handles a message during the handshake. Returns the reason if the connection is unusable, otherwise undefined. */
function onOpeningMessage(
  state: QdeviceClientState,
  message: QdeviceMessage,
  now: Instant,
  out: QdeviceClientEffect[],
): string | undefined {
  const { phase } = state;
  if (phase.kind !== 'opening') return undefined;
  if (message.kind === 'server-error') return describeQdeviceError(message.error);
  if (message.kind === 'preinit-reply' && phase.step === 'preinit') {
    const tls = agreeOnTls(state.config, message.tlsSupport);
    if (tls === 'clear') sendInit(state, now, out);
    else if (tls === 'secured') {
      state.phase = { ...phase, step: 'tls' };
      sendRequest(state, (seq) => ({ kind: 'starttls', seq }), out);
      out.push({ kind: 'start-tls', connection: state.connection });
    } else return tls.fault;
    return undefined;
  }
  if (message.kind !== 'init-reply' || phase.step !== 'init') return unexpected(message);
  return onInitReply(state, message, now, out);
}

/** Negotiates whether to use TLS (T7.12). */
function agreeOnTls(
  { tls }: QdeviceClientConfig,
  server: QdeviceTlsSupport,
): 'clear' | 'secured' | { readonly fault: string } {
  if (tls === 'required' && server === 'unsupported')
    return { fault: 'it does not support TLS, but quorum.device.net.tls is set to required' };
  if (tls === 'off' && server === 'required')
    return { fault: 'it requires TLS, but quorum.device.net.tls is off' };
  return tls === 'off' || server === 'unsupported' ? 'clear' : 'secured';
}

function onInitReply(
  state: QdeviceClientState,
  message: QdeviceMessageOf<'init-reply'>,
  now: Instant,
  out: QdeviceClientEffect[],
): string | undefined {
  if (message.error !== QDEVICE_ERROR.none) {
    abandonAttempt(state, describeRefusal(state.config, message.error), now, out);
    return undefined;
  }
  const options = message.supportedOptions ?? [];
  state.doesServerRemember = options.includes(REMEMBERS_VOTES_OPTION);
  state.doesServerExtendHold = options.includes(EXTENDED_HOLD_OPTION);
  if (state.doesServerRemember) state.trustedFrom = instant(0);
  state.isVoteCarriedOver = isVoteStillHeld(state, options.includes(VOTE_RESERVED_OPTION), now);
  // This node's clock may have been stopped, so only the server can confirm that the vote has not moved.
  const hasStayed = state.isVoteCarriedOver && options.includes(VOTE_RESERVED_OPTION);
  if (!hasStayed && state.connection > 1) recordVoteInterruption(state);
  if (!state.doesServerRemember && state.grace !== undefined)
    state.grace = { ...state.grace, vote: undefined };
  beginSession(state, now, out);
  if (options.includes(KEEP_ACTIVE_OPTION)) {
    const { keepsActivePartition } = state.config;
    sendRequest(state, (seq) => ({ kind: 'set-option', seq, keepsActivePartition }), out);
  }
  beginReport(state, { isFirst: true }, out);
  return undefined;
}

function describeRefusal({ clusterName }: QdeviceClientConfig, error: number): string {
  const fix = 'rename one of them (crm cluster rename)';
  if (error === QDEVICE_ERROR.clusterNameInUse)
    return `another cluster named "${clusterName}" uses this arbitrator; ${fix}`;
  const text = describeQdeviceError(error);
  return error === QDEVICE_ERROR.duplicateNodeId
    ? `${text}; if this persists, another cluster named "${clusterName}" uses this arbitrator: ${fix}`
    : text;
}

function onReadyMessage(
  state: QdeviceClientState,
  message: QdeviceMessage,
  out: QdeviceClientEffect[],
): string | undefined {
  switch (message.kind) {
    case 'echo-reply':
      if (state.echo?.seq !== message.seq) return undefined;
      state.provenAt = state.echo.sentAt;
      state.echo = undefined;
      if (state.vote === 'ack') state.listing = message.listing ?? 'unknown';
      return undefined;
    case 'set-option-reply':
      return undefined;
    case 'node-list-reply':
    case 'ask-for-vote-reply':
    case 'heuristics-change-reply':
      takeVote(state, message);
      return undefined;
    case 'vote-info':
      onVoteInfo(state, message, out);
      return undefined;
    case 'server-error':
      return describeQdeviceError(message.error);
    case 'preinit':
    case 'preinit-reply':
    case 'starttls':
    case 'init':
    case 'init-reply':
    case 'set-option':
    case 'echo-request':
    case 'node-list':
    case 'ask-for-vote':
    case 'vote-info-reply':
    case 'heuristics-change':
      return unexpected(message);
  }
}

/** Records a vote from the server. A vote for any ring other than the last one reported does not count (T7.23). */
function takeVote(
  state: QdeviceClientState,
  { ringId, vote }: { readonly ringId: QdeviceRingId; readonly vote: QdeviceVote },
): void {
  const { ring, report } = state;
  if (vote === 'ack' || vote === 'nack') state.wasGranted = vote === 'ack';
  if (vote === 'nack') {
    // The server may reassign its vote as soon as this message is acknowledged, regardless of which ring the message
    // refers to.
    state.grace = undefined;
    state.listing = undefined;
    state.isVoteCarriedOver = false;
    recordVoteInterruption(state);
  }
  if (report !== undefined || ringId.seq !== ring?.id.seq || ringId.nodeId !== ring.id.nodeId)
    return;
  switch (vote) {
    case 'ack':
    case 'nack':
      state.vote = vote;
      return;
    case 'ask-later':
    case 'wait-for-reply':
      state.vote = undefined;
      return;
    case 'no-change':
      return;
  }
}

/**
 * Handles a vote notification. A NACK is acknowledged only after all members have counted it. Until then, the server
 * will not give its vote to another partition.
 */
function onVoteInfo(
  state: QdeviceClientState,
  message: QdeviceMessageOf<'vote-info'>,
  out: QdeviceClientEffect[],
): void {
  takeVote(state, message);
  acknowledgeRefusal(state, out);
  const { seq } = message;
  const isRevoked = message.vote === 'nack' && state.vote !== 'ack';
  if (isRevoked && mayVoteCount(state)) state.refusalSeq = seq;
  else sendMessage(state, { kind: 'vote-info-reply', seq }, out);
}

/** Polls for the vote. Only `ffsplit` notifies the client when its decision changes (T7.26, T7.43). */
export function askForVote(state: QdeviceClientState, out: QdeviceClientEffect[]): void {
  if (state.config.algorithm === 'ffsplit' || state.vote === 'ack') return;
  if (state.report !== undefined) return;
  sendRequest(state, (seq) => ({ kind: 'ask-for-vote', seq }), out);
}
