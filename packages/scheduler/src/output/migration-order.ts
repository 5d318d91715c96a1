/**
 * Delays stops and demotions until a live migration has finished.
 *
 * A migrating virtual machine needs its underlying services until the migration is complete. If the ordering between
 * the virtual machine and those services is optional, Pacemaker allows the services to stop during the migration.
 * Holdfast keeps them running until the migration has finished.
 */
import { appendItem } from '@holdfast/base';
import type { ActionId } from '@holdfast/transition';
import type { ScheduledAction } from '../work/action.ts';
import { FIRST_BEFORE_THEN, type ActionRelation } from '../work/relation.ts';

/** The stop that ends a migration, and a stop or demotion ordered after it. */
export type MigrationStopOrdering = {
  readonly first: ScheduledAction;
  readonly then: ScheduledAction;
};

type Inputs = (readonly ActionId[] | undefined)[];

/** Returns true for an optional ordering after the stop that ends a migration. */
export function isBehindMigration({ first, flags }: ActionRelation): boolean {
  return flags === FIRST_BEFORE_THEN && first.isMigratable && first.key.endsWith('_stop_0');
}

export function isStopOrDemote({ task }: ScheduledAction): boolean {
  return task === 'stop' || task === 'demote';
}

/**
 * Makes each stop or demotion wait for the migration, unless the migration itself waits for that action. A resource
 * that is moving to the same node as the virtual machine must arrive first.
 */
export function waitForMigrations(
  inputs: Inputs,
  departures: readonly MigrationStopOrdering[],
): void {
  const free = new Map<ScheduledAction, Set<ActionId>>();
  for (const { first, then } of departures) {
    if (!first.isGraphed) continue;
    const known = free.get(then) ?? new Set();
    free.set(then, known);
    if (waitsFor(inputs, first.id, then.id, known)) continue;
    const sorted = [...appendItem(inputs[then.id] ?? [], first.id)].sort((a, b) => a - b);
    inputs[then.id] = sorted;
  }
}

/**
 * Returns true if `from` waits for `goal`, directly or indirectly. `free` caches the actions known not to wait for
 * `goal`.
 */
function waitsFor(inputs: Inputs, from: ActionId, goal: ActionId, free: Set<ActionId>): boolean {
  const seen = new Set([from]);
  const open = [from];
  for (let id = open.pop(); id !== undefined; id = open.pop()) {
    if (id === goal) return true;
    for (const next of inputs[id] ?? []) {
      if (seen.has(next) || free.has(next)) continue;
      seen.add(next);
      open.push(next);
    }
  }
  for (const id of seen) free.add(id);
  return false;
}
