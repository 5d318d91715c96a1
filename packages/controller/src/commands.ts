/**
 * Every change to cluster state is one of these, in one totally ordered stream, applied by every
 * member in the same order. JSON on the wire.
 *
 * Each command carries the view (ring) it was made in; a command that arrives in a later view is
 * void: its reasons may no longer hold. What must not be lost over a change of views is said again
 * in the `offer` that every member makes at its start.
 */
import type { AttributeChange, DueAttribute, FailedOperationKey } from '@holdfast/attributes';
import type { Milliseconds, NodeId, NodeName } from '@holdfast/base';
import type {
  HistoryEntry,
  CibNodeState,
  ResourceHistory,
  TicketState,
  XmlElement,
} from '@holdfast/cib';
import type { RejoinAttributes, JoinOfferAttributes } from './attributes/attribute-state.ts';
import type { CibOperationProposal, CibPatchProposal } from './store/store-inputs-and-effects.ts';
import type { OperationResult } from '@holdfast/executor';
import type { ResourceGraphAction } from '@holdfast/transition';
import type { AgentSecretFile, CarriedQuorumOrder, JoinOfferQuorum } from './inputs-and-effects.ts';
import type { FenceAction, ProvenBy, SbdAnnouncement } from '@holdfast/fencing';
import type { Testimony, WatchdogPromise } from './view/witness-state.ts';

/** `<representative>.<seq>`: one view of the cluster, as a word. */
export type ViewId = string;

/** What a member brings into a new view. */
export type ViewOffer = {
  readonly kind: 'offer';
  /**
   * The view it was in step with, and `/` before each ring it passed through since without an
   * agreement; empty for a member that has just started.
   */
  readonly previous: string;
  /** One run of one daemon; another one after every start. */
  readonly incarnation: string;
  readonly term: number;
  readonly version: string;
  readonly quorum: JoinOfferQuorum;
  /** Nodes that something on its way to a device may still switch off. */
  readonly shooting: readonly NodeName[];
  /** Fences of its own that have ended, and of which the stream has not told yet. */
  readonly ended: readonly string[];
  /** The time of this node's own armed watchdog, in ms; null: it has none. */
  readonly watchdogMs: number | null;
  /** What its wall clock says, so that all members date the view alike. */
  readonly atMs: number;
  /** What this member itself knows of its own resources: nobody knows better. */
  readonly history: readonly ResourceHistory[];
  readonly transientAttributes: Readonly<Record<string, string>>;
  /** All its attributes, and what it knows of each name; absent here and below: an older member. */
  readonly attributes?: JoinOfferAttributes;
  /** What its last daemon had, which died while the host lived. */
  readonly restored?: RejoinAttributes;
  /** Operations that it was ordered, and that have not ended; recurring ones not. */
  readonly running?: readonly JoinOfferOperation[];
  /** The shared disks that it watches. */
  readonly sbd?: SbdAnnouncement;
  /** Processors it may use. */
  readonly cores?: number;
  /** The ring in which its term began. Sent only in rings of protocol version 8. */
  readonly termRingSeq?: number;
  /** A change was made in the view that began its term. Omitted in rings with older members. */
  readonly hasChangeInTerm?: boolean;
  /** What it knows about the nodes outside this ring. */
  readonly testimony?: Testimony;
  readonly watchdogPromise?: WatchdogPromise;
};

/** The whole replica, from the member whose lineage wins, for those who are not in step with it. */
export type ReplicaSnapshot = {
  readonly kind: 'snapshot';
  readonly term: number;
  readonly root: XmlElement;
  readonly nodes: readonly CibNodeState[];
  readonly tickets: readonly TicketState[];
  readonly seniority: readonly NodeId[];
  readonly incarnations: Readonly<Record<string, string>>;
  readonly shot: Readonly<Record<string, string>>;
  readonly fences: readonly FenceHistoryEntry[];
  readonly attempts: Readonly<Record<string, ReplicatedFenceFailures>>;
  readonly proofs: readonly ReplicatedFenceProof[];
  readonly watchdogs: Readonly<Record<string, number>>;
  /** Absent if the sender is an older member. */
  readonly sbd?: Readonly<Record<string, ReplicatedSbdAnnouncement>>;
  readonly termRingSeq?: number;
};

export type ReplicatedSbdAnnouncement = SbdAnnouncement & { readonly incarnation: string };

/** The failed operation that a node is fenced for. */
export type FencedFailure = Readonly<Record<'resource' | 'operation' | 'reason', string>>;

