/** The scheduler's node and resource types, which refer to each other. */
import type { AgentName, NodeName } from '@holdfast/base';
import type {
  ResourceDiscovery,
  HistoryEntry,
  CibNodeState,
  OpEntry,
  Primitive,
  Resource,
} from '@holdfast/cib';
import type { FailedOperationOnFail } from './on-fail.ts';

/** A node. It is populated from the status section and updated as the scheduler makes decisions. */
export type ClusterNode = {
  readonly id: string;
  readonly name: NodeName;
  /**
   * A `remote` node is defined by a connection resource alone. The connection of a `guest` node belongs to a launcher
   * resource (A1.4.5).
   */
  kind: 'member' | 'remote' | 'guest';
  isInBundle: boolean;
  /** Permanent attributes overridden by transient ones, plus the built-in attributes that start with `#` (A1.4.3). */
  readonly attributes: Map<string, string>;
  /** Remaining capacity, which is reduced as resources are assigned (A4.11.1). */
  readonly capacity: Map<string, number>;
  /** Initial score of the node in an allowed-node table. */
  score: number;
  discovery: ResourceDiscovery;
  state: CibNodeState | undefined;
  isOnline: boolean;
  /** Whether the node must be fenced before its resources are recovered. */
  isUnclean: boolean;
  /** Whether the node is in the ring but has not yet joined the cluster. */
  isPending: boolean;
  isStandby: boolean;
  /** Whether a failure, rather than an administrator, put the node on standby. */
  isStandbyOnFail: boolean;
  isMaintenance: boolean;
  isLeaving: boolean;
  isExpectedUp: boolean;
  isSeen: boolean;
  /** Whether the connection or container of a remote or guest node must be restarted. */
  needsReset: boolean;
  isFenced: boolean;
  hadMaintenance: boolean;
  isDc: boolean;
  /** False if a legacy node attribute disables probes. */
  isProbed: boolean;
  isHistoryRead: boolean;
  /** Sum of the priorities of the resources on the node, used for the priority fencing delay (A2.9.1). */
  priority: number;
  /** Primitives that are active on the node. */
  readonly running: ClusterResource[];
  /** Number of primitives assigned to the node so far. */
  assignedCount: number;
  /** The connection resource of a remote or guest node. */
  connection: ClusterResource | undefined;
  /** Whether the causes of scores on this node are recorded. */
  isExplained: boolean;
  /** The first reason found for fencing the node. */
  fenceCause: NodeFenceCause | undefined;
};

export type NodeFenceCause = {
  readonly reason: string;
  /** Set for the fencing reasons that an explanation can trace back to the scheduler's input. */
  readonly code?: 'membership' | 'no-quorum' | 'requested' | 'resource-failed' | 'resource-active';
  /** The ID of the resource, if the code is `resource-failed` or `resource-active`. */
  readonly resource?: string;
  /** ID of the constraint that required the fencing, if any. */
  readonly constraint: string | undefined;
};

/** `Unknown` means that the resource has not been probed or, for a next role, that none has been chosen (A0.3). */
export type ResourceStatusRole = 'Unknown' | 'Stopped' | 'Started' | 'Unpromoted' | 'Promoted';

/** A node on which a resource may be placed (A4.0.1). */
export type AllowedNode = {
  readonly node: ClusterNode;
  /** Change this only through `addAllowedScore` and `setAllowedScore`, which require a cause. */
  readonly score: number;
  /** Number of instances of the collective resource assigned to the node so far. */
  count: number;
  mode: ResourceDiscovery;
  /** The changes that produced the score, newest first. Undefined unless an explanation was requested. */
  readonly terms: ScoreTerm | undefined;
};

/** One change to a score. Terms are immutable, so copies of a table can share them. */
export type ScoreTerm = {
  readonly cause: ScoreCause;
  readonly amount: number;
  /** The score after the change. */
  readonly score: number;
  readonly earlier: ScoreTerm | undefined;
};

