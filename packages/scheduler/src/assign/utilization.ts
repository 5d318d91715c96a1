/** Checks resource utilization against node capacity (A4.11.1 to A4.11.4). */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  type AllowedNode,
  type ClusterNode,
  type ClusterResource,
  primitivesOf,
  type ScoreCause,
  setAllowedScore,
} from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';
import { colocationEffectOf } from './apply-colocation.ts';
import { colocationsAsPrimary, colocationsAsDependent } from './colocation-lists.ts';
import { compareCapacity } from './nodes.ts';
import { inHashTableOrder } from './table-order.ts';
import { isAssignableNode } from './values.ts';

type Amounts = Map<string, number>;

/**
 * Bans the resource from nodes with insufficient capacity. If no node can hold the resource together with its
 * colocated resources, checks only the resource's own utilization and returns the preferred node.
 */
export function limitByCapacity(
  work: SchedulerWork,
  resource: ClusterResource,
): ClusterNode | undefined {
  if (work.cluster.options.placement === 'default') return undefined;
  const together = colocatedWith(work, resource);
  const need = sumOf(together);
  const usable = inHashTableOrder(work.cluster, resource.allowed).filter(isAssignableNode);
  let best: AllowedNode | undefined;
  let someFit = false;
  for (const entry of usable) {
    if (fits(need, entry.node)) someFit = true;
    if (best === undefined || compareCapacity(entry.node, best.node) < 0) best = entry;
  }
  const needed = someFit ? need : resource.utilization;
  const cause = work.cluster.isExplained
    ? capacityCause(someFit ? together : [resource])
    : UNEXPLAINED;
  for (const entry of usable) {
    if (fits(needed, entry.node)) continue;
    setAllowedScore(entry, MINUS_INFINITY, cause);
  }
  return someFit ? undefined : best?.node;
}

const UNEXPLAINED: ScoreCause = { kind: 'capacity', users: [] };

function capacityCause(together: readonly ClusterResource[]): ScoreCause {
  const parts = together.flatMap(primitivesOf);
  const users = parts.filter(({ isAssigned, utilization }) => !isAssigned && utilization.size > 0);
  return { kind: 'capacity', users };
}

function fits(need: ReadonlyMap<string, number>, { capacity }: ClusterNode): boolean {
  for (const [name, amount] of need) if (amount > (capacity.get(name) ?? 0)) return false;
  return true;
}

/** Returns the resource and all resources that must run on the same node (A4.11.4). */
function colocatedWith(work: SchedulerWork, resource: ClusterResource): readonly ClusterResource[] {
  const found: ClusterResource[] = [];
  collect(work, resource, resource, found);
  if (!found.includes(resource)) found.push(resource);
  return found;
}

function collect(
  work: SchedulerWork,
  resource: ClusterResource,
  start: ClusterResource,
  found: ClusterResource[],
): void {
  if (found.includes(resource)) return;
  found.push(resource);
  const { parent, isCollocated } = resource;
  if (resource.variant === 'group' && (isCollocated || parent?.variant === 'clone')) {
    for (const member of resource.children) collect(work, member, start, found);
  }
  for (const via of colocationsAsDependent(work, resource)) {
    if (via.primary === start || via.score < 1_000_000) continue;
    if (colocationEffectOf(resource, via.primary, via, true) === 'location') {
      collect(work, via.primary, start, found);
    }
  }
  for (const via of colocationsAsPrimary(work, resource)) {
    if (via.dependent === start || via.score < 1_000_000) continue;
    if (resource.variant === 'clone' && via.dependent.variant !== 'clone') continue;
    if (colocationEffectOf(via.dependent, resource, via, true) === 'location') {
      collect(work, via.dependent, start, found);
    }
  }
}

function sumOf(resources: readonly ClusterResource[]): Amounts {
  const sum: Amounts = new Map();
  const listed = new Set(resources);
  for (const resource of resources) addNeed(sum, resource, listed);
  return sum;
}

function addNeed(
  sum: Amounts,
  resource: ClusterResource,
  listed: ReadonlySet<ClusterResource>,
): void {
  if (resource.isAssigned) return;
  switch (resource.variant) {
    case 'primitive':
      addOwn(sum, resource);
      return;
    case 'group': {
      const members = resource.isCollocated ? resource.children : resource.children.slice(0, 1);
      for (const member of members) {
        if (!member.isAssigned && !listed.has(member)) addOwn(sum, member);
      }
      return;
    }
    case 'clone': {
      const isListed = resource.children.some(
        (child) => listed.has(child) || child.children.some((member) => listed.has(member)),
      );
      const [first] = resource.children;
      if (!isListed && first !== undefined) addNeed(sum, first, listed);
      return;
    }
    case 'bundle': {
      const container = resource.replicas[0]?.container;
      if (container !== undefined) addOwn(sum, container);
    }
  }
}

function addOwn(sum: Amounts, { utilization }: ClusterResource): void {
  for (const [name, amount] of utilization) sum.set(name, (sum.get(name) ?? 0) + amount);
}