/** A fence as all members know it. */
export type FenceHistoryEntry = {
  readonly id: string;
  readonly target: NodeName;
  /** The target's incarnation that it was ordered against; it counts for no other. */
  readonly life: string;
  readonly action: FenceAction;
  readonly state: 'pending' | 'done' | 'failed' | 'withdrawn';
  /** Only by this device; null: as configured for the target. */
  readonly device: string | null;
  /** The target's watchdog has this time, in ms, where no device can do it; null: it does not count. */
  readonly watchdogMs: number | null;
  /** The member whose fencer runs it, and those that tried before it and failed. */
  readonly origin: NodeName;
  readonly tried: readonly NodeName[];
  /** The incarnation of the node that runs it; after a restart the node knows nothing of it. */
  readonly originLife: string;
  readonly byHand: boolean;
  /** Why it was ordered; absent where an older member has made the entry. */
  readonly reason?: string;
  readonly failure?: FencedFailure;
  /** Set if an operator, not a device, confirmed that the target is off. Versions up to 0.2.0 do not set it. */
  readonly isConfirmedByHand?: boolean;
  /** The reason while it is pending, then how it ended. */
  readonly detail: string;
  /** What is being done about it, while it is pending. */
  readonly progress: ReplicatedFenceProgress | null;
  readonly devices: readonly string[];
  readonly startedAtMs: number;
  readonly endedAtMs: number | null;
};

/** One clause on what the fencer does, and until when (wall clock) at most. */
export type ReplicatedFenceProgress = { readonly words: string; readonly untilMs: number | null };

/** Fences of one target that failed in a row. */
export type ReplicatedFenceFailures = {
  readonly failures: number;
  readonly reason: string;
  /** When it is tried again; null: it was given up until something changes. */
  readonly nextAtMs: number | null;
};

/** The last that is known of one way to fence a node: this device, used from this member. */
export type ReplicatedFenceProof = {
  readonly target: NodeName;
  readonly device: string;
  readonly executor: NodeName;
  /** `asked`: it tells the target's status. `cycled`: it switched the target off, and proved it. */
  readonly kind: 'asked' | 'cycled';
  readonly isGood: boolean;
  readonly words: string;
  readonly tookMs: number;
  readonly atMs: number;
  /** When it was good for the last time, and how; null: never. */
  readonly goodAtMs: number | null;
};

/** An operation that a member was ordered, and that has not ended. */
export type JoinOfferOperation = {
  readonly transitionKey: string;
  readonly resource: string;
  readonly task: string;
  /** How long ago it was ordered, and how long it may take with its delay, in ms. */
  readonly ageMs: number;
  readonly limitMs: number;
  /** What was on record of the resource before; null: nothing. */
  readonly before: ResourceHistory | null;
};

