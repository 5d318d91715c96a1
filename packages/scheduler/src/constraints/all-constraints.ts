/** Unpacks all constraints in document order and applies node-specific criteria (A0.1, steps 4 and 5). */
import { MINUS_INFINITY } from '@holdfast/base';
import type { Constraint } from '@holdfast/cib';
import {
  addNodeScore,
  type ClusterNode,
  type ClusterResource,
  everyResourcePart,
  failCountWithLaunched,
  usesRemoteAgent,
  noteStatusRecheck,
  resourceStatusNodeKey,
  setAllowedScore,
  topAncestorOf,
} from '@holdfast/status';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import { unpackColocation } from './colocations.ts';
import { applyNodeHealth } from './health.ts';
import { applyLocations, unpackLocation } from './locations.ts';
import { unpackOrder } from './orders.ts';
import { unpackTicket } from './tickets.ts';

export function unpackConstraints(work: SchedulerWork, constraints: readonly Constraint[]): void {
  applyNodeHealth(work);
  for (const constraint of constraints) {
    work.constraint = constraint.id;
    switch (constraint.kind) {
      case 'location':
        unpackLocation(work, constraint);
        break;
      case 'colocation':
        unpackColocation(work, constraint);
        break;
      case 'order':
        unpackOrder(work, constraint);
        break;
      case 'ticket':
        unpackTicket(work, constraint);
        break;
    }
  }
  work.constraint = undefined;
}

/** Applies shutdown locks, locations, stickiness, migration thresholds and exclusive discovery (A4.1). */
export function applyNodeCriteria(work: SchedulerWork): void {
  const { cluster } = work;
  if (cluster.options.isShutdownLock) applyShutdownLocks(work);
  applyLocations(work);
  for (const resource of everyResourcePart(cluster.resources)) {
    if (resource.variant === 'primitive') applyStickiness(work, resource);
  }
  const primitives = everyResourcePart(cluster.resources).filter(mayFail);
  for (const node of cluster.nodes) {
    for (const primitive of primitives) applyThreshold(work, primitive, node);
    for (const resource of cluster.resources) applyExclusive(resource, node);
  }
}

function mayFail({ variant, threshold, isFailureIgnored }: ClusterResource): boolean {
  return variant === 'primitive' && threshold !== 0 && !isFailureIgnored;
}

/** Adds the resource's stickiness to its score on the node where it is active (A4.1.3). */
function applyStickiness(work: SchedulerWork, resource: ClusterResource): void {
  const [node] = resource.active;
  const { stickiness } = resource;
  if (!resource.isManaged || stickiness < 1 || node === undefined) return;
  if (resource.active.length !== 1) return;
  if (!work.cluster.options.isSymmetric && !resource.allowed.has(node.id)) return;
  addNodeScore(resource, node, stickiness, 'stickiness');
}

/** Bans the resource from the node if it has reached its `migration-threshold` there (A4.1.5). */
function applyThreshold(work: SchedulerWork, resource: ClusterResource, node: ClusterNode): void {
  if (node.attributes.size === 0) return;
  if (work.cluster.clearing.has(resourceStatusNodeKey(resource, node))) return;
  const count = failCountWithLaunched(work.cluster, resource, node);
  if (count <= 0 || resource.threshold - count > 0) return;
  const banned = resource.isUnique ? resource : topAncestorOf(resource);
  addNodeScore(banned, node, MINUS_INFINITY, { kind: 'failures', resource });
}

/**
 * Bans a resource with exclusive discovery from nodes that are not marked exclusive (A4.1.6). A bundle's setting does
 * not apply to the resources inside it.
 */
function applyExclusive(resource: ClusterResource, node: ClusterNode): void {
  if (!resource.isExclusive && !topAncestorOf(resource).isExclusive) return;
  for (const child of resource.children) applyExclusive(child, node);
  const entry = resource.allowed.get(node.id);
  if (entry !== undefined && entry.mode !== 'exclusive')
    setAllowedScore(entry, MINUS_INFINITY, 'exclusive-discovery');
}

/** Applies shutdown locks to top-level primitives and group members (A4.1.1, B10.5). */
function applyShutdownLocks(work: SchedulerWork): void {
  for (const resource of work.cluster.resources) {
    if (resource.variant === 'primitive') lock(work, resource);
    if (resource.variant === 'group') {
      for (const member of resource.children) lock(work, member);
    }
  }
}

function lock(work: SchedulerWork, resource: ClusterResource): void {
  const { cluster } = work;
  if (resource.agent?.class === 'stonith' || usesRemoteAgent(resource)) return;
  const [only, second] = resource.active;
  if (resource.lockedTo !== undefined) {
    if (only !== undefined) {
      scheduleAction(work, {
        resource,
        task: 'lrm_delete',
        node: resource.lockedTo,
        requiredBy: 'shutdown-lock',
      });
      resource.lockedTo = undefined;
      resource.lockedSince = 0;
    }
  } else if (only !== undefined && second === undefined && only.isLeaving && !only.isUnclean) {
    const since = Number.parseInt(only.attributes.get('shutdown') ?? '', 10);
    resource.lockedTo = only;
    resource.lockedSince = Number.isFinite(since) && since !== 0 ? since : cluster.now;
  }
  if (resource.lockedTo === undefined) return;
  const limit = Math.round(cluster.options.shutdownLockLimitMs / 1000);
  if (limit > 0) noteStatusRecheck(cluster, resource.lockedSince + limit + 1);
  for (const node of cluster.nodes) {
    if (node === resource.lockedTo) continue;
    addNodeScore(resource, node, MINUS_INFINITY, 'shutdown-lock');
  }
}