/**
 * The cause of a score change. It is a string constant or an existing object, so passing it requires no allocation.
 * Details are looked up only if an explanation is requested.
 */
export type ScoreCause =
  /** The node's initial score. */
  | 'node'
  /** The node is offline, shutting down, on standby, in maintenance or about to be fenced. */
  | 'node-state'
  /** The node has joined a partition that does not have quorum. */
  | 'no-quorum'
  | 'unmanaged'
  | 'multiple-active'
  /** The resource is no longer configured. */
  | 'removed'
  | 'stickiness'
  | 'shutdown-lock'
  /** A constraint with `resource-discovery=exclusive` names other nodes. */
  | 'exclusive-discovery'
  /** The resource must be stopped on all nodes. */
  | 'stopped'
  | 'promotion-score'
  /** The instance has no promotion score. */
  | 'no-promotion-score'
  /** `target-role` or a failed promotion prevents promotion. */
  | 'unpromoted'
  /** The initial term of an instance's promotion priority. It adds nothing to the score. */
  | 'role-choice'
  | 'clone-max'
  /** The node already has the maximum number of instances. */
  | 'clone-node-max'
  /** The instance's clone or bundle is banned from the node. */
  | 'collective'
  /** Connection resources and fence devices cannot run on remote or guest nodes. */
  | 'remote-node'
  /** A resource inside a bundle or guest must run on the node of that bundle or guest. */
  | 'guest'
  | { readonly kind: 'location' | 'health'; readonly id: string }
  | { readonly kind: 'ticket'; readonly id: string; readonly ticket: string }
  /** The promotion score of one member on the node. */
  | { readonly kind: 'promotion-attribute'; readonly resource: ClusterResource }
  /** An instance's preference for promotion on the node. `terms` holds its promotion score at that time. */
  | {
      readonly kind: 'promotion';
      readonly instance: ClusterResource;
      readonly terms: ScoreTerm | undefined;
    }
  | ScoreColocation
  /**
   * The dependent's score on the node also applies to the primary. `terms` holds the dependent's score at that time.
   */
  | {
      readonly kind: 'preference';
      readonly via: ScoreColocation;
      /** The colocations that lead to the dependent, nearest first. */
      readonly through: readonly ScoreColocation[];
      /** The resource whose scores apply: the dependent itself or one of its members. */
      readonly speaker: ClusterResource;
      readonly terms: ScoreTerm | undefined;
    }
  /** An operation that failed or could not be executed. */
  | { readonly kind: 'operation'; readonly entry: HistoryEntry }
  /**
   * `users` lists the colocated resources that together exceed the remaining capacity. It is filled only if an
   * explanation was requested.
   */
  | { readonly kind: 'capacity'; readonly users: readonly ClusterResource[] }
  /** A live migration was canceled or must be completed, which keeps the resource off the other nodes. */
  | { readonly kind: 'migration'; readonly resource: ClusterResource }
  | ResourceHold
  /** The fail count has reached `migration-threshold`, or the resource has caused repeated fencing. */
  | {
      readonly kind: 'failures' | 'fence-limit' | 'client-link' | 'fast-check';
      readonly resource: ClusterResource;
    };

/**
 * - `address-conflict`: another host uses the address, so its next start would fail.
 * - `replication-down`: the primary has lost the link to its standby, which the agent has yet to notice.
 */
export const HOLD_REASONS = ['address-conflict', 'replication-down'] as const;

export type HoldReason = (typeof HOLD_REASONS)[number];

/** The node reports that its resource could not be started or promoted anywhere else at present. */
export type ResourceHold = {
  readonly kind: 'hold';
  readonly resource: ClusterResource;
  readonly node: ClusterNode;
  readonly reason: HoldReason;
};