export type ClusterCommand =
  | ViewOffer
  | ReplicaSnapshot
  | { readonly kind: 'begin-term'; readonly term: number }
  | { readonly kind: 'propose'; readonly proposal: CibPatchProposal }
  /** What the sender had, as its disk has it: it lost against the snapshot of this view, with changes of its own. */
  | { readonly kind: 'lost-configuration'; readonly text: string }
  /** Somebody has looked at all that lost. */
  | { readonly kind: 'lost-configuration-seen' }
  | { readonly kind: 'propose-operation'; readonly proposal: CibOperationProposal }
  | {
      readonly kind: 'prepared';
      /** Of the first proposal in the batch. */
      readonly id: string;
      readonly fault: string | undefined;
      /** Of what was written; older members do not say it. */
      readonly digest?: string;
    }
  /** The sender would find it on its disk if it started anew. */
  | { readonly kind: 'stored'; readonly term: number; readonly version: string }
  /** Those who have not come are not waited for any longer: what was proposed until here is prepared. */
  | { readonly kind: 'next-batch' }
  /** A batch that was refused is gone from the sender's disk; or it is not, for this reason. */
  | { readonly kind: 'discarded'; readonly id: string; readonly fault: string | undefined }
  | {
      readonly kind: 'execute';
      readonly transitionKey: string;
      readonly action: ResourceGraphAction;
    }
  | {
      readonly kind: 'cancel';
      readonly transitionKey: string;
      readonly node: NodeName;
      readonly resource: string;
      readonly task: string;
      readonly intervalMs: Milliseconds;
    }
  | {
      readonly kind: 'result';
      readonly action: ResourceGraphAction;
      readonly entry: HistoryEntry;
      readonly status: OperationResult['status'];
    }
  /** It was not begun, and will not be. */
  | {
      readonly kind: 'operation-refused';
      readonly transitionKey: string;
      readonly resource: string;
      /** What is on record of the resource on that node again; null: nothing. */
      readonly history: ResourceHistory | null;
    }
  /** The DC has waited for its result for too long. What it writes down in the node's place. */
  | {
      readonly kind: 'operation-lost';
      readonly action: ResourceGraphAction;
      readonly entry: HistoryEntry;
    }
  | {
      readonly kind: 'cancelled';
      readonly transitionKey: string;
      readonly resource: string;
      readonly task: string;
      readonly intervalMs: Milliseconds;
    }
  | {
      readonly kind: 'fence-begin';
      readonly id: string;
      readonly target: NodeName;
      readonly action: FenceAction;
      readonly reason: string;
      readonly origin: NodeName;
      /** Asked for by an operator, who may fence a node that is a member. */
      readonly byHand: boolean;
      readonly device: string | null;
      /** `priority-fencing-delay`, in ms; 0 where it does not apply. */
      readonly delayMs: number;
      readonly watchdogMs: number | null;
      readonly atMs: number;
    }
  | {
      readonly kind: 'fence-end';
      readonly ids: readonly string[];
      readonly target: NodeName;
      readonly outcome: 'fenced' | 'failed' | 'withdrawn';
      readonly by: ProvenBy;
      /** The target's incarnation when its devices were asked: proven off, whatever the fence was ordered against. */
      readonly life: string | null;
      readonly devices: readonly string[];
      readonly detail: string;
      /** Nobody has a device for it: another try is pointless until something changes. */
      readonly isHopeless: boolean;
      /** The view in which the proof counts for all members; absent if it is only the sender's belief. */
      readonly provenIn?: ViewId;
      readonly tookMs: number;
      readonly atMs: number;
    }
  | {
      readonly kind: 'fence-ask';
      readonly id: string;
      readonly target: NodeName;
      readonly action: FenceAction;
      readonly device: string | null;
      readonly origin: NodeName;
    }
  | {
      readonly kind: 'fence-progress';
      readonly target: NodeName;
      readonly progress: ReplicatedFenceProgress;
    }
  /** Nothing of the sender's is on its way to switch the target off any more. */
  | { readonly kind: 'fence-released'; readonly target: NodeName }
  /** Records of ended fences and proofs that the snapshot of this view does not have. */
  | {
      readonly kind: 'fence-news';
      readonly fences: readonly FenceHistoryEntry[];
      readonly proofs: readonly ReplicatedFenceProof[];
    }
  /** Every other member is to ask each device (or this one) about the target; nothing is switched. */
  | {
      readonly kind: 'drill-ask';
      readonly id: string;
      readonly target: NodeName;
      readonly device: string | null;
    }
  | { readonly kind: 'drill-end'; readonly id: string; readonly proof: ReplicatedFenceProof }
  | {
      readonly kind: 'fence-confirm';
      readonly target: NodeName;
      readonly by: string;
      readonly atMs: number;
    }
  | {
      readonly kind: 'attribute';
      readonly node: NodeName;
      readonly name: string;
      readonly value: string | null;
    }
  | { readonly kind: 'attribute-change'; readonly change: AttributeChange }
  /** The DC has waited for the delay of these: their newest values count from here on. */
  | { readonly kind: 'attribute-publish'; readonly due: readonly DueAttribute[] }
  | {
      readonly kind: 'cleanup';
      readonly resource: string | null;
      readonly node: NodeName | null;
      /** Only how often it failed, or only what was done; absent: both. */
      readonly what?: 'failures' | 'history';
      /** Only the failures of this one; said since `ATTRIBUTES_PROTOCOL`. */
      readonly operation?: FailedOperationKey;
    }
  /** `crm_resource --fail`. */
  | {
      readonly kind: 'simulated-failure';
      readonly resource: string;
      readonly node: NodeName;
      readonly atMs: number;
    }
  /** What an agent reads from a file, on every member; null: the file goes. */
  | ({ readonly kind: 'secret-file'; readonly id: string } & AgentSecretFile)
  /** `fault`: in the system's own words. */
  | { readonly kind: 'secret-file-end'; readonly id: string; readonly fault: string | null }
  /** For the daemon of one member; it changes no state. */
  | { readonly kind: 'member-message'; readonly to: NodeName; readonly body: unknown }
  | { readonly kind: 'order'; readonly order: CarriedQuorumOrder }
  | { readonly kind: 'shutdown-go'; readonly node: NodeName }
  /** The sender gives or withdraws its promise. `isLeaving`: its goodbye follows. */
  | { readonly kind: 'watchdog-promise'; readonly isGiven: boolean; readonly isLeaving?: boolean }
  /** `active`: the resources that may still be active on the node. Older members omit it. */
  | {
      readonly kind: 'goodbye';
      readonly node: NodeName;
      readonly active?: readonly ResourceHistory[];
    };

/** A command in the stream. `tag` is its sender's own word for it, to know it again. */
export type ClusterCommandEnvelope = {
  readonly view: ViewId;
  readonly tag?: string | undefined;
  readonly command: ClusterCommand;
};
