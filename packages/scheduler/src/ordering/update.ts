/** Updates the flags of an action from its predecessors and propagates changes to its successors (B4.7 to B4.9). */
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import { instancesOrContainers } from '../assign/matching.ts';
import type { ScheduledAction } from '../work/action.ts';
import { actionsOf } from '../work/action-index.ts';
import { blockAction } from '../work/action-standing.ts';
import { newestActionOf } from '../work/find.ts';
import {
  type ActionRelation,
  ASYMMETRIC_ORDER,
  FIRST_BEFORE_THEN,
  FIRST_BLOCKS_THEN,
  FIRST_ELSE_THEN,
  FIRST_MAKES_THEN,
  FIRST_MAKES_THEN_HERE,
  FIRST_MIGRATES_THEN,
  MIN_RUNNABLE,
  NESTED_PROBE,
  PROMOTED_THEN_MAKES_FIRST,
  RESTART_ORDER,
  THEN_MAKES_FIRST,
} from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';
import { blockedByColocation, type ColocatedActionBlock } from './colocated.ts';
import { scheduledActionFlagsOf } from './effective.ts';
import { isInterleaved, pairOfInstances } from './instances.ts';
import {
  type ActionPair,
  applyBlockedStop,
  applyFlagToPair,
  applyFlagWithoutResource,
  type RelationChanges,
  includeOrderedActionPair,
} from './relation-effects.ts';
import { actionNodeOf, pairOfRelation } from './relation-ends.ts';

/** Maximum recursion depth. Deeper updates are deferred so that no input can overflow the stack. */
const DEPTH_MAX = 400;

type Queue = { depth: number; readonly later: Set<ScheduledAction> };

const queues = new WeakMap<SchedulerWork, Queue>();

function queueOf(work: SchedulerWork): Queue {
  let queue = queues.get(work);
  if (queue === undefined) {
    queue = { depth: 0, later: new Set() };
    queues.set(work, queue);
  }
  return queue;
}

export function settleScheduledAction(work: SchedulerWork, action: ScheduledAction): void {
  const queue = queueOf(work);
  if (queue.depth >= DEPTH_MAX) {
    queue.later.add(action);
    return;
  }
  queue.depth += 1;
  updateAction(work, action);
  queue.depth -= 1;
  if (queue.depth > 0) return;
  for (const put of queue.later) {
    queue.later.delete(put);
    settleScheduledAction(work, put);
  }
}

export function settleScheduledActionsAfter(work: SchedulerWork, action: ScheduledAction): void {
  for (let each = action.after; each !== undefined; each = each.olderAfter)
    settleScheduledAction(work, each.then);
}

function updateAction(work: SchedulerWork, then: ScheduledAction): void {
  const before = { isRunnable: then.isRunnable, isOptional: then.isOptional };
  const { rare } = then;
  const needsSome = rare !== undefined && rare.runnableMin > 0;
  if (needsSome) {
    rare.runnableCount = 0;
    blockAction(then, 'too-few');
  }
  let hasChanged = false;
  for (let each = then.before; each !== undefined; each = each.olderBefore) {
    if (each.flags === 0) continue;
    const changes = applyRelation(work, each);
    if (changes.first) {
      settleScheduledActionsAfter(work, each.first);
      settleScheduledAction(work, each.first);
    }
    if (changes.then) hasChanged = true;
  }
  if (needsSome) {
    hasChanged = then.isRunnable !== before.isRunnable || then.isOptional !== before.isOptional;
  }
  if (!hasChanged) return;
  if (before.isRunnable && !then.isRunnable) blockColocated(work, then);
  settleScheduledAction(work, then);
  settleScheduledActionsAfter(work, then);
}

/** If `action` is unrunnable, blocks the resources that must be colocated with its resource. */
export function blockColocated(work: SchedulerWork, action: ScheduledAction): void {
  for (const blocked of blockedByColocation(work, action))
    blockDependent(work, blocked.via.dependent, blocked);
}

function blockDependent(
  work: SchedulerWork,
  dependent: ClusterResource,
  blocked: ColocatedActionBlock,
): void {
  const { via, task, because, node } = blocked;
  for (const action of actionsOf(dependent)) {
    if (action.task !== task || !action.isRunnable || (node ?? action.node) !== action.node)
      continue;
    blockAction(action, via);
    if (action.reason === undefined) action.reasonResource = because;
    action.reason ??= `colocation with ${because.id}`;
    blockColocated(work, action);
    settleScheduledAction(work, action);
  }
  for (const child of dependent.children) blockDependent(work, child, blocked);
}

function applyRelation(work: SchedulerWork, relation: ActionRelation): RelationChanges {
  const changes: RelationChanges = { first: false, then: false };
  const pair = pairOfRelation(work, relation, changes);
  if (pair !== undefined) applyFlags(work, pair, relation, changes);
  return changes;
}

/** The order in which flags are applied after `FIRST_MAKES_THEN` (B4.8). */
const IN_ORDER: readonly number[] = [
  RESTART_ORDER,
  THEN_MAKES_FIRST,
  PROMOTED_THEN_MAKES_FIRST,
  MIN_RUNNABLE,
  NESTED_PROBE,
  FIRST_BLOCKS_THEN,
  FIRST_MIGRATES_THEN,
  FIRST_ELSE_THEN,
  FIRST_BEFORE_THEN,
  ASYMMETRIC_ORDER,
];

