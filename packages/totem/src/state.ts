/** The state of the ring. It is plain data and is modified only by `stepRing` and the functions it calls. */
import { assert, type Instant, type NodeId, type Note } from '@holdfast/base';
import type { McastMessage, CommitTokenMember, RingMessage, Token } from './message.ts';
import { type RingCounters, newRingCounters } from './counters.ts';
import type { PeerIncarnation } from './peer-incarnations.ts';
import {
  type PayloadAssembly,
  DEFAULT_MESSAGE_ROOM,
  MESSAGE_ROOM_MAX,
  MESSAGE_ROOM_MIN,
} from './packing.ts';
import type { RingId, RingEvent } from './ring-interface.ts';
import {
  FIRST_PROTOCOL_VERSION,
  RING_PROTOCOL_VERSIONS,
  type RingProtocolRange,
} from './versions.ts';
import { type SendRefusal, newSendQueue, type SendQueue } from './queue.ts';
import { newSlab, type Slab } from './slab.ts';
import type { TotemTimeouts } from './timeouts.ts';

export type RingConfig = TotemTimeouts & {
  readonly self: NodeId;
  /** All configured nodes, including this one. */
  readonly nodes: readonly NodeId[];
  readonly clusterName: string;
  /** Maximum number of messages per token rotation, and maximum number that one member may send per token visit. */
  readonly windowSize?: number;
  readonly maxMessages?: number;
  /** Number of rotations without progress before a member that cannot receive is excluded. */
  readonly failRecvConst?: number;
  /** Number of idle token visits after a safe message before the representative holds the token. The minimum is 3. */
  readonly idleVisitsMax?: number;
  /**
   * Payload bytes per message, from 1100 to 60,000. Choose the size that the network carries most efficiently in a
   * single datagram.
   */
  readonly messageBytes?: number;
  /** 32-bit digest of the configuration, or 0 if unknown. Peers whose joins carry a different digest are reported. */
  readonly digest?: number;
  /** Protocol versions to use. Defaults to those of this release. */
  readonly protocol?: RingProtocolRange;
};

export type RingInput =
  | { readonly kind: 'start' }
  /**
   * A received datagram. The caller must not modify the bytes afterward, because messages are stored without copying.
   */
  | { readonly kind: 'datagram'; readonly bytes: Uint8Array }
  | {
      readonly kind: 'multicast';
      readonly payload: Uint8Array;
      /**
       * Whether to delay delivery until every member has received the payload. If the ring changes first, the payload
       * is delivered in a transitional membership.
       */
      readonly isSafe?: boolean;
    }
  /**
   * Changes the nodes, timeouts or limits without interrupting the ring. The node ID and cluster name cannot change.
   */
  | { readonly kind: 'configure'; readonly config: RingConfig }
  /** Forms a ring without a node that is known to have lost power, instead of waiting for the timeouts. */
  | { readonly kind: 'exclude'; readonly node: NodeId }
  /** Leaves the ring. Nothing is sent afterward. */
  | { readonly kind: 'leave' }
  | { readonly kind: 'tick' };

export type RingEffect =
  /** The value must be on stable storage before any later effect is performed. */
  | { readonly kind: 'persist-ring-seq'; readonly seq: number }
  /**
   * `all` means every other configured node. The bytes must not be modified or transferred, because the ring retains
   * them.
   */
  | { readonly kind: 'send'; readonly to: NodeId | 'all'; readonly bytes: Uint8Array }
  | RingEvent
  | {
      readonly kind: 'refused';
      readonly payload: Uint8Array;
      readonly why: SendRefusal;
      /** The reason as an error message. */
      readonly text: string;
    }
  | Note;

/** The messages of one ring. Each ring has its own store (T0.2). */
export type RingMessageStore = {
  readonly ringId: RingId;
  readonly messages: Map<number, McastMessage>;
  /** All messages up to this sequence number have been received. */
  aru: number;
  /** Highest known sequence number. */
  high: number;
  /** All messages up to this sequence number have been delivered or, in recovery, unpacked. */
  delivered: number;
  /** All messages up to this sequence number have been freed because all members have them. */
  freed: number;
  /** Every member has all messages up to this sequence number (T1.20, T1.35). */
  stable: number;
  /** Sequence number of the newest safe message, or 0 if there is none. */
  lastSafe: number;
};

