/** The controller's state. It is plain data, modified only by `stepController` and the functions that it calls. */
import type { FencerResult } from '@holdfast/fencing';
import type { TransientNodeAttributes } from '@holdfast/attributes';
import { instant, type Instant, type NodeId, type NodeName, nodeName } from '@holdfast/base';
import type { CibNodeState, ResourceHistory, CibVersion, XmlElement } from '@holdfast/cib';
import { newReplicatedCibStore, type ReplicatedCibStoreState } from './store/cib-store.ts';
import type { CibProposal } from './store/store-inputs-and-effects.ts';
import type { InterruptedOperation } from '@holdfast/executor';
import type { ResourceGraphAction } from '@holdfast/transition';
import type {
  ClusterCommand,
  ClusterCommandEnvelope,
  FenceHistoryEntry,
  ReplicatedFenceProgress,
  JoinOfferOperation,
  ReplicatedFenceProof,
  ViewOffer,
  ViewId,
} from './commands.ts';
import type { ControllerConfig, ControllerEffect, QuorumReading } from './inputs-and-effects.ts';
import { formatFenceHistory, parseFenceHistory } from './fencing/fence-history.ts';
import { interruptedOperationHistory } from './operations/interrupted-operations.ts';
import type { AcceptedAttributeChange, RejoinAttributes } from './attributes/attribute-state.ts';
import type { CollectedParts } from './payload-parts.ts';
import { newReplicatedState, type ReplicatedState } from './view/replica.ts';
import { newWitnessState, type StoppedNodes, type WitnessState } from './view/witness-state.ts';
import { newTransitionRunner, type TransitionRunner } from './dc/runner-state.ts';
import { usableStoppedNodes } from './view/kept-witness.ts';
import type { WaitingRequest } from './waiting-request.ts';
import { newSafeModeState, type SafeModeStart, type SafeModeState } from './safe-mode-state.ts';
import { RELEASE_PROTOCOLS } from './releases.ts';

/** The current view and how far this member has progressed in agreeing on it. */
type View =
  | { readonly kind: 'none' }
  /** A new ring has formed. The members exchange offers and then agree on which replica wins. */
  | {
      readonly kind: 'joining';
      readonly id: ViewId;
      readonly ringSeq: number;
      readonly members: readonly NodeId[];
      readonly offers: Map<NodeId, ViewOffer>;
      /** Commands that were delivered before this view was agreed. They are applied once agreement is reached. */
      readonly backlog: { readonly from: NodeId; readonly envelope: ClusterCommandEnvelope }[];
    }
  | {
      readonly kind: 'agreed';
      readonly id: ViewId;
      readonly ringSeq: number;
      readonly members: readonly NodeId[];
      /** True once the votes have been counted. No decisions are made before that. */
      isCounted: boolean;
      /** True if a term began in this view, so that changes stored in it cannot lose a later conflict. */
      authoritative: boolean;
    };

/** State of the wait for a term to reach the members' disks (`dc/term-wait.ts`). */
type TermStorage = {
  /**
   * The last view in which a term began, and the deadline for storing that term. Undefined if no wait is in progress.
   */
  view: ViewId | undefined;
  until: Instant | undefined;
  /** The incarnations of members that do not need to be waited for again. */
  incarnations: readonly (string | undefined)[];
};

/** A delivered proposal and its sender. */
export type PendingProposal = { readonly proposal: CibProposal; readonly from: NodeId };

/** A batch of proposals that the members are writing to disk. */
export type CibProposalBatch = {
  /** The ID of the first proposal. */
  readonly id: string;
  readonly proposals: readonly PendingProposal[];
  readonly since: Instant;
  /** The members that have the batch on disk, each with the checksum of what it wrote. */
  readonly prepared: Map<NodeId, string | undefined>;
};

/** State of the wait for further proposals. Identical on every member, except for the deadline. */
type CibProposalGathering = {
  /** Number of proposals to wait for. */
  readonly count: number;
  readonly until: Instant;
  readonly isEndSaid: boolean;
};

/** This node's proposals for the next batch, held back so that they can be multicast together. */
type HeldCibProposals = {
  /** Number of proposals to wait for. */
  readonly count: number;
  readonly until: Instant;
  readonly commands: ClusterCommand[];
};

