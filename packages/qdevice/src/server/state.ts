/** The state of the arbitrator: connections, and clusters with their admitted nodes. */
import type { Instant } from '@holdfast/base';
import type {
  QdeviceAlgorithm,
  QdeviceHeuristics,
  QdeviceRingId,
  QdeviceStanding,
  QdeviceTieBreaker,
  QdeviceVote,
} from '../wire/values.ts';
import type { QnetdClusterIdentity, QnetdConfig, QnetdLastQuorate } from './protocol.ts';

export type QnetdConnection = {
  readonly client: number;
  readonly connectedAt: Instant;
  heardAt: Instant;
  /** The cluster name from the PREINIT message. */
  clusterName: string | undefined;
  requiresTls: boolean;
  tls: 'off' | 'starting' | 'on';
  /** Whether the client presented a valid certificate. */
  isVerified: boolean;
  /** Set by INIT. */
  node: QnetdNode | undefined;
};

/** A connected node of a cluster. */
export type QnetdNode = {
  readonly client: number;
  readonly nodeId: number;
  heartbeatMs: number;
  keepsActivePartition: boolean;
  ringId: QdeviceRingId;
  /** IDs of all configured nodes, or undefined until the node has reported them. */
  configured: readonly number[] | undefined;
  members: readonly number[] | undefined;
  heuristics: QdeviceHeuristics | undefined;
  standing: QdeviceStanding | undefined;
  /** Sequence number of the last VOTE_INFO. */
  voteSeq: number;
  /** Sequence number of an unacknowledged VOTE_INFO that revokes the vote. */
  unansweredNack: number | undefined;
  /** The last vote sent to the node, ignoring `no-change`. */
  lastVote: QdeviceVote | undefined;
  /** The last ACK or NACK sent to the node. */
  lastDecision: 'ack' | 'nack' | undefined;
  /** Whether the node has acknowledged a NACK and has not been granted the vote since. */
  hasGivenUpVote: boolean;
  /** Whether the node has an identity and its current ring won a vote that another partition could also have won. */
  holdsContestedVote: boolean;
  /** When to reevaluate an undecided vote. Only some algorithms use this. */
  retryAt: Instant | undefined;
};

export type QnetdCluster = {
  readonly name: string;
  /** The cluster identity, or undefined if no node has sent one. */
  identity: QnetdClusterIdentity | undefined;
  algorithm: QdeviceAlgorithm;
  tieBreaker: QdeviceTieBreaker;
  /** The connected nodes, in order of arrival. */
  nodes: readonly QnetdNode[];
  /** The members that have been chosen to receive the vote but have not been granted it yet. */
  chosen: readonly number[] | undefined;
  /** The partition that was most recently granted the vote. */
  partition: readonly number[];
  /** The longest heartbeat interval among the nodes that held the vote. */
  heartbeatMs: number;
  /** The version of the records at which `partition` or `heartbeatMs` last grew. */
  grownAtVersion: number;
  /** Nodes that may still count a vote from a lost connection, with the time at which that vote expires. */
  readonly oldVotes: Map<number, Instant>;
  /** The nodes that held the vote before a restart and have not reported their partition since. */
  readonly unreported: Set<number>;
  /** The members of `partition` that have a reservation. See reservations.ts. */
  reserved: readonly number[];
  /**
   * Reservations that have ended but continue to block the vote until `version` of the records is on disk or until
   * they expire.
   */
  readonly endingReservations: Map<number, { readonly version: number; readonly until: Instant }>;
  /** Blocks the vote until a node's removal from `lastQuorate` is on disk, or until the time has come. */
  unlisting: { readonly version: number; readonly until: Instant } | undefined;
  /** True if the votes granted by a previous server process are unknown. */
  hasUnknownPast: boolean;
};

export type QnetdState = {
  readonly config: QnetdConfig;
  readonly startedAt: Instant;
  /** False if no records were found, in which case another server may have granted votes. */
  readonly knowsPast: boolean;
  readonly connections: Map<number, QnetdConnection>;
  readonly clusters: Map<string, QnetdCluster>;
  /** The nodes that were quorate last, by cluster name, with the version of the records in which they changed. */
  readonly lastQuorate: Map<string, QnetdLastQuorate & { readonly version: number }>;
  version: number;
  storedVersion: number;
};

export function newQnetdNode(
  client: number,
  { nodeId, heartbeatMs, ringId }: Pick<QnetdNode, 'nodeId' | 'heartbeatMs' | 'ringId'>,
): QnetdNode {
  return {
    client,
    nodeId,
    heartbeatMs,
    keepsActivePartition: false,
    ringId,
    configured: undefined,
    members: undefined,
    heuristics: undefined,
    standing: undefined,
    voteSeq: 0,
    unansweredNack: undefined,
    lastVote: undefined,
    lastDecision: undefined,
    retryAt: undefined,
    hasGivenUpVote: false,
    holdsContestedVote: false,
  };
}

export function newQnetdCluster(
  name: string,
  { algorithm, tieBreaker }: Pick<QnetdCluster, 'algorithm' | 'tieBreaker'>,
): QnetdCluster {
  return {
    name,
    identity: undefined,
    algorithm,
    tieBreaker,
    nodes: [],
    chosen: undefined,
    partition: [],
    heartbeatMs: 0,
    grownAtVersion: 0,
    oldVotes: new Map(),
    unreported: new Set(),
    reserved: [],
    endingReservations: new Map(),
    unlisting: undefined,
    hasUnknownPast: false,
  };
}
