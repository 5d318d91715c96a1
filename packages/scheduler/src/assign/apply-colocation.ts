/** Applies one colocation to a resource that is being assigned a node or a role (A4.6.9 to A4.6.13). */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  addAllowedScore,
  type AllowedNode,
  type ResourceStatusRole,
  type ClusterNode,
  type ClusterResource,
  copyStatusAllowedNodes,
  resourceStatusRoleRank,
  setAllowedScore,
  topAncestorOf,
} from '@holdfast/status';
import type { Colocation, SchedulerWork } from '../work/work.ts';
import { addPromotionPriority } from './promotion-priority.ts';
import { forbidElsewhere, forbidAllNodes } from './colocation-bans.ts';
import { applyColocationWithBundle } from './colocation-with-bundle.ts';
import { hasBlockedPart, matchingInstance, singleNodeOf } from './matching.ts';
import {
  assignedNodeEntryOf,
  hasAssignableNode,
  colocationAttributeKey,
  roleOwner,
  sameColocationAttribute,
  colocationAttributeOn,
} from './values.ts';

const INFINITE = 1_000_000;

/** Applies a colocation and returns the amount added to the promotion priority of `dependent`. */
export function applyColocation(
  work: SchedulerWork,
  dependent: ClusterResource,
  primary: ClusterResource,
  via: Colocation,
): number {
  switch (dependent.variant) {
    case 'primitive':
      return applyToPrimitive(work, dependent, primary, via);
    case 'group': {
      if (dependent.isCollocated) {
        const [first] = dependent.children;
        const delta = first === undefined ? 0 : applyColocation(work, first, primary, via);
        addPromotionPriority(dependent, delta, via);
        return delta;
      }
      if (Math.abs(via.score) >= INFINITE && via.score > 0) return 0;
      for (const member of dependent.children) applyColocation(work, member, primary, via);
      return 0;
    }
    case 'clone':
    case 'bundle':
      return 0;
  }
}

function applyToPrimitive(
  work: SchedulerWork,
  dependent: ClusterResource,
  primary: ClusterResource,
  via: Colocation,
): number {
  switch (primary.variant) {
    case 'primitive':
      return applyPair(dependent, primary, via);
    case 'group':
      return applyWithGroup(work, dependent, primary, via);
    case 'clone':
      return applyWithClone(work, dependent, primary, via);
    case 'bundle':
      applyColocationWithBundle(work, dependent, primary, via, (container) => {
        applyToPrimitive(work, dependent, container, via);
      });
      return 0;
  }
}

function applyWithGroup(
  work: SchedulerWork,
  dependent: ClusterResource,
  group: ClusterResource,
  via: Colocation,
): number {
  if (!group.isAssigned) return 0;
  if (!group.isCollocated) {
    if (via.score >= INFINITE) return 0;
    for (const member of group.children) applyToPrimitive(work, dependent, member, via);
    return 0;
  }
  const member = via.score >= INFINITE ? group.children.at(-1) : group.children[0];
  return member === undefined ? 0 : applyToPrimitive(work, dependent, member, via);
}

type Effect = 'nothing' | 'role' | 'location';

/**
 * Returns whether a colocation affects the dependent's location, its role, or nothing (A4.6.9). With `isPreview`, the
 * result does not depend on which resources have already been assigned (A4.11.4).
 */
export function colocationEffectOf(
  dependent: ClusterResource,
  primary: ClusterResource,
  { dependentRole, primaryRole }: Colocation,
  isPreview = false,
): Effect {
  if (!isPreview && !primary.isAssigned) return 'nothing';
  const owner = roleOwner(dependent);
  const isByRole = dependentRole === 'Unpromoted' || dependentRole === 'Promoted';
  if (
    isByRole &&
    owner.parent !== undefined &&
    topAncestorOf(owner).isPromotable &&
    owner.isAssigned
  ) {
    return 'role';
  }
  if (!isPreview && dependent.isAssigned) return 'nothing';
  if (dependentRole !== undefined && dependentRole !== owner.nextRole) return 'nothing';
  if (primaryRole !== undefined && primaryRole !== roleOwner(primary).nextRole) return 'nothing';
  return 'location';
}

function applyPair(dependent: ClusterResource, primary: ClusterResource, via: Colocation): number {
  switch (colocationEffectOf(dependent, primary, via)) {
    case 'nothing':
      return 0;
    case 'location':
      applyToTable(dependent, primary, via);
      return 0;
    case 'role':
      return applyToPriority(dependent, primary, via);
  }
}

/** Applies a colocation to the dependent's node scores (A4.6.10). */
function applyToTable(dependent: ClusterResource, primary: ClusterResource, via: Colocation): void {
  const { score, attribute } = via;
  const at = primary.assigned?.node;
  if (at === undefined && score < 0) return;
  const value =
    at === undefined
      ? undefined
      : colocationAttributeKey(colocationAttributeOn(at, attribute, primary));
  const copy = copyStatusAllowedNodes(dependent.allowed);
  for (const entry of copy.values()) {
    if (at === undefined) addAllowedScore(entry, -score, via);
    else if (
      colocationAttributeKey(colocationAttributeOn(entry.node, attribute, dependent)) === value
    ) {
      if (score < INFINITE) addAllowedScore(entry, score, via);
    } else if (score >= INFINITE) {
      setAllowedScore(entry, MINUS_INFINITY, via);
    }
  }
  if (Math.abs(score) < INFINITE && !hasAssignableNode(copy.values())) return;
  dependent.allowed = copy;
}

