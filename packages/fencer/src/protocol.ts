/** The fencer's inputs and effects. */
import type { CallId, NodeName, Note } from '@holdfast/base';
import type { FenceAgentRun, FenceOrder, FencingConfig, FencerResult } from '@holdfast/fencing';

/** Whether a node of a pair is the first to have the arbitrator's vote without its peer, or may be a later one. */
export type VoteOrder = 'first' | 'later';

/** The part of the cluster's state that decides which devices are probed, and whether power may be restored. */
export type FencerCluster = {
  readonly self: NodeName | undefined;
  /** Empty while this node has no valid, agreed membership. */
  readonly members: readonly NodeName[];
  readonly nodeCount: number;
  readonly isQuorate: boolean;
  /** Set while the arbitrator's vote keeps the peer from fencing this node. */
  readonly vote?: { readonly order: VoteOrder; readonly priorityDelayMs: number } | undefined;
  /** The nodes that have left cleanly. */
  readonly departed: readonly NodeName[];
  /** The nodes that another member is fencing. */
  readonly fencedByOthers: readonly NodeName[];
  /** The nodes whose fencing has failed, and those among them for which no retry is planned. */
  readonly failedTargets: readonly NodeName[];
  readonly abandonedTargets: readonly NodeName[];
  /** The devices whose resources have a fail count on this node. */
  readonly failedDevices: readonly string[];
  /** The paths from this node whose last check was bad, and that a good one would clear. */
  readonly failedChecks?: readonly { readonly target: NodeName; readonly id: string }[];
  /** The time after which the silence of a member empties `members`. */
  readonly tokenMs?: number | undefined;
  /** The operations with which an administrator has switched off a node, or confirmed that it is off. */
  readonly manualOffs: readonly {
    readonly id: string;
    readonly target: NodeName;
    /** Whether the operation is pending, or the node is known not to have run since. */
    readonly isInEffect: boolean;
  }[];
};

export type FencerInput =
  | { readonly kind: 'cluster'; readonly cluster: FencerCluster }
  /** An administrator has cleared failures, so every device may be tried again at once. */
  | { readonly kind: 'fence-cleanup' }
  /** The write for a `persist-power-on` effect has ended, successfully or not. */
  | { readonly kind: 'power-on-stored'; readonly revision: number }
  | { readonly kind: 'configure'; readonly config: FencingConfig }
  /** Requests fencing of `target`. Identical requests in progress are merged, and each ID gets a result. */
  | ({ readonly kind: 'request'; readonly id: string } & FenceOrder)
  /** Checks whether the device can find the plug of `target`, without switching the power on or off. */
  | {
      readonly kind: 'drill';
      readonly id: string;
      readonly target: NodeName;
      readonly device: string;
    }
  /**
   * A device run has ended. `code` is the fence agent's exit code: 0 for success (status: on), 2 for status off, and
   * anything else for failure.
   */
  | {
      readonly kind: 'device-result';
      readonly call: CallId;
      readonly code: number;
      readonly output: string;
      readonly timedOut: boolean;
    }
  /**
   * Stops fencing the target because another node has fenced it or it has rejoined. A command that was already sent to
   * a device cannot be recalled, so the fencer stops the agent and queries the status.
   */
  | { readonly kind: 'withdraw'; readonly target: NodeName; readonly why: string }
  /** The target has no power, so it cannot fence this node. Ends the delay that is in progress, if any. */
  | { readonly kind: 'power-lost'; readonly target: NodeName }
  /** Like `power-lost`, for a target that has waived its delay and whose kernel does not respond. */
  | { readonly kind: 'neighbor-lost'; readonly target: NodeName }
  /** Replaces the request's `yieldMs`. */
  | { readonly kind: 'yield'; readonly yieldMs: number; readonly target: NodeName }
  | { readonly kind: 'tick' };

export type FencerEffect =
  | { readonly kind: 'run-device'; readonly call: CallId; readonly run: FenceAgentRun }
  | { readonly kind: 'kill-device'; readonly call: CallId }
  /** Write and flush the pending "on" commands, and respond with `power-on-stored`. */
  | { readonly kind: 'persist-power-on'; readonly text: string; readonly revision: number }
  | FencerResult
  | Note;
