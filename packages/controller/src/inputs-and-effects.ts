/** Everything that goes into the controller and comes out of it. */
import type { AttributeRequest, FailedOperationKey } from '@holdfast/attributes';
import type { AlertEvent } from '@holdfast/alerts';
import type { EpochMs, Milliseconds, NodeId, NodeName, Note, ResourceId } from '@holdfast/base';
import type { Cib, CibChange, Configuration, XmlElement } from '@holdfast/cib';
import type { RejoinAttributes } from './attributes/attribute-state.ts';
import type { ReplicatedCibStoreEffect } from './store/store-inputs-and-effects.ts';
import type { Operation, OperationResult } from '@holdfast/executor';
import type { FenceAction, FenceOrder, FencerResult } from '@holdfast/fencing';
import type { FencingRingTimes, SbdAnnouncement } from '@holdfast/fencing';
import type { TransitionGraph } from '@holdfast/transition';
import type { StoppedNodes } from './view/witness-state.ts';

export type ControllerConfig = {
  readonly self: NodeId;
  /** Every configured node; the names are what the CIB and the operators use. */
  readonly names: ReadonlyMap<NodeId, NodeName>;
  readonly votes: ReadonlyMap<NodeId, number>;
  readonly clusterName: string;
  /** One run of one daemon: never the same twice. */
  readonly incarnation: string;
  /** The time of this node's own armed watchdog; undefined: it has none. */
  readonly watchdogMs?: Milliseconds | undefined;
  /** A lost node is given time to notice that it is lost. */
  readonly ringTimes?: FencingRingTimes;
  /** The shared disks that this node watches. */
  readonly sbd?: SbdAnnouncement | undefined;
  /** Processors that this node may use. */
  readonly cores?: number | undefined;
  /**
   * Offers are delivered only when every member has them: needed where the count of a view decides
   * who may count later (tie-breaks, expected votes that shrink). It costs two rotations of the token.
   */
  readonly hasSafeOffers?: boolean;
  readonly partitionRules: ControllerPartitionRules;
  /** A voter outside the nodes, which stores nothing; undefined: there is none. */
  readonly quorumDevice?:
    | {
        /** With its vote, a node that boots alone goes on with whatever configuration it has. */
        readonly letsStartAlone: boolean;
      }
    | undefined;
};

/** What the voting rules allow the nodes outside a partition to do; see `PartitionRules` in `quorum`. */
export type ControllerPartitionRules = {
  readonly isExclusive: boolean;
  readonly allowsMinority: boolean;
  readonly coldStartVotes: number;
};

/** What the controller needs of a vote count. */
export type ControllerQuorumReading = {
  readonly quorate: boolean;
  /** Of the members; a device's are not among them. */
  readonly totalVotes: number;
  /** The rules including an operator's changes; undefined before the first count. */
  readonly rules?: ControllerPartitionRules;
};

/** What a member brings of its vote count into a new view; the controller only carries it. */
export type JoinOfferQuorum = {
  readonly isQuorate: boolean;
  readonly isWaiting: boolean;
  readonly expectedVotes: number;
  readonly epoch: { readonly ringSeq: number; readonly members: readonly NodeId[] } | undefined;
  readonly votes: number;
  readonly hasDevice: boolean;
  readonly digests: Readonly<Record<string, string>>;
};

/** What changes the vote count between two views; the controller only carries it. */
export type CarriedQuorumOrder = Readonly<Record<string, unknown>>;

/** What an operator says of a change. */
export type ConfigurationChangeNote = {
  /** What was typed, for the history. */
  readonly client?: string | undefined;
  /** It undoes itself then, unless it is confirmed. */
  readonly confirmWithinMs?: number | undefined;
};

/** A parameter whose value stands in a file of its own, and not in the configuration; null: the file goes. */
export type AgentSecretFile = {
  readonly resource: string;
  readonly parameter: string;
  readonly value: string | null;
};

/** What an operator (through the daemon) may ask for. Each is answered exactly once. */
export type OperatorRequest =
  | {
      readonly kind: 'replace-configuration';
      readonly base: string;
      readonly root: XmlElement;
      readonly user: string;
      readonly note?: ConfigurationChangeNote;
    }
  /** A change of `<configuration>` that may be made on a later version, too. */
  | {
      readonly kind: 'change-configuration';
      readonly change: CibChange;
      readonly user: string;
      readonly note?: ConfigurationChangeNote;
    }
  /** Somebody has looked at the configurations that lost against another partition's. */
  | { readonly kind: 'see-lost-configurations' }
  /** What waits for a confirmation is there to stay. */
  | { readonly kind: 'confirm-changes'; readonly user: string }
  | {
      readonly kind: 'set-attribute';
      readonly node: NodeName;
      readonly name: string;
      readonly value: string | null;
      readonly lifetime: 'forever' | 'reboot';
      readonly user: string;
    }
  /** Transient attributes; answered when the stream has them, or after a second. */
  | { readonly kind: 'update-attributes'; readonly update: AttributeRequest }
  | {
      readonly kind: 'cleanup';
      readonly resource: string | undefined;
      readonly node: NodeName | undefined;
      /** Only the failures of this one. */
      readonly operation?: FailedOperationKey | undefined;
      /** History is forgotten only where something has failed. */
      readonly isOnlyFailed?: boolean | undefined;
    }
  /** `isForMembers`: nodes that are not there now go without. */
  | ({ readonly kind: 'write-secret'; readonly isForMembers: boolean } & AgentSecretFile)
  /** Has it recovered as if it had failed there. */
  | { readonly kind: 'fail-resource'; readonly resource: string; readonly node: NodeName }
  | {
      readonly kind: 'fence';
      readonly node: NodeName;
      readonly action: FenceAction;
      /** Only by this device: a drill in earnest. */
      readonly device?: string | undefined;
    }
  /** Have every other member ask each device (or this one) about the node; nothing is switched. */
  | { readonly kind: 'drill'; readonly node: NodeName; readonly device: string | undefined }
  | { readonly kind: 'confirm-fenced'; readonly node: NodeName; readonly by: string }
  | { readonly kind: 'stop' };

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
  /** One sentence: the place, the value, the way out. */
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