/** This node's own state, which is independent of the view. */
type LocalState = {
  own: TransientNodeAttributes & Pick<CibNodeState, 'history'>;
  /** Accepted attribute changes, in order of acceptance. */
  readonly accepted: AcceptedAttributeChange[];
  /**
   * Whether this daemon is still waiting to see another node, has seen one, or is allowed to run resources without
   * having seen one.
   */
  start: 'waiting' | 'alone' | 'met-peer';
  /** The view in which a change of `start` was multicast. Cleared when the change is delivered. */
  startSentIn: ViewId | undefined;
  /** Active resources whose history a cleanup erased while this node was leaving. */
  erased: readonly ResourceHistory[];
  /** Attributes left by the previous daemon, kept until the members have received them. */
  restored: RejoinAttributes | undefined;
  /** The state last persisted for the next daemon. */
  kept: readonly unknown[];
  /** Operations passed to the executor, by transition key. Recurring operations remain until they are canceled. */
  readonly running: Map<string, ResourceGraphAction>;
  /** Each resource's history from before an operation was ordered, by the operation's transition key. */
  readonly before: Map<string, ResourceHistory | undefined>;
  /** Results of local fencing operations that have not been delivered yet. */
  fenceEnds: (ClusterCommand & { kind: 'fence-end' })[];
  /**
   * Results that have been delivered. They are kept because members that were absent at the time may have missed
   * them.
   */
  deliveredFenceEnds: (ClusterCommand & { kind: 'fence-end' })[];
  /** The failures of the local fencer that are held back while the target resets itself. */
  awaitedResets: {
    readonly failure: FencerResult & { kind: 'fence-failed' };
    readonly until: Instant;
  }[];
  /** The number of ticket changes that this daemon has sent. */
  ticketSerial: number;
  /** When this member last learned the incarnation of each node. */
  incarnationsSince: Instant;
  /** The targets that the local fencer is working on, and whether a device may still power them off. */
  readonly jobs: Map<
    NodeName,
    { readonly progress: ReplicatedFenceProgress; readonly fencingInFlight: boolean }
  >;
  /** Local records that are missing from the snapshot of the view being agreed on. */
  unsharedFenceRecords: {
    readonly fences: readonly FenceHistoryEntry[];
    readonly proofs: readonly ReplicatedFenceProof[];
  };
};

/** The recent failures of a resource on a node. */
export type ResourceFailures = {
  readonly resource: string;
  readonly node: NodeName;
  /** Number of consecutive failures. */
  readonly count: number;
  readonly lastAt: Instant;
  /**
   * When the resource was last started or promoted after the failure, or undefined if it has not been started or
   * promoted since then.
   */
  readonly upSince: Instant | undefined;
  readonly isTold: boolean;
};

/** The attempts to run a resource on a node from which its failures had banned it (`failure-bans.ts`). */
export type BanRetries = Pick<ResourceFailures, 'resource' | 'node'> & {
  /** The number of times in a row that the ban was lifted. */
  readonly count: number;
  /** The time of the latest failure or attempt. */
  readonly lastAt: Instant;
};

/** The recent runs of a resource on a node (`short-runs.ts`). */
export type ResourceRuns = Pick<ResourceFailures, 'resource' | 'node'> &
  Readonly<Record<'failures' | 'withinMs' | 'intervalMs', number>> & {
    readonly isUp: boolean;
    /** The time of the last start or failure. */
    readonly since: Instant;
  };

/** A request that `executor` has sent to a fence device and that may still power off `target`. */
export type FenceInFlight = { readonly executor: NodeName; readonly target: NodeName };

/** An operation that has been ordered and has not finished. */
export type OperationUnderWay = Omit<JoinOfferOperation, 'transitionKey' | 'ageMs'> & {
  readonly node: NodeName;
  readonly since: Instant;
  /** True if the operation was ordered in an earlier view. */
  readonly isCarried: boolean;
  /** True for `record-pending=false`. Clients see the previous history until the operation has finished. */
  readonly isHidden: boolean;
};

