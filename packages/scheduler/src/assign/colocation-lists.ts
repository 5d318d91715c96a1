/**
 * Collects the colocations that apply when a resource is assigned: its own and those of its ancestors (A4.6.1 to
 * A4.6.4).
 */
import { type ClusterResource, insertSorted } from '@holdfast/status';
import { compareDependents, comparePrimaries } from '../constraints/colocations.ts';
import type { Colocation, SchedulerWork } from '../work/work.ts';

const INFINITE = 1_000_000;

type Side = {
  /** The field of `SchedulerWork` that holds the colocations. */
  readonly lists: 'primariesOf' | 'dependentsOf';
  readonly compare: (a: Colocation, b: Colocation) => number;
  /** Index of the member that represents a group: the first or the last. */
  readonly speaker: 0 | -1;
};

const PRIMARIES: Side = { lists: 'primariesOf', compare: comparePrimaries, speaker: 0 };
const DEPENDENTS: Side = { lists: 'dependentsOf', compare: compareDependents, speaker: -1 };

/** Returns the colocations in which the resource is the dependent, in the order in which they are applied. */
export function colocationsAsDependent(
  work: SchedulerWork,
  caller: ClusterResource,
): readonly Colocation[] {
  return contributionsFor(work, caller, PRIMARIES);
}

/** Returns the colocations in which the resource is the primary. */
export function colocationsAsPrimary(
  work: SchedulerWork,
  caller: ClusterResource,
): readonly Colocation[] {
  return contributionsFor(work, caller, DEPENDENTS);
}

const NONE: readonly Colocation[] = [];

function ownOf(
  work: SchedulerWork,
  resource: ClusterResource,
  { lists }: Side,
): readonly Colocation[] {
  return work[lists].get(resource) ?? NONE;
}

function contributionsFor(
  work: SchedulerWork,
  caller: ClusterResource,
  side: Side,
): readonly Colocation[] {
  const list: Colocation[] = [];
  contribute(work, caller, caller, list, side);
  return list;
}

function contribute(
  work: SchedulerWork,
  resource: ClusterResource,
  caller: ClusterResource,
  list: Colocation[],
  side: Side,
): void {
  const { parent, variant } = resource;
  switch (variant) {
    case 'primitive':
      addList(list, ownOf(work, resource, side), side);
      if (parent !== undefined) contribute(work, parent, caller, list, side);
      return;
    case 'group':
      contributeGroup(work, resource, caller, list, side);
      return;
    case 'clone':
      addList(list, ownOf(work, resource, side), side);
      if (parent !== undefined) contribute(work, parent, caller, list, side);
      return;
    case 'bundle':
      if (speaksForBundle(work, resource, caller)) addList(list, ownOf(work, resource, side), side);
  }
}

/**
 * Merges `from` into `list`. If `list` is not empty, the first element of `from` is inserted once for each element of
 * `from`, which matches Pacemaker's behavior (A4.6.3).
 */
function addList(list: Colocation[], from: readonly Colocation[], side: Side): void {
  const [first] = from;
  if (first === undefined) return;
  if (list.length === 0) {
    list.push(...from);
    return;
  }
  for (let count = 0; count < from.length; count += 1) insertSorted(list, first, side.compare);
}

function contributeGroup(
  work: SchedulerWork,
  group: ClusterResource,
  caller: ClusterResource,
  list: Colocation[],
  side: Side,
): void {
  const speaker = group.children.at(side.speaker);
  if (caller === group || caller === speaker) {
    addList(list, ownOf(work, group, side), side);
    if (group.parent !== undefined) contribute(work, group.parent, caller, list, side);
    if (!group.isCollocated) return;
    for (const member of group.children) {
      if (member === speaker) continue;
      for (const each of ownOf(work, member, side)) {
        if (each.isExplicit) insertSorted(list, each, side.compare);
      }
    }
    return;
  }
  if (speaker !== group.children[0] || !followsUnmanaged(group, caller)) return;
  for (const each of ownOf(work, group, side)) {
    if (each.score === INFINITE) insertSorted(list, each, side.compare);
  }
}

function followsUnmanaged({ children }: ClusterResource, caller: ClusterResource): boolean {
  const earlier = children.slice(0, Math.max(0, children.indexOf(caller)));
  return earlier.some(({ isManaged }) => !isManaged);
}

function speaksForBundle(
  work: SchedulerWork,
  bundle: ClusterResource,
  caller: ClusterResource,
): boolean {
  if (caller === bundle) return true;
  if (bundle.replicas.some(({ container }) => container === caller)) return true;
  const { innerClone } = bundle;
  if (innerClone === undefined) return false;
  if (caller === innerClone) return innerClone.isPromotable && work.choosingRoles.has(innerClone);
  for (let each: ClusterResource | undefined = caller; each !== undefined; each = each.parent) {
    if (each === innerClone) return caller.isAssigned;
  }
  return false;
}

/** Returns true if the dependent's preferences influence the placement of the primary (A4.6.4). */
export function hasInfluence(
  { dependent, primary, hasInfluence: isInfluential }: Colocation,
  of: ClusterResource = primary,
): boolean {
  const isFixed = dependent.isNestingAllowed && !of.isFailed && of.active.length === 1;
  if (isFixed) return false;
  return isInfluential || of.active.length === 0;
}
