/** The state, inputs and effects of the link state machine. */
import type { Instant, Milliseconds, NodeId, Note } from '@holdfast/base';
import type { FragmentReassembly } from './reassembly.ts';

/** How traffic is distributed over multiple links to one peer. */
export type RedundantLinkMode =
  /** Uses the link with the highest priority. The other links remain on standby until that link fails. */
  | 'passive'
  /** Sends everything on every link. The receiver drops the duplicates. */
  | 'active'
  /** Round robin: sends each datagram on the next link. */
  | 'rr';

export type RedundantLinkSettings = {
  /** The link number, 0 to 7. */
  readonly link: number;
  /** The priority, 0 to 255. The highest priority is preferred, and the lowest link number breaks a tie. */
  readonly priority: number;
  readonly pingIntervalMs: Milliseconds;
  /** Time without a response after which the link is marked down. */
  readonly pingTimeoutMs: Milliseconds;
  /** Number of pongs required to mark the link up. */
  readonly pongCount: number;
};

export type LinksSettings = {
  readonly peers: readonly NodeId[];
  readonly links: readonly RedundantLinkSettings[];
  readonly mode: RedundantLinkMode;
  /** The manually configured maximum UDP payload, or undefined to discover it automatically. */
  readonly datagramBytes: number | undefined;
  /** Interval between probes for a larger datagram size. */
  readonly mtuIntervalMs: Milliseconds;
};

export type LinksConfig = LinksSettings & {
  /** A random number below 2^48 that is specific to this incarnation. */
  readonly salt: number;
  /** Bytes that encryption and authentication add to every datagram. */
  readonly overheadBytes: number;
};

/** A route to a peer. */
export type LinkRoute = { readonly peer: NodeId; readonly link: number };

export type OutFrame = { readonly to: NodeId | 'all'; readonly bytes: Uint8Array };

export type LinksInput =
  | { readonly kind: 'start' }
  /** A decrypted datagram that was received on `link`. */
  | {
      readonly kind: 'datagram';
      readonly link: number;
      readonly sender: NodeId;
      readonly epoch: number;
      readonly counter: number;
      /** Whether the sender's incarnation has already been verified. */
      readonly isProven: boolean;
      readonly plain: Uint8Array;
    }
  /** One batch of frames from the ring, in order. */
  | { readonly kind: 'frames'; readonly frames: readonly OutFrame[] }
  /**
   * A change to a link's local interface. `payloadBytes` is the interface's largest unfragmented UDP payload, or
   * undefined if the interface no longer exists.
   */
  | { readonly kind: 'interface'; readonly link: number; readonly payloadBytes: number | undefined }
  | { readonly kind: 'configure'; readonly settings: LinksSettings }
  /** Sets the key announcement that every ping carries from now on (at most 255 bytes). */
  | { readonly kind: 'news'; readonly keyAnnouncement: Uint8Array }
  /** Selects the peers whose silence is reported. */
  | { readonly kind: 'watch'; readonly peers: readonly NodeId[] }
  | { readonly kind: 'tick' };

/** The start or end of a watched peer's silence on all links. `silence` numbers the periods of silence. */
export type PeerSilenceEvent =
  | {
      readonly kind: 'silent';
      readonly peer: NodeId;
      readonly silence: number;
      /** The time since the peer's last datagram. */
      readonly silentMs: number;
    }
  | { readonly kind: 'heard'; readonly peer: NodeId };

export type LinkDownReason = 'silent' | 'no-interface' | 'removed' | 'restarted';

export type LinksEffect =
  /**
   * Encrypt `plain` once for `audience` and send the same bytes on each route. `plain` is valid until the next step.
   */
  | {
      readonly kind: 'transmit';
      readonly audience: NodeId | 'all';
      readonly routes: readonly LinkRoute[];
      readonly plain: Uint8Array;
    }
  /** A frame for the ring. */
  | { readonly kind: 'deliver'; readonly from: NodeId; readonly bytes: Uint8Array }
  /** This datagram was a response to our ping, so the sender's incarnation is the current one. */
  | {
      readonly kind: 'prove';
      readonly sender: NodeId;
      readonly epoch: number;
      readonly counter: number;
    }
  | {
      readonly kind: 'link-up';
      readonly peer: NodeId;
      readonly link: number;
      readonly rttMs: number;
    }
  | {
      readonly kind: 'link-down';
      readonly peer: NodeId;
      readonly link: number;
      readonly why: LinkDownReason;
    }
  /**
   * The first link to the peer came up, or the last one went down. This is only a hint; the ring uses its token to
   * decide whether the peer is lost.
   */
  | { readonly kind: 'reachable' | 'unreachable'; readonly peer: NodeId }
  /** The largest UDP payload that every reachable peer can currently receive. Used for fragmenting messages. */
  | { readonly kind: 'capacity'; readonly datagramBytes: number }
  /** The key announcement in a peer's pings has changed. */
  | { readonly kind: 'news'; readonly peer: NodeId; readonly keyAnnouncement: Uint8Array }
  | PeerSilenceEvent
  | Note;

