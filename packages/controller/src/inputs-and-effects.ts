/** The controller's input and effect types. */
import type { AttributeRequest, FailedOperationKey } from '@holdfast/attributes';
import type { AlertEvent } from '@holdfast/alerts';
import type { EpochMs, Milliseconds, NodeId, NodeName, Note, ResourceId } from '@holdfast/base';
import type { Cib, CibChange, Configuration, XmlElement } from '@holdfast/cib';
import type { ClusterShutdownTimes } from './cluster-shutdown/shutdown-state.ts';
import type { ActiveResource } from './operations/active-resources.ts';
import type { RejoinAttributes } from './attributes/attribute-state.ts';
import type { ReplicatedCibStoreEffect } from './store/store-inputs-and-effects.ts';
import type { Operation, OperationResult } from '@holdfast/executor';
import type { FenceAction, FenceOrder, FencerResult, FenceDevice } from '@holdfast/fencing';
import type { FencingRingTimes, SbdAnnouncement } from '@holdfast/fencing';
import type { TransitionGraph } from '@holdfast/transition';
import type { StoppedNodes } from './view/witness-state.ts';
import type { TicketChange } from './tickets/ticket-values.ts';
import type { ArbitratorListing, PeerAnswer, ResumeRecord } from './resume/rules.ts';

export type ControllerConfig = {
  readonly self: NodeId;
  /** The names of all configured nodes, as used in the CIB and by operators. */
  readonly names: ReadonlyMap<NodeId, NodeName>;
  readonly votes: ReadonlyMap<NodeId, number>;
  readonly clusterName: string;
  /** Unique identifier of this run of the daemon. */
  readonly incarnation: string;
  /** Timeout of the local node's armed watchdog, or undefined if it has none. */
  readonly watchdogMs?: Milliseconds | undefined;
  /** Ring timeouts, which determine how long a lost node needs to detect its isolation. */
  readonly ringTimes?: FencingRingTimes;
  /** The shared disks that this node watches. */
  readonly sbd?: SbdAnnouncement | undefined;
  /** Number of processor cores available to this node. */
  readonly cores?: number | undefined;
  /** Changes whenever this machine boots. */
  readonly bootId?: string | undefined;
  /**
   * If true, offers use safe delivery: they are delivered only after every member has received them. This is required
   * if one view's vote count affects later counts (tie-breakers, shrinking expected votes). Safe delivery costs two
   * token rotations.
   */
  readonly hasSafeOffers?: boolean;
  readonly partitionRules: PartitionRules;
  /** The quorum device, an external voter that stores no data. Undefined if none is configured. */
  readonly quorumDevice?:
    | {
        /** If true, the device's vote lets a node that boots alone proceed with whatever configuration it has. */
        readonly letsStartAlone: boolean;
        /** Set if the nodes wait for each other although `wait_for_all` is not configured. */
        readonly isWaitImplied?: boolean | undefined;
      }
    | undefined;
};

/** The limits that the voting rules place on nodes outside a partition. See `PartitionRules` in `quorum`. */
export type PartitionRules = {
  readonly isExclusive: boolean;
  readonly allowsMinority: boolean;
  readonly breaksTies?: boolean;
  readonly coldStartVotes: number;
};

/** The parts of a vote count that the controller uses. */
export type QuorumReading = {
  readonly quorate: boolean;
  /** Total votes of the members, excluding those of a quorum device. */
  readonly totalVotes: number;
  /** True if only wait_for_all keeps the partition from being quorate. */
  readonly isOnlyWaiting?: boolean;
  /** The voting rules, including an operator's changes. Undefined before the first count. */
  readonly rules?: PartitionRules;
};

/** The quorum state that a member brings into a new view. The controller passes it through without interpreting it. */
export type JoinOfferQuorum = {
  readonly isQuorate: boolean;
  readonly isWaiting: boolean;
  readonly expectedVotes: number;
  readonly epoch: { readonly ringSeq: number; readonly members: readonly NodeId[] } | undefined;
  readonly votes: number;
  readonly hasDevice: boolean;
  readonly digests: Readonly<Record<string, string>>;
};

/** A command that changes the vote count within a view. The controller passes it through without interpreting it. */
export type CarriedQuorumOrder = Readonly<Record<string, unknown>>;