/** The reason why a resource is blocked until an administrator intervenes. */
export type ResourceBlockCause =
  | 'multiple-active'
  | { readonly kind: 'ticket'; readonly id: string; readonly ticket: string }
  | { readonly kind: 'operation'; readonly entry: HistoryEntry };

export type ScoreColocation = {
  readonly kind: 'colocation';
  readonly id: string;
  readonly dependent: ClusterResource;
  readonly primary: ClusterResource;
  readonly primaryRole: ResourceStatusRole | undefined;
  /** Whether the colocation is configured rather than implicit. */
  readonly isExplicit: boolean;
};

/** Allowed nodes by node ID. */
export type AllowedNodes = Map<string, AllowedNode>;

export type ResourceVariant = 'primitive' | 'group' | 'clone' | 'bundle';

export type ResourceRequirement = 'nothing' | 'quorum' | 'fencing' | 'unfencing';
export type MultipleActivePolicy = 'block' | 'stop_only' | 'stop_start' | 'stop_unexpected';

/** One replica of a bundle (A1.8.3). */
export type BundleReplica = {
  readonly number: number;
  readonly container: ClusterResource;
  readonly ip: ClusterResource | undefined;
  readonly address: string | undefined;
  readonly connection: ClusterResource | undefined;
  /** The bundled resource. */
  inner: ClusterResource | undefined;
  readonly node: ClusterNode | undefined;
};

export type TaskFailure = { readonly task: string; readonly onFail: FailedOperationOnFail };

/** Failures of a resource on one node that have not been followed by a successful operation. */
export type UnresolvedFailures = {
  /** The failures, oldest first. */
  readonly failures: readonly TaskFailure[];
  /** The most severe `on-fail` policy of the failures, or `ignore` if the node will be fenced anyway. */
  readonly onFail: FailedOperationOnFail;
  /** Whether an operation succeeded on the node before these failures. */
  readonly isAfterSuccess: boolean;
};

/** An operation that can be scheduled for a resource, such as `web_start_0`. */
export type ResourceOperation = {
  readonly resource: ClusterResource;
  readonly task: string;
  readonly key: string;
  /** The previously created operation of the same resource. */
  readonly older: ResourceOperation | undefined;
  /** Linked list of the operation's actions, one per node. The scheduler maintains the list and defines its type. */
  oldestAction: object | undefined;
  newestAction: object | undefined;
};

