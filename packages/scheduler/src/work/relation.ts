/** Ordering relations between two actions, `first` and `then` (B4.1). The effects of a relation are bit flags. */
import { type ScheduledAction, rareScheduledActionFields, type ActionRelation } from './action.ts';

export type { ActionRelation } from './action.ts';

/** Orders the actions and has no other effect. */
export const FIRST_BEFORE_THEN = 1 << 0;
/** If `first` is required, `then` is required. */
export const FIRST_MAKES_THEN = 1 << 1;
/** If `then` is required, `first` is required. If `then` cannot migrate, neither can `first`. */
export const THEN_MAKES_FIRST = 1 << 2;
/** Like `THEN_MAKES_FIRST`, but only if the resource of `then` is promoted. */
export const PROMOTED_THEN_MAKES_FIRST = 1 << 3;
/** If `first` is unrunnable, `then` is unrunnable. */
export const FIRST_BLOCKS_THEN = 1 << 4;
/** `first` is part of the live migration of `then`. */
export const FIRST_MIGRATES_THEN = 1 << 5;
/** If `first` is unrunnable, `then` changes from a pseudo-action back to a real action. */
export const FIRST_ELSE_THEN = 1 << 6;
/** Like `FIRST_MAKES_THEN` for collective resources, but only on the node of `first`. */
export const FIRST_MAKES_THEN_HERE = 1 << 7;
/** Like `FIRST_BLOCKS_THEN`, but ignored if `first` is unrunnable while its resource is active. */
export const NESTED_PROBE = 1 << 8;
/** The actions are the stop and start of one restart. */
export const RESTART_ORDER = 1 << 9;
export const SERIAL_ORDER = 1 << 10;
/** Applies only if both actions are on the same node. */
export const SAME_NODE = 1 << 11;
/** If `then` is required, `first` is included in the graph. */
export const THEN_SHOWS_FIRST = 1 << 12;
/** If `first` is required and runnable, `then` is included in the graph. */
export const FIRST_SHOWS_THEN = 1 << 13;
/** A user-configured ordering that applies in one direction only. */
export const ASYMMETRIC_ORDER = 1 << 14;
/** Applies only on the node to which the resource of `then` is assigned. */
export const TARGET_NODE = 1 << 15;
/** `first` is one of several predecessors, of which a minimum number must be runnable. */
export const MIN_RUNNABLE = 1 << 16;
/** Applies only if `first` is required and both actions are on the same node. */
export const REQUIRED_SAME_NODE = 1 << 17;
/** An implicit ordering that the cluster creates for guest nodes. */
export const GUEST_ORDER = 1 << 18;
/** If `then` is required, `first` becomes optional. */
export const THEN_CANCELS_FIRST = 1 << 19;
/** Applies only if `first` is not part of a migration. */
export const UNLESS_MIGRATING = 1 << 20;

/**
 * Orders `first` before `then`, unless they are already related by any of these flags (B4.2.1). Returns true if a
 * relation was added.
 */
export function relate(
  first: ScheduledAction | undefined,
  then: ScheduledAction | undefined,
  flags: number,
): boolean {
  if (first === undefined || then === undefined || flags === 0) return false;
  const known = knownFlags(first, then);
  if ((known & flags) !== 0) return false;
  first.rare?.related?.set(then, known | flags);
  const relation: ActionRelation = {
    first,
    then,
    made: flags,
    flags,
    olderBefore: then.before,
    olderAfter: first.after,
  };
  first.after = relation;
  then.before = relation;
  return true;
}

/** Returns the incoming relations of an action, oldest first. */
export function relationsBefore(action: ScheduledAction): ActionRelation[] {
  const found: ActionRelation[] = [];
  for (let each = action.before; each !== undefined; each = each.olderBefore) found.push(each);
  return found.reverse();
}

/** Returns the outgoing relations of an action, oldest first. */
export function relationsAfter(action: ScheduledAction): readonly ActionRelation[] {
  const found: ActionRelation[] = [];
  for (let each = action.after; each !== undefined; each = each.olderAfter) found.push(each);
  return found.reverse();
}

/** Minimum list length at which a map lookup is faster than a linear search. */
const LONG = 16;

/** Returns all flags that have ever been set between the two actions, including those that have since been cleared. */
function knownFlags(first: ScheduledAction, then: ScheduledAction): number {
  const table = first.rare?.related;
  if (table !== undefined) return table.get(then) ?? 0;
  let [known, count] = [0, 0];
  for (let each = first.after; each !== undefined; each = each.olderAfter) {
    if (each.then === then) known |= each.made;
    count += 1;
  }
  if (count < LONG) return known;
  const related = new Map<ScheduledAction, number>();
  rareScheduledActionFields(first).related = related;
  for (const { then: next, made } of relationsAfter(first)) {
    related.set(next, (related.get(next) ?? 0) | made);
  }
  return known;
}

/** Returns true if `then` is ordered before `first`, directly or indirectly. */
export function leadsBack(first: ScheduledAction, then: ScheduledAction): boolean {
  const seen = new Set<ScheduledAction>();
  const waiting = [first];
  for (let action = waiting.pop(); action !== undefined; action = waiting.pop()) {
    if (action === then) return true;
    if (seen.has(action)) continue;
    seen.add(action);
    for (let each = action.before; each !== undefined; each = each.olderBefore) {
      if (each.flags !== 0 && !each.first.isOptional) waiting.push(each.first);
    }
  }
  return false;
}
