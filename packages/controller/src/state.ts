/** The controller's state: plain data, written only by `step` and the functions it calls. */
import type { TransientNodeAttributes } from '@holdfast/attributes';
import { instant, type Instant, type NodeId, type NodeName, nodeName } from '@holdfast/base';
import type { CibNodeState, ResourceHistory, CibVersion, XmlElement } from '@holdfast/cib';
import { newReplicatedCibStore, type ReplicatedCibStoreState } from './store/cib-store.ts';
import type { CibProposal, ProposedCibOperation } from './store/store-inputs-and-effects.ts';
import type { InterruptedOperation } from '@holdfast/executor';
import type { ResourceGraphAction } from '@holdfast/transition';
import {
  type ClusterCommand,
  type ClusterCommandEnvelope,
  type FenceHistoryEntry,
  type ReplicatedFenceProgress,
  type JoinOfferOperation,
  type ReplicatedFenceProof,
  type ViewOffer,
  type ViewId,
} from './commands.ts';
import { FIRST_COMMAND_PROTOCOL } from './command-codec.ts';
import type {
  ControllerConfig,
  ControllerEffect,
  ControllerQuorumReading,
} from './inputs-and-effects.ts';
import { formatFenceHistory, parseFenceHistory } from './fencing/fence-history.ts';
import { interruptedOperationHistory } from './operations/interrupted-operations.ts';
import type { AcceptedAttributeChange, RejoinAttributes } from './attributes/attribute-state.ts';
import type { CollectedParts } from './payload-parts.ts';
import { newReplicatedState, type ReplicatedState } from './view/replica.ts';
import { newWitnessState, type StoppedNodes, type WitnessState } from './view/witness-state.ts';
import { newTransitionRunner, type TransitionRunner } from './dc/runner-state.ts';

/** Where this member stands with regard to the view. */
type View =
  | { readonly kind: 'none' }
  /** A new ring: members tell what they bring, then agree on whose lineage holds. */
  | {
      readonly kind: 'joining';
      readonly id: ViewId;
      readonly ringSeq: number;
      readonly members: readonly NodeId[];
      readonly offers: Map<NodeId, ViewOffer>;
      /** Commands of this view that came before it was agreed; applied after. */
      readonly backlog: { readonly from: NodeId; readonly envelope: ClusterCommandEnvelope }[];
    }
  | {
      readonly kind: 'agreed';
      readonly id: ViewId;
      readonly ringSeq: number;
      readonly members: readonly NodeId[];
      /** The votes are counted: until then nothing is decided. */
      isCounted: boolean;
      /** A term was begun here: what is stored here cannot lose a later argument. */
      authoritative: boolean;
    };

/** The wait for a term to reach the members' disks (`dc/term-wait.ts`). */
type TermStorage = {
  /** The last view with a term, and when its wait ends at the latest; undefined: there is none, or it is over. */
  view: ViewId | undefined;
  until: Instant | undefined;
  /** Of the members that need not be waited for again. */
  incarnations: readonly (string | undefined)[];
};

/** A proposal in the stream, and who has made it. */
export type PendingProposal = { readonly proposal: CibProposal; readonly from: NodeId };

/** Proposals on their way to the disks. */
export type CibProposalBatch = {
  /** That of the first one. */
  readonly id: string;
  readonly proposals: readonly PendingProposal[];
  readonly since: Instant;
  /** Who has them on disk, and the checksum of what is written there. */
  readonly prepared: Map<NodeId, string | undefined>;
};

/** The same on every member, but for the time. */
type CibProposalGathering = {
  /** So many proposals are waited for. */
  readonly count: number;
  readonly until: Instant;
  readonly isEndSaid: boolean;
};

/** This node's own proposals for the next batch, until they are multicast together. */
type HeldCibProposals = {
  /** So many are waited for. */
  readonly count: number;
  readonly until: Instant;
  readonly commands: ClusterCommand[];
};

