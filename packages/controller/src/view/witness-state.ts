/** One daemon's first-hand knowledge of other nodes. It is never copied from a snapshot. */
import { type Instant, type NodeName, nodeName } from '@holdfast/base';
import type { FencingConfig, ProvenBy } from '@holdfast/fencing';
import type { ResumeRecord } from '../resume/rules.ts';

/** The nodes whose daemon is known to have stopped. */
export type StoppedNodes = {
  /** Nodes on which nothing runs. */
  readonly down: readonly NodeName[];
  /** Nodes that left with active resources, and the incarnation that left. */
  readonly left: Readonly<Record<string, string>>;
  /**
   * True if this node was the last one running, so its data is current. Read by the next daemon within the same boot.
   */
  readonly wasLast?: boolean;
  readonly resume?: ResumeRecord;
};

/** The part of an offer that concerns the nodes outside the ring. */
export type Testimony = StoppedNodes & {
  /** Nodes that promised to reset when they lose quorum, and their watchdog timeout in ms. */
  readonly watchdogs: Readonly<Record<string, number>>;
  /** The sum of the node votes in the sender's corosync.conf. */
  readonly configuredVotes: number;
  /** True if a minority may have run resources since the sender last saw all nodes together. */
  readonly allowsMinority: boolean;
  /** What the sender knew before a clean reboot. Absent if the quorum rules make it unsafe. */
  readonly remembered?: StoppedNodes;
};

/**
 * Whether a node resets itself when it loses quorum. `pending` means that the node will do so, but has not had quorum
 * since it started. Such a node has not started any resources yet, so the promise of its previous daemon remains
 * valid.
 */
export type WatchdogPromise = 'given' | 'pending' | 'refused';

/** A successful fencing operation. `atMs` is the wall clock time of its confirmation. */
export type WitnessedFence = {
  readonly id: string;
  readonly by: ProvenBy;
  readonly atMs: number;
  /** The configuration at that time, with only the devices that were used. */
  readonly config: FencingConfig;
  /** True if the target was last seen with a daemon that would reset its host. */
  readonly wasArmed: boolean;
};

export type WitnessState = {
  readonly down: Set<NodeName>;
  /** The nodes in `down` that were fenced. */
  readonly fences: Map<NodeName, WitnessedFence>;
  /** The nodes that ran resources when this daemon last saw them leave without a goodbye. */
  readonly lostActive: Set<NodeName>;
  readonly left: Map<NodeName, string>;
  /** The lists that an earlier daemon stored on disk, without the nodes that this daemon has met. */
  remembered: StoppedNodes;
  /** Nodes whose goodbye message was delivered and that have been in every ring since then. */
  readonly departing: Set<NodeName>;
  readonly watchdogs: Map<NodeName, number>;
  /**
   * Entries of `watchdogs` that only other members have attested to. They are valid in this view but are not passed
   * on.
   */
  readonly secondHand: Set<NodeName>;
  allowsMinority: boolean;
  /** When each node last joined this daemon's ring. */
  readonly joinedAt: Map<NodeName, Instant>;
  /** Nodes that have joined this daemon's ring since it last had quorum. */
  readonly lateJoiners: Set<NodeName>;
  /** Targets of local fencing jobs whose watchdog wait was interrupted and therefore cannot confirm a reset. */
  readonly interruptedWaits: Set<NodeName>;
  /** This node's own promise, as last announced. */
  announced: WatchdogPromise;
  /** True once this node has had quorum. From then on, its watchdog is fed only while it has quorum. */
  isEngaged: boolean;
  /** True if this node is about to leave with active resources and disarm its watchdog. */
  isDisarming: boolean;
};

export function newWitnessState(
  self: NodeName,
  kept: StoppedNodes | undefined,
  remembered: StoppedNodes = { down: [], left: {} },
): WitnessState {
  return {
    remembered,
    down: new Set(kept?.down),
    left: new Map(Object.entries(kept?.left ?? {}).map(([name, life]) => [nodeName(name), life])),
    fences: new Map(),
    lostActive: new Set(),
    departing: new Set(),
    watchdogs: new Map(),
    secondHand: new Set(),
    allowsMinority: false,
    joinedAt: new Map(),
    lateJoiners: new Set([self]),
    interruptedWaits: new Set(),
    announced: 'pending',
    isEngaged: false,
    isDisarming: false,
  };
}
