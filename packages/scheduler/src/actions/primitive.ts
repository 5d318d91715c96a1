/** Creates the actions that take a primitive from its current role to its next role (B1.8). */
import {
  activeNodeCount,
  type ResourceStatusRole,
  type ClusterNode,
  type ClusterResource,
  currentNode,
  decideNextRole,
  resourceStatusRoleRank,
} from '@holdfast/status';
import { type ActionCause, rareScheduledActionFields } from '../work/action.ts';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import { createMigration, mayMigrate } from './migration.ts';
import { createRecurring } from './recurring.ts';
import { createRoleStep, type RoleStepContext } from './steps.ts';

export function createPrimitiveActions(work: SchedulerWork, resource: ClusterResource): void {
  for (const node of resource.dangling) {
    const action = scheduleAction(work, { resource, task: 'stop', node, requiredBy: 'migration' });
    rareScheduledActionFields(action).isAbortStop = true;
  }
  const current = currentNode(resource);
  decideNextRole(resource, 'all-assigned');
  const dest = resource.assigned?.node;
  const isMoving =
    current !== undefined &&
    dest !== undefined &&
    current !== dest &&
    resourceStatusRoleRank(resource.nextRole) >= resourceStatusRoleRank('Started');
  const plan: Plan = {
    current,
    dest,
    isMoving,
    stopsFor: isMoving ? 'moving' : undefined,
    migrates: isMoving && mayMigrate(resource, current, dest),
    needsPromote: false,
  };
  settlePartialMigration(resource, plan);
  settleMultiple(resource, plan);
  if (resource.isStartPending) {
    const start = scheduleAction(work, {
      resource,
      task: 'start',
      node: dest,
      requiredBy: undefined,
    });
    start.isShown = true;
  }
  if (!isMoving) settleInPlace(work, resource, plan);
  restart(work, resource, plan);
  moveToNextRole(work, resource);
  createRecurring(work, resource);
  if (plan.migrates && current !== undefined && dest !== undefined) {
    createMigration(work, resource, current, dest);
  }
}

type Plan = {
  readonly current: ClusterNode | undefined;
  readonly dest: ClusterNode | undefined;
  readonly isMoving: boolean;
  /** The reason why the resource must be stopped, even if it will run on the same node again. */
  stopsFor: ActionCause | undefined;
  migrates: boolean;
  needsPromote: boolean;
};

/** Continues a partial migration only if its target is the node that the resource is assigned to (B1.8.3). */
function settlePartialMigration(resource: ClusterResource, plan: Plan): void {
  const { partialSource, partialTarget, active } = resource;
  if (partialSource === undefined && partialTarget === undefined) return;
  const goesOn =
    plan.migrates &&
    active.length === 2 &&
    plan.current === partialSource &&
    plan.dest === partialTarget;
  if (goesOn) return;
  plan.stopsFor = 'migration';
  plan.migrates = false;
  resource.partialSource = undefined;
  resource.partialTarget = undefined;
}

/** Applies the `multiple-active` policy (B1.8.4). */
function settleMultiple(resource: ClusterResource, plan: Plan): void {
  if (resource.partialSource !== undefined) return;
  if (activeNodeCount(resource) <= 1) {
    resource.stopsUnexpected = false;
    return;
  }
  if (resource.multipleActive === 'stop_start') plan.stopsFor = 'multiple-active';
  if (resource.multipleActive === 'stop_unexpected') {
    plan.stopsFor = 'multiple-active';
    resource.stopsUnexpected = true;
  }
}

/** Determines whether a resource that is not moving needs recovery (B1.8.6). */
function settleInPlace(work: SchedulerWork, resource: ClusterResource, plan: Plan): void {
  const { current, dest } = plan;
  if (resource.isFailed) {
    if (resource.mustStop) plan.stopsFor = 'failed';
    else if (resource.nextRole === 'Promoted') plan.needsPromote = true;
    return;
  }
  if (resource.isBlocked) {
    plan.stopsFor = 'unmanaged';
    return;
  }
  const isUp = resourceStatusRoleRank(resource.role) > resourceStatusRoleRank('Started');
  if (!isUp || current === undefined || dest === undefined) return;
  const start = scheduleAction(work, {
    resource,
    task: 'start',
    node: dest,
    requiredBy: undefined,
  });
  if (!start.isOptional) plan.stopsFor = start;
}

/** Creates the actions of a restart, which are optional unless something requires them (B1.8.7). */
function restart(work: SchedulerWork, resource: ClusterResource, plan: Plan): void {
  const context: RoleStepContext = { isRestarting: true };
  let role = resource.role;
  while (role !== 'Stopped') {
    const next = createRoleStep(work, resource, role, 'Stopped', plan.stopsFor, context);
    if (next === undefined || next === role) break;
    role = next;
  }
  while (
    resourceStatusRoleRank(resource.role) <= resourceStatusRoleRank(resource.nextRole) &&
    role !== resource.role &&
    !resource.isBlocked
  ) {
    const goesToPromoted = nextOf(role, resource.role) === 'Promoted';
    const requiredBy =
      plan.stopsFor ?? (goesToPromoted && plan.needsPromote ? 'failed' : undefined);
    const next = createRoleStep(work, resource, role, resource.role, requiredBy, context);
    if (next === undefined || next === role) break;
    role = next;
  }
}

function nextOf(role: ResourceStatusRole, target: ResourceStatusRole): ResourceStatusRole {
  if (target === 'Promoted' && (role === 'Started' || role === 'Unpromoted')) return 'Promoted';
  return target === 'Promoted' ? 'Unpromoted' : target;
}

/** Creates the actions that bring the resource to its next role (B1.8.8). */
function moveToNextRole(work: SchedulerWork, resource: ClusterResource): void {
  let { role } = resource;
  while (role !== resource.nextRole) {
    const next = createRoleStep(work, resource, role, resource.nextRole, 'next-role', {
      isRestarting: false,
    });
    if (next === undefined || next === role) break;
    role = next;
  }
}
