/** Reports the recorded reasons why an action is needed, which actions it waits for, and why it is blocked. */
import type { Cluster, ClusterResource } from '@holdfast/status';
import type { ScheduleCalculation } from '../calculate.ts';
import { scheduledPredecessorsOf } from '../output/graph.ts';
import { actionLabelOf } from '../output/names.ts';
import type { ActionCause, ScheduledAction } from '../work/action.ts';
import { actionsOf } from '../work/action-index.ts';
import { orderConstraintsBetween } from '../work/order-constraints.ts';
import { FIRST_BLOCKS_THEN, relationsBefore } from '../work/relation.ts';
import type { CauseRemoval } from './cause-removal.ts';
import { failureCause, recordedFailure } from './option-causes.ts';
import { partPlaceOf } from './place.ts';
import type { CauseStatement } from './statement.ts';
import { statementText } from './statement-text.ts';
import type { ScheduleTrials } from './trials.ts';

/** The reason why an action is needed. */
export type ActionNeed =
  | { readonly kind: 'required-by'; readonly action: string; readonly orders: readonly string[] }
  | { readonly kind: 'cause'; readonly cause: CauseStatement }
  | { readonly kind: 'assigned'; readonly node: string }
  | { readonly kind: 'cannot-run' | 'unassigned' | 'restart' }
  /** A reason that refers to neither a configuration element nor a placement decision. */
  | { readonly kind: 'other'; readonly text: string };

export type ActionReason = {
  /** Label of the action, such as `web_start_0 hatwo`. */
  readonly action: string;
  readonly isDone: boolean;
  readonly need: ActionNeed;
  /** Set if a trial shows that the action would be needed even without `need`. */
  readonly hasOtherNeeds?: boolean;
  /** `need` and `hasOtherNeeds` as text. */
  readonly why: string;
  /** CIB changes that would remove the cause named in `why`. */
  readonly removals?: readonly CauseRemoval[];
  readonly waitsFor: readonly string[];
  /** The reasons why the action is blocked. Empty if the action can run. */
  readonly blockedBy: readonly string[];
  /** The entries of `blockedBy` that are labels of actions. */
  readonly blockingActions: readonly string[];
  /** The key of the failed operation that `blockedBy` names, if any. */
  readonly blockingFailure?: string;
};

export function actionReasons(
  { cluster, work, graph }: ScheduleCalculation,
  resource: ClusterResource,
): readonly ActionReason[] {
  return actionsOf(resource)
    .filter(isNeeded)
    .map((action) => ({
      action: actionLabelOf(action),
      isDone: action.isGraphed,
      ...withText(whyNeeded(cluster, action, resource)),
      waitsFor: scheduledPredecessorsOf(work, graph, action).map(actionLabelOf),
      ...blockersOf(action),
    }));
}

function isNeeded({ isGraphed, isOptional, resource }: ScheduledAction): boolean {
  return isGraphed || (!isOptional && resource?.isManaged !== false);
}

/**
 * Only the first cause of an action is recorded. Reruns the scheduler without that cause and extends the reason if
 * the action is still needed.
 */
export function triedActionReason({ without }: ScheduleTrials, reason: ActionReason): ActionReason {
  const { action, why, removals = [] } = reason;
  const after = removals.length === 0 ? undefined : without(removals);
  const isStillNeeded = after?.work.actions.some(
    (each) => isNeeded(each) && actionLabelOf(each) === action,
  );
  return isStillNeeded === true
    ? { ...reason, hasOtherNeeds: true, why: `${why}; also required for another reason` }
    : reason;
}

type Need = Pick<ActionReason, 'need' | 'removals'>;

function withText(found: Need): Need & Pick<ActionReason, 'why'> {
  return { why: needText(found.need), ...found };
}

function needText(need: ActionNeed): string {
  switch (need.kind) {
    case 'required-by':
      return [`required by ${need.action}`, ...need.orders].join(', via order ');
    case 'cause':
      return statementText(need.cause);
    case 'assigned':
      return `it is assigned to ${need.node}`;
    case 'cannot-run':
      return 'it cannot run';
    case 'unassigned':
      return 'it is not assigned to any node';
    case 'restart':
      return 'it will be restarted';
    case 'other':
      return need.text;
  }
}

function otherNeed(text: string): ActionNeed {
  return { kind: 'other', text };
}

function whyNeeded(cluster: Cluster, action: ScheduledAction, resource: ClusterResource): Need {
  const { rare, isOptional } = action;
  if (rare?.purpose !== undefined) return { need: otherNeed(rare.purpose) };
  if (isOptional) return { need: otherNeed('a related action is scheduled') };
  const [cause, own] = needCauseOf(action);
  if (cause === undefined) return { need: whyRole(action, resource) };
  if (typeof cause === 'string') {
    const text = NEEDED[cause];
    return { need: text === undefined ? whyRole(action, resource) : otherNeed(text) };
  }
  if ('task' in cause) return neededBy(cause, own);
  if (cause.kind !== 'operation') return { need: whyRole(action, resource) };
  const failures = recordedFailure(cluster, resource, cause.entry);
  const { statement, removals = [] } = failureCause(failures, { remedy: undefined });
  return { need: { kind: 'cause', cause: statement }, removals };
}