/** Round-trip times of one path, in milliseconds. */
export type RoundTrips = {
  count: number;
  last: number;
  mean: number;
  min: number;
  max: number;
};

export type MtuSearch = {
  /** The largest UDP payload known to get through. Initially a size that is assumed to work. */
  bytes: number;
  /**
   * The probe in progress. `passed` is the largest size below the probed size that has received a response since the
   * probe started, or 0 if there is none.
   */
  probe:
    | {
        readonly bytes: number;
        readonly tries: number;
        readonly passed: number;
        readonly answerBy: Instant;
      }
    | undefined;
  /** When to probe a larger size again. */
  searchAt: Instant;
  /** When to probe the size in use again. */
  confirmAt: Instant;
  /**
   * The size of the largest datagram sent since the last confirmation probe, or 0 if no datagram could have been too
   * large.
   */
  usedBytes: number;
  /** Whether `bytes` was confirmed rather than assumed. */
  isConfirmed: boolean;
  /** Whether the path MTU is below the interface MTU and a warning has been logged. */
  isNarrow: boolean;
};

export type LinkPath = {
  readonly peer: NodeId;
  readonly link: number;
  isUp: boolean;
  /** Number of consecutive pongs received while the path is down. */
  pongs: number;
  /** Multiplier for `pongCount`, which increases when the path flaps. */
  backoff: number;
  upSince: Instant;
  lastPongAt: Instant;
  /** When this node last sent a ping on the path. Used to rate-limit pings. */
  lastPingAt: Instant;
  pingAt: Instant;
  readonly rtt: RoundTrips;
  /** Send times of the outstanding pings, oldest first. */
  readonly unanswered: number[];
  /** The recent ping loss rate, from 0 to 1. Late responses do not count as lost. */
  loss: number;
  readonly mtu: MtuSearch;
  sent: number;
  received: number;
  downs: number;
};

type PeerWatch = {
  heardAt: Instant;
  /** The number of pings since `heardAt`, and the time of the last one. */
  pings: number;
  pingedAt: Instant;
  /** The number of the current period of silence, or undefined if the peer is not silent. */
  silence: number | undefined;
};

export type LinkPeer = {
  readonly id: NodeId;
  readonly paths: Map<number, LinkPath>;
  isReachable: boolean;
  /** Whether this node, rather than the peer, ends a quiet period with a ping. The lower salt decides. */
  isPingedFirst: boolean;
  keyAnnouncement: Uint8Array;
  readonly pieces: FragmentReassembly;
  /** The round-robin position in `rr` mode. */
  turn: number;
  /** Undefined if the peer's silence is not reported. */
  watch: PeerWatch | undefined;
};

export type LinkCounters = Record<
  | 'datagramsSent'
  | 'datagramsReceived'
  | 'framesSent'
  | 'framesReceived'
  | 'fragmentsSent'
  /** Authenticated datagrams whose contents could not be decoded. */
  | 'malformed'
  /** Datagrams from a peer incarnation that has not yet responded to our pings. */
  | 'unproven'
  /**
   * Pings that arrived on a different link from the one specified in the ping, which indicates swapped cables or
   * addresses.
   */
  | 'misrouted'
  /** Frames for peers that are not reachable on any link. */
  | 'unroutable',
  number
>;

export type LinksState = {
  settings: LinksSettings;
  readonly salt: number;
  readonly overheadBytes: number;
  readonly peers: Map<NodeId, LinkPeer>;
  /**
   * For each link, the largest UDP payload that its interface sends unfragmented. Links without an interface are
   * absent.
   */
  readonly interfaces: Map<number, number>;
  keyAnnouncement: Uint8Array;
  nextFrame: number;
  /** Buffers for the bundles of one step. They are reused in the next step to avoid garbage collection overhead. */
  readonly scratch: Uint8Array[];
  scratchUsed: number;
  readonly counters: LinkCounters;
  /** The most recently reported capacity. */
  capacity: number;
  /** The number of periods of silence that have been reported. */
  silences: number;
  /** When the next tick is due. */
  dueAt: Instant | undefined;
  out: LinksEffect[];
  now: Instant;
  hasStarted: boolean;
};
