/** The message types of the ring protocol (T1.3). */
import type { NodeId } from '@holdfast/base';
import type { RingId } from './ring-interface.ts';
import type { RingProtocolRange } from './versions.ts';

/** One sequenced message of one ring. */
export type McastMessage = {
  readonly kind: 'mcast';
  readonly ringId: RingId;
  readonly seq: number;
  readonly originator: NodeId;
  /** Whether the payload is a complete message of an old ring, retransmitted during recovery. */
  readonly isEncapsulated: boolean;
  /** Whether the message is delivered only after every member has received it (T1.35). */
  readonly isSafe: boolean;
  readonly payload: Uint8Array;
};

export type Token = {
  readonly kind: 'token';
  readonly ringId: RingId;
  /** Hop counter. A token that is not newer than the previous one is a retransmission. */
  readonly tokenSeq: number;
  /** Highest sequence number assigned on this ring. */
  readonly seq: number;
  /** The all-received-up-to value: every member has all messages up to this sequence number. */
  readonly aru: number;
  /** The node that last lowered `aru`, or 0 if none. */
  readonly aruOwner: number;
  /** Sequence numbers requested for retransmission. */
  readonly requests: readonly number[];
  /** Number of messages multicast in the last rotation, for flow control. */
  readonly flow: number;
  /** Total number of messages queued at all members, used to share the window fairly. */
  readonly backlog: number;
  /** Set during recovery while any member still has old messages to retransmit. */
  readonly isRecovering: boolean;
};

export type JoinMessage = {
  readonly kind: 'join';
  readonly sender: NodeId;
  readonly processors: readonly NodeId[];
  readonly failed: readonly NodeId[];
  readonly ringSeq: number;
  /** Digest of the sender's configuration, used to report mismatches, or 0 if there is none. */
  readonly digest: number;
  /** Whether the sender is leaving the ring. */
  readonly isLeaving: boolean;
  /** Protocol versions that the sender supports. Defaults to the first version only. */
  readonly protocol?: RingProtocolRange;
};

/** The state that a member of a forming ring reports about its old ring. */
export type CommitTokenMember = {
  readonly oldRingId: RingId;
  readonly aru: number;
  /**
   * Messages up to this sequence number have been, or may have been, delivered. All members of the old ring have them.
   */
  readonly settled: number;
  readonly hasAll: boolean;
};

export type CommitToken = {
  readonly kind: 'commit';
  readonly ringId: RingId;
  readonly tokenSeq: number;
  /** Node IDs in ascending order. */
  readonly members: readonly NodeId[];
  /** Filled in for the first `info.length` members. */
  readonly info: readonly CommitTokenMember[];
  /** Protocol version of the forming ring. Defaults to the first version. */
  readonly version?: number;
};

type MergeDetect = {
  readonly kind: 'merge';
  readonly sender: NodeId;
  readonly ringId: RingId;
};

export type HoldCancel = {
  readonly kind: 'hold-cancel';
  readonly sender: NodeId;
  readonly ringId: RingId;
};

export type RingMessage =
  | McastMessage
  | Token
  | JoinMessage
  | CommitToken
  | MergeDetect
  | HoldCancel;

export function sameRing(a: RingId, b: RingId): boolean {
  return a.representative === b.representative && a.seq === b.seq;
}

export function formatRingId({ representative, seq }: RingId): string {
  return `${representative}.${seq.toString(16)}`;
}
