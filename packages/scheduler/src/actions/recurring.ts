/** Determines which recurring operations to start and which to cancel (B1.11, B1.12). */
import { OCF } from '@holdfast/base';
import { parseRole } from '@holdfast/cib';
import {
  type ResourceStatusRole,
  type ClusterNode,
  type ClusterResource,
  isOperationDisabled,
  parseIntervalMs,
} from '@holdfast/status';
import type { OpEntry } from '@holdfast/cib';
import { orderActions } from '../constraints/deferred.ts';
import { type ScheduledAction, addActionMeta, rareScheduledActionFields } from '../work/action.ts';
import { scheduledOperationKeyOf, scheduledOperationOf } from '../work/action-index.ts';
import { blockAction, spareAction } from '../work/action-standing.ts';
import { actionsByKeyOn } from '../work/find.ts';
import {
  FIRST_BLOCKS_THEN,
  FIRST_MAKES_THEN,
  FIRST_BEFORE_THEN,
  relate,
} from '../work/relation.ts';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';

type Recurring = {
  readonly name: string;
  readonly intervalMs: number;
  readonly role: ResourceStatusRole | undefined;
};

const NEVER_RECURRING: ReadonlySet<string> = new Set([
  'start',
  'stop',
  'promote',
  'demote',
  'reload-agent',
  'migrate_to',
  'migrate_from',
]);

export function createRecurring(work: SchedulerWork, resource: ClusterResource): void {
  if (resource.isBlocked || resource.isMaintenance) return;
  const dest = resource.assigned?.node;
  const isUp = resource.nextRole !== 'Stopped' || !resource.isManaged;
  // Schedule the start even if there are no recurring operations. A promoted resource that must stop is restarted by
  // this action.
  const start =
    dest !== undefined && !dest.isMaintenance && isUp
      ? scheduleAction(work, { resource, task: 'start', node: dest, requiredBy: undefined })
      : undefined;
  for (const operation of recurringOf(resource)) {
    if (operation.role === 'Stopped') createForStopped(work, resource, operation);
    else if (start !== undefined && dest !== undefined) {
      createForActive(work, resource, operation, { start, dest });
    }
  }
}

/**
 * Returns the valid recurring operations. If several operations have the same name and interval, all of them are
 * ignored (B1.11.2).
 */
function recurringOf({ primitive }: ClusterResource): readonly Recurring[] {
  const operations = primitive?.operations ?? [];
  const found: Recurring[] = [];
  for (const op of operations) {
    const intervalMs = parseIntervalMs(op.interval);
    if (intervalMs <= 0 || op.id === '' || op.name === '' || NEVER_RECURRING.has(op.name)) continue;
    const same = operations.filter(
      (other) => other.name === op.name && parseIntervalMs(other.interval) === intervalMs,
    );
    const role = roleOf(op);
    if (same.length > 1 || isOperationDisabled(op) || role === undefined) continue;
    found.push({ name: op.name, intervalMs, role: role === 'any' ? undefined : role });
  }
  return found;
}

function roleOf({ role }: OpEntry): ResourceStatusRole | 'any' | undefined {
  return role === undefined ? 'any' : parseRole(role);
}

type Place = { readonly start: ScheduledAction; readonly dest: ClusterNode };

/** Schedules a recurring operation on the node where the resource will be active (B1.11.3). */
function createForActive(
  work: SchedulerWork,
  resource: ClusterResource,
  { name, intervalMs, role }: Recurring,
  { start, dest }: Place,
): void {
  const key = scheduledOperationKeyOf(resource, name, intervalMs);
  const known = actionsByKeyOn(resource, key, dest);
  const runs =
    start.isOptional && known.length > 0 && known.every(({ rare }) => rare?.isResent !== true);
  const to = resource.nextRole;
  const fits = role === undefined ? to !== 'Promoted' : role === to;
  if (!fits) {
    if (runs) cancelBefore(work, resource, { name, intervalMs, role }, dest);
    return;
  }
  const action = scheduleAction(work, {
    resource,
    task: name,
    intervalMs,
    node: dest,
    requiredBy: runs ? undefined : 'monitored',
  });
  if (!start.isRunnable || !dest.isOnline || dest.isUnclean) {
    blockAction(action, start.isRunnable ? 'node-state' : start);
  }
  if (to === 'Promoted') addActionMeta(action, 'op_target_rc', String(OCF.promoted));
  if (!resource.isManaged) return;
  orderActions(
    work,
    scheduledOperationOf(resource, 'start'),
    action,
    FIRST_MAKES_THEN | FIRST_BLOCKS_THEN,
  );
  if (resource.isReloading) {
    orderActions(
      work,
      scheduledOperationOf(resource, 'reload-agent'),
      action,
      FIRST_MAKES_THEN | FIRST_BLOCKS_THEN,
    );
  }
  if (to === 'Promoted')
    orderActions(
      work,
      scheduledOperationOf(resource, 'promote'),
      action,
      FIRST_BEFORE_THEN | FIRST_BLOCKS_THEN,
    );
  else if (resource.role === 'Promoted') {
    orderActions(
      work,
      scheduledOperationOf(resource, 'demote'),
      action,
      FIRST_BEFORE_THEN | FIRST_BLOCKS_THEN,
    );
  }
}

