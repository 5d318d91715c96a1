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
import type { ScheduleTrials } from './trials.ts';

export type ActionReason = {
  /** Label of the action, such as `web_start_0 hatwo`. */
  readonly action: string;
  readonly isDone: boolean;
  readonly why: string;
  /** CIB changes that would remove the cause named in `why`. */
  readonly removals?: readonly CauseRemoval[];
  readonly waitsFor: readonly string[];
  /** Empty if the action can run. */
  readonly blockedBy: readonly string[];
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
      ...whyNeeded(cluster, action, resource),
      waitsFor: scheduledPredecessorsOf(work, graph, action).map(actionLabelOf),
      blockedBy: action.isGraphed ? [] : blockersOf(action),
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
    ? { ...reason, why: `${why}; also required for another reason` }
    : reason;
}

type Need = Pick<ActionReason, 'why' | 'removals'>;

function whyNeeded(cluster: Cluster, action: ScheduledAction, resource: ClusterResource): Need {
  const { rare, isOptional } = action;
  if (rare?.purpose !== undefined) return { why: rare.purpose };
  if (isOptional) return { why: 'a related action is scheduled' };
  const [cause, own] = needCauseOf(action);
  if (cause === undefined) return { why: whyRole(action, resource) };
  if (typeof cause === 'string') return { why: NEEDED[cause] ?? whyRole(action, resource) };
  if ('task' in cause) return neededBy(cause, own);
  if (cause.kind !== 'operation') return { why: whyRole(action, resource) };
  const failures = recordedFailure(cluster, resource, cause.entry);
  const { text, removals = [] } = failureCause(failures, { remedy: undefined });
  return { why: text, removals };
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
  const by = [...new Set(orders)].map((id) => `, via order ${id}`).join('');
  const removals = orders.map((id) => ({ kind: 'constraint', id }) as const);
  return { why: `required by ${actionLabelOf(other)}${by}`, removals };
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
function whyRole({ task, intervalMs, node }: ScheduledAction, resource: ClusterResource): string {
  const { isFailed } = resource;
  switch (task) {
    case 'monitor':
      return intervalMs > 0 ? 'it must be monitored' : 'its state on that node is unknown';
    case 'start':
      return isFailed
        ? 'it failed and will be restarted'
        : `it is assigned to ${node?.name ?? 'none'}`;
    case 'stop':
      return whyStopped(resource, node?.name);
    case 'migrate_to':
    case 'migrate_from':
      return 'it will be live-migrated';
    case 'promote':
      return 'it was chosen for promotion';
    case 'demote':
      return 'it must be demoted';
    case 'cancel':
      return 'this monitor is no longer needed';
    default:
      return 'required by the cluster';
  }
}

function whyStopped(resource: ClusterResource, node: string | undefined): string {
  if (resource.children.length > 0) return 'its members or instances have scheduled actions';
  const { next, held, stuck } = partPlaceOf(resource);
  if (held !== undefined) return 'it cannot run';
  if (next === undefined || stuck !== undefined) return 'it is not assigned to any node';
  return next === node ? 'it will be restarted' : `it is assigned to ${next}`;
}

function blockersOf(action: ScheduledAction): readonly string[] {
  const blockers = relationsBefore(action)
    .filter(
      ({ first, flags }) =>
        (flags & FIRST_BLOCKS_THEN) !== 0 && !first.isRunnable && !first.isGraphed,
    )
    .map(({ first }) => actionLabelOf(first));
  if (blockers.length > 0) return [...new Set(blockers)];
  return [whyBlocked(action) ?? 'a prerequisite'];
}

const BLOCKED: Readonly<Record<string, string>> = {
  'no-quorum': 'lack of quorum',
  'no-node': 'lack of an eligible node',
  unmanaged: 'its unmanaged state',
  'too-few': 'too few running instances of a required clone',
  parts: 'its members or instances',
  'next-role': 'its start',
};

/** Describes the recorded cause that blocks the action, or returns undefined if there is none. */
function whyBlocked({ rare, node }: ScheduledAction): string | undefined {
  const cause = rare?.blockCause;
  if (cause === undefined) return undefined;
  if (cause === 'node-state') return `the state of ${node?.name ?? 'its node'}`;
  if (typeof cause === 'string') return BLOCKED[cause] ?? cause;
  if ('task' in cause)
    return cause.isGraphed ? 'the ordering of other actions' : actionLabelOf(cause);
  return cause.kind === 'colocation'
    ? `the start of ${cause.primary.id}`
    : `the failure of ${cause.entry.operationKey}`;
}
