/**
 * Assigns every resource to a node, in order (A4.5, A4.7, A4.8, A4.10). Assigning one resource can require assigning
 * another first, so all mutually recursive assignment functions are in this module. Their helpers are in the
 * neighboring modules.
 */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  addScoreEverywhere,
  type BundleReplica,
  type ClusterNode,
  type ClusterResource,
  copyStatusAllowedNodes,
  decideNextRole,
  everyResourcePart,
  stableMergeSort,
  usesRemoteAgent,
} from '@holdfast/status';
import type { Colocation, SchedulerWork } from '../work/work.ts';
import { applyColocation } from './apply-colocation.ts';
import { stopWithoutNode, unassign } from './assign-node.ts';
import { inAssignmentOrder } from './assignment-order.ts';
import { allowOnlyGuest, allowOnlyGuests, colocateWithHost, containersInOrder } from './bundle.ts';
import { chooseNode } from './choose-node.ts';
import { colocationsAsDependent, colocationsAsPrimary } from './colocation-lists.ts';
import {
  copyAssignableNodesOfParts,
  countInstance,
  type InstanceAssignment,
  forbidUnusable,
  newInstanceAssignment,
  restoreAssignableNodesOfParts,
  stayingPlace,
} from './distribution.ts';
import { compareInstances, instanceOrder } from './instance-order.ts';
import { singleNodeOf } from './matching.ts';
import { addDependentScores } from './merge.ts';
import { addPromotionScores, choosePromoted } from './promotion.ts';
import { printAssignmentScores } from './scores.ts';
import { hasAssignableNode, isAssignableNode } from './values.ts';

const INFINITE = 1_000_000;

export function assignAll(work: SchedulerWork): void {
  const { cluster } = work;
  if (cluster.options.placement !== 'default') cluster.resources = inAssignmentOrder(work);
  if (cluster.nodes.some(({ kind }) => kind !== 'member')) {
    for (const resource of cluster.resources) {
      if (!usesRemoteAgent(resource)) continue;
      assign(work, resource, resource.partialTarget, true);
    }
  }
  for (const resource of cluster.resources) {
    if (!usesRemoteAgent(resource) || !resource.isAssigned) assign(work, resource, undefined, true);
  }
}

/**
 * Assigns a resource and returns its node. Returns undefined if it has none or is already being assigned further up
 * the call stack.
 */
function assign(
  work: SchedulerWork,
  resource: ClusterResource,
  preferred: ClusterNode | undefined,
  isFinal: boolean,
): ClusterNode | undefined {
  switch (resource.variant) {
    case 'primitive':
      return assignPrimitive(work, resource, preferred, isFinal);
    case 'group':
      return assignGroup(work, resource, preferred, isFinal);
    case 'clone': {
      assignClone(work, resource);
      return;
    }
    case 'bundle': {
      assignBundle(work, resource, preferred);
      return;
    }
  }
}

function assignPrimitive(
  work: SchedulerWork,
  resource: ClusterResource,
  preferred: ClusterNode | undefined,
  isFinal: boolean,
): ClusterNode | undefined {
  const { parent } = resource;
  if (parent !== undefined && !parent.isAssigning) assign(work, parent, preferred, isFinal);
  if (resource.isAssigned) return resource.assigned?.node;
  if (resource.isAssigning) return undefined;
  resource.isAssigning = true;
  askColocated(work, resource);
  chooseNode(work, resource, preferred, isFinal);
  resource.isAssigning = false;
  if (resource.remoteNode !== undefined) settleRemote(resource, resource.remoteNode);
  return resource.assigned?.node;
}

/**
 * Applies the resource's colocations, mandatory ones first. Within each category (mandatory and optional), the
 * resource's primaries are handled before its dependents.
 */
function askColocated(work: SchedulerWork, resource: ClusterResource): void {
  const primaries = colocationsAsDependent(work, resource);
  const dependents = colocationsAsPrimary(work, resource);
  for (const isMandatory of [true, false]) {
    for (const each of primaries) {
      if (Math.abs(each.score) >= INFINITE === isMandatory) applyPrimary(work, resource, each);
    }
    for (const each of dependents) {
      if (Math.abs(each.score) >= INFINITE === isMandatory)
        addDependentScores(work, each, resource);
    }
  }
}

/** Assigns the primary if necessary, then applies the colocation (A4.7.1). */
function applyPrimary(work: SchedulerWork, resource: ClusterResource, via: Colocation): void {
  const isRestorable = via.dependentRole === 'Promoted' || (via.score < 0 && via.score > -INFINITE);
  const backup = isRestorable ? copyStatusAllowedNodes(resource.allowed) : undefined;
  if (!via.primary.isAssigned) assign(work, via.primary, undefined, true);
  applyColocation(work, resource, via.primary, via);
  if (backup !== undefined && !hasAssignableNode(resource.allowed.values()))
    resource.allowed = backup;
}

/** Updates a remote node's state from the assignment of its connection resource (A4.7, step 12). */
function settleRemote({ assigned, nextRole }: ClusterResource, node: ClusterNode): void {
  if (assigned === undefined || nextRole === 'Stopped') {
    node.isLeaving = true;
    return;
  }
  node.isOnline = true;
  if (!node.isSeen) node.isUnclean = false;
}

/** Assigns the members of a group (A4.8.1). */
function assignGroup(
  work: SchedulerWork,
  group: ClusterResource,
  preferred: ClusterNode | undefined,
  isFinal: boolean,
): ClusterNode | undefined {
  if (group.isAssigned) return firstNodeOf(group);
  if (group.isAssigning) return undefined;
  group.isAssigning = true;
  const [first] = group.children;
  if (first !== undefined) group.role = first.role;
  printAssignmentScores(work, group);
  let node: ClusterNode | undefined;
  for (const member of group.children) {
    const at = assign(work, member, preferred, isFinal);
    node ??= at;
  }
  decideNextRole(group, 'members-assigned');
  group.isAssigning = false;
  group.isAssigned = true;
  return group.isCollocated ? node : undefined;
}

