/** Chooses which instances of a promotable clone are promoted (A4.9). */
import { INFINITY, MINUS_INFINITY } from '@holdfast/base';
import { parseCibScore } from '@holdfast/cib';
import {
  addAllowedScore,
  addScoreEverywhere,
  type ClusterNode,
  type ClusterResource,
  hasAvailableNodeStatus,
  primitivesOf,
  resourceStatusRoleRank,
  stableMergeSort,
} from '@holdfast/status';
import { placementAttributeNode } from '../constraints/locations.ts';
import { isTicketGrantedForPlacement } from '../constraints/tickets.ts';
import type { SchedulerWork } from '../work/work.ts';
import { applyColocation, nextRoleOf } from './apply-colocation.ts';
import { colocationsAsPrimary, hasInfluence, colocationsAsDependent } from './colocation-lists.ts';
import { compareInstances, instanceOrder, type InstanceOrder } from './instance-order.ts';
import { singleNodeOf } from './matching.ts';
import { withColocationScores } from './merge.ts';
import { addPromotionPriority, setPromotionPriority } from './promotion-priority.ts';
import { setPromotedRoles } from './promotion-roles.ts';
import { highestPromotionRoleOf } from './roles.ts';
import { requiresPromotionScore } from './unpromotable.ts';

const INFINITE = 1_000_000;

/**
 * Adds positive promotion scores to the node scores, so that an instance prefers the nodes where it can be promoted
 * (A4.9.1).
 */
export function addPromotionScores(work: SchedulerWork, clone: ClusterResource): void {
  if (work.promotionAdded.has(clone)) return;
  work.promotionAdded.add(clone);
  for (const instance of clone.children) {
    for (const entry of instance.allowed.values()) {
      if (!hasAvailableNodeStatus(entry.node)) continue;
      const { score } = promotionScoreOf(instance, entry.node);
      if (score <= 0) continue;
      addAllowedScore(entry, score, 'promotion-score');
      if (score > instance.priority) instance.priority = score;
    }
  }
}

type PromotionScore = { readonly score: number; readonly isDefault: boolean };

/** Returns a resource's promotion score on a node. For a cloned group, this is the sum over its members. */
export function promotionScoreOf(resource: ClusterResource, node: ClusterNode): PromotionScore {
  if (resource.children.length === 0) return primitiveScore(resource, node);
  let score = 0;
  let isDefault = true;
  for (const member of resource.children) {
    const own = promotionScoreOf(member, node);
    score += own.score;
    if (!own.isDefault) isDefault = false;
  }
  return { score, isDefault };
}

const NO_SCORE: PromotionScore = { score: 0, isDefault: true };

function primitiveScore(resource: ClusterResource, node: ClusterNode): PromotionScore {
  if (!applies(resource, node)) return NO_SCORE;
  const name = resource.historyName ?? resource.id;
  const which = resource.isAssigned ? 'assigned' : 'current';
  const attributes = placementAttributeNode(resource, node, which)?.attributes;
  let text = attributes?.get(`master-${name}`);
  if (text === undefined && !resource.isUnique) {
    text = attributes?.get(`master-${name.replace(/:\d+$/, '')}`);
  }
  return text === undefined ? NO_SCORE : { score: parseCibScore(text) ?? 0, isDefault: false };
}

/** Returns true if the node's promotion score attribute applies to this instance (A4.9.1). */
function applies(resource: ClusterResource, node: ClusterNode): boolean {
  const isKnown = isSpokenFor(resource, node);
  if (!isKnown) return false;
  const entry = resource.allowed.get(node.id);
  return entry !== undefined && entry.score >= 0;
}

function isSpokenFor(resource: ClusterResource, node: ClusterNode): boolean {
  if (!resource.isUnique) {
    const siblings = siblingsOf(resource);
    const active = siblings.find((each) => each.active.includes(node));
    if (active === resource) return true;
    if (active === undefined && siblings.some((each) => each.known.has(node))) return true;
  }
  if (resource.active.length === 0 && resource.known.size === 0) return true;
  return resource.known.has(node) || resource.active.includes(node);
}

/** Returns the corresponding primitive in every instance of the resource's clone. */
function siblingsOf(resource: ClusterResource): readonly ClusterResource[] {
  let clone = resource.parent;
  while (clone !== undefined && clone.variant !== 'clone') clone = clone.parent;
  if (clone === undefined) return [resource];
  const found: ClusterResource[] = [];
  for (const instance of clone.children) {
    for (const part of primitivesOf(instance)) if (part.xmlId === resource.xmlId) found.push(part);
  }
  return found;
}

export function choosePromoted(work: SchedulerWork, clone: ClusterResource): void {
  work.choosingRoles.add(clone);
  for (const instance of clone.children) setInitialPriority(work, clone, instance);
  combine(work, clone);
  for (const dependency of work.ticketsOf.get(clone) ?? []) {
    const { ticket, role } = dependency;
    if (role !== 'Promoted' || isTicketGrantedForPlacement(work, ticket)) continue;
    addScoreEverywhere(work.cluster, clone, MINUS_INFINITY, dependency);
  }
  for (const instance of clone.children) setFinalPriority(clone, instance);
  clone.children = stableMergeSort(clone.children, comparePromotion, instanceOrder(work, clone));
  setPromotedRoles(work, clone);
}

