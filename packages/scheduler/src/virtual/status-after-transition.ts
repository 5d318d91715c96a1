/** Applies the results of executed actions to the status of an in-memory cluster (B8.6). */
import { OCF } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import {
  type ClusterNode,
  type ClusterResource,
  digestOfParameters,
  operationParameters,
} from '@holdfast/status';
import type { ScheduleCalculation } from '../calculate.ts';
import type { ExecutedAction } from './execute.ts';
import {
  newWhatIfNodeState,
  countSimulatedFailure,
  type WhatIfNodeStates,
  recordSimulatedResult,
  whatIfNodeStateOf,
} from './record.ts';

type StatusAfterTransition = {
  /** The CIB after the transition has completed. */
  readonly cib: Cib;
  /** Lines that describe the fail count updates for each failed action. */
  readonly counted: ReadonlyMap<ExecutedAction, readonly string[]>;
};

export function statusAfterTransition(
  cib: Cib,
  calculation: ScheduleCalculation,
  order: readonly ExecutedAction[],
): StatusAfterTransition {
  const states: WhatIfNodeStates = new Map(cib.status.nodes.map((state) => [state.id, state]));
  const counted = new Map(order.map((done) => [done, apply(states, calculation, done)]));
  return { cib: { ...cib, status: { ...cib.status, nodes: [...states.values()] } }, counted };
}

function apply(
  states: WhatIfNodeStates,
  calculation: ScheduleCalculation,
  done: ExecutedAction,
): readonly string[] {
  const { action } = done;
  const { task, node, resource, isPseudo } = action;
  if (node === undefined || isPseudo) return [];
  if (task === 'stonith' && action.meta.get('stonith_action') !== 'on') fence(states, node);
  if (resource === undefined || NOTHING_LEFT.has(task)) return [];
  return record(states, calculation, done, node);
}

/** Tasks that leave no history entry. */
const NOTHING_LEFT: ReadonlySet<string> = new Set([
  'delete',
  'lrm_delete',
  'clear_failcount',
  'meta-data',
]);

function fence(states: WhatIfNodeStates, node: ClusterNode): void {
  const state = whatIfNodeStateOf(states, { ...node, isRemote: node.kind !== 'member' });
  states.set(state.id, {
    ...newWhatIfNodeState(state.id, state.name, state.remote),
    nodeFenced: state.nodeFenced,
    inMaintenance: state.inMaintenance,
    inCluster: false,
    daemonOnline: false,
    join: 'down',
    expected: 'down',
    transientAttributes: {},
    history: [],
  });
}

function record(
  states: WhatIfNodeStates,
  { cluster }: ScheduleCalculation,
  { action, rc }: ExecutedAction,
  node: ClusterNode,
): readonly string[] {
  const { resource, task, intervalMs, rare, meta } = action;
  if (resource?.agent === undefined) return [];
  const identity = { ...node, isRemote: node.kind !== 'member' };
  const { values } = operationParameters(cluster, resource, node, action);
  const targetRc = Number(meta.get('op_target_rc') ?? '0');
  const at = cluster.now;
  const names = whatIfHistoryNamesOf(resource);
  recordSimulatedResult(states, whatIfNodeStateOf(states, identity), {
    names,
    agent: resource.agent,
    task: task === 'reload-agent' ? 'start' : task,
    intervalMs,
    rc: rc ?? targetRc,
    targetRc,
    at,
    digest: digestOfParameters(values),
    meta,
  });
  if (rc === undefined || rc === targetRc || isUncountedWhatIfResult(intervalMs, rc)) return [];
  const failed = { name: names[0] ?? resource.id, task: rare?.cancelled ?? task, intervalMs, at };
  return countSimulatedFailure(states, whatIfNodeStateOf(states, identity), failed);
}

/** "Not running" counts as a failure only if a recurring operation reports it. */
export function isUncountedWhatIfResult(intervalMs: number, rc: number): boolean {
  return intervalMs === 0 && rc === OCF.notRunning;
}

/** Returns the names under which the resource's history may be recorded. The first is used for a new history. */
export function whatIfHistoryNamesOf(resource: ClusterResource): readonly string[] {
  const { id, xmlId, historyName, isUnique } = resource;
  if (isUnique) return [id, ...(historyName === undefined ? [] : [historyName])];
  return [xmlId, historyName ?? id];
}