function cancelBefore(
  work: SchedulerWork,
  resource: ClusterResource,
  { name, intervalMs }: Recurring,
  node: ClusterNode,
): void {
  const action = scheduleCancel(work, resource, node, { task: name, intervalMs });
  const { role, nextRole } = resource;
  const isDown = role === 'Started' || role === 'Unpromoted';
  const next =
    isDown && nextRole === 'Promoted'
      ? 'promote'
      : isDown && nextRole === 'Stopped'
        ? 'stop'
        : role === 'Promoted'
          ? 'demote'
          : undefined;
  if (next !== undefined)
    orderActions(work, action, scheduledOperationOf(resource, next), FIRST_BLOCKS_THEN);
}

/** Schedules the cancellation of a recurring operation (B1.12.1). */
export function scheduleCancel(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  {
    task,
    intervalMs,
    callId,
  }: { readonly task: string; readonly intervalMs: number; readonly callId?: number },
): ScheduledAction {
  const action = scheduleAction(work, {
    resource,
    task,
    intervalMs,
    node,
    requiredBy: 'monitored',
  });
  rareScheduledActionFields(action).cancelled = task;
  action.task = 'cancel';
  addActionMeta(action, 'operation', task);
  addActionMeta(action, 'interval', String(intervalMs));
  if (callId !== undefined) addActionMeta(action, 'call-id', String(callId));
  return action;
}

/**
 * Schedules the monitors for the Stopped role, which verify that the resource is not running where it should not be
 * (B1.11.4).
 */
function createForStopped(
  work: SchedulerWork,
  resource: ClusterResource,
  operation: Recurring,
): void {
  if (!resource.isUnique) return;
  const { name, intervalMs } = operation;
  const key = scheduledOperationKeyOf(resource, name, intervalMs);
  for (const node of work.cluster.nodes) {
    const isKnown = actionsByKeyOn(resource, key, node).length > 0;
    if (node === resource.assigned?.node) {
      if (!isKnown) continue;
      const action = scheduleCancel(work, resource, node, { task: name, intervalMs });
      const { nextRole } = resource;
      if (nextRole === 'Started' || nextRole === 'Unpromoted') {
        orderActions(work, action, scheduledOperationOf(resource, 'start'), FIRST_BLOCKS_THEN);
      }
      continue;
    }
    lookThere(work, resource, operation, node, isKnown);
  }
}

function lookThere(
  work: SchedulerWork,
  resource: ClusterResource,
  { name, intervalMs }: Recurring,
  node: ClusterNode,
  isKnown: boolean,
): void {
  const requiredBy = isKnown ? undefined : 'monitored';
  const action = scheduleAction(work, { resource, task: name, intervalMs, node, requiredBy });
  addActionMeta(action, 'op_target_rc', String(OCF.notRunning));
  if (resource.isManaged) {
    for (const probe of actionsByKeyOn(
      resource,
      scheduledOperationKeyOf(resource, 'monitor'),
      node,
    )) {
      relate(probe, action, FIRST_BLOCKS_THEN);
    }
  }
  for (const stop of actionsByKeyOn(resource, scheduledOperationKeyOf(resource, 'stop'), node)) {
    if (!resource.isManaged && !stop.isOptional && !action.isOptional) {
      spareAction(action, 'unmanaged');
    }
    if (!stop.isRunnable) blockAction(action, stop);
    if (!resource.isManaged) continue;
    orderActions(work, stop, action, FIRST_MAKES_THEN | FIRST_BLOCKS_THEN);
  }
  if (!node.isOnline || node.isUnclean) blockAction(action, 'node-state');
}