/** A member's state from previous token visits. */
export type TokenRotation = {
  lastTokenSeq: number;
  /** The token as it was forwarded, kept for retransmission. */
  sent: Token | undefined;
  lastAru: number;
  lastSeq: number;
  /** Number of messages that this member multicast at the last visit, including retransmissions (trc in the paper). */
  sentLastVisit: number;
  /** Number of messages queued on this member at the start of the last visit (pbl in the paper). */
  waitingLastVisit: number;
  /** Time of the last token visit, or undefined before the first visit in the operational phase. */
  lastVisitAt: Instant | undefined;
  /** Number of consecutive visits without activity. */
  idleVisits: number;
  /** Every member knows that all members have all messages up to this sequence number. */
  settledSeq: number;
  /**
   * Whether the representative may be holding the token. If so, this member must request the token before it can send.
   */
  mayBeHeld: boolean;
  /** Number of consecutive visits in which the aru did not advance and was below the highest sequence number. */
  stuckVisits: number;
};

export type RingRecovery = {
  readonly members: readonly NodeId[];
  readonly info: readonly CommitTokenMember[];
  readonly store: RingMessageStore;
  readonly rotation: TokenRotation;
  /** Members that continue from the same old ring as this node. */
  readonly together: readonly NodeId[];
  /** Protocol version of the new ring. */
  readonly version: number;
  /** Sequence numbers of the old messages that remain to be encapsulated and retransmitted, in ascending order. */
  readonly queue: number[];
  /** Messages of this node's old ring that other members retransmitted, by their old sequence number. */
  readonly inner: Map<number, McastMessage>;
  isFlagMine: boolean;
  quietVisits: number;
  installSeq: number;
  installVisits: number;
  /** On the representative, whether the first token has been sent. */
  hasStarted: boolean;
};

export type RingPhase =
  | { readonly kind: 'stopped' }
  | { readonly kind: 'operational'; readonly rotation: TokenRotation; isHolding: boolean }
  | { readonly kind: 'gather' }
  | {
      readonly kind: 'commit';
      readonly ringId: RingId;
      readonly members: readonly NodeId[];
      sent: RingMessage;
    }
  | { readonly kind: 'recovery'; readonly recovery: RingRecovery };

export type RingTimers = {
  token: Instant | undefined;
  retransmit: Instant | undefined;
  hold: Instant | undefined;
  join: Instant | undefined;
  consensus: Instant | undefined;
  merge: Instant | undefined;
};

/**
 * A node that was excluded from the ring: the number of consecutive exclusions, and the time until which its joins
 * are ignored.
 */
type Excluded = {
  readonly times: number;
  readonly until: Instant;
  /**
   * Ring sequence number of the node's last join before its exclusion. If undefined, no join was received and the
   * next one is answered.
   */
  readonly lastJoin: number | undefined;
  /** Whether the one join allowed during the backoff period has been answered. */
  hasAnswered: boolean;
};

export type RingState = {
  config: RingConfig;
  readonly cluster: number;
  readonly incarnation: number;
  /** Number of frames created in this incarnation. */
  frames: number;
  /** The protocol versions that this node supports, those that each peer supports, and the version of the ring. */
  readonly protocol: RingProtocolRange;
  readonly ranges: Map<NodeId, RingProtocolRange>;
  version: number;
  phase: RingPhase;
  /** Members and messages of the last installed ring. Both are empty in a new process. */
  members: readonly NodeId[];
  store: RingMessageStore;
  readonly assembly: PayloadAssembly;
  /** Highest ring sequence number of this node (persisted on disk), and the highest seen from any node. */
  ringSeq: number;
  maxRingSeq: number;
  processors: Set<NodeId>;
  failed: Set<NodeId>;
  consensus: Set<NodeId>;
  joinSentAt: Instant;
  /** Time at which the token last confirmed that all members are present. */
  tokenSeenAt: Instant;
  /** Whether a freeze has invalidated the view. If so, no more messages of the old ring are accepted. */
  isVoid: boolean;
  /** Datagrams read before this time were sent while this node was frozen and are outdated (T1.57). */
  deafUntil: Instant | undefined;
  /**
   * Sequence number of the last ring in which this node was frozen. Messages of that ring and of earlier rings are
   * invalid.
   */
  voidUpTo: number;
  /** After a freeze, the earliest time to form a single-node ring. This gives the other nodes time to respond. */
  aloneFrom: Instant | undefined;
  /** Nodes with which no ring could be formed. They are tracked so that they cannot keep disrupting the ring. */
  readonly excluded: Map<NodeId, Excluded>;
  /** Nodes heard from since the last ring was installed, with the ring sequence number of their last join. */
  readonly heard: Map<NodeId, number>;
  /** The ring before the installed one. Late messages from it do not start a new membership round. */
  previousRing: RingId | undefined;
  /** The commit token as forwarded during recovery, kept until the first regular token arrives. */
  commitSent: RingMessage | undefined;
  /** Set after this node has left the ring. No more payloads are accepted. */
  hasLeft: boolean;
  /** The newest known incarnation of each peer. */
  readonly peerIncarnations: Map<NodeId, PeerIncarnation>;
  /** Peers whose configuration differs and that have already been reported. */
  readonly differing: Set<NodeId>;
  readonly queue: SendQueue;
  readonly timers: RingTimers;
  readonly counters: RingCounters;
  /** Loopback messages, which are processed after the current input (T1.4). */
  inbox: RingMessage[];
  out: RingEffect[];
  readonly slab: Slab;
  now: Instant;
  /** The time at which the next step is due, used to detect a freeze. */
  wantedAt: Instant | undefined;
};

