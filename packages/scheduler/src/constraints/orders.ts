/** Unpacks simple order constraints (B4.3). */
import type { OrderConstraint } from '@holdfast/cib';
import type { ClusterResource } from '@holdfast/status';
import { rareScheduledActionFields } from '../work/action.ts';
import { scheduledOperationOf } from '../work/action-index.ts';
import { FIRST_BLOCKS_THEN } from '../work/relation.ts';
import { pseudoAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import { orderActions, orderTasks } from './deferred.ts';
import { orderFlagsOf, inverseTaskOf, orderToGate, orderSymmetryOf } from './order-flags.ts';
import { unpackOrderSets } from './order-sets.ts';
import { resolveResourceReference, unorderedSet } from './references.ts';

export function unpackOrder(work: SchedulerWork, constraint: OrderConstraint): void {
  const { what } = constraint;
  if (what.kind === 'sets') {
    unpackOrderSets(work, constraint, what.sets);
    return;
  }
  const first = resolveResourceReference(work.cluster, what.first);
  const then = resolveResourceReference(work.cluster, what.then);
  if (first === undefined || then === undefined) return;
  if (first.kind === 'resource' && then.kind === 'resource') {
    readSimple(work, constraint, first.resource, then.resource);
    return;
  }
  // Once both sides are expanded to sets, `then` no longer inherits the action of `first` (B4.3.6).
  const expand = (name: string, named: typeof first, action: string | undefined) => ({
    ...unorderedSet(name, named.kind === 'several' ? named.names : [name]),
    sequential: named.kind === 'resource',
    action,
  });
  unpackOrderSets(work, constraint, [
    expand(what.first, first, what.firstAction),
    expand(what.then, then, what.thenAction),
  ]);
}

function readSimple(
  work: SchedulerWork,
  constraint: OrderConstraint,
  first: ClusterResource,
  then: ClusterResource,
): void {
  const { what, orderKind, symmetrical } = constraint;
  if (what.kind === 'sets') return;
  const thenAction = what.thenAction ?? what.firstAction;
  const symmetry = orderSymmetryOf(orderKind, symmetrical);
  const flags = orderFlagsOf(orderKind, what.firstAction, symmetry);
  const min = minOf(constraint, first);
  if (min > 0) orderAfterSome(work, { constraint, first, then, thenAction, min, flags });
  else orderTasks(work, first, what.firstAction, then, thenAction, flags);
  if (symmetry !== 'symmetric') return;
  const [undoFirst, undoThen] = [inverseTaskOf(what.firstAction), inverseTaskOf(thenAction)];
  if (undoFirst === undefined || undoThen === undefined) return;
  const inverse = orderFlagsOf(orderKind, undoThen, 'inverse');
  orderTasks(work, then, undoThen, first, undoFirst, inverse);
}

/** Returns the number of instances of `first` that must be runnable before the `then` action can run (B4.3.5). */
function minOf({ requireAll }: OrderConstraint, first: ClusterResource): number {
  if (first.variant !== 'clone') return 0;
  if (first.meta.has('clone-min')) return first.instancesMin;
  return requireAll ? 0 : 1;
}

type AfterSome = {
  readonly constraint: OrderConstraint;
  readonly first: ClusterResource;
  readonly then: ClusterResource;
  readonly thenAction: string;
  readonly min: number;
  readonly flags: number;
};

function orderAfterSome(work: SchedulerWork, some: AfterSome): void {
  const { constraint, first, then, thenAction, min, flags } = some;
  const { what } = constraint;
  if (what.kind === 'sets') return;
  const gate = pseudoAction(work, `clone-one-or-more:${constraint.id}`);
  rareScheduledActionFields(gate).runnableMin = min;
  for (const instance of first.children) orderToGate(work, instance, what.firstAction, gate);
  orderActions(work, gate, scheduledOperationOf(then, thenAction), flags | FIRST_BLOCKS_THEN);
}
