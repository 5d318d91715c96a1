/** Schedules probes, which determine what is running where before anything is started (B2). */
import { OCF } from '@holdfast/base';
import {
  type ClusterNode,
  type ClusterResource,
  effectiveFailCount,
  everyResourcePart,
  hasRemoteNode,
  topAncestorOf,
} from '@holdfast/status';
import { sortInstancesByNumber } from '../assign/instance-order.ts';
import { orderActions, orderTasks } from '../constraints/deferred.ts';
import { type ScheduledAction, addActionMeta } from '../work/action.ts';
import { scheduledOperationOf } from '../work/action-index.ts';
import { requireAction } from '../work/action-standing.ts';
import { newestActionOf } from '../work/find.ts';
import { FIRST_BLOCKS_THEN, NESTED_PROBE, FIRST_BEFORE_THEN, SAME_NODE } from '../work/relation.ts';
import { scheduleNewAction } from '../work/request.ts';
import { remoteConnectionState } from '../ordering/connection-state.ts';
import { scheduleFencingIfPossible } from '../work/fence-action.ts';
import type { SchedulerWork } from '../work/work.ts';
import { scheduleFailCountClearing } from './clear-failcount.ts';
import { relateUnfencing } from './unfencing.ts';

export function createProbes(work: SchedulerWork): void {
  const { cluster } = work;
  if (!cluster.options.probes) return;
  for (const node of cluster.nodes) {
    if (!node.isOnline) {
      if (node.kind === 'remote' && remoteConnectionState(node) === 'failed') {
        scheduleFencingIfPossible(work, node, 'the connection is unrecoverable');
      }
      continue;
    }
    if (node.isUnclean || !node.isProbed) continue;
    for (const resource of cluster.resources) probe(work, resource, node);
  }
}

/** Clears the fail counts of resources that are no longer configured. Expired fail counts may remain. */
export function scheduleRemovedCountClearing(work: SchedulerWork): void {
  const { cluster } = work;
  if (!cluster.options.stopsRemoved) return;
  for (const resource of cluster.resources) {
    if (!resource.isRemoved) continue;
    for (const node of cluster.nodes) {
      if (!node.isOnline || effectiveFailCount(cluster, resource, node) === 0) continue;
      const action = scheduleFailCountClearing(work, resource, node, 'it is orphaned');
      orderActions(work, action, scheduledOperationOf(resource, 'stop'), FIRST_BEFORE_THEN);
    }
  }
}

/** Returns true if a probe was scheduled. */
function probe(work: SchedulerWork, resource: ClusterResource, node: ClusterNode): boolean {
  switch (resource.variant) {
    case 'primitive':
      return probePrimitive(work, resource, node);
    case 'group': {
      if (!mayProbe(resource, node)) return false;
      let isAny = false;
      for (const member of resource.children) if (probe(work, member, node)) isAny = true;
      return isAny;
    }
    case 'clone':
      return probeClone(work, resource, node);
    case 'bundle':
      return probeBundle(work, resource, node);
  }
}

function mayProbe(resource: ClusterResource, node: ClusterNode): boolean {
  if (node.kind === 'member') return true;
  if (resource.agent?.class === 'stonith') return false;
  if (node.kind === 'guest' && resource.launched.some(hasRemoteNode)) return false;
  return !hasRemoteNode(resource);
}

function probePrimitive(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
): boolean {
  if (!mayProbe(resource, node)) return false;
  if (resource.launcher !== undefined && !hasRemoteNode(resource)) return false;
  if (resource.isRemoved || resource.known.has(node)) return false;
  if (!isDiscovered(resource, node)) return false;
  if (node.kind === 'guest' && waitsForLauncher(work, resource, node)) return false;
  makeProbe(work, resource, node);
  return true;
}

function isDiscovered(resource: ClusterResource, node: ClusterNode): boolean {
  const entry = resource.allowed.get(node.id);
  if (resource.isExclusive || topAncestorOf(resource).isExclusive) {
    if (entry?.mode !== 'exclusive') return false;
  }
  return (entry?.mode ?? node.discovery) !== 'never';
}

/**
 * Returns true if the guest node is about to stop or has not started yet, in which case no probes are scheduled on it
 * (B2.2).
 */
