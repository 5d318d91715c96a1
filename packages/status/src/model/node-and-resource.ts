/** A node and a resource as the scheduler uses them: each refers to the other. */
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

/** Filled while the status is read, changed by what is decided. */
export type ClusterNode = {
  readonly id: string;
  readonly name: NodeName;
  /** `remote`: by a connection alone; `guest`: the connection belongs to a resource (A1.4.5). */
  kind: 'member' | 'remote' | 'guest';
  isInBundle: boolean;
  /** Permanent ones, the transient over them, and those that begin with `#` (A1.4.3). */
  readonly attributes: Map<string, string>;
  /** Capacity left; reduced as resources are assigned (A4.11.1). */
  readonly capacity: Map<string, number>;
  /** What a new entry in a table of allowed nodes begins with. */
  score: number;
  discovery: ResourceDiscovery;
  state: CibNodeState | undefined;
  isOnline: boolean;
  /** Must be fenced before what it ran is recovered. */
  isUnclean: boolean;
  /** In the ring, not yet in the cluster. */
  isPending: boolean;
  isStandby: boolean;
  /** A failure sent it to standby, no operator. */
  isStandbyOnFail: boolean;
  isMaintenance: boolean;
  isLeaving: boolean;
  isExpectedUp: boolean;
  isSeen: boolean;
  /** A remote or guest node whose connection or container must be made anew. */
  needsReset: boolean;
  isFenced: boolean;
  hadMaintenance: boolean;
  isDc: boolean;
  /** False where an old node attribute forbids probes. */
  isProbed: boolean;
  isHistoryRead: boolean;
  /** Sum of the priorities of what runs there; for the delay of a fence (A2.9.1). */
  priority: number;
  /** Primitives active on it. */
  readonly running: ClusterResource[];
  /** How many primitives were assigned to it so far. */
  assignedCount: number;
  /** The connection that makes it a remote or guest node. */
  connection: ClusterResource | undefined;
  /** Scores on it are kept with what made them. */
  isExplained: boolean;
  /** Why it must be fenced, as it was first found. */
  fenceCause: NodeFenceCause | undefined;
};

export type NodeFenceCause = {
  readonly reason: string;
  /** Identifies the reasons that an explanation can trace back to its input. */
  readonly code?: 'membership' | 'no-quorum' | 'requested' | 'resource-failed';
  /** The ID of the resource, if the code is `resource-failed`. */
  readonly resource?: string;
  /** The constraint that asked for it, if one did. */
  readonly constraint: string | undefined;
};

/** `Unknown`: nobody has looked, or nothing is asked for (A0.3). */
export type ResourceStatusRole = 'Unknown' | 'Stopped' | 'Started' | 'Unpromoted' | 'Promoted';

/** One node a resource may be placed on (A4.0.1). */
export type AllowedNode = {
  readonly node: ClusterNode;
  /** Only `addAllowedScore` and `setAllowedScore` change it: they ask what for. */
  readonly score: number;
  /** Instances of the collective placed there so far. */
  count: number;
  mode: ResourceDiscovery;
  /** What made the score, the last change first; undefined: nobody asks. */
  readonly terms: ScoreTerm | undefined;
};

/** One change of a score. Never changed itself, so copies of a table share theirs. */
export type ScoreTerm = {
  readonly cause: ScoreCause;
  readonly amount: number;
  /** What the score was after it. */
  readonly score: number;
  readonly earlier: ScoreTerm | undefined;
};

/**
 * What changes a score: a word, or an object that is there anyway, so that telling it costs nothing.
 * More is looked up when somebody asks.
 */