/** Metadata that an operator supplies with a configuration change. */
export type ConfigurationChangeNote = {
  /** The command line that made the change, recorded in the history. */
  readonly client?: string | undefined;
  /** The change is rolled back unless it is confirmed within this time. */
  readonly confirmWithinMs?: number | undefined;
};

/** A parameter whose value is stored in a separate file instead of the configuration. A null value removes the file. */
export type AgentSecretFile = {
  readonly resource: string;
  readonly parameter: string;
  readonly value: string | null;
};

/** A request from an operator, passed on by the daemon. Each request receives exactly one response. */
export type OperatorRequest =
  | {
      readonly kind: 'replace-configuration';
      readonly base: string;
      readonly root: XmlElement;
      readonly user: string;
      readonly note?: ConfigurationChangeNote;
    }
  /** A change to `<configuration>` that can also be applied to a later version. */
  | {
      readonly kind: 'change-configuration';
      readonly change: CibChange;
      readonly user: string;
      readonly note?: ConfigurationChangeNote;
    }
  /** Acknowledges the configurations that were discarded in favor of another partition's. */
  | { readonly kind: 'see-lost-configurations' }
  /** Makes the changes that are awaiting confirmation permanent. */
  | { readonly kind: 'confirm-changes'; readonly user: string }
  | {
      readonly kind: 'set-attribute';
      readonly node: NodeName;
      readonly name: string;
      readonly value: string | null;
      readonly lifetime: 'forever' | 'reboot';
      readonly user: string;
    }
  /** Updates transient attributes. The response is sent when the update has been delivered, or after one second. */
  | { readonly kind: 'update-attributes'; readonly update: AttributeRequest }
  | {
      readonly kind: 'cleanup';
      readonly resource: string | undefined;
      readonly node: NodeName | undefined;
      /** Restricts the cleanup to failures of this operation. */
      readonly operation?: FailedOperationKey | undefined;
      /** If true, history is erased only for resources that have failed. */
      readonly isOnlyFailed?: boolean | undefined;
    }
  /** Writes or removes a secret. If `isForMembers` is set, absent nodes are skipped. */
  | ({ readonly kind: 'write-secret'; readonly isForMembers: boolean } & AgentSecretFile)
  /** Sets and deletes attributes of a ticket in one step. `isCleanup` first deletes all of them. */
  | ({
      readonly kind: 'change-ticket';
      readonly isCleanup?: boolean;
      readonly user: string;
    } & TicketChange)
  /** Recovers the resource as if it had failed on the node. */
  | { readonly kind: 'fail-resource'; readonly resource: string; readonly node: NodeName }
  | {
      readonly kind: 'fence';
      readonly node: NodeName;
      readonly action: FenceAction;
      /** Restricts fencing to this device. Used for a drill in which the node is actually fenced. */
      readonly device?: string | undefined;
    }
  /**
   * Makes every other member query the node's status through each device, or only the given one. The node's power
   * state is not changed.
   */
  | { readonly kind: 'drill'; readonly node: NodeName; readonly device: string | undefined }
  | { readonly kind: 'clear-fence-history'; readonly node: NodeName | undefined }
  | { readonly kind: 'confirm-fenced'; readonly node: NodeName; readonly by: string }
  | { readonly kind: 'stop'; readonly shutdown?: ClusterShutdownTimes | undefined };

export type OperatorRequestFault = {
  readonly code:
    | 'stale'
    | 'invalid'
    | 'no-quorum'
    | 'unknown-node'
    | 'not-ready'
    | 'unsafe'
    | 'refused'
    | 'lost';
  /** One sentence that names the location, the value and the fix. */
  readonly message: string;
};

export type ChangeReceipt = {
  readonly version: string;
  readonly storedOn: readonly NodeName[];
  readonly durable: boolean;
  readonly warnings: readonly string[];
};

export type OperatorAnswer =
  | { readonly kind: 'receipt'; readonly receipt: ChangeReceipt }
  | { readonly kind: 'outcome'; readonly text: string }
  | { readonly kind: 'fault'; readonly fault: OperatorRequestFault };

/** The reason why this node leaves the cluster. It tries again when one of `nodes` has restarted. */
export type StayOut = { readonly nodes: readonly NodeId[]; readonly text: string };