/**
 * Returns the root cause of an action and the action that the cause directly affects.
 *
 * The stop and start of a restart require each other, so the search continues past actions of the same resource. The
 * cause is undefined if these actions only require each other.
 */
function needCauseOf(
  action: ScheduledAction,
): readonly [cause: ActionCause | undefined, own: ScheduledAction] {
  const seen = new Set<ActionCause>([action]);
  let own = action;
  let cause = action.rare?.needCause;
  while (typeof cause === 'object' && 'task' in cause && cause.resource === action.resource) {
    if (seen.has(cause)) return [undefined, action];
    seen.add(cause);
    own = cause;
    cause = cause.rare?.needCause;
  }
  return [cause, own];
}

function neededBy(other: ScheduledAction, action: ScheduledAction): Need {
  const orders = [
    ...orderConstraintsBetween({ first: other, then: action }),
    ...orderConstraintsBetween({ first: action, then: other }),
  ];
  const removals = orders.map((id) => ({ kind: 'constraint', id }) as const);
  return {
    need: { kind: 'required-by', action: actionLabelOf(other), orders: [...new Set(orders)] },
    removals,
  };
}

const NEEDED: Readonly<Record<string, string>> = {
  'multiple-active': 'it is active on multiple nodes',
  migration: 'a live migration failed or left it active there',
  configuration: 'its configuration has changed',
  removed: 'it is no longer configured',
  'unknown-state': 'its state on that node is unknown',
  'shutdown-lock': 'its shutdown lock is being cleared',
  shutdown: 'its node is shutting down',
  'node-state': 'its node must be fenced',
  unfencing: 'the node must be unfenced first',
  utilization: 'capacity must be freed first',
  parts: 'its members or instances have scheduled actions',
  notification: 'its instances must be notified',
};

/** Derives a reason from the type of the action. */
function whyRole(
  { task, intervalMs, node }: ScheduledAction,
  resource: ClusterResource,
): ActionNeed {
  const { isFailed } = resource;
  switch (task) {
    case 'monitor':
      return otherNeed(
        intervalMs > 0 ? 'it must be monitored' : 'its state on that node is unknown',
      );
    case 'start':
      return isFailed
        ? otherNeed('it failed and will be restarted')
        : { kind: 'assigned', node: node?.name ?? 'none' };
    case 'stop':
      return whyStopped(resource, node?.name);
    case 'migrate_to':
    case 'migrate_from':
      return otherNeed('it will be live-migrated');
    case 'promote':
      return otherNeed('it was chosen for promotion');
    case 'demote':
      return otherNeed('it must be demoted');
    case 'cancel':
      return otherNeed('this monitor is no longer needed');
    default:
      return otherNeed('required by the cluster');
  }
}

function whyStopped(resource: ClusterResource, node: string | undefined): ActionNeed {
  if (resource.children.length > 0)
    return otherNeed('its members or instances have scheduled actions');
  const { next, held, stuck } = partPlaceOf(resource);
  if (held !== undefined) return { kind: 'cannot-run' };
  if (next === undefined || stuck !== undefined) return { kind: 'unassigned' };
  return next === node ? { kind: 'restart' } : { kind: 'assigned', node: next };
}

type Blockers = Pick<ActionReason, 'blockedBy' | 'blockingActions' | 'blockingFailure'>;

function blockersOf(action: ScheduledAction): Blockers {
  if (action.isGraphed) return { blockedBy: [], blockingActions: [] };
  const blockers = relationsBefore(action)
    .filter(
      ({ first, flags }) =>
        (flags & FIRST_BLOCKS_THEN) !== 0 && !first.isRunnable && !first.isGraphed,
    )
    .map(({ first }) => actionLabelOf(first));
  return blockers.length > 0 ? blockedByActions([...new Set(blockers)]) : recordedBlocker(action);
}

function blockedByActions(labels: readonly string[]): Blockers {
  return { blockedBy: labels, blockingActions: labels };
}

function blockedByState(text: string): Blockers {
  return { blockedBy: [text], blockingActions: [] };
}

const BLOCKED: Readonly<Record<string, string>> = {
  'no-quorum': 'lack of quorum',
  'no-node': 'lack of an eligible node',
  unmanaged: 'its unmanaged state',
  'too-few': 'too few running instances of a required clone',
  parts: 'its members or instances',
  'next-role': 'its start',
};

function recordedBlocker({ rare, node }: ScheduledAction): Blockers {
  const cause = rare?.blockCause;
  if (cause === undefined) return blockedByState('a prerequisite');
  if (cause === 'node-state') return blockedByState(`the state of ${node?.name ?? 'its node'}`);
  if (typeof cause === 'string') return blockedByState(BLOCKED[cause] ?? cause);
  if ('task' in cause)
    return cause.isGraphed
      ? blockedByState('the ordering of other actions')
      : blockedByActions([actionLabelOf(cause)]);
  if (cause.kind === 'colocation') return blockedByState(`the start of ${cause.primary.id}`);
  const { operationKey } = cause.entry;
  return { ...blockedByState(`the failure of ${operationKey}`), blockingFailure: operationKey };
}
