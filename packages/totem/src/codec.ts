/**
 * Encodes and decodes frames. A frame consists of a header (cluster, sender and incarnation) and one message. Every
 * field is bounds-checked, and malformed input yields undefined instead of an exception.
 */
import type { NodeId } from '@holdfast/base';
import {
  getUint16,
  getUint32,
  getUint64,
  getUint8,
  getBytes,
  getNodeId,
  getNodeIds,
  getRingId,
  putUint16,
  putUint32,
  putUint64,
  putUint8,
  putBytes,
  putNodeIds,
  putRingId,
  type WireReader,
  wireReader,
  type WireWriter,
  wireWriter,
} from './fields.ts';
import {
  decodeProtocolRange,
  encodeProtocolRange,
  FIRST_PROTOCOL_VERSION,
  isFrameReadable,
  RING_PROTOCOL_VERSIONS,
} from './versions.ts';
import type {
  CommitToken,
  JoinMessage,
  McastMessage,
  CommitTokenMember,
  RingMessage,
  Token,
} from './message.ts';

export type RingFrameHeader = {
  /** Digest of the cluster name. Datagrams from other clusters are dropped. */
  readonly cluster: number;
  readonly sender: NodeId;
  /** Increases each time the sender starts. */
  readonly incarnation: number;
  /** Increases with each datagram of this incarnation, so that replays can be detected. */
  readonly count: number;
  /** Protocol version of the message. Defaults to the first version. */
  readonly version?: number;
};

export type RingFrame = { readonly header: RingFrameHeader; readonly message: RingMessage };

const MAGIC = 0x4866;
const HEADER_BYTES = 28;
const MCAST_BYTES = 12 + 8 + 4 + 1 + 2;
export const RETRANSMIT_REQUESTS_MAX = 64;
/** Default payload size of a message, which fits in one Ethernet frame. */
export const DEFAULT_PAYLOAD_BYTES = 1300;
/** Size of a frame in bytes, excluding its payload. Encapsulation during recovery adds this overhead a second time. */
export const FRAME_OVERHEAD_BYTES = HEADER_BYTES + MCAST_BYTES;

/** Value of the first byte of a join whose sender is leaving. Other values encode the sender's protocol versions. */
const LEAVING = 1;
const FIRST_ALONE = { oldest: FIRST_PROTOCOL_VERSION, newest: FIRST_PROTOCOL_VERSION };

/** Flags of a multicast message. */
const ENCAPSULATED = 1;
const SAFE = 2;

const KINDS: readonly RingMessage['kind'][] = [
  'mcast',
  'token',
  'join',
  'commit',
  'merge',
  'hold-cancel',
];

export function encodeRingFrame(frame: RingFrame): Uint8Array {
  const to = wireWriter(new Uint8Array(frameBytes(frame.message)));
  putFrame(to, frame);
  return to.bytes;
}

export function frameBytes(message: RingMessage): number {
  return HEADER_BYTES + sizeOf(message);
}

/** Writes a frame. The payload of a multicast may already be in place in the buffer. */
export function putFrame(to: WireWriter, { header, message }: RingFrame): void {
  putUint16(to, MAGIC);
  putUint8(to, header.version ?? FIRST_PROTOCOL_VERSION);
  putUint8(to, KINDS.indexOf(message.kind));
  putUint32(to, header.cluster);
  putUint32(to, header.sender);
  putUint64(to, header.incarnation);
  putUint64(to, header.count);
  putMessage(to, message);
}

/** Decodes a frame. Returns undefined if it is malformed or its version is outside `range`. */
export function decodeRingFrame(
  bytes: Uint8Array,
  range = RING_PROTOCOL_VERSIONS,
): RingFrame | undefined {
  if (bytes.length < HEADER_BYTES) return undefined;
  const from = wireReader(bytes);
  if (getUint16(from) !== MAGIC) return undefined;
  const version = getUint8(from);
  const kind = KINDS[getUint8(from)];
  const cluster = getUint32(from);
  const sender = getNodeId(from);
  const incarnation = getUint64(from);
  const count = getUint64(from);
  if (kind === undefined || sender === undefined || !isFrameReadable(kind, version, range))
    return undefined;
  const message = getMessage(from, kind, { sender, version });
  if (message === undefined || from.isBad || from.at !== bytes.length) return undefined;
  return { header: { cluster, sender, incarnation, count, version }, message };
}

/** Encodes a message of an old ring for encapsulation in another message. */
export function encodeMcast(message: McastMessage): Uint8Array {
  const to = wireWriter(new Uint8Array(sizeOf(message)));
  putMessage(to, message);
  return to.bytes;
}

export function decodeMcast(bytes: Uint8Array): McastMessage | undefined {
  const from = wireReader(bytes);
  const message = getMcast(from);
  return message === undefined || from.isBad || from.at !== bytes.length ? undefined : message;
}

function sizeOf(message: RingMessage): number {
  switch (message.kind) {
    case 'mcast':
      return MCAST_BYTES + message.payload.length;
    case 'token':
      return 12 + 8 + 8 + 8 + 4 + 2 + 4 + 1 + 2 + 8 * message.requests.length;
    case 'join':
      return 1 + 8 + 4 + 2 + 4 * message.processors.length + 2 + 4 * message.failed.length;
    case 'commit':
      return 12 + 8 + 2 + 4 * message.members.length + 2 + 29 * message.info.length;
    case 'merge':
    case 'hold-cancel':
      return 12;
  }
}