export type ViewMembership = {
  readonly kind: 'regular';
  readonly ringId: { readonly representative: NodeId; readonly seq: number };
  readonly members: readonly NodeId[];
  /** The members that came directly from this node's previous ring, and so have not restarted. */
  readonly stayed?: readonly NodeId[];
  /** The version of the protocol that all members speak; absent: the first. */
  readonly protocol?: number;
};

export type ControllerInput =
  | { readonly kind: 'delivered'; readonly from: NodeId; readonly payload: Uint8Array }
  | {
      readonly kind: 'membership';
      readonly membership: ViewMembership;
      readonly quorumOffer: JoinOfferQuorum;
    }
  /** To be sent into the agreed stream. Where no view is agreed on, it is dropped without an answer. */
  | { readonly kind: 'order'; readonly order: CarriedQuorumOrder }
  /** For the daemon of another member. It is lost if the membership changes. */
  | { readonly kind: 'member-message'; readonly to: NodeName; readonly body: unknown }
  /** The vote count of the view just agreed on, or a later change of it. */
  | { readonly kind: 'quorum'; readonly reading: ControllerQuorumReading }
  /** The graph for the latest `schedule` effect; one with an older `seq` is ignored. */
  | {
      readonly kind: 'scheduled';
      readonly seq: number;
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
  /** The operation was not begun, and will not be. */
  | { readonly kind: 'refused'; readonly op: Operation }
  /** The nodelist has changed, for all members at this place in the stream. */
  | ({ readonly kind: 'nodes' } & Required<
      Pick<ControllerConfig, 'names' | 'votes' | 'hasSafeOffers' | 'partitionRules'>
    > &
      Pick<ControllerConfig, 'quorumDevice'>)
  | FencerResult
  /** The answer to `secret-file`. */
  | { readonly kind: 'secret-file-end'; readonly id: string; readonly fault: string | null }
  | { readonly kind: 'disk'; readonly token: number; readonly failure: string | undefined }
  | { readonly kind: 'request'; readonly id: string; readonly request: OperatorRequest }
  /** What the wall clock says at `now`: for histories, and for no deadline that can be counted without it. */
  | { readonly kind: 'clock'; readonly wall: EpochMs }
  /** A reload has changed them. */
  | { readonly kind: 'ring-times'; readonly ringTimes: FencingRingTimes }
  | { readonly kind: 'tick' };

export type ReplicatedCibDiskEffect = Extract<
  ReplicatedCibStoreEffect,
  { kind: 'disk-prepare' | 'disk-commit' | 'disk-discard' | 'disk-store' }
>;

export type ControllerEffect =
  /** `isSafe`: delivered only when every member has it. */
  | { readonly kind: 'multicast'; readonly payload: Uint8Array; readonly isSafe: boolean }
  | ReplicatedCibDiskEffect
  /** Decide: answer with `scheduled` and the same `seq`. `why`: what has happened since the last time. */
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
  | ({ readonly kind: 'fence-request'; readonly id: string } & FenceOrder)
  | {
      readonly kind: 'fence-drill';
      readonly id: string;
      readonly target: NodeName;
      readonly device: string;
    }
  /** Write it, or remove it, and answer with `secret-file-end`. */
  | ({ readonly kind: 'secret-file'; readonly id: string } & AgentSecretFile)
  /** What is to outlive restarts: ended fences and proofs. Losing the last of it does no harm. */
  | { readonly kind: 'persist-fences'; readonly text: string }
  /** For the next daemon of this host, while it is up; before whatever follows. */
  | { readonly kind: 'persist-attributes'; readonly attributes: RejoinAttributes }
  /** The cluster has proof that this node is off, and it runs: `fence-reaction`. */
  | { readonly kind: 'fenced-alive'; readonly reaction: 'stop' | 'panic' }
  | { readonly kind: 'fence-withdraw'; readonly target: NodeName; readonly why: string }
  /** The configuration in force changed: settings taken from it must be read again. */
  | { readonly kind: 'in-force'; readonly configuration: Configuration }
  /** All members are in step: count their votes, and answer with `quorum`. */
  | {
      readonly kind: 'agreed';
      readonly ringSeq: number;
      readonly members: readonly { readonly id: NodeId; readonly info: JoinOfferQuorum }[];
    }
  /** An order about the vote count, in its place in the stream. */
  | { readonly kind: 'order'; readonly from: NodeId; readonly order: CarriedQuorumOrder }
  | { readonly kind: 'member-message'; readonly from: NodeName; readonly body: unknown }
  /** Something that alerts tell of. */
  | { readonly kind: 'alert'; readonly event: AlertEvent }
  /** In its place in the stream: this member has stopped everything and goes. */
  | { readonly kind: 'leaving'; readonly id: NodeId }
  | { readonly kind: 'answer'; readonly id: string; readonly answer: OperatorAnswer }
  /** Stop feeding the watchdog without quorum from now on. Carry it out before any later effect. */
  | { readonly kind: 'engage-watchdog' }
  /**
   * Leave the ring, disarm the watchdog and exit. `isForced`: exit without a goodbye, so that the other nodes treat
   * this one as lost. `stopped` may be handed to the next daemon, once, if the host is not rebooted.
   */
  | { readonly kind: 'leave'; readonly isForced?: boolean; readonly stopped?: StoppedNodes }
  | Note;
