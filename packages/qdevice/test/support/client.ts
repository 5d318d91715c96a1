/** A test harness for one quorum device client, which controls its clock and records its effects. */
import { instant, milliseconds, nodeId } from '@holdfast/base';
import {
  checkQdeviceClientInvariants,
  decodeQdeviceMessage,
  encodeQdeviceMessage,
  makeQdeviceFrameReader,
  newQdeviceClient,
  type QdeviceCast,
  type QdeviceClientConfig,
  type QdeviceClientEffect,
  type QdeviceClientInput,
  type QdeviceClientState,
  type QdeviceMessage,
  readQdeviceFrames,
  stepQdeviceClient,
} from '@holdfast/qdevice';

export const HEARTBEAT_MS = 8000;

export const CLIENT_CONFIG: QdeviceClientConfig = {
  server: 'arbiter.example 5403',
  clusterName: 'spec',
  self: nodeId(1),
  nodes: [nodeId(1), nodeId(2)],
  algorithm: 'ffsplit',
  tieBreaker: { mode: 'lowest' },
  keepsActivePartition: true,
  tls: 'on',
  heartbeatMs: milliseconds(HEARTBEAT_MS),
  connectTimeoutMs: milliseconds(HEARTBEAT_MS),
  heuristics: undefined,
};

export type TestClient = {
  readonly state: QdeviceClientState;
  readonly give: (atMs: number, input: QdeviceClientInput) => QdeviceClientEffect[];
  /** Delivers a server message on the current connection. */
  readonly hear: (atMs: number, message: QdeviceMessage) => QdeviceClientEffect[];
  readonly join: (atMs: number, ringSeq: number, members: readonly number[]) => void;
  /** Runs the handshake, from the first packet to the initial reports. */
  readonly connect: (atMs: number, supportedOptions?: readonly number[]) => void;
  /** Returns the messages that the client has sent since the last call. */
  readonly sent: () => readonly QdeviceMessage[];
  readonly vote: () => QdeviceCast | undefined;
  readonly connection: () => number;
};

export function testClient(changes: Partial<QdeviceClientConfig> = {}): TestClient {
  const state = newQdeviceClient({ ...CLIENT_CONFIG, ...changes }, 1);
  let sent: QdeviceMessage[] = [];
  let vote: QdeviceCast | undefined;
  const give = (atMs: number, input: QdeviceClientInput): QdeviceClientEffect[] => {
    const effects = stepQdeviceClient(state, input, instant(atMs));
    checkQdeviceClientInvariants(state);
    for (const effect of effects) {
      if (effect.kind === 'vote') vote = effect.cast;
      if (effect.kind === 'send') sent.push(...messagesIn(effect.bytes));
    }
    return effects;
  };
  const hear = (atMs: number, message: QdeviceMessage): QdeviceClientEffect[] =>
    give(atMs, {
      kind: 'received',
      connection: state.connection,
      bytes: encodeQdeviceMessage(message),
    });
  return {
    state,
    give,
    hear,
    join: (atMs, ringSeq, members) => {
      give(atMs, { kind: 'membership', ringSeq, members: members.map(nodeId) });
    },
    connect: (atMs, supportedOptions = []) => {
      give(atMs, { kind: 'connected', connection: state.connection });
      hear(atMs, {
        kind: 'preinit-reply',
        seq: 1,
        tlsSupport: 'unsupported',
        isClientCertRequired: false,
      });
      hear(atMs, { kind: 'init-reply', error: 0, seq: 2, supportedOptions });
    },
    sent: () => {
      const seen = sent;
      sent = [];
      return seen;
    },
    vote: () => vote,
    connection: () => state.connection,
  };
}

export function messagesIn(bytes: Uint8Array): readonly QdeviceMessage[] {
  return readQdeviceFrames(makeQdeviceFrameReader(32_768), bytes).flatMap((frame) => {
    const read =
      frame.kind === 'message' ? decodeQdeviceMessage(frame.type, frame.body) : undefined;
    return read?.ok === true ? [read.value] : [];
  });
}
