/** Creates the implicit orderings for each resource variant (B4.5). */
import {
  type ClusterNode,
  type ClusterResource,
  guestConnectionOf,
  usesRemoteAgent,
  hasRemoteNode,
  topAncestorOf,
} from '@holdfast/status';
import { colocateLaunched, forbidRemote } from '../assign/internal-colocations.ts';
import { orderActions, orderTasks, orderWithin } from '../constraints/deferred.ts';
import { scheduleUnfencing } from '../actions/unfencing.ts';
import { scheduledOperationOf } from '../work/action-index.ts';
import {
  FIRST_BLOCKS_THEN,
  THEN_CANCELS_FIRST,
  FIRST_MAKES_THEN,
  FIRST_MAKES_THEN_HERE,
  FIRST_BEFORE_THEN,
  PROMOTED_THEN_MAKES_FIRST,
  RESTART_ORDER,
  SAME_NODE,
  TARGET_NODE,
  THEN_MAKES_FIRST,
} from '../work/relation.ts';
import { requireAction } from '../work/action-standing.ts';
import { newestActionOf } from '../work/find.ts';
import { pseudoAction } from '../work/request.ts';
import type { ScheduledAction } from '../work/action.ts';
import type { SchedulerWork } from '../work/work.ts';
import { orderBundleActions, orderCloneActions } from './internal-collectives.ts';
import { orderGroupActions } from './internal-groups.ts';

export function orderInternally(work: SchedulerWork, resource: ClusterResource): void {
  switch (resource.variant) {
    case 'primitive':
      orderPrimitive(work, resource);
      return;
    case 'group':
      orderGroupActions(work, resource, orderInternally);
      return;
    case 'clone':
      orderCloneActions(work, resource, orderInternally);
      return;
    case 'bundle':
      orderBundleActions(work, resource, orderInternally);
  }
}

function orderPrimitive(work: SchedulerWork, resource: ClusterResource): void {
  if (!resource.isManaged) return;
  orderWithin(
    work,
    resource,
    'stop',
    'start',
    FIRST_BEFORE_THEN | FIRST_MAKES_THEN | RESTART_ORDER,
  );
  if (topAncestorOf(resource).isPromotable || resource.role === 'Promoted') {
    orderWithin(work, resource, 'demote', 'stop', PROMOTED_THEN_MAKES_FIRST);
    orderWithin(work, resource, 'start', 'promote', FIRST_BLOCKS_THEN);
  }
  // All history deletions have been scheduled by this point.
  if (newestActionOf(resource, 'lrm_delete') !== undefined) {
    orderWithin(work, resource, 'lrm_delete', 'monitor', SAME_NODE | THEN_CANCELS_FIRST);
  }
  orderUnfencing(work, resource);
  orderLoad(work, resource);
  orderLaunched(work, resource);
  if (isFenceDevice(resource) || isRemoteOnly(resource)) forbidRemote(resource);
}

function isFenceDevice({ agent }: ClusterResource): boolean {
  return agent?.class === 'stonith';
}

function isRemoteOnly(resource: ClusterResource): boolean {
  return usesRemoteAgent(resource) && hasRemoteNode(resource) && resource.launcher === undefined;
}

function allowedNodes(
  { cluster }: SchedulerWork,
  { allowed }: ClusterResource,
): readonly ClusterNode[] {
  return cluster.nodes.filter(({ id }) => allowed.has(id));
}

/** Orders unfencing after the resource's stop and before its start on each allowed node (B4.5.1 d). */
function orderUnfencing(work: SchedulerWork, resource: ClusterResource): void {
  if (resource.requires !== 'unfencing' || isFenceDevice(resource)) return;
  if (!work.cluster.usesUnfencing) return;
  for (const node of allowedNodes(work, resource)) {
    const on = scheduleUnfencing(work, node, { requiredBy: undefined });
    orderActions(work, scheduledOperationOf(resource, 'stop'), on, FIRST_BEFORE_THEN | SAME_NODE);
    orderActions(
      work,
      on,
      scheduledOperationOf(resource, 'start'),
      FIRST_MAKES_THEN_HERE | SAME_NODE,
    );
  }
}

/** Orders stops that free capacity before the starts and migrations that need it (B4.5.1 e). */
function orderLoad(work: SchedulerWork, resource: ClusterResource): void {
  if (work.cluster.options.placement === 'default' || resource.utilization.size === 0) return;
  for (const node of resource.active) {
    const gate = loadStopped(work, node);
    orderActions(work, scheduledOperationOf(resource, 'stop'), gate, TARGET_NODE);
  }
  for (const node of allowedNodes(work, resource)) {
    const gate = loadStopped(work, node);
    orderActions(work, gate, scheduledOperationOf(resource, 'start'), TARGET_NODE);
    orderActions(work, gate, scheduledOperationOf(resource, 'migrate_to'), TARGET_NODE);
  }
}

function loadStopped(work: SchedulerWork, node: ClusterNode): ScheduledAction {
  const action = pseudoAction(work, `load_stopped_${node.name}`, node);
  requireAction(action, 'utilization');
  return action;
}

/** Orders a resource relative to its launcher (B4.5.1 f). */
function orderLaunched(work: SchedulerWork, resource: ClusterResource): void {
  const { launcher } = resource;
  if (launcher === undefined) return;
  if (hasRemoteNode(resource))
    orderTasks(work, launcher, 'monitor', resource, 'stop', FIRST_BEFORE_THEN);
  if (colocateLaunched(work, resource, launcher)) return;
  if (guestConnectionOf(launcher) !== undefined && !hasRemoteNode(resource)) return;
  orderTasks(work, launcher, 'start', resource, 'start', FIRST_MAKES_THEN | FIRST_BLOCKS_THEN);
  orderTasks(work, resource, 'stop', launcher, 'stop', THEN_MAKES_FIRST);
}