export function newRingMessageStore(ringId: RingId): RingMessageStore {
  return {
    ringId,
    messages: new Map(),
    aru: 0,
    high: 0,
    delivered: 0,
    freed: 0,
    stable: 0,
    lastSafe: 0,
  };
}

export function newTokenRotation(): TokenRotation {
  return {
    lastTokenSeq: -1,
    sent: undefined,
    lastAru: 0,
    lastSeq: 0,
    sentLastVisit: 0,
    waitingLastVisit: 0,
    lastVisitAt: undefined,
    idleVisits: 0,
    settledSeq: 0,
    mayBeHeld: false,
    stuckVisits: 0,
  };
}

/**
 * Creates the state of a new process. `persistedSeq` is the ring sequence number from disk. `incarnation` must
 * increase with every start.
 */
export function ring(
  config: RingConfig,
  persistedSeq: number,
  incarnation: number,
  now: Instant,
): RingState {
  checkRingLimits(config);
  return {
    config,
    cluster: digestOf(config.clusterName),
    incarnation,
    frames: 0,
    protocol: config.protocol ?? RING_PROTOCOL_VERSIONS,
    ranges: new Map(),
    version: FIRST_PROTOCOL_VERSION,
    phase: { kind: 'stopped' },
    members: [],
    store: newRingMessageStore({ representative: config.self, seq: persistedSeq + 1 }),
    assembly: new Map(),
    ringSeq: persistedSeq + 1,
    maxRingSeq: persistedSeq + 1,
    processors: new Set([config.self]),
    failed: new Set(),
    consensus: new Set(),
    joinSentAt: now,
    tokenSeenAt: now,
    isVoid: false,
    deafUntil: undefined,
    voidUpTo: 0,
    aloneFrom: undefined,
    excluded: new Map(),
    heard: new Map(),
    previousRing: undefined,
    commitSent: undefined,
    hasLeft: false,
    peerIncarnations: new Map(),
    differing: new Set(),
    queue: newSendQueue(),
    timers: {
      token: undefined,
      retransmit: undefined,
      hold: undefined,
      join: undefined,
      consensus: undefined,
      merge: undefined,
    },
    counters: newRingCounters(),
    inbox: [],
    out: [],
    slab: newSlab(),
    now,
    wantedAt: undefined,
  };
}

export function checkRingLimits({
  messageBytes = DEFAULT_MESSAGE_ROOM,
  idleVisitsMax = 3,
}: RingConfig): void {
  assert(
    messageBytes >= MESSAGE_ROOM_MIN && messageBytes <= MESSAGE_ROOM_MAX,
    'messageBytes is within its limits',
  );
  assert(
    idleVisitsMax >= 3,
    'idleVisitsMax is at least 3, so that every member learns that all members have all messages',
  );
}

/** Returns the FNV-1a hash of the cluster name. */
function digestOf(text: string): number {
  let hash = 0x811c9dc5;
  for (const letter of text) {
    hash ^= letter.codePointAt(0) ?? 0;
    hash = Math.imul(hash, 0x01000193) >>> 0;
  }
  return hash;
}