export type ViewMembership = {
  readonly kind: 'regular';
  readonly ringId: { readonly representative: NodeId; readonly seq: number };
  readonly members: readonly NodeId[];
  /** The members that came directly from this node's previous ring and therefore have not restarted. */
  readonly stayed?: readonly NodeId[];
  /** The protocol version that all members use. */
  readonly protocol: number;
  /** The members whose newest protocol is older than this node's, if there are any. */
  readonly older?: readonly NodeId[];
};

export type ControllerInput =
  /** A running node has no ring protocol in common with this one. */
  | { readonly kind: 'incompatible'; readonly node: NodeId; readonly isOursTooOld: boolean }
  | { readonly kind: 'delivered'; readonly from: NodeId; readonly payload: Uint8Array }
  | {
      readonly kind: 'membership';
      readonly membership: ViewMembership;
      readonly quorumOffer: JoinOfferQuorum;
    }
  /** A quorum command to multicast. It is silently dropped if no view has been agreed. */
  | { readonly kind: 'order'; readonly order: CarriedQuorumOrder }
  /** A message for another member's daemon. The message is lost if the membership changes. */
  | { readonly kind: 'member-message'; readonly to: NodeName; readonly body: unknown }
  /** The vote count of the newly agreed view, or a later update to it. */
  | { readonly kind: 'quorum'; readonly reading: QuorumReading }
  /** The transition graph for the latest `schedule` effect. A graph with an older `seq` is ignored. */
  | {
      readonly kind: 'scheduled';
      readonly seq: number;
      /** Set if the graph is empty because the calculation has failed. */
      readonly hasFailed?: boolean;
      readonly graph: TransitionGraph;
      readonly recheckInMs: Milliseconds | undefined;
      readonly notes: readonly Note[];
    }
  | {
      readonly kind: 'report';
      readonly callId: number;
      readonly op: Operation;
      readonly result: OperationResult;
      readonly queueMs: Milliseconds;
    }
  /** The operation has not been started and never will be. */
  | { readonly kind: 'refused'; readonly op: Operation }
  /** The nodelist has changed. All members apply the change at the same point in the message order. */
  | ({ readonly kind: 'nodes' } & Required<
      Pick<ControllerConfig, 'names' | 'votes' | 'hasSafeOffers' | 'partitionRules'>
    > &
      Pick<ControllerConfig, 'quorumDevice'>)
  | FencerResult
  /** The result of a `secret-file` effect. */
  | { readonly kind: 'secret-file-end'; readonly id: string; readonly fault: string | null }
  | { readonly kind: 'disk'; readonly token: number; readonly failure: string | undefined }
  | { readonly kind: 'request'; readonly id: string; readonly request: OperatorRequest }
  /**
   * The wall-clock time at `now`. Used for history entries, and for deadlines only if monotonic time cannot express
   * them.
   */
  | { readonly kind: 'clock'; readonly wall: EpochMs }
  /** The daemon has armed a watchdog after its start. */
  | { readonly kind: 'watchdog-armed'; readonly timeoutMs: Milliseconds }
  /** A configuration reload has changed the ring timeouts. */
  | { readonly kind: 'ring-times'; readonly ringTimes: FencingRingTimes }
  /** The fence agents whose metadata marks the "on" action as `automatic`. */
  | { readonly kind: 'unfencing-agents'; readonly agents: readonly string[] }
  /** The result of a `persist-resume` effect. */
  | {
      readonly kind: 'resume-stored';
      readonly revision: number;
      readonly failure: string | undefined;
    }
  /** What the arbitrator, the absent nodes and the fence agents' metadata contribute to the decision to resume. */
  | {
      readonly kind: 'resume-facts';
      readonly listing: ArbitratorListing | undefined;
      readonly answers: ReadonlyMap<NodeId, PeerAnswer>;
      readonly agentKinds: ReadonlyMap<string, FenceDevice['cuts']>;
    }
  | { readonly kind: 'tick' };

export type ReplicatedCibDiskEffect = Extract<
  ReplicatedCibStoreEffect,
  { kind: 'disk-prepare' | 'disk-commit' | 'disk-discard' | 'disk-store' }
>;

