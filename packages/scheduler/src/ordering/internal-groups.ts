/** Creates the implicit orderings within a group (B4.5.2). */
import { type ClusterResource, isFencingWithheld, topAncestorOf } from '@holdfast/status';
import { colocateMember } from '../assign/internal-colocations.ts';
import { orderTasks, orderWithin } from '../constraints/deferred.ts';
import {
  FIRST_BLOCKS_THEN,
  FIRST_MAKES_THEN,
  FIRST_SHOWS_THEN,
  FIRST_BEFORE_THEN,
  RESTART_ORDER,
  THEN_MAKES_FIRST,
  THEN_SHOWS_FIRST,
} from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';

export type OrderInside = (work: SchedulerWork, part: ClusterResource) => void;

type GroupState = {
  readonly group: ClusterResource;
  readonly isPromotable: boolean;
  previous: ClusterResource | undefined;
  lastActive: ClusterResource | undefined;
};

/** Creates a group's implicit orderings. `orderInside` does the same for each member. */
export function orderGroupActions(
  work: SchedulerWork,
  group: ClusterResource,
  orderInside: OrderInside,
): void {
  orderWithin(work, group, 'stop', 'stopped', FIRST_BLOCKS_THEN);
  orderWithin(work, group, 'stopped', 'start', FIRST_BEFORE_THEN);
  orderWithin(work, group, 'start', 'running', FIRST_BLOCKS_THEN);
  const state: GroupState = {
    group,
    isPromotable: topAncestorOf(group).isPromotable,
    previous: undefined,
    lastActive: undefined,
  };
  for (const member of group.children) {
    orderInside(work, member);
    orderMember(work, state, member);
    state.previous = member;
  }
}

function orderMember(work: SchedulerWork, state: GroupState, member: ClusterResource): void {
  const { group, previous, isPromotable } = state;
  if (previous !== undefined && group.isCollocated) colocateMember(work, member, previous);
  const isFirst = previous === undefined && group.isOrdered;
  const down = THEN_SHOWS_FIRST | (isFirst ? FIRST_BEFORE_THEN : 0);
  const afterDown = isFirst ? FIRST_MAKES_THEN : FIRST_SHOWS_THEN;
  const up = FIRST_BLOCKS_THEN | FIRST_MAKES_THEN | FIRST_SHOWS_THEN;
  if (isPromotable) {
    orderTasks(work, group, 'demote', member, 'demote', down);
    orderTasks(work, member, 'demote', group, 'demoted', afterDown);
    orderTasks(work, member, 'promote', group, 'promoted', up);
    orderTasks(work, group, 'promote', member, 'promote', THEN_SHOWS_FIRST);
  }
  orderTasks(work, group, 'stop', member, 'stop', down);
  orderTasks(work, member, 'stop', group, 'stopped', afterDown);
  orderTasks(work, group, 'start', member, 'start', THEN_SHOWS_FIRST);
  orderTasks(work, member, 'start', group, 'running', up);
  if (!group.isOrdered) {
    const flags = FIRST_MAKES_THEN | FIRST_BLOCKS_THEN | THEN_SHOWS_FIRST;
    orderTasks(work, group, 'start', member, 'start', flags);
    if (isPromotable) orderTasks(work, group, 'promote', member, 'promote', flags);
  } else if (previous !== undefined) {
    orderAfter(work, state, member, previous);
  }
  noteActive(work, state, member);
}

function orderAfter(
  work: SchedulerWork,
  { isPromotable }: GroupState,
  member: ClusterResource,
  previous: ClusterResource,
): void {
  orderTasks(work, previous, 'start', member, 'start', FIRST_MAKES_THEN | FIRST_BLOCKS_THEN);
  const holdsBack = mayHoldBack(member, previous);
  if (holdsBack)
    orderTasks(work, member, 'stop', previous, 'stop', FIRST_BEFORE_THEN | RESTART_ORDER);
  if (holdsBack && member.active.length > 0 && previous.active.length === 0) {
    orderTasks(work, member, 'stop', previous, 'start', THEN_MAKES_FIRST | FIRST_BLOCKS_THEN);
  }
  if (!isPromotable) return;
  orderTasks(work, previous, 'promote', member, 'promote', FIRST_MAKES_THEN | FIRST_BLOCKS_THEN);
  orderTasks(work, member, 'demote', previous, 'demote', FIRST_BEFORE_THEN);
}

/** A member that is blocked instead of fenced holds back its predecessor only on a node where it may be using it. */
function mayHoldBack(member: ClusterResource, previous: ClusterResource): boolean {
  const { isBlocked, active } = member;
  if (!isBlocked || !active.some((node) => isFencingWithheld(member, node))) return true;
  return previous.active.some((node) => !node.isUnclean && active.includes(node));
}

/** Ensures that active members stop in order even if a member between them is inactive. */
function noteActive(work: SchedulerWork, state: GroupState, member: ClusterResource): void {
  if (member.active.length === 0) return;
  const { group, previous, lastActive } = state;
  if (
    group.isOrdered &&
    previous !== undefined &&
    previous.active.length === 0 &&
    lastActive !== undefined
  ) {
    orderTasks(work, member, 'stop', lastActive, 'stop', FIRST_BEFORE_THEN);
  }
  state.lastActive = member;
}