export type ScoreCause =
  /** What the node begins with. */
  | 'node'
  /** It is offline, leaving, on standby, in maintenance or to be fenced. */
  | 'node-state'
  | 'unmanaged'
  | 'multiple-active'
  /** It is no longer configured. */
  | 'removed'
  | 'stickiness'
  | 'shutdown-lock'
  /** A constraint with `resource-discovery=exclusive` names other nodes. */
  | 'exclusive-discovery'
  /** It is to be stopped, wherever it is. */
  | 'stopped'
  | 'promotion-score'
  /** Nobody says that it would like to be promoted. */
  | 'no-promotion-score'
  /** `target-role`, or a failed promotion, keeps it from being promoted. */
  | 'unpromoted'
  /** The beginning of an instance's wish to be promoted; it adds nothing. */
  | 'role-choice'
  | 'clone-max'
  /** As many instances as may be are there already. */
  | 'clone-node-max'
  /** The clone or bundle it is an instance of may not be there. */
  | 'collective'
  /** Nothing that makes or fences a node runs on one that was made. */
  | 'remote-node'
  /** What is inside a bundle or a guest runs there. */
  | 'guest'
  | { readonly kind: 'location' | 'health' | 'ticket'; readonly id: string }
  /** What one member says of being promoted there. */
  | { readonly kind: 'promotion-attribute'; readonly resource: ClusterResource }
  /** An instance would like to be promoted there; `terms`: how much, as that was made then. */
  | {
      readonly kind: 'promotion';
      readonly instance: ClusterResource;
      readonly terms: ScoreTerm | undefined;
    }
  | ScoreColocation
  /** What the dependent thinks of the node counts for the primary too; `terms`: as its score was made then. */
  | {
      readonly kind: 'preference';
      readonly via: ScoreColocation;
      /** The colocations that lead to it, the nearest first. */
      readonly through: readonly ScoreColocation[];
      /** The dependent, or the member of it whose scores count. */
      readonly speaker: ClusterResource;
      readonly terms: ScoreTerm | undefined;
    }
  /** An operation that failed, or could not be tried. */
  | { readonly kind: 'operation'; readonly entry: HistoryEntry }
  /** `users`: those that must be together, and need more than is left; known only where somebody asks. */
  | { readonly kind: 'capacity'; readonly users: readonly ClusterResource[] }
  /** So many that `migration-threshold` is reached. */
  | { readonly kind: 'failures'; readonly resource: ClusterResource };

/** Why nothing may be done with a resource until somebody has looked. */
export type ResourceBlockCause =
  | 'multiple-active'
  | { readonly kind: 'ticket'; readonly id: string }
  | { readonly kind: 'operation'; readonly entry: HistoryEntry };

export type ScoreColocation = {
  readonly kind: 'colocation';
  readonly id: string;
  readonly dependent: ClusterResource;
  readonly primary: ClusterResource;
  readonly primaryRole: ResourceStatusRole | undefined;
  /** Somebody wrote it. */
  readonly isExplicit: boolean;
};

/** Keyed by the node's id. */
export type AllowedNodes = Map<string, AllowedNode>;

export type ResourceVariant = 'primitive' | 'group' | 'clone' | 'bundle';

export type ResourceStatusRequirement = 'nothing' | 'quorum' | 'fencing' | 'unfencing';
export type MultipleActivePolicy = 'block' | 'stop_only' | 'stop_start' | 'stop_unexpected';

/** One replica of a bundle (A1.8.3). */
export type BundleReplica = {
  readonly number: number;
  readonly container: ClusterResource;
  readonly ip: ClusterResource | undefined;
  readonly address: string | undefined;
  readonly connection: ClusterResource | undefined;
  /** The service inside. */
  inner: ClusterResource | undefined;
  readonly node: ClusterNode | undefined;
};

export type TaskFailure = { readonly task: string; readonly onFail: FailedOperationOnFail };

/** Failures of a resource on one node without a later success. */
export type UnresolvedFailures = {
  /** Oldest first. */
  readonly failures: readonly TaskFailure[];
  /** The hardest of theirs; `ignore` on a node that is to be fenced anyway. */
  readonly onFail: FailedOperationOnFail;
  /** An operation succeeded there before them. */
  readonly isAfterSuccess: boolean;
};

/** What may be done with a resource: `web_start_0`. */
export type ResourceOperation = {
  readonly resource: ClusterResource;
  readonly task: string;
  readonly key: string;
  /** The one that was made before it, of the same resource. */
  readonly older: ResourceOperation | undefined;
  /** One action for each node it may be done on: the scheduler links and knows them. */
  oldestAction: object | undefined;
  newestAction: object | undefined;
};

