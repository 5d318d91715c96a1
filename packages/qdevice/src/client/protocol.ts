/** The configuration, inputs and effects of the arbitrator client. */
import type { Instant, Milliseconds, NodeId, Note } from '@holdfast/base';
import type { QdeviceAlgorithm, QdeviceNodeInfo, QdeviceTieBreaker } from '../wire/values.ts';

export type QdeviceClientConfig = {
  /**
   * The arbitrator's host and port. If they change, the new arbitrator will not know about the votes that the previous
   * one granted.
   */
  readonly server: string;
  readonly clusterName: string;
  /** Distinguishes this cluster from others of the same name; see `isSameCluster`. */
  readonly identity?: string;
  readonly self: NodeId;
  /** Every configured node. */
  readonly nodes: readonly NodeId[];
  readonly algorithm: Exclude<QdeviceAlgorithm, 'unknown'>;
  readonly tieBreaker: QdeviceTieBreaker;
  /** Whether an even split is decided in favor of the half that was quorate before. */
  readonly keepsActivePartition: boolean;
  /** The TLS mode. `on` uses TLS if the server supports it. */
  readonly tls: 'off' | 'on' | 'required';
  /** The heartbeat interval. The server drops a client that has been silent for 1.5 intervals. */
  readonly heartbeatMs: Milliseconds;
  /** Timeout from the first packet to the INIT response. */
  readonly connectTimeoutMs: Milliseconds;
  readonly heuristics: QdeviceHeuristicsConfig | undefined;
};

export type HeuristicsCommand = { readonly name: string; readonly words: readonly string[] };

/** The heuristics: commands that test this node's connectivity, and when they run. */
export type QdeviceHeuristicsConfig = {
  readonly commands: readonly HeuristicsCommand[];
  /** The interval between runs, or undefined to run them only on a membership change. */
  readonly intervalMs: Milliseconds | undefined;
  readonly timeoutMs: Milliseconds;
  readonly syncTimeoutMs: Milliseconds;
};

/**
 * The arbitrator's vote for this node's partition.
 *
 * `waiting` means that the arbitrator has not decided yet and will revoke this node's vote before granting the vote to
 * another partition. `none` means that the arbitrator is unreachable or that another partition may hold the vote.
 */
export type QdeviceCast = 'yes' | 'no' | 'waiting' | 'none';

export type QdeviceClientInput =
  /** The members have agreed on a new membership. */
  | {
      readonly kind: 'membership';
      readonly ringSeq: number;
      readonly members: readonly NodeId[];
      /** If set, this node lets the other half of a split have the vote. A clause such as "is in standby". */
      readonly yieldReason?: string | undefined;
    }
  /** The votes of the membership have been counted. */
  | {
      readonly kind: 'quorum';
      readonly isQuorate: boolean;
      readonly nodes: readonly QdeviceNodeInfo[];
    }
  /** All members have counted the vote that this node received for this ring. */
  | { readonly kind: 'counted'; readonly ringSeq: number; readonly cast: 'yes' | 'no' | 'none' }
  /** The arbitrator, the node list or the timeouts have changed. */
  | { readonly kind: 'configure'; readonly config: QdeviceClientConfig }
  | { readonly kind: 'connected'; readonly connection: number }
  | { readonly kind: 'secured'; readonly connection: number }
  | { readonly kind: 'received'; readonly connection: number; readonly bytes: Uint8Array }
  | { readonly kind: 'closed'; readonly connection: number; readonly why: string }
  /** A heuristics result. `failure` describes which command failed and how, or is undefined if all passed. */
  | { readonly kind: 'heuristics'; readonly run: number; readonly failure: string | undefined }
  | { readonly kind: 'tick' };

export type QdeviceClientEffect =
  /** Open a connection to the server. Inputs from this connection carry the same number. */
  | { readonly kind: 'connect'; readonly connection: number; readonly limitMs: number }
  /** Start TLS on the connection and respond with `secured`. */
  | { readonly kind: 'start-tls'; readonly connection: number }
  | { readonly kind: 'send'; readonly connection: number; readonly bytes: Uint8Array }
  | { readonly kind: 'disconnect'; readonly connection: number }
  /** The vote, which is valid for this ring until `until`. */
  | {
      readonly kind: 'vote';
      readonly ringSeq: number;
      readonly cast: QdeviceCast;
      readonly until: Instant;
    }
  /** Run the heuristics and respond with `heuristics` within `timeoutMs`. The new run supersedes any previous one. */
  | {
      readonly kind: 'run-heuristics';
      readonly run: number;
      readonly commands: readonly HeuristicsCommand[];
      readonly timeoutMs: Milliseconds;
    }
  | Note;
