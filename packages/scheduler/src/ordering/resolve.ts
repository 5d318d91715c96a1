/** Resolves orderings between potential actions into relations between scheduled actions (B4.6). */
import type { ResourceOperation } from '@holdfast/status';
import { type ScheduledAction, isScheduledAction } from '../work/action.ts';
import { oldestActionOf } from '../work/action-index.ts';
import { noteOrderConstraint } from '../work/order-constraints.ts';
import {
  FIRST_BEFORE_THEN,
  FIRST_MAKES_THEN,
  GUEST_ORDER,
  leadsBack,
  relate,
  SERIAL_ORDER,
  TARGET_NODE,
} from '../work/relation.ts';
import { scheduleAction } from '../work/request.ts';
import { eachOrdering, type OrderingSide, type SchedulerWork } from '../work/work.ts';
import { stopDependentsOfFailedInstances } from './failed-instances.ts';
import { type Handover, orderHandover, orderHandoverProbes } from './handover.ts';
import { restartDependentsOfDemoted } from './implied-demotion.ts';
import { orderProbes } from './probe-extras.ts';
import { blockColocated, settleScheduledAction } from './update.ts';

export function resolveOrderings(work: SchedulerWork, handovers: readonly Handover[]): void {
  eachOrdering(work, resolveOne);
  for (const handover of handovers) orderHandover(work, handover);
  for (const action of work.actions.toReversed()) blockColocated(work, action);
  orderProbes(work);
  orderHandoverProbes(work);
  for (const action of work.actions.toReversed()) settleScheduledAction(work, action);
  restartDependentsOfDemoted(work);
  stopDependentsOfFailedInstances(work);
  const hasGuests = work.cluster.nodes.some(({ kind }) => kind === 'guest');
  for (const action of work.actions.toReversed()) {
    if (hasGuests || action.task === 'migrate_to') dropInvalid(action);
  }
}

function resolveOne(
  work: SchedulerWork,
  first: OrderingSide,
  then: OrderingSide,
  flags: number,
  constraint: string | undefined,
): void {
  if (isScheduledAction(first)) {
    relateTo(first, then, flags, constraint);
    return;
  }
  let one = oldestActionOf(first) ?? madeUp(work, first, then);
  for (; one !== undefined; one = one.nextOfOperation) {
    relateTo(one, then, flags, constraint);
  }
}

function relateTo(
  first: ScheduledAction,
  then: OrderingSide,
  flags: number,
  constraint: string | undefined,
): void {
  const isOwnAbort = first.rare?.isAbortStop === true && first.resource === then.resource;
  const kept = isOwnAbort ? flags & ~FIRST_MAKES_THEN : flags;
  // An optional or serializing order constraint neither requires nor blocks an action.
  const isBinding = kept !== FIRST_BEFORE_THEN && kept !== SERIAL_ORDER;
  const by = isBinding ? constraint : undefined;
  if (isScheduledAction(then)) {
    relate(first, then, kept);
    if (by !== undefined) noteOrderConstraint(first, then, by);
    return;
  }
  for (let each = oldestActionOf(then); each !== undefined; each = each.nextOfOperation) {
    relate(first, each, kept);
    if (by !== undefined) noteOrderConstraint(first, each, by);
  }
}

/** Creates an optional placeholder if the `first` action was not scheduled, so that its absence can affect `then`. */
function madeUp(
  work: SchedulerWork,
  first: ResourceOperation,
  then: OrderingSide,
): ScheduledAction | undefined {
  const { resource, task } = first;
  if (resource === then.resource) return undefined;
  if (task === 'stop' && resource.role === 'Stopped') return undefined;
  if (task === 'demote' && resource.role === 'Unpromoted') return undefined;
  return scheduleAction(work, { resource, task, node: undefined, requiredBy: undefined });
}

/**
 * Disables invalid relations: those that order a launcher after an action on its own guest, and those that put a
 * migration in a loop (B4.10).
 */
function dropInvalid(then: ScheduledAction): void {
  for (let each = then.before; each !== undefined; each = each.olderBefore) {
    const { first, flags } = each;
    if (flags === 0) continue;
    const isInside = (flags & GUEST_ORDER) === 0 && first.resource !== undefined;
    if (isInside && runsInside(first, then)) each.flags = 0;
    const isTowards = flags === TARGET_NODE && then.task === 'migrate_to';
    if (isTowards && leadsBack(first, then)) each.flags = 0;
  }
}

function runsInside({ node }: ScheduledAction, { resource }: ScheduledAction): boolean {
  const launcher = node?.kind === 'guest' ? node.connection?.launcher : undefined;
  return launcher !== undefined && launcher === resource;
}
