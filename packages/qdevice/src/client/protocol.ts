/** Everything that goes into the client of an arbitrator, and comes out of it. */
import type { Instant, Milliseconds, NodeId, Note } from '@holdfast/base';
import type { QdeviceAlgorithm, QdeviceNodeInfo, QdeviceTieBreaker } from '../wire/values.ts';

export type QdeviceClientConfig = {
  /** Host and port. Another arbitrator knows nothing of the votes that this one gave. */
  readonly server: string;
  readonly clusterName: string;
  /** Distinguishes this cluster from others of the same name; see `isSameQdeviceCluster`. */
  readonly identity?: string;
  readonly self: NodeId;
  /** Every configured node. */
  readonly nodes: readonly NodeId[];
  readonly algorithm: Exclude<QdeviceAlgorithm, 'unknown'>;
  readonly tieBreaker: QdeviceTieBreaker;
  /** Of two equal halves, the one that was quorate before goes on. */
  readonly keepsActivePartition: boolean;
  /** `on`: where the server offers it. */
  readonly tls: 'off' | 'on' | 'required';
  /** The server forgets a client that has been silent for one and a half of these. */
  readonly heartbeatMs: Milliseconds;
  /** From the first packet to the answer to INIT. */
  readonly connectTimeoutMs: Milliseconds;
  readonly heuristics: QdeviceHeuristicsConfig | undefined;
};

export type QdeviceHeuristicsCommand = { readonly name: string; readonly words: readonly string[] };

/** Commands that tell how well this node sees the world, and when they are run. */
export type QdeviceHeuristicsConfig = {
  readonly commands: readonly QdeviceHeuristicsCommand[];
  /** Undefined: at a new membership only. */
  readonly intervalMs: Milliseconds | undefined;
  readonly timeoutMs: Milliseconds;
  readonly syncTimeoutMs: Milliseconds;
};

/**
 * What the arbitrator says to this node's partition. `waiting`: it has not decided, and takes its vote from
 * this node before it gives it to others; `none`: it is not there, or others may have its vote.
 */
export type QdeviceCast = 'yes' | 'no' | 'waiting' | 'none';

export type QdeviceClientInput =
  /** The members have agreed on a new membership. */
  | { readonly kind: 'membership'; readonly ringSeq: number; readonly members: readonly NodeId[] }
  /** Its votes are counted. */
  | {
      readonly kind: 'quorum';
      readonly isQuorate: boolean;
      readonly nodes: readonly QdeviceNodeInfo[];
    }
  /** All members count what this node was told for this ring. */
  | { readonly kind: 'counted'; readonly ringSeq: number; readonly cast: 'yes' | 'no' | 'none' }
  /** Another arbitrator, or other nodes and times. */
  | { readonly kind: 'configure'; readonly config: QdeviceClientConfig }
  | { readonly kind: 'connected'; readonly connection: number }
  | { readonly kind: 'secured'; readonly connection: number }
  | { readonly kind: 'received'; readonly connection: number; readonly bytes: Uint8Array }
  | { readonly kind: 'closed'; readonly connection: number; readonly why: string }
  /** `failure`: which command has failed, and how; undefined: all have passed. */
  | { readonly kind: 'heuristics'; readonly run: number; readonly failure: string | undefined }
  | { readonly kind: 'tick' };

export type QdeviceClientEffect =
  /** Open a connection to the server; what comes from it carries the same number. */
  | { readonly kind: 'connect'; readonly connection: number }
  /** Begin TLS on it; answer with `secured`. */
  | { readonly kind: 'start-tls'; readonly connection: number }
  | { readonly kind: 'send'; readonly connection: number; readonly bytes: Uint8Array }
  | { readonly kind: 'disconnect'; readonly connection: number }
  /** Valid for this ring, and until then. */
  | {
      readonly kind: 'vote';
      readonly ringSeq: number;
      readonly cast: QdeviceCast;
      readonly until: Instant;
    }
  /** Answer with `heuristics` within this time. The run before it is of no use any more. */
  | {
      readonly kind: 'run-heuristics';
      readonly run: number;
      readonly commands: readonly QdeviceHeuristicsCommand[];
      readonly timeoutMs: Milliseconds;
    }
  | Note;