function firstNodeOf(group: ClusterResource): ClusterNode | undefined {
  if (!group.isCollocated) return undefined;
  for (const { assigned } of group.children) if (assigned !== undefined) return assigned.node;
  return undefined;
}

function assignClone(work: SchedulerWork, clone: ClusterResource): void {
  if (clone.isAssigned || clone.isAssigning) return;
  clone.isAssigning = true;
  if (clone.isPromotable) addPromotionScores(work, clone);
  for (const { primary } of colocationsAsDependent(work, clone))
    assign(work, primary, undefined, true);
  for (const each of colocationsAsPrimary(work, clone)) addDependentScores(work, each, clone);
  printAssignmentScores(work, clone);
  clone.children = stableMergeSort(clone.children, compareInstances, instanceOrder(work, clone));
  distributeInstances(work, clone, clone.children);
  if (work.cluster.isExplained) clone.placedBy = copyStatusAllowedNodes(clone.allowed);
  if (clone.isPromotable) choosePromoted(work, clone);
  clone.isAssigning = false;
  clone.isAssigned = true;
}

/** Assigns the instances of a collective. `instances` must be in assignment order. */
function distributeInstances(
  work: SchedulerWork,
  collective: ClusterResource,
  instances: readonly ClusterResource[],
): void {
  const distribution = newInstanceAssignment(collective);
  for (const instance of instances) {
    if (distribution.assigned >= distribution.max) break;
    const node = stayingPlace(distribution, instance);
    if (node !== undefined && assignEarly(work, distribution, instance, node)) {
      distribution.assigned += 1;
    }
  }
  for (const instance of instances) assignLate(work, distribution, instance);
}

/**
 * Tries to keep an instance on its current node. Whenever the instance prefers another node, a place is reserved on
 * that node and the assignment is retried.
 */
function assignEarly(
  work: SchedulerWork,
  state: InstanceAssignment,
  instance: ClusterResource,
  node: ClusterNode,
): boolean {
  const own = instance.allowed.get(node.id);
  if (own === undefined || !isAssignableNode(own)) return false;
  const { collective } = state;
  const real = collective.allowed;
  collective.allowed = copyStatusAllowedNodes(real);
  const backup = copyAssignableNodesOfParts(instance);
  let isThere = false;
  for (let reserved = 0; reserved < state.max - state.assigned; reserved += 1) {
    forbidUnusable(state, instance);
    const at = assign(work, instance, node, false) ?? singleNodeOf(instance, false);
    if (at !== undefined) countInstance(collective, at);
    if (at === node) {
      isThere = true;
      stopPartsWithoutNode(instance);
      break;
    }
    restoreAssignableNodesOfParts(backup);
    if (at === undefined) {
      // Members that were not assigned to a node are not reassigned.
      instance.isAssigned = false;
      break;
    }
    unassign(instance);
  }
  collective.allowed = real;
  if (isThere) countInstance(collective, node);
  return isThere;
}

/**
 * Stops all members that have no node. This includes members left without a node by an earlier attempt, because they
 * are not reassigned.
 */
function stopPartsWithoutNode(instance: ClusterResource): void {
  for (const part of everyResourcePart([instance])) {
    if (part.children.length === 0 && part.assigned === undefined) stopWithoutNode(part);
  }
}

/** Assigns an instance that was not kept on its current node (A4.8.5). */
function assignLate(
  work: SchedulerWork,
  state: InstanceAssignment,
  instance: ClusterResource,
): void {
  if (instance.isAssigned) return;
  if (state.assigned >= state.max) {
    addScoreEverywhere(work.cluster, instance, MINUS_INFINITY, 'clone-max');
    return;
  }
  if (instance.isAssigning) return;
  forbidUnusable(state, instance);
  const at = assign(work, instance, undefined, true);
  stopPartsWithoutNode(instance);
  if (at === undefined) return;
  countInstance(state.collective, at);
  state.assigned += 1;
}

/** Assigns the containers and other resources of a bundle (A4.10). */
function assignBundle(
  work: SchedulerWork,
  bundle: ClusterResource,
  preferred: ClusterNode | undefined,
): void {
  if (bundle.isAssigning) return;
  bundle.isAssigning = true;
  printAssignmentScores(work, bundle);
  distributeInstances(work, bundle, containersInOrder(work, bundle));
  for (const replica of bundle.replicas) assignReplica(work, replica, preferred);
  const { innerClone } = bundle;
  if (innerClone !== undefined) {
    allowOnlyGuests(innerClone, bundle);
    assign(work, innerClone, preferred, true);
  }
  bundle.isAssigning = false;
  bundle.isAssigned = true;
}

function assignReplica(
  work: SchedulerWork,
  replica: BundleReplica,
  preferred: ClusterNode | undefined,
): void {
  const { ip, connection, inner, node } = replica;
  if (ip !== undefined) assign(work, ip, preferred, true);
  if (connection !== undefined) {
    colocateWithHost(work, connection, replica);
    assign(work, connection, preferred, true);
  }
  if (inner === undefined || node === undefined) return;
  allowOnlyGuest(work, inner, node);
  if (inner.parent !== undefined) inner.parent.isAssigning = true;
  assign(work, inner, node, true);
  if (inner.parent !== undefined) inner.parent.isAssigning = false;
}