function waitsForLauncher(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
): boolean {
  const launcher = node.connection?.launcher;
  if (launcher === undefined) return false;
  const top = topAncestorOf(resource);
  if (launcher.role === 'Stopped') {
    const host = launcher.assigned?.node;
    if (host !== undefined && !launcher.known.has(host)) {
      orderTasks(work, launcher, 'monitor', top, 'start', FIRST_BEFORE_THEN);
    }
    return true;
  }
  if (!willStop(launcher, node)) return false;
  orderTasks(work, launcher, 'stop', top, 'start', FIRST_BEFORE_THEN);
  return true;
}

function willStop(launcher: ClusterResource, node: ClusterNode): boolean {
  const host = launcher.assigned?.node;
  const isMoving =
    launcher.active.length > 0 && host !== undefined && !launcher.active.includes(host);
  return (
    node.needsReset ||
    node.isUnclean ||
    launcher.isFailed ||
    launcher.nextRole === 'Stopped' ||
    isMoving
  );
}

function makeProbe(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
): ScheduledAction {
  const action = scheduleNewAction(work, {
    resource,
    task: 'monitor',
    node,
    requiredBy: 'unknown-state',
  });
  requireAction(action, 'unknown-state');
  relateUnfencing(work, resource, node, action, FIRST_BEFORE_THEN);
  if (!resource.active.includes(node))
    addActionMeta(action, 'op_target_rc', String(OCF.notRunning));
  else if (resource.role === 'Promoted')
    addActionMeta(action, 'op_target_rc', String(OCF.promoted));
  const top = topAncestorOf(resource);
  const then = top.variant === 'clone' ? top : resource;
  const blocks = !action.isRunnable && then.active.length === 0 ? FIRST_BLOCKS_THEN : 0;
  orderActions(work, action, scheduledOperationOf(then, 'start'), FIRST_BEFORE_THEN | blocks);
  if (resource.isReloading && then === resource) {
    orderActions(work, action, scheduledOperationOf(resource, 'reload-agent'), FIRST_BEFORE_THEN);
  }
  return action;
}

/** Schedules the probes of a clone on a node (B2.5). */
function probeClone(work: SchedulerWork, clone: ClusterResource, node: ClusterNode): boolean {
  if (clone.isExclusive && clone.allowed.get(node.id)?.mode !== 'exclusive') {
    clone.allowed.delete(node.id);
    return false;
  }
  sortInstancesByNumber(clone);
  if (clone.isUnique) {
    let isAny = false;
    for (const child of clone.children) if (probe(work, child, node)) isAny = true;
    return isAny;
  }
  const chosen =
    clone.children.find((child) => isKnownOn(child, node)) ??
    clone.children.find((child) => isPlacedOn(child, node)) ??
    clone.children[0];
  return chosen === undefined ? false : probe(work, chosen, node);
}

function isKnownOn(resource: ClusterResource, node: ClusterNode): boolean {
  for (const part of everyResourcePart([resource])) {
    if (part.variant === 'primitive' && part.known.has(node)) return true;
  }
  return false;
}

function isPlacedOn(resource: ClusterResource, node: ClusterNode): boolean {
  if (resource.children.length === 0) return resource.assigned?.node === node;
  return resource.children[0]?.assigned?.node === node;
}

/**
 * If a host may run only one replica, orders a container's probe before the start of the other replicas, because a
 * container that is already running on that host would conflict with them.
 */
function orderBeforeOthers(
  work: SchedulerWork,
  { instancesPerNode, replicas }: ClusterResource,
  container: ClusterResource,
): void {
  if (instancesPerNode > 1) return;
  for (const other of replicas) {
    if (other.container === container) continue;
    orderTasks(work, container, 'monitor', other.container, 'start', FIRST_BEFORE_THEN | SAME_NODE);
  }
}

/** Schedules the probes of a bundle on a node (B2.6). */
function probeBundle(work: SchedulerWork, bundle: ClusterResource, node: ClusterNode): boolean {
  let isAny = false;
  for (const replica of bundle.replicas) {
    const { ip, inner, container, connection } = replica;
    if (ip !== undefined && probe(work, ip, node)) isAny = true;
    if (inner !== undefined && replica.node === node && probe(work, inner, node)) isAny = true;
    if (probe(work, container, node)) {
      isAny = true;
      orderBeforeOthers(work, bundle, container);
    }
    if (connection === undefined || !probe(work, connection, node)) continue;
    isAny = true;
    const own = newestActionOf(connection, 'monitor', node);
    if (own !== undefined)
      orderActions(work, scheduledOperationOf(container, 'start'), own, NESTED_PROBE);
  }
  return isAny;
}