/** What this node knows of itself, in any view. */
type LocalState = {
  own: TransientNodeAttributes & Pick<CibNodeState, 'history'>;
  /** In the order they were taken. */
  readonly accepted: AcceptedAttributeChange[];
  /** Whether this daemon has met another node, or may run resources without having met one. */
  start: 'waiting' | 'alone' | 'met-peer';
  /** The view in which a change of that was multicast, until it has been delivered. */
  startSentIn: ViewId | undefined;
  /** Active resources whose history a cleanup erased while this node was leaving. */
  erased: readonly ResourceHistory[];
  /** What its last daemon had, until the members have seen it. */
  restored: RejoinAttributes | undefined;
  /** What the next daemon would find. */
  kept: readonly unknown[];
  /** Operations handed to the executor, by transition key; recurring ones stay until cancelled. */
  readonly running: Map<string, ResourceGraphAction>;
  /** What was on record of a resource before an operation on it was ordered; by transition key. */
  readonly before: Map<string, ResourceHistory | undefined>;
  /** Ends of fences run here that the stream has not brought back yet. */
  fenceEnds: (ClusterCommand & { kind: 'fence-end' })[];
  /** Those that the stream has brought back: members that were away then may not have heard them. */
  deliveredFenceEnds: (ClusterCommand & { kind: 'fence-end' })[];
  /** When this member last learned the incarnation of each node. */
  incarnationsSince: Instant;
  /** Targets the local fencer is working on, and whether a device may still switch them off. */
  readonly jobs: Map<
    NodeName,
    { readonly progress: ReplicatedFenceProgress; readonly fencingInFlight: boolean }
  >;
  /** Records that the snapshot of the view being agreed on does not have. */
  unsharedFenceRecords: {
    readonly fences: readonly FenceHistoryEntry[];
    readonly proofs: readonly ReplicatedFenceProof[];
  };
};

/** A request that waits for its answer. */
type WaitingRequest =
  /** Sent; its own command in the stream answers it. */
  | { readonly kind: 'sent' }
  /** An operation among older members: not proposed yet, or overtaken by another change so often. */
  | {
      readonly kind: 'operation';
      readonly operation: ProposedCibOperation;
      readonly user: string;
      readonly isProposed: boolean;
      readonly attempts: number;
    }
  /** A transient one: kept with the accepted changes. */
  | { readonly kind: 'attribute-change' }
  /** Refused with this fault; answered when it is gone from these disks. */
  | {
      readonly kind: 'discarding';
      readonly batch: string;
      readonly fault: string;
      readonly disks: Set<NodeId>;
    }
  /** In force; answered when every member has it on disk. */
  | { readonly kind: 'storing'; readonly version: CibVersion; readonly since: Instant }
  /** `view`: the one it was asked in. */
  | { readonly kind: 'fencing'; readonly target: NodeName; readonly view: ViewId }
  /** `open`: devices and members whose answers are missing. */
  | {
      readonly kind: 'drilling';
      readonly target: NodeName;
      readonly view: ViewId;
      readonly open: Set<string>;
      readonly proofs: ReplicatedFenceProof[];
    }
  /** `open`: members that have not told its end. */
  | {
      readonly kind: 'writing-secret';
      readonly open: Set<NodeName>;
      readonly faults: string[];
      /** Nodes that were not there, in words; empty: all were. */
      readonly without: string;
    }
  | { readonly kind: 'stopping' };

/** How a resource has failed on a node. */
export type ResourceFailures = {
  readonly resource: string;
  readonly node: NodeName;
  /** In a row. */
  readonly count: number;
  readonly lastAt: Instant;
  /** When it was last started or promoted since; undefined: not yet. */
  readonly upSince: Instant | undefined;
  readonly isTold: boolean;
};

/** The recent runs of a resource on a node (`short-runs.ts`). */
export type ResourceRuns = Pick<ResourceFailures, 'resource' | 'node'> &
  Readonly<Record<'failures' | 'withinMs' | 'intervalMs', number>> & {
    readonly isUp: boolean;
    /** The time of the last start or failure. */
    readonly since: Instant;
  };