/** Applies a colocation by raising or lowering the dependent's promotion priority (A4.6.11). */
function applyToPriority(
  dependent: ClusterResource,
  primary: ClusterResource,
  via: Colocation,
): number {
  const { score, attribute, dependentRole, primaryRole } = via;
  const here = dependent.assigned?.node;
  const there = primary.assigned?.node;
  if (here === undefined) return 0;
  if (there !== undefined && primaryRole !== undefined) {
    if (primaryRole !== roleOwner(primary).nextRole) return 0;
  }
  const value = there === undefined ? undefined : colocationAttributeOn(there, attribute, primary);
  let delta: number;
  if (sameColocationAttribute(colocationAttributeOn(here, attribute, dependent), value)) {
    delta = dependentRole === 'Unpromoted' ? -score : score;
  } else {
    if (score < INFINITE || dependentRole !== 'Promoted') return 0;
    delta = -score;
  }
  addPromotionPriority(roleOwner(dependent), delta, via);
  return delta;
}

/** Applies a colocation whose primary is a clone (A4.6.12). */
function applyWithClone(
  work: SchedulerWork,
  dependent: ClusterResource,
  clone: ClusterResource,
  via: Colocation,
): number {
  if (!clone.isAssigned) return 0;
  if (clone.isPromotable && via.primaryRole !== undefined) {
    if (!dependent.isAssigned) {
      applyByPromotion(dependent, clone, via);
      return 0;
    }
    if (via.dependentRole === 'Promoted') return applyRoleWithRole(work, dependent, clone, via);
  }
  if (isInterleaved(via, clone)) {
    const instance = matchingInstance(work, clone, dependent, { attribute: via.attribute });
    if (instance !== undefined) return applyToPrimitive(work, dependent, instance, via);
    if (via.score >= INFINITE) forbidAllNodes(work, dependent, via);
    return 0;
  }
  if (via.score >= INFINITE) {
    const nodes = new Set<ClusterNode>();
    for (const instance of clone.children) {
      const node = singleNodeOf(instance, false);
      if (node !== undefined && !hasBlockedPart(instance)) nodes.add(node);
    }
    forbidElsewhere(dependent, nodes, via);
    return 0;
  }
  for (const instance of clone.children) applyToPrimitive(work, dependent, instance, via);
  return 0;
}

/**
 * Returns true if instances are colocated pairwise. The dependent must be interleaved, and both resources must have
 * the same number of instances per node.
 */
function isInterleaved({ dependent }: Colocation, primary: ClusterResource): boolean {
  const isCollective = dependent.variant === 'clone' || dependent.variant === 'bundle';
  return (
    isCollective &&
    dependent.isInterleaved &&
    dependent.instancesPerNode === primary.instancesPerNode
  );
}

/** Colocates the dependent with the instances that have or will have the primary role (A4.6.13). */
function applyByPromotion(
  dependent: ClusterResource,
  clone: ClusterResource,
  via: Colocation,
): void {
  const affected = new Map<ClusterNode, ClusterResource>();
  for (const instance of clone.children) {
    const node = singleNodeOf(instance, false);
    if (node === undefined || nextRoleOf(instance) !== via.primaryRole) continue;
    if (via.score < INFINITE) {
      const value = colocationAttributeOn(node, via.attribute, instance);
      for (const entry of dependent.allowed.values()) {
        if (
          !sameColocationAttribute(
            colocationAttributeOn(entry.node, via.attribute, dependent),
            value,
          )
        )
          continue;
        addAllowedScore(entry, via.score, via);
      }
    }
    affected.set(node, instance);
  }
  if (via.score < INFINITE) return;
  const areBothPromoted = via.dependentRole === 'Promoted' && via.primaryRole === 'Promoted';
  if (areBothPromoted) return;
  for (const entry of dependent.allowed.values()) {
    const instance = affected.get(entry.node);
    if (instance === undefined) setAllowedScore(entry, MINUS_INFINITY, via);
    else addInstanceScore(entry, instance, via);
  }
}

/** Returns the resource's next role. For a collective, this is the highest next role of its children. */
export function nextRoleOf(resource: ClusterResource): ResourceStatusRole {
  if (resource.children.length === 0) return resource.nextRole;
  let highest: ResourceStatusRole = 'Unknown';
  for (const child of resource.children) {
    const role = nextRoleOf(child);
    if (resourceStatusRoleRank(role) > resourceStatusRoleRank(highest)) highest = role;
  }
  return highest;
}

/** Adds the instance's own score for its assigned node. */
function addInstanceScore(entry: AllowedNode, instance: ClusterResource, via: Colocation): void {
  const own = assignedNodeEntryOf(instance);
  const told = {
    kind: 'preference',
    via,
    through: [],
    speaker: instance,
    terms: own?.terms,
  } as const;
  addAllowedScore(entry, own?.score ?? 0, entry.terms === undefined ? via : told);
}

/** Applies a colocation between the dependent's promoted role and a role of the clone (A4.9.5). */
function applyRoleWithRole(
  work: SchedulerWork,
  dependent: ClusterResource,
  clone: ClusterResource,
  via: Colocation,
): number {
  const { attribute, primaryRole, score } = via;
  const found = matchingInstance(work, clone, dependent, { role: primaryRole, attribute });
  const owner = roleOwner(dependent);
  if (found !== undefined) {
    addPromotionPriority(owner, score, via);
    return score;
  }
  if (score < INFINITE) return 0;
  addPromotionPriority(owner, MINUS_INFINITY, via);
  return MINUS_INFINITY;
}
