/** The transition graph: the actions that the scheduler chose and their order. It is plain, JSON-serializable data. */
import type { AgentName, Milliseconds, NodeName } from '@holdfast/base';

/** An action ID, which is unique within one graph. */
export type ActionId = number;

type ActionBase = {
  readonly id: ActionId;
  /** Actions that must all complete before this one can fire. */
  readonly after: readonly ActionId[];
  /** After an action fails, only actions with a higher priority than the failed one can still start. */
  readonly priority: number;
};

/** An operation on a resource, to be run on `node`. */
export type ResourceGraphAction = ActionBase & {
  readonly kind: 'resource';
  readonly node: NodeName;
  readonly resource: string;
  readonly agent: AgentName;
  readonly task: string;
  readonly intervalMs: Milliseconds;
  readonly timeoutMs: Milliseconds;
  /** If set, a systemd unit's own timeout replaces `timeoutMs`, up to this limit. */
  readonly timeoutLimitMs?: Milliseconds;
  readonly startDelayMs: Milliseconds;
  /** Parameters for the agent. A cluster member adds its own node name. */
  readonly parameters: Readonly<Record<string, string>>;
  /** The exit code that counts as success, such as 7 for a probe that expects a stopped resource. */
  readonly targetRc: number;
  /** Digest recorded with the result (`op-digest`, B3.1), used to detect later parameter changes. */
  readonly opDigest: string | undefined;
  /** Set on a stop that locks the resource to its node: the time of the node's shutdown, in seconds (B10.5). */
  readonly shutdownLock?: number;
};

/** Cancels a recurring operation on `node`. */
export type CancelGraphAction = ActionBase & {
  readonly kind: 'cancel';
  readonly node: NodeName;
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: Milliseconds;
};

export type FenceGraphAction = ActionBase & {
  readonly kind: 'fence';
  readonly target: NodeName;
  readonly action: 'off' | 'on' | 'reboot';
  /** Human-readable reason, such as `haone is unclean`. */
  readonly reason: string;
  /** For unfencing, the node attributes that record the parameters of the devices (B5.7.1). */
  readonly digests?: Readonly<Record<string, string>>;
};

/** Allows a node to shut down once all of its resources have stopped. */
export type ShutdownGraphAction = ActionBase & {
  readonly kind: 'shutdown';
  readonly node: NodeName;
};

/**
 * A pseudo-action, which completes as soon as its inputs have completed. Examples are `web-group_start_0` and implied
 * stops.
 */
export type PseudoGraphAction = ActionBase & {
  readonly kind: 'pseudo';
  readonly resource: string;
  readonly task: string;
  readonly node?: NodeName;
};

/** Deletes the recorded state of a resource on a node. */
export type CleanupGraphAction = ActionBase & {
  readonly kind: 'forget';
  readonly node: NodeName;
  readonly resource: string;
  /** Whether to clear only the fail count or the entire operation history. */
  readonly what: 'failures' | 'history';
};

export type GraphAction =
  | ResourceGraphAction
  | CancelGraphAction
  | FenceGraphAction
  | ShutdownGraphAction
  | CleanupGraphAction
  | PseudoGraphAction;

export type TransitionGraph = {
  /**
   * Actions in the order in which they start when a limit applies. This order follows the priority of their resources.
   */
  readonly actions: readonly GraphAction[];
  /** Maximum number of operations in flight in the whole cluster, or 0 for no limit. */
  readonly batchLimit: number;
  /** Maximum number of concurrent live migrations per node, or 0 for no limit. */
  readonly migrationLimit: number;
};

/** Returns true for a fencing action other than unfencing. */
export function isPowerOffAction(action: GraphAction): action is GraphAction & { kind: 'fence' } {
  return action.kind === 'fence' && action.action !== 'on';
}