function applyFlags(
  work: SchedulerWork,
  pair: ActionPair,
  relation: ActionRelation,
  changes: RelationChanges,
): void {
  const node = actionNodeOf(pair.then);
  if ((relation.flags & FIRST_MAKES_THEN_HERE) !== 0) {
    relation.flags &= ~FIRST_MAKES_THEN_HERE;
    relation.flags |= FIRST_MAKES_THEN;
    applyFlag(work, pair, FIRST_MAKES_THEN, pair.first.node, changes);
  } else if ((relation.flags & FIRST_MAKES_THEN) !== 0) {
    applyFlag(work, pair, FIRST_MAKES_THEN, node, changes);
  }
  for (const flag of IN_ORDER) {
    if (flag === NESTED_PROBE) applyNestedProbe(work, pair, relation, node, changes);
    else if ((relation.flags & flag) !== 0) applyFlag(work, pair, flag, node, changes);
  }
  includeOrderedActionPair(pair, relation.flags);
  applyBlockedStop(pair, relation.flags, changes);
}

function applyNestedProbe(
  work: SchedulerWork,
  pair: ActionPair,
  relation: ActionRelation,
  node: ClusterNode | undefined,
  changes: RelationChanges,
): void {
  if ((relation.flags & NESTED_PROBE) === 0) return;
  const { first } = pair;
  if (!first.isRunnable && (first.resource?.active.length ?? 0) > 0) relation.flags = 0;
  else applyFlag(work, pair, FIRST_BLOCKS_THEN, node, changes);
}

/** Applies one flag according to the variant of the affected resource (B4.8). */
function applyFlag(
  work: SchedulerWork,
  pair: ActionPair,
  flag: number,
  node: ClusterNode | undefined,
  changes: RelationChanges,
): void {
  const { first, then } = pair;
  const isBackward = flag === THEN_MAKES_FIRST;
  if (then.resource === undefined || (isBackward && first.resource === undefined)) {
    applyFlagWithoutResource(pair, flag, changes);
  } else applyToKind(work, isBackward ? first.resource : then.resource, pair, flag, node, changes);
}

function applyToKind(
  work: SchedulerWork,
  kind: ClusterResource | undefined,
  pair: ActionPair,
  flag: number,
  node: ClusterNode | undefined,
  changes: RelationChanges,
): void {
  switch (kind?.variant) {
    case 'clone':
    case 'bundle':
      applyToInstances(work, pair, flag, node, changes);
      return;
    case 'group':
      applyFlagToPair(pair, flag, changes);
      applyToMembers(work, pair, flag, node, changes);
      return;
    case 'primitive':
    case undefined:
      applyFlagToPair(pair, flag, changes);
  }
}

function applyToMembers(
  work: SchedulerWork,
  pair: ActionPair,
  flag: number,
  node: ClusterNode | undefined,
  changes: RelationChanges,
): void {
  const group = pair.then.resource;
  if (group === undefined) return;
  for (const member of group.children) {
    const action = newestActionOf(member, pair.then.task, node);
    if (action === undefined || action === pair.first) continue;
    const own: RelationChanges = { first: false, then: false };
    applyToKind(work, member, { ...pair, then: action, thenEffect: action }, flag, node, own);
    if (own.first) changes.first = true;
    if (!own.then) continue;
    changes.then = true;
    settleScheduledAction(work, action);
  }
}

function applyToInstances(
  work: SchedulerWork,
  pair: ActionPair,
  flag: number,
  node: ClusterNode | undefined,
  changes: RelationChanges,
): void {
  if (isInterleaved(pair)) {
    applyInterleaved(work, pair, flag, node, changes);
    return;
  }
  applyFlagToPair(pair, flag, changes);
  const { then } = pair;
  const collective = then.resource;
  if (collective === undefined) return;
  for (const instance of instancesOrContainers(collective)) {
    const action = newestActionOf(instance, then.task, node);
    if (action === undefined || !scheduledActionFlagsOf(work, action, node).isRunnable) continue;
    const own: RelationChanges = { first: false, then: false };
    applyToKind(work, instance, { ...pair, then: action, thenEffect: action }, flag, node, own);
    if (own.first) changes.first = true;
    if (!own.then) continue;
    changes.then = true;
    settleScheduledActionsAfter(work, action);
  }
}

/**
 * Applies a flag to each pair of interleaved instances (B4.9.4). The successors of an instance are updated later,
 * when that instance is processed, so that the successors of the clone come first.
 */
function applyInterleaved(
  work: SchedulerWork,
  pair: ActionPair,
  flag: number,
  node: ClusterNode | undefined,
  changes: RelationChanges,
): void {
  const collective = pair.then.resource;
  if (collective === undefined) return;
  for (const instance of instancesOrContainers(collective)) {
    const inner = pairOfInstances(work, pair, flag, instance, node, changes);
    if (inner === undefined) continue;
    const own: RelationChanges = { first: false, then: false };
    applyToKind(work, inner.then.resource, inner, flag, node, own);
    if (own.first) {
      changes.first = true;
      settleScheduledActionsAfter(work, inner.first);
    }
    if (own.then) changes.then = true;
  }
}
