/** Creates the actions for single steps between roles (B1.8.8 to B1.8.13). */
import type { ResourceStatusRole, ClusterNode, ClusterResource } from '@holdfast/status';
import { resourceStatusRoleRank } from '@holdfast/status';
import type { ActionCause } from '../work/action.ts';
import { actionsFor, scheduledOperationOf } from '../work/action-index.ts';
import { blockAction, requireAction } from '../work/action-standing.ts';
import { FIRST_MAKES_THEN, relate, THEN_MAKES_FIRST } from '../work/relation.ts';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import { relateUnfencing, scheduleUnfencing } from './unfencing.ts';

export type RoleStepContext = { readonly isRestarting: boolean };

type Task = 'stop' | 'start' | 'promote' | 'demote';

/** Returns the next role on the way from `role` to `target`, and the action that leads to it. */
function towards(
  role: ResourceStatusRole,
  target: ResourceStatusRole,
): readonly [ResourceStatusRole, Task] | undefined {
  switch (role) {
    case 'Unknown':
      return ['Stopped', 'stop'];
    case 'Stopped':
      return target === 'Started' ? ['Started', 'start'] : ['Unpromoted', 'start'];
    case 'Started':
      if (target === 'Unpromoted') return undefined;
      return target === 'Promoted' ? ['Promoted', 'promote'] : ['Stopped', 'stop'];
    case 'Unpromoted':
      return target === 'Promoted' ? ['Promoted', 'promote'] : ['Stopped', 'stop'];
    case 'Promoted':
      return ['Unpromoted', 'demote'];
  }
}

/** Creates the actions for one step and returns the resulting role, or undefined if there is no such step. */
export function createRoleStep(
  work: SchedulerWork,
  resource: ClusterResource,
  role: ResourceStatusRole,
  target: ResourceStatusRole,
  requiredBy: ActionCause | undefined,
  context: RoleStepContext,
): ResourceStatusRole | undefined {
  const next = towards(role, target);
  if (next === undefined) return undefined;
  const [reached, task] = next;
  switch (task) {
    case 'stop':
      stop(work, resource, requiredBy, context);
      break;
    case 'start':
      start(work, resource, requiredBy, context);
      break;
    case 'promote':
      promote(work, resource, requiredBy, context);
      break;
    case 'demote':
      demote(work, resource, requiredBy, context);
  }
  return reached;
}

/**
 * Returns true if this is the expected node of a multiply active resource with `stop_unexpected`. The resource is
 * stopped only on its other nodes.
 */
function isExpected(
  resource: ClusterResource,
  node: ClusterNode,
  { isRestarting }: RoleStepContext,
): boolean {
  return (
    resource.stopsUnexpected &&
    isRestarting &&
    resourceStatusRoleRank(resource.nextRole) > resourceStatusRoleRank('Stopped') &&
    resource.assigned?.node === node
  );
}

function stop(
  work: SchedulerWork,
  resource: ClusterResource,
  requiredBy: ActionCause | undefined,
  context: RoleStepContext,
): void {
  const dest = resource.assigned?.node;
  for (const node of resource.active) {
    if (isExpected(resource, node, context)) continue;
    let mustStop = false;
    if (resource.partialTarget !== undefined) {
      if (node === resource.partialTarget && node === dest) continue;
      mustStop = true;
    }
    const action = scheduleAction(work, {
      resource,
      task: 'stop',
      node,
      requiredBy: requiredBy ?? (mustStop ? 'migration' : undefined),
    });
    if (dest === undefined) action.reason = 'node availability';
    else if (resource.stopsUnexpected && context.isRestarting) {
      action.reason = 'being multiply active';
    }
    if (!resource.isManaged) blockAction(action, 'unmanaged');
    if (resource.requires !== 'unfencing') continue;
    const on = scheduleUnfencing(work, node, { requiredBy: undefined });
    relate(action, on, THEN_MAKES_FIRST);
  }
}

function start(
  work: SchedulerWork,
  resource: ClusterResource,
  requiredBy: ActionCause | undefined,
  context: RoleStepContext,
): void {
  const node = resource.assigned?.node;
  if (node === undefined) return;
  const action = scheduleAction(work, { resource, task: 'start', node, requiredBy: undefined });
  relateUnfencing(work, resource, node, action, FIRST_MAKES_THEN);
  // An unmanaged resource is not started again, so it must not cause other resources to restart.
  const isRequired = action.isRunnable && resource.isManaged;
  if (isRequired && requiredBy !== undefined) requireAction(action, requiredBy);
  if (isExpected(resource, node, context)) action.isPseudo = true;
}

function promote(
  work: SchedulerWork,
  resource: ClusterResource,
  requiredBy: ActionCause | undefined,
  context: RoleStepContext,
): void {
  const node = resource.assigned?.node;
  if (node === undefined) return;
  const on = (task: string) =>
    actionsFor(scheduledOperationOf(resource, task)).filter((action) => action.node === node);
  if (on('start').every(({ isRunnable }) => isRunnable)) {
    const action = scheduleAction(work, { resource, task: 'promote', node, requiredBy });
    if (isExpected(resource, node, context)) action.isPseudo = true;
    return;
  }
  for (const action of on('promote')) blockAction(action, 'next-role');
}

function demote(
  work: SchedulerWork,
  resource: ClusterResource,
  requiredBy: ActionCause | undefined,
  context: RoleStepContext,
): void {
  for (const node of resource.active) {
    if (isExpected(resource, node, context)) continue;
    scheduleAction(work, { resource, task: 'demote', node, requiredBy });
  }
}
