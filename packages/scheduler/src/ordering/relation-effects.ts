/** Applies the effect of each kind of relation to its two actions (B4.8). */
import type { ClusterResource } from '@holdfast/status';
import { resourceStatusRoleRank } from '@holdfast/status';
import { rareScheduledActionFields, type ScheduledAction } from '../work/action.ts';
import { blockAction, requireAction, unblockAction } from '../work/action-standing.ts';
import {
  ASYMMETRIC_ORDER,
  FIRST_BLOCKS_THEN,
  FIRST_ELSE_THEN,
  FIRST_MAKES_THEN,
  FIRST_MIGRATES_THEN,
  FIRST_SHOWS_THEN,
  MIN_RUNNABLE,
  PROMOTED_THEN_MAKES_FIRST,
  RESTART_ORDER,
  THEN_MAKES_FIRST,
  THEN_SHOWS_FIRST,
} from '../work/relation.ts';
import type { ScheduledActionFlags } from './effective.ts';

export type RelationChanges = { first: boolean; then: boolean };

export type ActionPair = {
  readonly first: ScheduledAction;
  readonly then: ScheduledAction;
  readonly firstEffect: ScheduledActionFlags;
  readonly thenEffect: ScheduledActionFlags;
};

/** Sets the reason of an action, unless it already has one or both actions belong to the same resource (B4.8.5). */
export function setActionReason(
  changed: ScheduledAction,
  other: ScheduledAction,
  word: string,
): void {
  if (changed.reason !== undefined || changed.resource === other.resource) return;
  const { resource, task } = other;
  changed.reasonResource = resource;
  changed.reason = [word, resource?.id, task].filter((part) => part !== undefined).join(' ');
}

export function applyFlagToPair(pair: ActionPair, flag: number, changes: RelationChanges): void {
  switch (flag) {
    case FIRST_MAKES_THEN:
      firstMakesThen(pair, changes);
      return;
    case THEN_MAKES_FIRST:
      thenMakesFirst(pair, changes);
      return;
    case PROMOTED_THEN_MAKES_FIRST:
      promotedThenMakesFirst(pair, changes);
      return;
    case FIRST_BLOCKS_THEN:
      blocks(pair, changes);
      return;
    case FIRST_MIGRATES_THEN:
      migrates(pair, changes);
      return;
    case FIRST_ELSE_THEN:
      elseReal(pair, changes);
      return;
    case RESTART_ORDER:
      restarts(pair, changes);
      return;
    case ASYMMETRIC_ORDER:
      asymmetric(pair, changes);
      return;
    default:
  }
}

function firstMakesThen({ first, then, firstEffect }: ActionPair, changes: RelationChanges): void {
  if (firstEffect.isOptional || !then.isOptional || first.isMigratable) return;
  requireAction(then, first);
  setActionReason(then, first, 'required');
  changes.then = true;
}

function thenMakesFirst(
  { first, then, firstEffect, thenEffect }: ActionPair,
  changes: RelationChanges,
): void {
  if (then.isOptional) return;
  if (!firstEffect.isOptional && first.isOptional) {
    requireAction(first, then);
    setActionReason(first, then, 'required');
    changes.first = true;
  }
  if (firstEffect.isMigratable && !thenEffect.isMigratable && first.isMigratable) {
    first.isMigratable = false;
    setActionReason(first, then, 'unmigrateable');
    changes.first = true;
  }
}

function promotedThenMakesFirst({ first, then }: ActionPair, changes: RelationChanges): void {
  if (then.resource?.role !== 'Promoted') return;
  if (!then.isOptional && first.isOptional) {
    requireAction(first, then);
    setActionReason(first, then, 'required');
    changes.first = true;
  }
  if (first.isMigratable && !then.isMigratable) {
    first.isMigratable = false;
    changes.first = true;
  }
}

function blocks({ first, then, firstEffect }: ActionPair, changes: RelationChanges): void {
  if (!then.isRunnable || firstEffect.isRunnable) return;
  blockAction(then, first);
  then.isMigratable = false;
  setActionReason(then, first, 'unrunnable');
  changes.then = true;
}

function migrates({ first, then }: ActionPair, changes: RelationChanges): void {
  if ((!then.isMigratable || !then.isRunnable) && first.isRunnable) {
    blockAction(first, then);
    setActionReason(first, then, 'unrunnable');
    changes.first = true;
  }
  if (!then.isOptional && first.isOptional) {
    requireAction(first, then);
    setActionReason(first, then, 'required');
    changes.first = true;
  }
}

