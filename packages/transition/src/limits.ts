/**
 * Limits the number of concurrent operations per cluster and per node, and the number of concurrent migrations
 * (C2.5).
 */
import { type NodeName, nodeName } from '@holdfast/base';
import type { GraphAction, ResourceGraphAction, TransitionGraph } from './graph.ts';

export type OperationLimits = Pick<TransitionGraph, 'batchLimit' | 'migrationLimit'> & {
  /** Job limit by node. A node without an entry has no limit. */
  readonly jobs: ReadonlyMap<NodeName, number>;
};

export type OperationsInFlight = {
  total: number;
  readonly jobs: Map<NodeName, number>;
  readonly migrations: Map<NodeName, number>;
};

export function noOperations(): OperationsInFlight {
  return { total: 0, jobs: new Map(), migrations: new Map() };
}

/** Fencing and internal controller actions are exempt from the limits, because other actions wait for them. */
function isLimited(action: GraphAction): action is ResourceGraphAction {
  return action.kind === 'resource';
}

function isMigration({ task }: ResourceGraphAction): boolean {
  return task === 'migrate_to' || task === 'migrate_from';
}

/** A migration counts against both its source and its target. */
function nodesOf(action: ResourceGraphAction): readonly NodeName[] {
  if (!isMigration(action)) return [action.node];
  const { CRM_meta_migrate_source: source, CRM_meta_migrate_target: target } = action.parameters;
  const others = [source, target].filter((name) => name !== undefined).map(nodeName);
  return [...new Set([action.node, ...others])];
}

export function hasCapacityForAction(
  inFlight: OperationsInFlight,
  limits: OperationLimits,
  action: GraphAction,
): boolean {
  if (!isLimited(action)) return true;
  if (limits.batchLimit > 0 && inFlight.total >= limits.batchLimit) return false;
  if (!isMigration(action)) return hasRoomOn(inFlight, limits, action.node);
  const { migrationLimit } = limits;
  return nodesOf(action).every((node) => {
    const isAtLimit = migrationLimit > 0 && (inFlight.migrations.get(node) ?? 0) >= migrationLimit;
    return !isAtLimit && hasRoomOn(inFlight, limits, node);
  });
}

function hasRoomOn({ jobs }: OperationsInFlight, limits: OperationLimits, node: NodeName): boolean {
  const most = limits.jobs.get(node);
  return most === undefined || (jobs.get(node) ?? 0) < most;
}

/** Updates the counts. `change` is 1 when the action starts and -1 when it ends. */
export function countOperation(
  inFlight: OperationsInFlight,
  action: GraphAction,
  change: 1 | -1,
): void {
  if (!isLimited(action)) return;
  inFlight.total += change;
  for (const node of nodesOf(action)) {
    add(inFlight.jobs, node, change);
    if (isMigration(action)) add(inFlight.migrations, node, change);
  }
}

function add(counts: Map<NodeName, number>, node: NodeName, change: number): void {
  counts.set(node, (counts.get(node) ?? 0) + change);
}