/** `holder` has something on its way to a device that may switch `target` off. */
export type FenceInFlight = { readonly executor: NodeName; readonly target: NodeName };

/** An operation that was ordered in the stream, and has not ended. */
export type OperationUnderWay = Omit<JoinOfferOperation, 'transitionKey' | 'ageMs'> & {
  readonly node: NodeName;
  readonly since: Instant;
  /** It was ordered in an earlier view. */
  readonly isCarried: boolean;
  /** `record-pending=false`: clients see what was on record before, until it has ended. */
  readonly isHidden: boolean;
};

/** What alerts were told last. */
type AlertedState = {
  view: string;
  /** By incarnation. */
  members: ReadonlyMap<NodeName, string>;
  readonly attributes: Map<NodeName, TransientNodeAttributes>;
};

export type ControllerState = {
  config: ControllerConfig;
  readonly store: ReplicatedCibStoreState;
  readonly replica: ReplicatedState;
  readonly witness: WitnessState;
  view: View;
  readonly parts: CollectedParts;
  /** The version of the ring's protocol that all members of the view speak. */
  protocol: number;
  previous: string;
  quorum: ControllerQuorumReading;
  readonly local: LocalState;
  /** They wait until `batch` is in force or refused. */
  proposals: PendingProposal[];
  batch: CibProposalBatch | undefined;
  /** The next batch waits for those who were answered together (`configuration/gathering.ts`). */
  gathering: CibProposalGathering | undefined;
  heldProposals: HeldCibProposals | undefined;
  /** Last stored version each member told of, in this view. */
  readonly stored: Map<NodeId, { readonly term: number; readonly version: CibVersion }>;
  readonly termStorage: TermStorage;
  readonly waiting: Map<string, WaitingRequest>;
  readonly transitionRunner: TransitionRunner;
  /** Members that a fence begun before this view may still switch off; nothing is decided until it has ended. */
  fencesInFlight: readonly FenceInFlight[];
  /** Fences whose end will be reported in this view: until then nothing else ends them, and nothing is decided. */
  expectedFenceEnds: Set<string>;
  /** Fences whose target rejoined before they ended: if they fail, they are not retried. */
  readonly supersededFences: Set<string>;
  /** What all members call the time of this view, for records. */
  agreedAtMs: number;
  /** What the disk holds, or is being told to hold, of fences and proofs. */
  recorded: string;
  /** What that was made of. */
  recordedOf: Pick<ReplicatedState, 'fences' | 'proofs'>;
  /** Wall clock minus monotonic clock, in ms. */
  wallOffsetMs: number;
  /** What was seen coming into force, and waits for a confirmation (`confirmation-time.ts`). */
  unconfirmed: { readonly untilMs: number; readonly dueAt: Instant } | undefined;
  /** When this node was asked to leave; undefined: it was not. */
  leavingSince: Instant | undefined;
  /** Operations that were ordered and have not ended, by transition key. */
  readonly underWay: Map<string, OperationUnderWay>;
  /** Processors each member may use, as it says. */
  readonly cores: Map<NodeName, number>;
  /** Resources that failed in this view, by node and name. */
  readonly failing: Map<string, ResourceFailures>;
  readonly runs: Map<string, ResourceRuns>;
  /** When a disk that refused what is in force is asked again. */
  storeAgainAt: Instant | undefined;
  readonly alerted: AlertedState;
  effects: ControllerEffect[];
};

/** What the former daemon of this node has left. */
type RestoredState = {
  readonly root: XmlElement;
  readonly term: number;
  readonly fences?: string | undefined;
  readonly interrupted?: readonly InterruptedOperation[] | undefined;
  readonly attributes?: RejoinAttributes | undefined;
  readonly stopped?: StoppedNodes | undefined;
};

