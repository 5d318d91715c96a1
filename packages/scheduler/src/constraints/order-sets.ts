/** Unpacks order constraints with resource sets (B4.3.6 to B4.3.8). */
import type { OrderConstraint, ResourceSet } from '@holdfast/cib';
import type { ClusterResource } from '@holdfast/status';
import { rareScheduledActionFields } from '../work/action.ts';
import { scheduledOperationOf } from '../work/action-index.ts';
import { FIRST_BLOCKS_THEN } from '../work/relation.ts';
import { pseudoAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import { orderActions, orderTasks } from './deferred.ts';
import {
  orderFlagsOf,
  inverseTaskOf,
  type OrderingKind,
  orderToGate,
  type OrderingSymmetry,
  orderSymmetryOf,
} from './order-flags.ts';
import { resourcesOfSet } from './references.ts';

type SetOf = {
  readonly set: ResourceSet;
  readonly members: readonly ClusterResource[];
  readonly task: string;
};

export function unpackOrderSets(
  work: SchedulerWork,
  constraint: OrderConstraint,
  sets: readonly ResourceSet[],
): void {
  const read: SetOf[] = [];
  for (const set of sets) {
    const members = resourcesOfSet(work.cluster, set);
    if (members === undefined) return;
    read.push({ set, members, task: set.action ?? 'start' });
  }
  const symmetry = orderSymmetryOf(constraint.orderKind, constraint.symmetrical);
  for (const [index, each] of read.entries()) {
    within(work, constraint, each);
    const earlier = read[index - 1];
    if (earlier === undefined) continue;
    between(work, constraint.orderKind, { first: earlier, then: each, symmetry });
    if (symmetry !== 'symmetric') continue;
    const undoEarlier = inverted(earlier);
    const undoEach = inverted(each);
    if (undoEarlier === undefined || undoEach === undefined) continue;
    between(work, constraint.orderKind, {
      first: undoEach,
      then: undoEarlier,
      symmetry: 'inverse',
    });
  }
}

function inverted(set: SetOf): SetOf | undefined {
  const task = inverseTaskOf(set.task);
  return task === undefined ? undefined : { ...set, task };
}

function kindOf(text: string | undefined, fallback: OrderingKind): OrderingKind {
  return text === 'Optional' || text === 'Serialize' || text === 'Mandatory' ? text : fallback;
}

function within(
  work: SchedulerWork,
  constraint: OrderConstraint,
  { set, members, task }: SetOf,
): void {
  if (members.length < 2) return;
  const kind = kindOf(set.kind, constraint.orderKind);
  const symmetry = orderSymmetryOf(kind, constraint.symmetrical);
  const flags = orderFlagsOf(kind, task, symmetry);
  if (kind === 'Serialize') {
    for (const [index, member] of members.entries()) {
      for (const later of members.slice(index + 1)) {
        orderTasks(work, member, task, later, task, flags);
      }
    }
    return;
  }
  if (!set.sequential) return;
  for (const [index, member] of members.entries()) {
    const previous = members[index - 1];
    if (previous !== undefined) orderTasks(work, previous, task, member, task, flags);
  }
  const undo = inverseTaskOf(task);
  if (symmetry === 'asymmetric' || undo === undefined) return;
  const inverse = orderFlagsOf(kind, undo, 'inverse');
  for (const [index, member] of members.entries()) {
    const previous = members[index - 1];
    if (previous !== undefined) orderTasks(work, member, undo, previous, undo, inverse);
  }
}

type Between = { readonly first: SetOf; readonly then: SetOf; readonly symmetry: OrderingSymmetry };

/** For orderings between sets, `sequential` applies only if it is set explicitly. */
function isSequential({ set }: SetOf): boolean {
  return set.sequential && set.isSequentialWritten === true;
}

function between(
  work: SchedulerWork,
  kind: OrderingKind,
  { first, then, symmetry }: Between,
): void {
  // Here the `then` action determines whether the ordering is blocking, which is not the case for an ordering of two
  // resources.
  const flags = orderFlagsOf(kind, then.task, symmetry);
  const isDown = first.task === 'stop' || first.task === 'demote';
  if (!first.set.requireAll && !isDown) {
    const gate = pseudoAction(work, `one-or-more:${first.set.id}`);
    rareScheduledActionFields(gate).runnableMin = 1;
    for (const member of first.members) orderToGate(work, member, first.task, gate);
    for (const member of then.members) {
      orderActions(work, gate, scheduledOperationOf(member, then.task), flags | FIRST_BLOCKS_THEN);
    }
    return;
  }
  const isInverse = symmetry === 'inverse';
  const firsts = representatives(first, isInverse ? 'first' : 'last');
  const thens = representatives(then, isInverse ? 'last' : 'first');
  for (const one of firsts) {
    for (const other of thens) orderTasks(work, one, first.task, other, then.task, flags);
  }
}

function representatives(set: SetOf, which: 'first' | 'last'): readonly ClusterResource[] {
  if (!isSequential(set)) return set.members;
  return which === 'first' ? set.members.slice(0, 1) : set.members.slice(-1);
}
