/** Creates the implicit orderings within clones and bundles (B4.5.3 to B4.5.5). */
import type { ClusterResource, BundleReplica } from '@holdfast/status';
import { sortInstancesByNumber } from '../assign/instance-order.ts';
import { colocateAddress } from '../assign/internal-colocations.ts';
import { orderTasks, orderWithin } from '../constraints/deferred.ts';
import {
  FIRST_BLOCKS_THEN,
  FIRST_SHOWS_THEN,
  GUEST_ORDER,
  FIRST_BEFORE_THEN,
  THEN_MAKES_FIRST,
  THEN_SHOWS_FIRST,
} from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';
import type { OrderInside } from './internal-groups.ts';

/** Creates a clone's implicit orderings. `orderInside` does the same for each instance. */
export function orderCloneActions(
  work: SchedulerWork,
  clone: ClusterResource,
  orderInside: OrderInside,
): void {
  orderWithin(work, clone, 'stopped', 'start', FIRST_BEFORE_THEN);
  orderWithin(work, clone, 'start', 'running', FIRST_BLOCKS_THEN);
  orderWithin(work, clone, 'stop', 'stopped', FIRST_BLOCKS_THEN);
  if (clone.isPromotable) {
    orderWithin(work, clone, 'demoted', 'stop', FIRST_BEFORE_THEN);
    orderWithin(work, clone, 'running', 'promote', FIRST_BLOCKS_THEN);
  }
  if (clone.isOrdered) sortInstancesByNumber(clone);
  for (const [index, instance] of clone.children.entries()) {
    orderInside(work, instance);
    orderTasks(work, clone, 'start', instance, 'start', FIRST_BLOCKS_THEN | THEN_SHOWS_FIRST);
    orderTasks(work, instance, 'start', clone, 'running', FIRST_SHOWS_THEN);
    orderTasks(work, clone, 'stop', instance, 'stop', THEN_SHOWS_FIRST);
    orderTasks(work, instance, 'stop', clone, 'stopped', FIRST_SHOWS_THEN);
    if (!clone.isOrdered) continue;
    for (const later of clone.children.slice(index + 1)) {
      orderTasks(work, instance, 'start', later, 'start', FIRST_BEFORE_THEN);
      orderTasks(work, later, 'stop', instance, 'stop', FIRST_BEFORE_THEN);
    }
  }
  if (clone.isPromotable) orderPromotable(work, clone);
}

function orderPromotable(work: SchedulerWork, clone: ClusterResource): void {
  orderRestart(work, clone);
  let previous: ClusterResource | undefined;
  for (const instance of clone.children) {
    orderWithin(work, instance, 'demote', 'promote', FIRST_BEFORE_THEN);
    orderTasks(work, clone, 'promote', instance, 'promote', FIRST_BEFORE_THEN);
    orderTasks(work, instance, 'promote', clone, 'promoted', FIRST_BEFORE_THEN);
    if (clone.isOrdered && previous !== undefined) {
      orderTasks(work, previous, 'promote', instance, 'promote', FIRST_BEFORE_THEN);
    }
    orderTasks(work, clone, 'demote', instance, 'demote', THEN_SHOWS_FIRST);
    orderTasks(work, instance, 'demote', clone, 'demoted', FIRST_SHOWS_THEN);
    if (clone.isOrdered && previous !== undefined) {
      orderTasks(work, instance, 'demote', previous, 'demote', FIRST_BEFORE_THEN);
    }
    previous = instance;
  }
}

/** Orders the demote, stop, start and promote phases of a promotable resource (B4.5.5). */
function orderRestart(work: SchedulerWork, resource: ClusterResource): void {
  for (const [first, then] of [
    ['stopped', 'start'],
    ['stopped', 'promote'],
    ['demoted', 'stop'],
    ['demoted', 'start'],
    ['demoted', 'promote'],
    ['running', 'promote'],
    ['demote', 'demoted'],
  ] as const) {
    orderWithin(work, resource, first, then, FIRST_BEFORE_THEN);
  }
}

export function orderBundleActions(
  work: SchedulerWork,
  bundle: ClusterResource,
  orderInside: OrderInside,
): void {
  for (const replica of bundle.replicas) orderReplica(work, bundle, replica, orderInside);
  const inner = bundle.innerClone;
  if (inner === undefined) return;
  orderTasks(work, bundle, 'start', inner, 'start', THEN_SHOWS_FIRST);
  orderTasks(work, inner, 'running', bundle, 'running', FIRST_SHOWS_THEN);
  orderTasks(work, bundle, 'stop', inner, 'stop', THEN_SHOWS_FIRST);
  orderTasks(work, inner, 'stopped', bundle, 'stopped', FIRST_SHOWS_THEN);
  orderInside(work, inner);
  if (!inner.isPromotable) return;
  orderRestart(work, bundle);
  orderTasks(work, bundle, 'demote', inner, 'demote', THEN_SHOWS_FIRST);
  orderTasks(work, inner, 'demoted', bundle, 'demoted', FIRST_SHOWS_THEN);
  orderTasks(work, bundle, 'promote', inner, 'promote', THEN_SHOWS_FIRST);
  orderTasks(work, inner, 'promoted', bundle, 'promoted', FIRST_SHOWS_THEN);
}

function orderReplica(
  work: SchedulerWork,
  bundle: ClusterResource,
  replica: BundleReplica,
  orderInside: OrderInside,
): void {
  const { container, ip, connection, inner } = replica;
  orderInside(work, container);
  orderTasks(work, bundle, 'start', container, 'start', FIRST_BLOCKS_THEN | THEN_SHOWS_FIRST);
  if (inner !== undefined) orderTasks(work, bundle, 'stop', inner, 'stop', THEN_SHOWS_FIRST);
  orderTasks(work, bundle, 'stop', container, 'stop', THEN_SHOWS_FIRST);
  orderTasks(work, container, 'start', bundle, 'running', FIRST_SHOWS_THEN);
  orderTasks(work, container, 'stop', bundle, 'stopped', FIRST_SHOWS_THEN);
  if (ip !== undefined) {
    orderInside(work, ip);
    orderTasks(work, ip, 'start', container, 'start', FIRST_BLOCKS_THEN | GUEST_ORDER);
    orderTasks(work, container, 'stop', ip, 'stop', THEN_MAKES_FIRST | GUEST_ORDER);
    colocateAddress(work, ip, container);
  }
  if (connection !== undefined) orderInside(work, connection);
}
