/** The configuration, inputs and effects of the quorum state machine. */
import type { Instant, Milliseconds, NodeId, Note } from '@holdfast/base';
import type { QuorumDeviceVote, QuorumDigests, VotingOrder } from './orders.ts';

/** The effective quorum settings, after the compatibility matrix has been applied (rules T5.x). */
export type QuorumConfig = {
  readonly self: NodeId;
  /** The name of every configured node, for messages. */
  readonly names: ReadonlyMap<NodeId, string>;
  /** The votes of every configured node. */
  readonly votes: ReadonlyMap<NodeId, number>;
  readonly expectedVotes: number;
  /**
   * Two-node mode, in which each node has one vote. Either node alone is quorate, and fencing decides which one
   * survives.
   */
  readonly twoNode: boolean;
  /** After a cold start, the cluster is not quorate until all nodes have been members at the same time. */
  readonly waitForAll: boolean;
  /** Set if `waitForAll` follows from another option, although it would not in Corosync. */
  readonly isWaitImplied?: boolean;
  /** Lowers the expected votes `windowMs` after each loss of members that leaves the partition quorate. */
  readonly lastManStanding: { readonly windowMs: Milliseconds } | undefined;
  /** In an even split, the half that contains this node remains quorate. */
  readonly autoTieBreaker:
    | { readonly kind: 'lowest' }
    | { readonly kind: 'highest' }
    | { readonly kind: 'list'; readonly nodes: readonly NodeId[] }
    | undefined;
  /** Lowers the expected votes when members leave cleanly, down to `floor` (T5.35). */
  readonly downscale: { readonly floor: number } | undefined;
  /**
   * Whether the highest number of expected votes ever seen is kept across restarts, regardless of the configuration
   * file (T5.34).
   */
  readonly tracksExpectedVotes: boolean;
  readonly device: QuorumDevice | undefined;
  /** Checksums, by file section, of the settings that must be identical on all members. */
  readonly digests: QuorumDigests;
};

/** A voter that is not a cluster node. It votes for at most one partition (T5.37). */
export type QuorumDevice = {
  readonly votes: number;
  /** Time after which a vote expires. */
  readonly timeoutMs: Milliseconds;
  /** How long a new membership waits for the device's response. */
  readonly syncTimeoutMs: Milliseconds;
  /** Whether the partition with the device's vote is quorate regardless of its size (T5.38). */
  readonly masterWins: boolean;
};

/**
 * The persistent quorum state. An increase in expected votes is remembered, but wait_for_all applies again after every
 * restart (T5.31).
 */
export type QuorumRecord = {
  /** Whether all expected votes have been present at the same time since the daemon started. */
  readonly allSeen: boolean;
  readonly expectedVotes: number;
};

/**
 * A past quorate membership, used for tie-breaking. Of two such memberships, the one with the higher `ringSeq` takes
 * precedence.
 */
export type QuorateMembership = { readonly ringSeq: number; readonly members: readonly NodeId[] };

/**
 * The information that a member contributes to a new membership. All members decide from the same set (T0.3, T9.26).
 */
export type QuorumInfo = {
  readonly isQuorate: boolean;
  /** Whether the member is still waiting for all nodes (wait_for_all). */
  readonly isWaiting: boolean;
  readonly expectedVotes: number;
  readonly epoch: QuorateMembership | undefined;
  /** The member's votes according to its own file. */
  readonly votes: number;
  /** Whether the member is in contact with the quorum device. */
  readonly hasDevice: boolean;
  readonly digests: QuorumDigests;
};

export type QuorumMember = { readonly id: NodeId; readonly info: QuorumInfo };

/** An operator's request. Each request gets exactly one response. */
export type QuorumAsk =
  /** Stop waiting for absent nodes. The operator confirms that those nodes are not running any resources. */
  | { readonly kind: 'unblock' }
  | { readonly kind: 'expect'; readonly votes: number }
  /** Reread the file on all members and apply the settings that can change at run time. */
  | { readonly kind: 'reload' };

export type QuorumInput =
  /** A membership that all members have agreed on, with the information that each contributed. */
  | {
      readonly kind: 'membership';
      readonly ringSeq: number;
      readonly members: readonly QuorumMember[];
    }
  /** An order delivered in the agreed message order. `order` is the unvalidated value from the network. */
  | { readonly kind: 'order'; readonly from: NodeId; readonly order: unknown }
  | { readonly kind: 'ask'; readonly id: string; readonly ask: QuorumAsk }
  /**
   * A periodic report from this node's device client. `ringSeq` is the ring that it applies to. `waiting` means that
   * the device is reachable but has not decided yet.
   */
  | {
      readonly kind: 'device';
      readonly cast: QuorumDeviceVote | 'waiting';
      readonly ringSeq: number;
      /** The time at which the vote expires. Defaults to the device's timeout from now. */
      readonly until?: Instant;
    }
  /** Delivered in the agreed message order: this member has stopped all resources and is leaving. */
  | { readonly kind: 'leaving'; readonly id: NodeId }
  /** The result of the `reread` effect: the new contents of the file, or the reason why it is unusable. */
  | {
      readonly kind: 'reread';
      readonly of: string;
      readonly reading:
        | {
            readonly kind: 'config';
            /** The running configuration, updated with all settings from the file that can change at run time. */
            readonly config: QuorumConfig;
            /** Digests of the complete file, because settings that require a restart must also be identical. */
            readonly digests: QuorumDigests;
          }
        | { readonly kind: 'fault'; readonly text: string };
    }
  | { readonly kind: 'tick' };

/** A vote count, as presented to operators and the scheduler. */
export type QuorumView = {
  readonly quorate: boolean;
  readonly totalVotes: number;
  readonly expectedVotes: number;
  /** Number of votes currently required for quorum. */
  readonly needed: number;
  /** The flags as Corosync prints them: `2Node`, `Quorate`, `WaitForAll`, `LastManStanding`, … */
  readonly flags: readonly string[];
  /** The nodes that wait_for_all is still waiting for. Empty if it is not waiting. */
  readonly waitingFor: readonly NodeId[];
  /** Members with a different corosync.conf, with the sections that differ from the local file. */
  readonly strangers: readonly { readonly id: NodeId; readonly sections: readonly string[] }[];
  /** The device's votes and whether they are counted in this partition, or undefined if there is no device. */
  readonly device: { readonly votes: number; readonly isCounted: boolean } | undefined;
};

export type QuorumEffect =
  | { readonly kind: 'quorum'; readonly view: QuorumView }
  | { readonly kind: 'persist-quorum'; readonly record: QuorumRecord }
  /** Multicast this order. It is delivered as an `order` input on every member. */
  | { readonly kind: 'order'; readonly order: VotingOrder }
  | {
      readonly kind: 'answer';
      readonly id: string;
      readonly isDone: boolean;
      readonly text: string;
    }
  /** Tells the device client which of its votes has now been counted by all members of this ring. */
  | {
      readonly kind: 'device-counted';
      readonly ringSeq: number;
      readonly cast: QuorumDeviceVote;
    }
  /** Tells the device client which membership to request a vote for. */
  | { readonly kind: 'device-poll'; readonly ringSeq: number; readonly members: readonly NodeId[] }
  /** Reread the file and respond with a `reread` input that has the same `of`. */
  | { readonly kind: 'reread'; readonly of: string }
  /** The configuration read for `of` is now active on every member. */
  | { readonly kind: 'take-over'; readonly of: string }
  | Note;