/** The state last reported to alert agents. */
type AlertedState = {
  view: string;
  /** The incarnation of each member. */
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
  /** The ring protocol version that all members of the view support. */
  protocol: number;
  /** The members that run 0.3.0 or earlier (`view/older-names.ts`, `dc/resignation.ts`). */
  legacyMembers: readonly NodeName[];
  readonly safeMode: SafeModeState;
  previous: string;
  quorum: QuorumReading;
  readonly local: LocalState;
  /** Proposals queued until `batch` is committed or rejected. */
  proposals: PendingProposal[];
  batch: CibProposalBatch | undefined;
  /**
   * Delays the next batch in order to collect further proposals from clients that received their previous responses at
   * the same time (`configuration/gathering.ts`).
   */
  gathering: CibProposalGathering | undefined;
  heldProposals: HeldCibProposals | undefined;
  /** The last stored term and version that each member reported in this view. */
  readonly stored: Map<NodeId, { readonly term: number; readonly version: CibVersion }>;
  readonly termStorage: TermStorage;
  readonly waiting: Map<string, WaitingRequest>;
  readonly transitionRunner: TransitionRunner;
  /**
   * Members that a fencing operation from an earlier view may still power off. Scheduling waits until the operation
   * has finished.
   */
  fencesInFlight: readonly FenceInFlight[];
  /**
   * Fencing operations whose result will be reported in this view. Until then, they stay pending and scheduling
   * waits.
   */
  expectedFenceEnds: Set<string>;
  /** Fencing operations whose target rejoined before they finished. They are not retried if they fail. */
  readonly supersededFences: Set<string>;
  /** The view's timestamp for history entries, identical on all members. */
  agreedAtMs: number;
  /** The serialized fencing history that is on disk or being written. */
  recorded: string;
  /** The records from which `recorded` was serialized. */
  recordedOf: Pick<ReplicatedState, 'fences' | 'proofs'>;
  /** The nodes that corosync.conf listed when this daemon started. */
  readonly initialNodes: ReadonlySet<NodeId>;
  /** Wall clock minus monotonic clock, in ms. */
  wallOffsetMs: number;
  /** The local time of each event, by node and timestamp (`clocks/event-times.ts`). */
  readonly eventTimes: { readonly byNode: Map<NodeName, Map<number, Instant>>; added: number };
  /** Deadline of a committed change that is awaiting confirmation (`confirmation-time.ts`). */
  unconfirmed: { readonly untilMs: number; readonly dueAt: Instant } | undefined;
  /** When this node was asked to shut down, or undefined if no shutdown has been requested. */
  leavingSince: Instant | undefined;
  /** Operations that have been ordered and have not finished, by transition key. */
  readonly underWay: Map<string, OperationUnderWay>;
  /** Number of processor cores that each member reported. */
  readonly cores: Map<NodeName, number>;
  /** Resources that failed in this view, by node and name. */
  readonly failing: Map<string, ResourceFailures>;
  /** Unlike `failing`, this survives a configuration change, which an agent may make in every attempt. */
  readonly banRetries: Map<string, BanRetries>;
  readonly runs: Map<string, ResourceRuns>;
  /** When to retry a failed write of the committed configuration. */
  storeAgainAt: Instant | undefined;
  readonly alerted: AlertedState;
  /** The fence agents whose metadata on this host requires unfencing. */
  unfencingAgents: ReadonlySet<string>;
  effects: ControllerEffect[];
};

/** The state left by this node's previous daemon. */
type RestoredState = {
  readonly safeMode?: SafeModeStart | undefined;
  readonly root: XmlElement;
  readonly term: number;
  readonly fences?: string | undefined;
  readonly interrupted?: readonly InterruptedOperation[] | undefined;
  readonly attributes?: RejoinAttributes | undefined;
  readonly stopped?: StoppedNodes | undefined;
};

function newLocalState(
  config: ControllerConfig,
  name: NodeName,
  disk: RestoredState,
): ControllerState['local'] {
  const history = interruptedOperationHistory(disk.interrupted ?? [], name, config.incarnation);
  return {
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
    ticketSerial: 0,
    awaitedResets: [],
    incarnationsSince: instant(0),
    jobs: new Map(),
    unsharedFenceRecords: { fences: [], proofs: [] },
  };
}

export function controller(config: ControllerConfig, disk: RestoredState): ControllerState {
  const record = parseFenceHistory(disk.fences);
  const name = config.names.get(config.self) ?? nodeName(`node-${config.self}`);
  const store = newReplicatedCibStore(disk.root, disk.term);
  const stopped = usableStoppedNodes(disk.stopped, config, store.configuration);
  return {
    config,
    store,
    replica: { ...newReplicatedState(), ...record },
    witness: newWitnessState(name, stopped),
    view: { kind: 'none' },
    parts: new Map(),
    protocol: RELEASE_PROTOCOLS['0.1.0'],
    legacyMembers: [],
    safeMode: newSafeModeState(disk.safeMode, store.root),
    previous: '',
    quorum: { quorate: false, totalVotes: 0 },
    local: newLocalState(config, name, { ...disk, stopped }),
    initialNodes: new Set(config.names.keys()),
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
    eventTimes: { byNode: new Map(), added: 0 },
    unconfirmed: undefined,
    leavingSince: undefined,
    underWay: new Map(),
    cores: new Map(),
    failing: new Map(),
    banRetries: new Map(),
    runs: new Map(),
    storeAgainAt: undefined,
    alerted: { view: '', members: new Map(), attributes: new Map() },
    unfencingAgents: new Set(),
    effects: [],
  };
}

export function localNodeName(state: ControllerState): NodeName {
  return nodeNameOf(state, state.config.self);
}

/** Returns the node's configured name, or a name derived from its ID if it is not configured. */
export function nodeNameOf(state: ControllerState, id: NodeId): NodeName {
  return state.config.names.get(id) ?? nodeName(`node-${id}`);
}

/**
 * Returns the node's name and its ID as written in the CIB. This also works for a node that has never been a member.
 */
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

/**
 * Returns the DC, which is the longest-standing member of the agreed view, or undefined until the votes are counted.
 */
export function dcOf(state: ControllerState): NodeId | undefined {
  return state.view.kind === 'agreed' && state.view.isCounted
    ? state.replica.seniority[0]
    : undefined;
}

export function isDc(state: ControllerState): boolean {
  return dcOf(state) === state.config.self;
}

export function wallClockMs(state: ControllerState, now: Instant): number {
  return Math.round(now + state.wallOffsetMs);
}