function elseReal({ first, then }: ActionPair, changes: RelationChanges): void {
  if (first.isRunnable || (!then.isMigratable && !then.isPseudo)) return;
  then.isMigratable = false;
  then.isPseudo = false;
  setActionReason(then, first, 'unmigrateable');
  changes.then = true;
}

/** Requires the stop of a resource that will be restarted or cannot be started (B4.8.6). */
function restarts({ first, then }: ActionPair, changes: RelationChanges): void {
  const isRestart = !then.isOptional;
  const isStop =
    !then.isRunnable && then.resource?.isManaged === true && first.resource === then.resource;
  if (!isRestart && !isStop) return;
  if (first.isRunnable && first.isOptional) {
    requireAction(first, then);
    setActionReason(first, then, 'required');
    changes.first = true;
  }
  if (!then.isOptional && first.isOptional) {
    requireAction(first, then);
    setActionReason(first, then, 'required');
    changes.first = true;
  }
  if (!then.isMigratable && first.isMigratable) {
    first.isMigratable = false;
    setActionReason(first, then, 'unmigrateable');
    changes.first = true;
  }
  if (!first.isOptional && !first.isRunnable && then.isRunnable) {
    blockAction(then, first);
    setActionReason(then, first, 'unrunnable');
    changes.then = true;
  }
}

/**
 * Applies an asymmetric ordering: an unrunnable `first` blocks `then`, unless `then` is optional and already
 * satisfied (B4.8.1).
 */
function asymmetric({ first, then }: ActionPair, changes: RelationChanges): void {
  const { resource } = then;
  if (resource === undefined || first.isRunnable) return;
  if (then.isOptional && isDoneAlready(then, resource)) return;
  if (then.isOptional) {
    requireAction(then, first);
    setActionReason(then, first, 'required');
    changes.then = true;
  }
  if (then.isRunnable) {
    blockAction(then, first);
    setActionReason(then, first, 'unrunnable');
    changes.then = true;
  }
}

function isDoneAlready(
  { task, node }: ScheduledAction,
  { role, active }: ClusterResource,
): boolean {
  if (task === 'stop') return role === 'Stopped';
  if (task !== 'start') return false;
  return (
    resourceStatusRoleRank(role) >= resourceStatusRoleRank('Started') &&
    active.length === 1 &&
    active[0] === node
  );
}

/** Applies a flag if one of the two actions has no resource (B4.8, †). */
export function applyFlagWithoutResource(
  pair: ActionPair,
  flag: number,
  changes: RelationChanges,
): void {
  const { first, then, firstEffect } = pair;
  switch (flag) {
    case FIRST_MAKES_THEN:
      if (firstEffect.isOptional || !then.isOptional) return;
      requireAction(then, first);
      setActionReason(then, first, 'required');
      changes.then = true;
      return;
    case FIRST_BLOCKS_THEN:
      if (firstEffect.isRunnable || !then.isRunnable) return;
      blockAction(then, first);
      setActionReason(then, first, 'unrunnable');
      changes.then = true;
      return;
    case THEN_MAKES_FIRST:
      if (firstEffect.isOptional || !first.isRunnable || first.resource !== undefined) return;
      blockAction(first, then);
      changes.first = true;
      return;
    case MIN_RUNNABLE: {
      if (!firstEffect.isRunnable) return;
      const rare = rareScheduledActionFields(then);
      rare.runnableCount += 1;
      if (rare.runnableCount >= rare.runnableMin && !then.isRunnable) {
        unblockAction(then);
        changes.then = true;
      }
      return;
    }
    default:
  }
}

/**
 * Includes an action in the graph if its inclusion is necessary only because the other action is required (B4.8, 11).
 */
export function includeOrderedActionPair(
  { first, then, firstEffect, thenEffect }: ActionPair,
  flags: number,
): void {
  if ((flags & FIRST_SHOWS_THEN) !== 0 && first.isRunnable && !firstEffect.isOptional) {
    then.isShown = true;
  }
  if ((flags & THEN_SHOWS_FIRST) !== 0 && !thenEffect.isOptional) first.isShown = true;
}

/**
 * Blocks an action that follows the stop of a resource that is blocked until an administrator intervenes (B4.8, 12).
 */
export function applyBlockedStop(
  { first, then }: ActionPair,
  flags: number,
  changes: RelationChanges,
): void {
  if ((flags & (FIRST_MAKES_THEN | THEN_MAKES_FIRST | RESTART_ORDER)) === 0) return;
  if (first.task !== 'stop' || first.isRunnable || !then.isRunnable) return;
  if (first.resource?.isManaged !== false || !first.resource.isBlocked) return;
  blockAction(then, first);
  changes.then = true;
}
