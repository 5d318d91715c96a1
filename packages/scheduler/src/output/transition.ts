/** Converts the decision into the transition graph that the controller executes. */
import { milliseconds, type NodeName } from '@holdfast/base';
import type { ClusterResource } from '@holdfast/status';
import type {
  ActionId,
  FenceGraphAction,
  TransitionGraph,
  GraphAction,
} from '@holdfast/transition';
import type { ScheduledAction } from '../work/action.ts';
import type { SchedulerWork } from '../work/work.ts';
import { feasibleScheduledActions } from './feasible.ts';
import { type GraphBuild, actionInputsOf } from './graph.ts';
import { withoutLoops } from './loops.ts';
import { operationDetailsFor, type OperationDetailsCache } from './operation.ts';
import { withSafeShutdown } from './safe-shutdown.ts';

type Decided = {
  readonly graph: TransitionGraph;
  /** Description of an ordering loop whose actions were removed from the graph. */
  readonly loop: string | undefined;
};

export function transitionGraphOf(work: SchedulerWork, graph: GraphBuild): Decided {
  const teller: OperationDetailsCache = { work, last: undefined };
  const { sequence, loop } = withoutLoops(
    feasibleScheduledActions(withSafeShutdown(work, graph), graph.implied),
  );
  const actions: GraphAction[] = [];
  for (const action of sequence.actions) {
    actions.push(graphAction(teller, action, actionInputsOf(sequence, action)));
  }
  const { batchLimit, migrationLimit } = work.cluster.options;
  const limits = {
    batchLimit: Math.max(0, batchLimit),
    migrationLimit: Math.max(0, migrationLimit),
  };
  return { graph: { actions, ...limits }, loop };
}

type Base = Pick<GraphAction, 'id' | 'after' | 'priority'>;

function graphAction(
  teller: OperationDetailsCache,
  action: ScheduledAction,
  after: readonly ActionId[],
): GraphAction {
  const { resource, node } = action;
  const base: Base = {
    id: action.id,
    after,
    priority: Math.max(0, action.priority, resource?.priority ?? 0),
  };
  if (action.isPseudo || node === undefined) return pseudo(base, action);
  switch (action.task) {
    case 'stonith':
      return {
        ...base,
        kind: 'fence',
        target: node.name,
        action: fenceOp(action.meta.get('stonith_action')),
        reason: action.reason ?? `${node.name} is unclean`,
        ...unfencingDigestsOf(action),
      };
    case 'do_shutdown':
      return { ...base, kind: 'shutdown', node: node.name };
    default:
      return resource === undefined
        ? pseudo(base, action)
        : onResource(teller, base, action, resource, node.name);
  }
}

function fenceOp(text: string | undefined): 'off' | 'on' | 'reboot' {
  return text === 'off' || text === 'on' ? text : 'reboot';
}

function unfencingDigestsOf({ meta }: ScheduledAction): Pick<FenceGraphAction, 'digests'> {
  const all = meta.get('digests_all');
  if (all === undefined || meta.get('stonith_action') !== 'on') return {};
  return { digests: { '#digests-all': all, '#digests-secure': meta.get('digests_secure') ?? '' } };
}

function pseudo(base: Base, { resource, task, node }: ScheduledAction): GraphAction {
  const what = { ...base, kind: 'pseudo' as const, resource: resource?.id ?? '', task };
  return node === undefined ? what : { ...what, node: node.name };
}

/** Returns the name that the executor uses for the resource. Anonymous clone instances share one name. */
function executorName({ id, xmlId, historyName, isUnique }: ClusterResource): string {
  return historyName ?? (isUnique ? id : xmlId);
}

function onResource(
  teller: OperationDetailsCache,
  base: Base,
  action: ScheduledAction,
  resource: ClusterResource,
  node: NodeName,
): GraphAction {
  const name = executorName(resource);
  switch (action.task) {
    case 'clear_failcount':
      return { ...base, kind: 'forget', node, resource: name, what: 'failures' };
    case 'delete':
    case 'lrm_delete':
      return { ...base, kind: 'forget', node, resource: name, what: 'history' };
    case 'cancel':
      return {
        ...base,
        kind: 'cancel',
        node,
        resource: name,
        task: action.rare?.cancelled ?? '',
        intervalMs: milliseconds(action.intervalMs),
      };
    default:
      return withShutdownLock(operation(teller, base, action, resource), resource);
  }
}

function withShutdownLock(action: GraphAction, resource: ClusterResource): GraphAction {
  const { lockedTo, lockedSince } = resource;
  if (lockedTo === undefined || action.kind !== 'resource') return action;
  const isLocking = action.task === 'stop' && action.node === lockedTo.name;
  return isLocking ? { ...action, shutdownLock: lockedSince } : action;
}

function operation(
  teller: OperationDetailsCache,
  base: Base,
  action: ScheduledAction,
  resource: ClusterResource,
): GraphAction {
  const { task, intervalMs, node } = action;
  if (node === undefined || resource.agent === undefined) return pseudo(base, action);
  const told = operationDetailsFor(teller, action, resource, node);
  // List each field explicitly. There are thousands of actions, and object spread is several times slower.
  return {
    id: base.id,
    after: base.after,
    priority: base.priority,
    kind: 'resource',
    node: node.name,
    resource: executorName(resource),
    agent: resource.agent,
    task,
    intervalMs: milliseconds(intervalMs),
    timeoutMs: told.timeoutMs,
    startDelayMs: told.startDelayMs,
    parameters: told.parameters,
    targetRc: told.targetRc,
    opDigest: told.opDigest,
  };
}
