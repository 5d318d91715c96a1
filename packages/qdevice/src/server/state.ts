/** What the arbitrator remembers: connections, and clusters with the nodes that have introduced themselves. */
import type { Instant } from '@holdfast/base';
import type {
  QdeviceAlgorithm,
  QdeviceHeuristics,
  QdeviceRingId,
  QdeviceTieBreaker,
  QdeviceVote,
} from '../wire/values.ts';
import type { QnetdClusterIdentity, QnetdConfig } from './protocol.ts';

export type QnetdConnection = {
  readonly client: number;
  readonly connectedAt: Instant;
  heardAt: Instant;
  /** As the first message says it. */
  clusterName: string | undefined;
  tls: 'off' | 'starting' | 'on';
  /** Proven by a certificate. */
  isVerified: boolean;
  /** Set by INIT. */
  node: QnetdNode | undefined;
};

/** A node of a cluster, as long as it is connected. */
export type QnetdNode = {
  readonly client: number;
  readonly nodeId: number;
  heartbeatMs: number;
  keepsActivePartition: boolean;
  ringId: QdeviceRingId;
  /** Ids of all configured nodes; undefined until they have been told. */
  configured: readonly number[] | undefined;
  members: readonly number[] | undefined;
  heuristics: QdeviceHeuristics | undefined;
  /** Number of the last VOTE_INFO. */
  voteSeq: number;
  /** Of a VOTE_INFO that takes the vote away, until it is answered. */
  unansweredNack: number | undefined;
  /** What it was told last, but for `no-change`. */
  lastVote: QdeviceVote | undefined;
  /** The last yes or no among them. */
  lastDecision: 'ack' | 'nack' | undefined;
  /** The node has an identity, and was granted the vote for its current ring, which is a half. */
  holdsVoteOfHalf: boolean;
  /** When an undecided vote is looked at again; only some algorithms do. */
  retryAt: Instant | undefined;
};

export type QnetdCluster = {
  readonly name: string;
  /** Undefined if no node has sent one. */
  identity: QnetdClusterIdentity | undefined;
  algorithm: QdeviceAlgorithm;
  tieBreaker: QdeviceTieBreaker;
  /** In the order in which they came. */
  nodes: readonly QnetdNode[];
  /** The members that the vote is meant for while it has not been given. */
  chosen: readonly number[] | undefined;
  /** The partition that was given the vote last. */
  partition: readonly number[];
  /** The longest of those that held the vote. */
  heartbeatMs: number;
  /** The version of the records since which these two have not grown. */
  grownAtVersion: number;
  /** Nodes that may believe in a vote from a connection that is gone, and how long. */
  readonly oldVotes: Map<number, Instant>;
  /** Nobody knows which votes a process before this one gave. */
  hasUnknownPast: boolean;
};

export type QnetdState = {
  readonly config: QnetdConfig;
  readonly startedAt: Instant;
  /** False where no records were found: another server may have given votes. */
  readonly knowsPast: boolean;
  readonly connections: Map<number, QnetdConnection>;
  readonly clusters: Map<string, QnetdCluster>;
  version: number;
  storedVersion: number;
};