export type ControllerEffect =
  /** If `isSafe` is set, the message is delivered only after every member has received it. */
  | { readonly kind: 'multicast'; readonly payload: Uint8Array; readonly isSafe: boolean }
  | ReplicatedCibDiskEffect
  /**
   * Run the scheduler and respond with `scheduled` and the same `seq`. `why` describes what has changed since the
   * last run.
   */
  | {
      readonly kind: 'schedule';
      readonly seq: number;
      readonly why: string;
      readonly cib: Cib;
    }
  | { readonly kind: 'execute'; readonly op: Operation }
  | {
      readonly kind: 'cancel';
      readonly resource: ResourceId;
      readonly task: string;
      readonly intervalMs: Milliseconds;
      readonly userData: string;
    }
  | { readonly kind: 'fence-cleanup' }
  | ({ readonly kind: 'fence-request'; readonly id: string } & FenceOrder)
  | {
      readonly kind: 'fence-drill';
      readonly id: string;
      readonly target: NodeName;
      readonly device: string;
    }
  /** Write or remove the secret file, and respond with `secret-file-end`. */
  | ({ readonly kind: 'secret-file'; readonly id: string } & AgentSecretFile)
  /** Persist completed fencing operations and verification records. Losing the most recent write is harmless. */
  | { readonly kind: 'persist-fences'; readonly text: string }
  /**
   * Persist the attributes for the next daemon on this host, until the host reboots. This effect must be carried out
   * before any later one.
   */
  | { readonly kind: 'persist-attributes'; readonly attributes: RejoinAttributes }
  /** Persist the resources for the next daemon on this host, until the host reboots. */
  | { readonly kind: 'persist-active'; readonly resources: readonly ActiveResource[] }
  /** Write the record, or delete it if it is null. Flush the change, and respond with `resume-stored`. */
  | {
      readonly kind: 'persist-resume';
      readonly record: ResumeRecord | null;
      readonly revision: number;
    }
  /** The cluster has confirmed this running node as off, or the node must reset itself (`panic`). */
  | {
      readonly kind: 'fenced-alive';
      readonly reaction: 'stop' | 'panic';
      /** Set if no node relies on the reset, which must then wait briefly for pending writes. */
      readonly flushesFirst?: boolean;
    }
  | { readonly kind: 'fence-withdraw'; readonly target: NodeName; readonly why: string }
  /** The active configuration has changed. Settings derived from it must be read again. */
  | { readonly kind: 'in-force'; readonly configuration: Configuration }
  /** All members are synchronized. Count their votes and respond with `quorum`. */
  | {
      readonly kind: 'agreed';
      readonly ringSeq: number;
      readonly members: readonly {
        readonly id: NodeId;
        readonly info: JoinOfferQuorum;
        readonly incarnation: string;
        readonly bootId: string | undefined;
      }[];
    }
  /** A quorum command, delivered in the agreed message order. */
  | { readonly kind: 'order'; readonly from: NodeId; readonly order: CarriedQuorumOrder }
  | { readonly kind: 'member-message'; readonly from: NodeName; readonly body: unknown }
  /** An event to report to alert agents. */
  | { readonly kind: 'alert'; readonly event: AlertEvent }
  /** The member is leaving after its shutdown. Emitted in the agreed message order. */
  | { readonly kind: 'leaving'; readonly id: NodeId }
  | { readonly kind: 'answer'; readonly id: string; readonly answer: OperatorAnswer }
  /**
   * From now on, stop feeding the watchdog whenever quorum is lost. This effect must be carried out before any later
   * one.
   */
  | { readonly kind: 'engage-watchdog' }
  /**
   * Leave the ring, disarm the watchdog and exit. If `isForced` is set, exit without a goodbye message, so that the
   * other nodes treat this one as lost. `stopped` may be passed to the next daemon at most once, and only if the host
   * has not rebooted.
   */
  | {
      readonly kind: 'leave';
      readonly isForced?: boolean;
      readonly stopped?: StoppedNodes;
      /** May also be passed on only once, but even after a reboot. */
      readonly remembered?: StoppedNodes | undefined;
      /** Set if no administrator has asked for the shutdown, so that the daemon must return later. */
      readonly stayOut?: StayOut | undefined;
    }
  | Note;