export function controller(config: ControllerConfig, disk: RestoredState): ControllerState {
  const record = parseFenceHistory(disk.fences);
  const name = config.names.get(config.self) ?? nodeName(`node-${config.self}`);
  const history = interruptedOperationHistory(disk.interrupted ?? [], name, config.incarnation);
  return {
    config,
    store: newReplicatedCibStore(disk.root, disk.term),
    replica: { ...newReplicatedState(), ...record },
    witness: newWitnessState(disk.stopped),
    view: { kind: 'none' },
    parts: new Map(),
    protocol: FIRST_COMMAND_PROTOCOL,
    previous: '',
    quorum: { quorate: false, totalVotes: 0 },
    local: {
      own: { history, transientAttributes: {} },
      accepted: (disk.attributes?.accepted ?? []).map((change, index) => ({
        ...{ id: `${config.incarnation}-${index}`, change, answerAt: instant(0) },
      })),
      start: disk.stopped?.wasLast === true ? 'met-peer' : 'waiting',
      startSentIn: undefined,
      erased: [],
      restored: disk.attributes,
      kept: [],
      running: new Map(),
      before: new Map(),
      fenceEnds: [],
      deliveredFenceEnds: [],
      incarnationsSince: instant(0),
      jobs: new Map(),
      unsharedFenceRecords: { fences: [], proofs: [] },
    },
    fencesInFlight: [],
    expectedFenceEnds: new Set(),
    supersededFences: new Set(),
    agreedAtMs: 0,
    recorded: formatFenceHistory(record),
    recordedOf: record,
    proposals: [],
    batch: undefined,
    gathering: undefined,
    heldProposals: undefined,
    stored: new Map(),
    termStorage: { view: undefined, until: undefined, incarnations: [] },
    waiting: new Map(),
    transitionRunner: newTransitionRunner(),
    wallOffsetMs: 0,
    unconfirmed: undefined,
    leavingSince: undefined,
    underWay: new Map(),
    cores: new Map(),
    failing: new Map(),
    runs: new Map(),
    storeAgainAt: undefined,
    alerted: { view: '', members: new Map(), attributes: new Map() },
    effects: [],
  };
}

export function localNodeName(state: ControllerState): NodeName {
  return nodeNameOf(state, state.config.self);
}

/** The configured name; a member the configuration does not know is called by its number. */
export function nodeNameOf(state: ControllerState, id: NodeId): NodeName {
  return state.config.names.get(id) ?? nodeName(`node-${id}`);
}

/** A node's id as the CIB writes it, for one that may never have been seen. */
export function cibNodeRef(
  { config, store }: ControllerState,
  name: NodeName,
): { readonly id: string; readonly name: NodeName } {
  const member = [...config.names].find(([, known]) => known === name)?.[0];
  const entry = store.configuration.nodes.find((node) => node.name === name);
  return { id: String(member ?? entry?.id ?? name), name };
}

export function isViewMember(state: ControllerState, name: NodeName): boolean {
  return (
    state.view.kind === 'agreed' && state.view.members.some((id) => nodeNameOf(state, id) === name)
  );
}

export function membersWithoutStoredTerm({
  view,
  stored,
  store,
}: ControllerState): readonly NodeId[] {
  const members = view.kind === 'none' ? [] : view.members;
  return members.filter((member) => (stored.get(member)?.term ?? -1) < store.term);
}

export function hasOtherMembers({ view }: ControllerState): boolean {
  return view.kind !== 'none' && view.members.length > 1;
}

/** The DC is a function of the agreed view: its longest-standing member. */
export function dcOf(state: ControllerState): NodeId | undefined {
  return state.view.kind === 'agreed' && state.view.isCounted
    ? state.replica.seniority[0]
    : undefined;
}

export function isDc(state: ControllerState): boolean {
  return dcOf(state) === state.config.self;
}

export function controllerWallClockMs(state: ControllerState, now: Instant): number {
  return Math.round(now + state.wallOffsetMs);
}
