/** A candidate action and the flags that determine whether it will run (B1). */
import { OCF } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import type {
  ClusterNode,
  ClusterResource,
  ResourceOperation,
  ScoreColocation,
} from '@holdfast/status';

/** An ordering relation between two actions. The flags are defined in `relation.ts`. */
export type ActionRelation = {
  readonly first: ScheduledAction;
  readonly then: ScheduledAction;
  /** The flags that the relation was created with. */
  readonly made: number;
  /** The flags that still apply. */
  flags: number;
  /**
   * The next older incoming relation of `then` (`olderBefore`) and the next older outgoing relation of `first`
   * (`olderAfter`).
   */
  readonly olderBefore: ActionRelation | undefined;
  readonly olderAfter: ActionRelation | undefined;
};

export type ScheduledAction = {
  /** Assigned in creation order, starting at 1. */
  readonly id: number;
  readonly key: string;
  task: string;
  readonly intervalMs: number;
  node: ClusterNode | undefined;
  readonly resource: ClusterResource | undefined;
  /** Only the attributes added by `addActionMeta`, not those configured for the operation. */
  meta: ReadonlyMap<string, string>;
  needs: 'nothing' | 'quorum' | 'fencing';
  reason: string | undefined;
  /** The other resource that `reason` names, if any. */
  reasonResource: ClusterResource | undefined;
  priority: number;
  /** A pseudo-action does not run an agent. */
  isPseudo: boolean;
  /** Change these two flags only through the functions in `action-standing.ts`, which require a cause. */
  readonly isRunnable: boolean;
  readonly isOptional: boolean;
  /** Whether the action is included in the graph even if it is optional. */
  isShown: boolean;
  /** Whether the action can be part of a live migration. */
  isMigratable: boolean;
  isGraphed: boolean;
  /** The newest incoming and outgoing relations. `relate` adds to both lists. */
  before: ActionRelation | undefined;
  after: ActionRelation | undefined;
  /** The next action of the same resource, and the next one that also has the same key. */
  nextOfResource: ScheduledAction | undefined;
  nextOfOperation: ScheduledAction | undefined;
  rare: Rare | undefined;
};

/** The reason why an action is required, optional or unrunnable. */
export type ActionCause =
  /** The other action requires or blocks this one. */
  | ScheduledAction
  /** The primary of the colocation cannot run. */
  | ScoreColocation
  /** A failure or another recorded operation result. */
  | { readonly kind: 'operation'; readonly entry: HistoryEntry }
  | ActionCauseWord;

type ActionCauseWord =
  /** The resource must change its role or node. */
  | 'next-role'
  | 'moving'
  | 'failed'
  | 'multiple-active'
  /** A live migration failed or left the resource active on the node. */
  | 'migration'
  /** The configured agent, parameters or operations have changed. */
  | 'configuration'
  | 'removed'
  /** The state of the resource on the node is unknown. */
  | 'unknown-state'
  | 'monitored'
  | 'fail-count'
  | 'shutdown-lock'
  | 'shutdown'
  /** The node is lost, must be fenced, or has not joined yet. */
  | 'node-state'
  | 'unfencing'
  | 'utilization'
  /** Members or instances require the action. */
  | 'parts'
  | 'notification'
  | 'unmanaged'
  | 'no-node'
  | 'no-quorum'
  /** Too few of the action's predecessors are runnable. */
  | 'too-few';

/** Rarely used fields, kept separate to save memory across tens of thousands of actions. */
type Rare = {
  /** Why the action became required or optional. Recorded for every action if an explanation was requested. */
  needCause: ActionCause | undefined;
  /** Why the action is unrunnable. */
  blockCause: ActionCause | undefined;
  /**
   * IDs of the constraints that order this action after each predecessor. Recorded only if an explanation was
   * requested.
   */
  orderedBy: Map<ScheduledAction, readonly string[]> | undefined;
  /** For a cancel action, the task being canceled. */
  cancelled: string | undefined;
  /** Why the action is needed, if the summary does not show it. */
  purpose: string | undefined;
  /** Whether this stop cleans up after an incomplete migration. */
  isAbortStop: boolean;
  /** Whether this recurring operation must be sent again. */
  isResent: boolean;
  /** Minimum number of runnable predecessors, or 0 if there is no such requirement. */
  runnableMin: number;
  runnableCount: number;
  /** The combined flags of the relations to each successor. Built only if the `after` list is long. */
  related: Map<ScheduledAction, number> | undefined;
};

/** Returns the rarely used fields for writing, creating them if necessary. */
export function rareScheduledActionFields(action: ScheduledAction): Rare {
  action.rare ??= {
    needCause: undefined,
    blockCause: undefined,
    orderedBy: undefined,
    cancelled: undefined,
    purpose: undefined,
    isAbortStop: false,
    isResent: false,
    runnableMin: 0,
    runnableCount: 0,
    related: undefined,
  };
  return action.rare;
}

/** Shared maps for the thousands of actions that have no meta-attributes or only a probe's expected exit code. */
const NO_META: ReadonlyMap<string, string> = new Map();
const ONLY_RC: ReadonlyMap<string, ReadonlyMap<string, string>> = new Map(
  [OCF.notRunning, OCF.promoted].map(String).map((rc) => [rc, new Map([['op_target_rc', rc]])]),
);
const SHARED: ReadonlySet<ReadonlyMap<string, string>> = new Set([NO_META, ...ONLY_RC.values()]);

export function addActionMeta(action: ScheduledAction, name: string, value: string): void {
  const { meta } = action;
  if (meta instanceof Map && !SHARED.has(meta)) {
    meta.set(name, value);
    return;
  }
  const shared = meta === NO_META && name === 'op_target_rc' ? ONLY_RC.get(value) : undefined;
  action.meta = shared ?? new Map(meta).set(name, value);
}

/** Creates an optional action. Each field is listed explicitly because spreading `of` is several times slower. */
export function newAction(
  of: Pick<ScheduledAction, 'id' | 'key' | 'task' | 'intervalMs' | 'node' | 'resource' | 'needs'>,
): ScheduledAction {
  return {
    // Frequently accessed fields come first so that they are adjacent in memory.
    id: of.id,
    task: of.task,
    key: of.key,
    node: of.node,
    resource: of.resource,
    isOptional: true,
    isRunnable: true,
    isPseudo: false,
    isShown: false,
    isGraphed: false,
    before: undefined,
    after: undefined,
    nextOfResource: undefined,
    nextOfOperation: undefined,
    intervalMs: of.intervalMs,

    needs: of.needs,
    meta: NO_META,
    reason: undefined,
    reasonResource: undefined,
    priority: 0,
    isMigratable: false,
    rare: undefined,
  };
}

/** Distinguishes an existing action from an operation that may not have an action yet. */
export function isScheduledAction(
  one: ScheduledAction | ResourceOperation,
): one is ScheduledAction {
  return 'id' in one;
}

/** Returns true if the DC executes the action regardless of the node's state. */
export function isScheduledOnDc({ task }: ScheduledAction): boolean {
  return task === 'lrm_delete';
}

export function notifyKey(resource: ClusterResource, type: string, task: string): string {
  return `${resource.id}_${type}_notify_${task}_0`;
}
