/**
 * The arbitrator client as a state machine. It maintains one connection and reconnects as long as there is a
 * membership to report. A vote counts only for the ring for which it was given, and only while the server is
 * guaranteed to consider this node connected (T7.48, T7.49).
 */
import { type Instant, instant, instantAfter, milliseconds } from '@holdfast/base';
import { askForVote, onMessage } from './answers.ts';
import {
  abandonAttempt,
  closeConnection,
  dropConnection,
  loseConnection,
  openConnection,
} from './connection.ts';
import { renewGrace } from './grace.ts';
import type { QdeviceClientConfig, QdeviceClientEffect, QdeviceClientInput } from './protocol.ts';
import { beginReport, onHeuristics, onHeuristicsChanged, runHeuristics } from './report.ts';
import {
  acknowledgeRefusal,
  sendConfiguration,
  sendInit,
  sendMessage,
  sendQuorumList,
  sendRequest,
} from './requests.ts';
import {
  qdeviceGraceEnd,
  isWholeCluster,
  type QdeviceClientState,
  serverPatienceMs,
  wordAt,
} from './state.ts';
import { recordWholeClusterVote } from './unbroken-vote.ts';
import { endYieldingIfGranted, updateYielding } from './yielding.ts';
import { readQdeviceFrames } from '../wire/frames.ts';
import { isSameCluster } from '../wire/values.ts';

export function stepQdeviceClient(
  state: QdeviceClientState,
  input: QdeviceClientInput,
  now: Instant,
): QdeviceClientEffect[] {
  const out: QdeviceClientEffect[] = [];
  take(state, input, now, out);
  endYieldingIfGranted(state, out);
  if (state.isReplaced && state.phase.kind === 'ready')
    loseConnection(
      state,
      "another node's corosync.conf does not list this machine's address",
      now,
      out,
    );
  renewGrace(state);
  recordWholeClusterVote(state);
  // Give up the vote before closing the connection.
  const last = out.filter(({ kind }) => kind === 'disconnect');
  return [...out.filter(({ kind }) => kind !== 'disconnect'), ...tellVote(state, now), ...last];
}

function take(
  state: QdeviceClientState,
  input: QdeviceClientInput,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  switch (input.kind) {
    case 'membership':
      onMembership(state, input, now, out);
      return;
    case 'quorum':
      state.quorum = { isQuorate: input.isQuorate, nodes: input.nodes, standing: state.standing };
      if (state.phase.kind === 'ready' && state.report === undefined) sendQuorumList(state, out);
      return;
    case 'counted':
      onCounted(state, input, now, out);
      return;
    case 'configure':
      onConfigure(state, input.config, now, out);
      return;
    case 'heuristics':
      onHeuristics(state, input, now, out);
      return;
    case 'tick':
      onTick(state, now, out);
      return;
    case 'connected':
    case 'secured':
    case 'received':
    case 'closed':
      if (input.connection === state.connection) onConnection(state, input, now, out);
      return;
  }
}

/**
 * Applies a new configuration. Changes to the node list and the heuristics are reported on the existing connection, so
 * that a node running alone keeps its vote. Any other change requires a new connection.
 */
function onConfigure(
  state: QdeviceClientState,
  config: QdeviceClientConfig,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  const { config: before, phase, report } = state;
  // No node can hold a stale vote from before a server restart: the newly added nodes never had a vote, and all other
  // nodes are members.
  if (state.vote === 'ack' && isWholeCluster(state)) state.trustedFrom = instant(0);
  state.config = config;
  const differ = (part: (each: QdeviceClientConfig) => unknown): boolean =>
    JSON.stringify(part(before)) !== JSON.stringify(part(config));
  const isRenumbered = hasOtherIdentity(state);
  if (isRenumbered) state.sentIdentity = undefined;
  if (isRenumbered || differ((each) => ({ ...each, nodes: [], heuristics: 0, identity: 0 })))
    loseConnection(state, 'corosync.conf has changed', now, out);
  else if (phase.kind === 'ready' && report?.isFirst !== true && differ(({ nodes }) => nodes))
    sendConfiguration(state, 'changed-config', out);
  if (differ(({ heuristics }) => heuristics)) onHeuristicsChanged(state, out);
}

/** Returns true if none of the addresses by which the server recognizes this cluster remain. */
function hasOtherIdentity({ sentIdentity, config }: QdeviceClientState): boolean {
  return sentIdentity !== undefined && !isSameCluster(sentIdentity, config.identity ?? '');
}

/**
 * Handles a new membership. The vote for the previous ring is void, and any pending count of it is treated as
 * complete (T7.20).
 */
function onMembership(
  state: QdeviceClientState,
  { ringSeq, members, yieldReason }: QdeviceClientInput & { kind: 'membership' },
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  const isFirst = state.ring === undefined;
  const wasWhole = isWholeCluster(state);
  state.ring = { id: { nodeId: Math.min(...members), seq: ringSeq }, members };
  updateYielding(state, wasWhole ? yieldReason : undefined, out);
  state.vote = undefined;
  state.listing = undefined;
  state.counted = 'none';
  state.quorum = undefined;
  acknowledgeRefusal(state, out);
  if (state.phase.kind === 'ready') beginReport(state, { isFirst: false }, out);
  if (state.phase.kind === 'closing') closeConnection(state, now, out);
  if (isFirst) openConnection(state, now, out);
}