/** Sets an instance's initial promotion priority (A4.9.2). */
function setInitialPriority(
  work: SchedulerWork,
  clone: ClusterResource,
  instance: ClusterResource,
): void {
  if (highestPromotionRoleOf(instance) === 'Started') becomeUnpromoted(instance);
  const node = singleNodeOf(instance, false);
  if (node === undefined) return;
  const next = nextRoleOf(instance);
  if (next === 'Started' || next === 'Unknown') {
    readPromotionScore(instance, node);
  } else if (next !== 'Promoted') {
    setPromotionPriority(instance, node, MINUS_INFINITY, 'unpromoted');
  } else setPromotionPriority(instance, node, instance.priority, 'unmanaged');
  for (const owner of [instance, clone]) {
    for (const location of work.locationsOf.get(owner) ?? []) {
      const score = location.role === 'Promoted' ? location.scores.get(node) : undefined;
      if (score !== undefined) addPromotionPriority(instance, score, location);
    }
  }
  const hold = work.promotionHolds.get(clone);
  if (hold !== undefined && hold.node !== node && highestPromotionRoleOf(instance) !== 'Promoted')
    addPromotionPriority(instance, MINUS_INFINITY, hold);
  for (const via of colocationsAsDependent(work, instance)) {
    applyColocation(work, instance, via.primary, via);
  }
  instance.promotionPriority = next === 'Promoted' ? INFINITY : instance.priority;
}

/** Sets the priority from the promotion score. In a cloned group, each member contributes its own score. */
function readPromotionScore(instance: ClusterResource, node: ClusterNode): void {
  const { score, isDefault } = promotionScoreOf(instance, node);
  const isRefused = primitivesOf(instance).some(
    (part) => requiresPromotionScore(part) && promotionScoreOf(part, node).isDefault,
  );
  if (isDefault || isRefused) {
    setPromotionPriority(instance, node, isRefused ? MINUS_INFINITY : -1, 'no-promotion-score');
    return;
  }
  setPromotionPriority(instance, node, 0, 'role-choice');
  for (const resource of node.isExplained ? primitivesOf(instance) : []) {
    const own = promotionScoreOf(resource, node).score;
    addPromotionPriority(instance, own, { kind: 'promotion-attribute', resource });
  }
  instance.priority = score;
}

/**
 * Changes the role Started to Unpromoted, which is the role of a running, unpromoted instance in a promotable clone.
 */
function becomeUnpromoted(resource: ClusterResource): void {
  if (resource.role === 'Started') resource.role = 'Unpromoted';
  for (const child of resource.children) becomeUnpromoted(child);
}

/** Combines the instances' promotion scores with the scores of resources colocated with the promoted role (A4.9.3). */
function combine(work: SchedulerWork, clone: ClusterResource): void {
  if (work.promotionCombined.has(clone)) return;
  work.promotionCombined.add(clone);
  clone.isMerging = true;
  for (const instance of clone.children) {
    const node = singleNodeOf(instance, false);
    const entry = node === undefined ? undefined : clone.allowed.get(node.id);
    if (entry === undefined || instance.promotionPriority < 0) continue;
    const { promotionPriority, promotionTerms: terms } = instance;
    const cause =
      terms === undefined ? 'promotion-score' : ({ kind: 'promotion', instance, terms } as const);
    addAllowedScore(entry, promotionPriority, cause);
  }
  for (const via of colocationsAsPrimary(work, clone)) {
    if (via.primaryRole !== 'Promoted' || !hasInfluence(via)) continue;
    clone.allowed = withColocationScores(work, clone.allowed, {
      source: via.dependent,
      via,
      factor: Math.fround(via.score / INFINITE),
      target: clone,
      isActive: true,
      isNonNegative: true,
    });
  }
  clone.isMerging = false;
}

function setFinalPriority(clone: ClusterResource, instance: ClusterResource): void {
  const node = singleNodeOf(instance, false);
  if (!instance.isManaged && nextRoleOf(instance) === 'Promoted') {
    instance.promotionPriority = INFINITY;
  } else if (node === undefined) {
    instance.promotionPriority = MINUS_INFINITY;
  } else if (instance.promotionPriority >= 0) {
    const entry = clone.allowed.get(node.id);
    instance.promotionPriority = entry?.score ?? 0;
    instance.promotionTerms = entry?.terms;
  }
}

function comparePromotion(a: ClusterResource, b: ClusterResource, order: InstanceOrder): number {
  if (a.promotionPriority !== b.promotionPriority) return b.promotionPriority - a.promotionPriority;
  const roles =
    resourceStatusRoleRank(highestPromotionRoleOf(b)) -
    resourceStatusRoleRank(highestPromotionRoleOf(a));
  return roles === 0 ? compareInstances(a, b, order) : roles;
}