export type ClusterResource = {
  readonly id: string;
  /** The ID in the configuration, without an instance number. */
  readonly xmlId: string;
  readonly variant: ResourceVariant;
  readonly configured: Resource | undefined;
  /** Set only for a primitive. */
  readonly primitive: Primitive | undefined;
  readonly agent: AgentName | undefined;
  readonly parent: ClusterResource | undefined;
  children: readonly ClusterResource[];
  /** Meta-attributes, merged as specified in A1.6.1. */
  readonly meta: ReadonlyMap<string, string>;
  /** Instance number within a clone. */
  readonly number: number | undefined;
  /** The ID under which the resource's history was found. */
  historyName: string | undefined;

  isUnique: boolean;
  isManaged: boolean;
  isMaintenance: boolean;
  isBlocked: boolean;
  /** The first cause that blocked the resource. */
  blockCause: ResourceBlockCause | undefined;
  isFailed: boolean;
  /** Whether the resource must be stopped because it failed. */
  mustStop: boolean;
  /** Whether the resource exists only in the operation history. */
  isRemoved: boolean;
  isRemovedLaunched: boolean;
  /** Whether live migration is allowed. */
  isMigratable: boolean;
  isStartPending: boolean;
  isReloading: boolean;
  /** Whether a failure was ignored as configured. If so, the migration threshold does not apply. */
  isFailureIgnored: boolean;
  isExclusive: boolean;
  /** Whether the resource is implied by another resource rather than configured. */
  readonly isInternal: boolean;
  /** Set for a bundle's connection, which may run on a different node from its container (A1.8.4). */
  isNestingAllowed: boolean;
  readonly isCritical: boolean;
  isNotified: boolean;
  /** Whether to stop only the instances on unexpected nodes (`multiple-active=stop_unexpected`). */
  stopsUnexpected: boolean;

  readonly requires: ResourceRequirement;
  readonly multipleActive: MultipleActivePolicy;
  role: ResourceStatusRole;
  /** The role after the transition. Change it only through `decideNextRole`. */
  readonly nextRole: ResourceStatusRole;
  priority: number;
  readonly stickiness: number;
  readonly threshold: number;
  failureTimeoutMs: number;
  /** The value of `failure-retry`, or 0 for a fence device, whose failures the fencer clears. */
  failureRetryMs: number;
  reconnectMs: number;

  allowed: AllowedNodes;
  /**
   * For a clone, a snapshot of `allowed` taken when its instances were placed. The snapshot is needed because role
   * selection and probes modify `allowed` later. Undefined unless an explanation was requested.
   */
  placedBy: AllowedNodes | undefined;
  active: readonly ClusterNode[];
  /** Nodes on which the resource's state is known. */
  known: Set<ClusterNode>;
  dangling: readonly ClusterNode[];
  /** One entry per node, in the order in which the histories are read. */
  unresolvedFailures: readonly UnresolvedFailures[];
  partialSource: ClusterNode | undefined;
  partialTarget: ClusterNode | undefined;
  /** A `migrate_to` that has left the resource on the source, unless the resource has been stopped since. */
  canceledMigration: HistoryEntry | undefined;
  /** A pending operation and its node. */
  pending: HistoryEntry | undefined;
  pendingNode: ClusterNode | undefined;
  /** Masked probe failures by node, such as those caused by a missing agent. */
  masked: ReadonlyMap<ClusterNode, HistoryEntry>;
  /** The node to which the resource is locked after a clean node shutdown. */
  lockedTo: ClusterNode | undefined;
  lockedSince: number;

  /** The resource that hosts this one, such as a virtual machine or container. */
  launcher: ClusterResource | undefined;
  launched: readonly ClusterResource[];
  /** For a connection resource, its remote or guest node. */
  remoteNode: ClusterNode | undefined;
  utilization: ReadonlyMap<string, number>;

  readonly isOrdered: boolean;
  readonly isCollocated: boolean;
  readonly isInterleaved: boolean;
  readonly isPromotable: boolean;
  readonly instancesMax: number;
  readonly instancesPerNode: number;
  readonly instancesMin: number;
  readonly promotedMax: number;
  readonly promotedPerNode: number;
  replicas: readonly BundleReplica[];
  /** For a bundle, the clone of the bundled resource. */
  innerClone: ClusterResource | undefined;

  /** The allowed-node entry at the time of assignment, or undefined if the resource has no node. */
  assigned: AllowedNode | undefined;
  isAssigned: boolean;
  /**
   * The colocation that prevented the resource from being assigned to any node, regardless of scores, because there
   * was no matching instance.
   */
  refusal: ScoreColocation | undefined;
  isAssigning: boolean;
  /** Set while the resource's colocation scores are being merged into a table, to detect loops. */
  isMerging: boolean;
  promotionPriority: number;
  /** The changes that produced `promotionPriority`, newest first. Undefined unless an explanation was requested. */
  promotionTerms: ScoreTerm | undefined;

  /** Linked list of all actions of the resource. The scheduler maintains the list and defines its type. */
  oldestAction: object | undefined;
  newestAction: object | undefined;
  /** Linked list of the resource's operations. Each is created once and holds the key that its actions will have. */
  newestOperation: ResourceOperation | undefined;
  /** Cached instance parameters, if they do not depend on a rule. */
  steadyParameters: ReadonlyMap<string, string> | undefined;
  /** Cached operation options, keyed by the configured operation or by task and interval. */
  operationOptions: Map<OpEntry | string | undefined, ReadonlyMap<string, string>>;
};