function onCounted(
  state: QdeviceClientState,
  { ringSeq, cast }: QdeviceClientInput & { kind: 'counted' },
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  if (ringSeq !== state.ring?.id.seq) return;
  state.counted = cast;
  if (cast === 'yes') return;
  acknowledgeRefusal(state, out);
  if (state.phase.kind === 'closing') closeConnection(state, now, out);
}

function onConnection(
  state: QdeviceClientState,
  input: QdeviceClientInput & { kind: 'connected' | 'secured' | 'received' | 'closed' },
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  const { phase, config } = state;
  if (phase.kind === 'away') return;
  switch (input.kind) {
    case 'connected': {
      if (phase.kind !== 'opening' || phase.step !== 'connect') return;
      const until = instantAfter(now, config.connectTimeoutMs);
      state.phase = { ...phase, step: 'preinit', until };
      state.trustedFrom = instantAfter(now, serverPatienceMs(config));
      const { clusterName } = config;
      sendRequest(state, (seq) => ({ kind: 'preinit', seq, clusterName }), out);
      return;
    }
    case 'secured':
      if (phase.kind === 'opening' && phase.step === 'tls') sendInit(state, now, out);
      return;
    case 'received':
      onBytes(state, input.bytes, now, out);
      return;
    case 'closed':
      dropConnection(state, input.why, now, out);
      return;
  }
}

function onBytes(
  state: QdeviceClientState,
  bytes: Uint8Array,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  const { connection } = state;
  for (const frame of readQdeviceFrames(state.reader, bytes)) {
    // An earlier message may have closed the connection. If so, ignore the rest.
    if (state.connection !== connection || state.phase.kind === 'away') return;
    if (state.phase.kind === 'closing') return;
    onMessage(state, frame, now, out);
  }
}

function onTick(state: QdeviceClientState, now: Instant, out: QdeviceClientEffect[]): void {
  const { phase } = state;
  switch (phase.kind) {
    case 'away':
      if (phase.retryAt <= now) openConnection(state, now, out);
      return;
    case 'opening':
      if (phase.until <= now) onOpeningTimeout(state, phase, now, out);
      return;
    case 'closing':
      if (phase.until <= now) closeConnection(state, now, out);
      return;
    case 'ready':
      if (state.echoAt <= now) beat(state, now, out);
      if (state.heuristicsAt !== undefined && state.heuristicsAt <= now) runHeuristics(state, out);
      return;
  }
}

function onOpeningTimeout(
  state: QdeviceClientState,
  phase: QdeviceClientState['phase'] & { kind: 'opening' },
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  const graceEnd = qdeviceGraceEnd(state, now);
  const why =
    phase.step === 'connect' ? 'the connection attempt timed out' : 'it stopped responding';
  if (graceEnd === undefined) loseConnection(state, why, now, out);
  else if (phase.step !== 'init') abandonAttempt(state, why, now, out);
  // The server may have accepted INIT. If so, closing the connection would tell the server that this node has given up
  // the vote.
  else state.phase = { ...phase, until: graceEnd };
}

/**
 * Sends an echo request twice per heartbeat interval. The server is considered lost if a request is still unanswered
 * when the next one is due (T7.49).
 */
function beat(state: QdeviceClientState, now: Instant, out: QdeviceClientEffect[]): void {
  const { echo, echoAt, config } = state;
  const soonMs = milliseconds(config.heartbeatMs / 8);
  if (echo !== undefined && now - echoAt > soonMs) {
    // This process was paused, so the response may be waiting in the socket. The vote has expired either way.
    state.echoAt = instantAfter(now, soonMs);
    return;
  }
  if (echo !== undefined) {
    // Closing the connection would tell the server that this node has given up the vote.
    if (qdeviceGraceEnd(state, now) !== undefined) state.echoAt = instantAfter(now, soonMs);
    else loseConnection(state, 'it stopped responding', now, out);
    return;
  }
  state.echoSeq += 1;
  state.echo = { seq: state.echoSeq, sentAt: now };
  state.echoAt = instantAfter(now, milliseconds(config.heartbeatMs / 2));
  sendMessage(state, { kind: 'echo-request', seq: state.echoSeq }, out);
  askForVote(state, out);
}

/** Returns a `vote` effect if the effective vote or its expiration time has changed. */
function tellVote(state: QdeviceClientState, now: Instant): QdeviceClientEffect[] {
  const { ring, told } = state;
  if (ring === undefined) return [];
  const ringSeq = ring.id.seq;
  const { cast, until } = wordAt(state, now);
  if (told?.ringSeq === ringSeq && told.cast === cast && told.until === until) return [];
  state.told = { ringSeq, cast, until };
  return [{ kind: 'vote', ringSeq, cast, until }];
}
