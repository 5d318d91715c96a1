/** Sends the client's requests, in the same order as Corosync's own client (T7.10). */
import { type Instant, instantAfter, milliseconds, note } from '@holdfast/base';
import { encodeQdeviceMessage, QDEVICE_MESSAGE_TYPES } from '../wire/codec.ts';
import type { QdeviceMessage } from '../wire/messages.ts';
import { QDEVICE_OPTION_TYPES } from '../wire/options.ts';
import type { QdeviceClientEffect } from './protocol.ts';
import type { QdeviceClientState } from './state.ts';

export function sendMessage(
  { connection }: QdeviceClientState,
  message: QdeviceMessage,
  out: QdeviceClientEffect[],
): void {
  out.push({ kind: 'send', connection, bytes: encodeQdeviceMessage(message) });
}

/** Sends a request with the next sequence number. The numbering continues across connections (T7.11). */
export function sendRequest(
  state: QdeviceClientState,
  make: (seq: number) => QdeviceMessage,
  out: QdeviceClientEffect[],
): void {
  state.seq = (state.seq + 1) % 2 ** 32;
  sendMessage(state, make(state.seq), out);
}

export function sendInit(
  state: QdeviceClientState,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  const { config, ring, phase } = state;
  if (ring === undefined || phase.kind !== 'opening') return;
  state.phase = { ...phase, step: 'init' };
  state.initSentAt = now;
  state.sentIdentity = config.identity;
  sendRequest(
    state,
    (seq) => ({
      kind: 'init',
      seq,
      supportedMessages: QDEVICE_MESSAGE_TYPES,
      supportedOptions: QDEVICE_OPTION_TYPES,
      nodeId: config.self,
      algorithm: config.algorithm,
      heartbeatMs: config.heartbeatMs,
      tieBreaker: config.tieBreaker,
      ringId: ring.id,
      ...(config.identity !== undefined && { identity: config.identity }),
    }),
    out,
  );
}

/** Starts the session and its heartbeats after the server has accepted this node. */
export function beginSession(
  state: QdeviceClientState,
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  state.phase = { kind: 'ready' };
  state.provenAt = state.initSentAt;
  state.echoAt = instantAfter(now, milliseconds(state.config.heartbeatMs / 2));
  state.trouble = undefined;
  out.push(note('notice', 'qdevice-connected', 'connected to the arbitrator'));
}

export function sendMembership(state: QdeviceClientState, out: QdeviceClientEffect[]): void {
  const { ring, config, standing, isYielding } = state;
  if (ring === undefined) return;
  const heuristics = isYielding ? 'fail' : config.heuristics && state.heuristics;
  sendRequest(
    state,
    (seq) => ({
      kind: 'node-list',
      seq,
      listType: 'membership',
      ringId: ring.id,
      nodes: ring.members.map((nodeId) => ({ nodeId })),
      ...(heuristics !== undefined && { heuristics }),
      ...(standing && { standing }),
    }),
    out,
  );
}

export function sendConfiguration(
  state: QdeviceClientState,
  listType: 'initial-config' | 'changed-config',
  out: QdeviceClientEffect[],
): void {
  const nodes = state.config.nodes.map((nodeId) => ({ nodeId }));
  sendRequest(state, (seq) => ({ kind: 'node-list', seq, listType, nodes }), out);
}

export function sendQuorumList(state: QdeviceClientState, out: QdeviceClientEffect[]): void {
  const { quorum } = state;
  if (quorum === undefined) return;
  const { isQuorate, nodes, standing } = quorum;
  sendRequest(
    state,
    (seq) => ({
      kind: 'node-list',
      seq,
      listType: 'quorum',
      isQuorate,
      nodes,
      ...(standing && { standing }),
    }),
    out,
  );
}

/**
 * Acknowledges a pending NACK. The server may not give its vote to another partition until it has received this
 * acknowledgment (T7.48 c).
 */
export function acknowledgeRefusal(state: QdeviceClientState, out: QdeviceClientEffect[]): void {
  const { refusalSeq } = state;
  if (refusalSeq === undefined) return;
  state.refusalSeq = undefined;
  sendMessage(state, { kind: 'vote-info-reply', seq: refusalSeq }, out);
}