function putMessage(to: WireWriter, message: RingMessage): void {
  switch (message.kind) {
    case 'mcast':
      putRingId(to, message.ringId);
      putUint64(to, message.seq);
      putUint32(to, message.originator);
      putUint8(to, (message.isEncapsulated ? ENCAPSULATED : 0) | (message.isSafe ? SAFE : 0));
      putBytes(to, message.payload);
      return;
    case 'token':
      putToken(to, message);
      return;
    case 'join':
      putUint8(
        to,
        message.isLeaving ? LEAVING : encodeProtocolRange(message.protocol ?? FIRST_ALONE),
      );
      putUint64(to, message.ringSeq);
      putUint32(to, message.digest);
      putNodeIds(to, message.processors);
      putNodeIds(to, message.failed);
      return;
    case 'commit':
      putCommit(to, message);
      return;
    case 'merge':
    case 'hold-cancel':
      putRingId(to, message.ringId);
      return;
  }
}

function putToken(to: WireWriter, token: Token): void {
  putRingId(to, token.ringId);
  putUint64(to, token.tokenSeq);
  putUint64(to, token.seq);
  putUint64(to, token.aru);
  putUint32(to, token.aruOwner);
  putUint16(to, token.flow);
  putUint32(to, token.backlog);
  putUint8(to, token.isRecovering ? 1 : 0);
  putUint16(to, token.requests.length);
  for (const seq of token.requests) putUint64(to, seq);
}

function putCommit(to: WireWriter, commit: CommitToken): void {
  putRingId(to, commit.ringId);
  putUint64(to, commit.tokenSeq);
  putNodeIds(to, commit.members);
  putUint16(to, commit.info.length);
  for (const { oldRingId, aru, settled, hasAll } of commit.info) {
    putUint32(to, oldRingId.representative);
    putUint64(to, oldRingId.seq);
    putUint64(to, aru);
    putUint64(to, settled);
    putUint8(to, hasAll ? 1 : 0);
  }
}

function getMessage(
  from: WireReader,
  kind: RingMessage['kind'],
  { sender, version }: { readonly sender: NodeId; readonly version: number },
): RingMessage | undefined {
  switch (kind) {
    case 'mcast':
      return getMcast(from);
    case 'token':
      return getToken(from);
    case 'join':
      return getJoin(from, sender);
    case 'commit':
      return getCommit(from, version);
    case 'merge':
    case 'hold-cancel': {
      const ringId = getRingId(from);
      return ringId === undefined ? undefined : { kind, sender, ringId };
    }
  }
}

function getMcast(from: WireReader): McastMessage | undefined {
  const ringId = getRingId(from);
  const seq = getUint64(from);
  const originator = getNodeId(from);
  const flags = getUint8(from);
  const payload = getBytes(from);
  if (from.isBad || ringId === undefined || originator === undefined) return undefined;
  const isEncapsulated = (flags & ENCAPSULATED) !== 0;
  const isSafe = (flags & SAFE) !== 0;
  return { kind: 'mcast', ringId, seq, originator, isEncapsulated, isSafe, payload };
}

function getToken(from: WireReader): Token | undefined {
  const ringId = getRingId(from);
  const tokenSeq = getUint64(from);
  const seq = getUint64(from);
  const aru = getUint64(from);
  const aruOwner = getUint32(from);
  const flow = getUint16(from);
  const backlog = getUint32(from);
  const isRecovering = getUint8(from) === 1;
  const count = getUint16(from);
  if (ringId === undefined || count > RETRANSMIT_REQUESTS_MAX || aru > seq) return undefined;
  const requests: number[] = [];
  for (let index = 0; index < count && !from.isBad; index += 1) requests.push(getUint64(from));
  return {
    kind: 'token',
    ringId,
    tokenSeq,
    seq,
    aru,
    aruOwner,
    requests,
    flow,
    backlog,
    isRecovering,
  };
}

function getJoin(from: WireReader, sender: NodeId): JoinMessage | undefined {
  const first = getUint8(from);
  const isLeaving = first === LEAVING;
  const protocol = isLeaving || first === 0 ? undefined : decodeProtocolRange(first);
  const ringSeq = getUint64(from);
  const digest = getUint32(from);
  const processors = getNodeIds(from);
  const failed = getNodeIds(from);
  if (processors === undefined || failed === undefined) return undefined;
  const join = { kind: 'join', sender, processors, failed, ringSeq, digest, isLeaving } as const;
  return protocol === undefined ? join : { ...join, protocol };
}

function getCommit(from: WireReader, version: number): CommitToken | undefined {
  const ringId = getRingId(from);
  const tokenSeq = getUint64(from);
  const members = getNodeIds(from);
  const count = getUint16(from);
  if (ringId === undefined || members === undefined || count > members.length) return undefined;
  const info: CommitTokenMember[] = [];
  for (let index = 0; index < count && !from.isBad; index += 1) {
    const oldRingId = getRingId(from);
    const aru = getUint64(from);
    const settled = getUint64(from);
    const hasAll = getUint8(from) === 1;
    if (oldRingId === undefined) return undefined;
    info.push({ oldRingId, aru, settled, hasAll });
  }
  return { kind: 'commit', ringId, tokenSeq, members, info, version };
}
