/**
 * Records orderings between actions that may not exist yet (B4.2.2), and the orderings that they imply for live
 * migrations (B1.10.4).
 */
import type { ClusterResource } from '@holdfast/status';
import { scheduledOperationOf } from '../work/action-index.ts';
import { FIRST_BEFORE_THEN, UNLESS_MIGRATING } from '../work/relation.ts';
import type { OrderingSide, SchedulerWork } from '../work/work.ts';

export function orderTasks(
  work: SchedulerWork,
  first: ClusterResource,
  firstTask: string,
  then: ClusterResource,
  thenTask: string,
  flags: number,
): void {
  orderActions(
    work,
    scheduledOperationOf(first, firstTask),
    scheduledOperationOf(then, thenTask),
    flags,
  );
}

/** Orders two tasks of the same resource. */
export function orderWithin(
  work: SchedulerWork,
  resource: ClusterResource,
  first: string,
  then: string,
  flags: number,
): void {
  orderTasks(work, resource, first, resource, then, flags);
}

export function orderActions(
  work: SchedulerWork,
  first: OrderingSide,
  then: OrderingSide,
  flags: number,
): void {
  if (flags === 0) return;
  add(work, first, then, flags);
  orderMigrations(work, first, then);
}

function add(
  { orderings, constraint }: SchedulerWork,
  first: OrderingSide,
  then: OrderingSide,
  flags: number,
): void {
  orderings.first.push(first);
  orderings.then.push(then);
  orderings.flags.push(flags);
  orderings.constraints?.push(constraint);
}

function isAncestor(one: ClusterResource, other: ClusterResource): boolean {
  for (let each = other.parent; each !== undefined; each = each.parent) {
    if (each === one) return true;
  }
  return false;
}

type Task = 'start' | 'stop' | 'promote' | 'demote';

function taskOf({ key, resource }: OrderingSide): Task | undefined {
  if (resource === undefined) return undefined;
  for (const task of ['start', 'stop', 'promote', 'demote'] as const) {
    if (key === scheduledOperationOf(resource, task).key) return task;
  }
  return undefined;
}

function orderMigrations(work: SchedulerWork, first: OrderingSide, then: OrderingSide): void {
  const a = first.resource;
  const b = then.resource;
  if (a === undefined || b === undefined || a === b) return;
  if (!a.isMigratable && !b.isMigratable) return;
  if (isAncestor(a, b) || isAncestor(b, a)) return;
  const [firstTask, thenTask] = [taskOf(first), taskOf(then)];
  if (firstTask === undefined || thenTask === undefined) return;
  const flags = FIRST_BEFORE_THEN | (a.isMigratable ? UNLESS_MIGRATING : 0);
  for (const { task, after, isPlain } of migrationsOf(`${firstTask} ${thenTask}`, a, b)) {
    add(
      work,
      scheduledOperationOf(a, after),
      scheduledOperationOf(b, task),
      isPlain ? FIRST_BEFORE_THEN : flags,
    );
  }
}

type MigrationOrder = { readonly after: string; readonly task: string; readonly isPlain: boolean };

/** Returns the orderings for a live migration of `b`, or none if `b` cannot migrate (B1.10.4). */
function migrationsOf(
  pair: string,
  a: ClusterResource,
  b: ClusterResource,
): readonly MigrationOrder[] {
  if (!b.isMigratable) return [];
  const isPartial = b.partialTarget !== undefined;
  const away = (after: string, isPlain: boolean): readonly MigrationOrder[] => [
    { after, task: 'migrate_to', isPlain },
    ...(isPartial ? [{ after, task: 'migrate_from', isPlain }] : []),
  ];
  switch (pair) {
    case 'start start':
      return [
        ...(a.isMigratable ? [{ after: 'migrate_from', task: 'migrate_to', isPlain: true }] : []),
        { after: 'start', task: 'migrate_to', isPlain: false },
      ];
    case 'stop stop':
      return away('stop', false);
    case 'promote start':
      return [{ after: 'promote', task: 'migrate_to', isPlain: true }];
    case 'demote stop':
      return away('demote', true);
    default:
      return [];
  }
}
