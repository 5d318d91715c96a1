/**
 * Encodes and decodes frames. A frame consists of a header (cluster, sender and incarnation) and one message. Every
 * field is bounds-checked, and malformed input yields undefined instead of an exception.
 */
import type { NodeId } from '@holdfast/base';
import {
  getTotemUint16,
  getTotemUint32,
  getTotemUint64,
  getTotemUint8,
  getTotemBytes,
  getTotemNode,
  getTotemNodes,
  getTotemRing,
  putTotemUint16,
  putTotemUint32,
  putTotemUint64,
  putTotemUint8,
  putTotemBytes,
  putTotemNodes,
  putTotemRing,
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
  TotemCommitToken,
  TotemJoin,
  TotemMcast,
  TotemCommitTokenMember,
  RingMessage,
  TotemToken,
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
export const DEFAULT_TOTEM_PAYLOAD_BYTES = 1300;
/** Bytes of a frame other than its payload. Encapsulation during recovery adds this overhead a second time. */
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
  putTotemUint16(to, MAGIC);
  putTotemUint8(to, header.version ?? FIRST_PROTOCOL_VERSION);
  putTotemUint8(to, KINDS.indexOf(message.kind));
  putTotemUint32(to, header.cluster);
  putTotemUint32(to, header.sender);
  putTotemUint64(to, header.incarnation);
  putTotemUint64(to, header.count);
  putMessage(to, message);
}

/** Decodes a frame. Returns undefined if it is malformed or its version is outside `range`. */
export function decodeRingFrame(
  bytes: Uint8Array,
  range = RING_PROTOCOL_VERSIONS,
): RingFrame | undefined {
  if (bytes.length < HEADER_BYTES) return undefined;
  const from = wireReader(bytes);
  if (getTotemUint16(from) !== MAGIC) return undefined;
  const version = getTotemUint8(from);
  const kind = KINDS[getTotemUint8(from)];
  const cluster = getTotemUint32(from);
  const sender = getTotemNode(from);
  const incarnation = getTotemUint64(from);
  const count = getTotemUint64(from);
  if (kind === undefined || sender === undefined || !isFrameReadable(kind, version, range))
    return undefined;
  const message = getMessage(from, kind, { sender, version });
  if (message === undefined || from.isBad || from.at !== bytes.length) return undefined;
  return { header: { cluster, sender, incarnation, count, version }, message };
}

/** Encodes a message of an old ring for encapsulation in another message. */
export function encodeMcast(message: TotemMcast): Uint8Array {
  const to = wireWriter(new Uint8Array(sizeOf(message)));
  putMessage(to, message);
  return to.bytes;
}

export function decodeMcast(bytes: Uint8Array): TotemMcast | undefined {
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
      putTotemRing(to, message.ringId);
      putTotemUint64(to, message.seq);
      putTotemUint32(to, message.originator);
      putTotemUint8(to, (message.isEncapsulated ? ENCAPSULATED : 0) | (message.isSafe ? SAFE : 0));
      putTotemBytes(to, message.payload);
      return;
    case 'token':
      putToken(to, message);
      return;
    case 'join':
      putTotemUint8(
        to,
        message.isLeaving ? LEAVING : encodeProtocolRange(message.protocol ?? FIRST_ALONE),
      );
      putTotemUint64(to, message.ringSeq);
      putTotemUint32(to, message.digest);
      putTotemNodes(to, message.processors);
      putTotemNodes(to, message.failed);
      return;
    case 'commit':
      putCommit(to, message);
      return;
    case 'merge':
    case 'hold-cancel':
      putTotemRing(to, message.ringId);
      return;
  }
}

function putToken(to: WireWriter, token: TotemToken): void {
  putTotemRing(to, token.ringId);
  putTotemUint64(to, token.tokenSeq);
  putTotemUint64(to, token.seq);
  putTotemUint64(to, token.aru);
  putTotemUint32(to, token.aruOwner);
  putTotemUint16(to, token.flow);
  putTotemUint32(to, token.backlog);
  putTotemUint8(to, token.isRecovering ? 1 : 0);
  putTotemUint16(to, token.requests.length);
  for (const seq of token.requests) putTotemUint64(to, seq);
}

function putCommit(to: WireWriter, commit: TotemCommitToken): void {
  putTotemRing(to, commit.ringId);
  putTotemUint64(to, commit.tokenSeq);
  putTotemNodes(to, commit.members);
  putTotemUint16(to, commit.info.length);
  for (const { oldRingId, aru, settled, hasAll } of commit.info) {
    putTotemUint32(to, oldRingId.representative);
    putTotemUint64(to, oldRingId.seq);
    putTotemUint64(to, aru);
    putTotemUint64(to, settled);
    putTotemUint8(to, hasAll ? 1 : 0);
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
      const ringId = getTotemRing(from);
      return ringId === undefined ? undefined : { kind, sender, ringId };
    }
  }
}

function getMcast(from: WireReader): TotemMcast | undefined {
  const ringId = getTotemRing(from);
  const seq = getTotemUint64(from);
  const originator = getTotemNode(from);
  const flags = getTotemUint8(from);
  const payload = getTotemBytes(from);
  if (from.isBad || ringId === undefined || originator === undefined) return undefined;
  const isEncapsulated = (flags & ENCAPSULATED) !== 0;
  const isSafe = (flags & SAFE) !== 0;
  return { kind: 'mcast', ringId, seq, originator, isEncapsulated, isSafe, payload };
}

function getToken(from: WireReader): TotemToken | undefined {
  const ringId = getTotemRing(from);
  const tokenSeq = getTotemUint64(from);
  const seq = getTotemUint64(from);
  const aru = getTotemUint64(from);
  const aruOwner = getTotemUint32(from);
  const flow = getTotemUint16(from);
  const backlog = getTotemUint32(from);
  const isRecovering = getTotemUint8(from) === 1;
  const count = getTotemUint16(from);
  if (ringId === undefined || count > RETRANSMIT_REQUESTS_MAX || aru > seq) return undefined;
  const requests: number[] = [];
  for (let index = 0; index < count && !from.isBad; index += 1) requests.push(getTotemUint64(from));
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

function getJoin(from: WireReader, sender: NodeId): TotemJoin | undefined {
  const first = getTotemUint8(from);
  const isLeaving = first === LEAVING;
  const protocol = isLeaving || first === 0 ? undefined : decodeProtocolRange(first);
  const ringSeq = getTotemUint64(from);
  const digest = getTotemUint32(from);
  const processors = getTotemNodes(from);
  const failed = getTotemNodes(from);
  if (processors === undefined || failed === undefined) return undefined;
  const join = { kind: 'join', sender, processors, failed, ringSeq, digest, isLeaving } as const;
  return protocol === undefined ? join : { ...join, protocol };
}

function getCommit(from: WireReader, version: number): TotemCommitToken | undefined {
  const ringId = getTotemRing(from);
  const tokenSeq = getTotemUint64(from);
  const members = getTotemNodes(from);
  const count = getTotemUint16(from);
  if (ringId === undefined || members === undefined || count > members.length) return undefined;
  const info: TotemCommitTokenMember[] = [];
  for (let index = 0; index < count && !from.isBad; index += 1) {
    const oldRingId = getTotemRing(from);
    const aru = getTotemUint64(from);
    const settled = getTotemUint64(from);
    const hasAll = getTotemUint8(from) === 1;
    if (oldRingId === undefined) return undefined;
    info.push({ oldRingId, aru, settled, hasAll });
  }
  return { kind: 'commit', ringId, tokenSeq, members, info, version };
}