export type ClusterResource = {
  readonly id: string;
  /** As the configuration spells it, without an instance number. */
  readonly xmlId: string;
  readonly variant: ResourceVariant;
  readonly configured: Resource | undefined;
  /** Of a primitive only. */
  readonly primitive: Primitive | undefined;
  readonly agent: AgentName | undefined;
  readonly parent: ClusterResource | undefined;
  children: readonly ClusterResource[];
  /** Merged by A1.6.1. */
  readonly meta: ReadonlyMap<string, string>;
  /** Which instance of a clone. */
  readonly number: number | undefined;
  /** The id its history was found under. */
  historyName: string | undefined;

  isUnique: boolean;
  isManaged: boolean;
  isMaintenance: boolean;
  isBlocked: boolean;
  /** What blocked it first. */
  blockCause: ResourceBlockCause | undefined;
  isFailed: boolean;
  /** Failed, and to be stopped for it. */
  mustStop: boolean;
  /** Known from histories only. */
  isRemoved: boolean;
  isRemovedLaunched: boolean;
  /** A live migration is allowed. */
  isMigratable: boolean;
  isStartPending: boolean;
  isReloading: boolean;
  /** A failure was overlooked as configured: no threshold holds. */
  isFailureIgnored: boolean;
  isExclusive: boolean;
  /** Implied by another resource, written by nobody. */
  readonly isInternal: boolean;
  /** The connection of a bundle: may be placed apart from its container (A1.8.4). */
  isNestingAllowed: boolean;
  readonly isCritical: boolean;
  isNotified: boolean;
  /** Stop it only where it should not be (multiple-active=stop_unexpected). */
  stopsUnexpected: boolean;

  readonly requires: ResourceStatusRequirement;
  readonly multipleActive: MultipleActivePolicy;
  role: ResourceStatusRole;
  /** The role it is to have; only `decideNextRole` changes it. */
  readonly nextRole: ResourceStatusRole;
  priority: number;
  readonly stickiness: number;
  readonly threshold: number;
  failureTimeoutMs: number;
  reconnectMs: number;

  allowed: AllowedNodes;
  /** Of a clone: `allowed` as its instances were placed; roles and probes change it. Undefined: nobody asks. */
  placedBy: AllowedNodes | undefined;
  active: readonly ClusterNode[];
  /** Nodes on which its state is known. */
  known: Set<ClusterNode>;
  dangling: readonly ClusterNode[];
  /** By node, in the order in which the histories are read. */
  unresolvedFailures: readonly UnresolvedFailures[];
  partialSource: ClusterNode | undefined;
  partialTarget: ClusterNode | undefined;
  /** An operation under way, and where. */
  pending: HistoryEntry | undefined;
  pendingNode: ClusterNode | undefined;
  /** Probes that could not ask. */
  masked: ReadonlyMap<ClusterNode, HistoryEntry>;
  /** It was shut down cleanly with its node and is kept for it. */
  lockedTo: ClusterNode | undefined;
  lockedSince: number;

  /** The resource that carries it. */
  launcher: ClusterResource | undefined;
  launched: readonly ClusterResource[];
  /** Of a connection: the node it makes. */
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
  /** Of a bundle: the clone of what is inside. */
  innerClone: ClusterResource | undefined;

  /** The entry as it was when it was assigned; undefined: nowhere. */
  assigned: AllowedNode | undefined;
  isAssigned: boolean;
  /** What left it without a node, whatever its scores: no instance it could be with. */
  refusal: ScoreColocation | undefined;
  isAssigning: boolean;
  /** Its colocation scores are being merged into a table: coming here again would be a loop. */
  isMerging: boolean;
  promotionPriority: number;
  /** What that was made of, the last change first; undefined: nobody asks. */
  promotionTerms: ScoreTerm | undefined;

  /** The actions of every task: the scheduler links and knows them. */
  oldestAction: object | undefined;
  newestAction: object | undefined;
  /** Made once: its operations, with the names they have should they come to exist. */
  newestOperation: ResourceOperation | undefined;
  /** Read once: its parameters, where no rule has a say in them. */
  steadyParameters: ReadonlyMap<string, string> | undefined;
  /** Read once: the options of its operations, by what is configured or by task and interval. */
  operationOptions: Map<OpEntry | string | undefined, ReadonlyMap<string, string>>;
};
