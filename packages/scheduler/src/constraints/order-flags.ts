/** Translates an order constraint into the ordering flags between two actions (B4.3.1 to B4.3.3). */
import { ownValue } from '@holdfast/base';
import type { OrderConstraint } from '@holdfast/cib';
import type { ClusterResource } from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import { scheduledOperationOf } from '../work/action-index.ts';
import {
  ASYMMETRIC_ORDER,
  FIRST_BLOCKS_THEN,
  FIRST_MAKES_THEN,
  FIRST_SHOWS_THEN,
  MIN_RUNNABLE,
  FIRST_BEFORE_THEN,
  SERIAL_ORDER,
  THEN_MAKES_FIRST,
} from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';
import { orderActions } from './deferred.ts';

export type OrderingKind = OrderConstraint['orderKind'];
export type OrderingSymmetry = 'asymmetric' | 'symmetric' | 'inverse';

const INVERSE: Readonly<Record<string, string>> = {
  start: 'stop',
  stop: 'start',
  promote: 'demote',
  demote: 'promote',
  promoted: 'demoted',
  demoted: 'promoted',
  running: 'stopped',
  stopped: 'running',
};

export function inverseTaskOf(task: string): string | undefined {
  return ownValue(INVERSE, task);
}

/** Returns the symmetry of an order constraint. `Serialize` is always asymmetric (B4.3.2). */
export function orderSymmetryOf(
  kind: OrderingKind,
  symmetrical: boolean | undefined,
): OrderingSymmetry {
  if (kind === 'Serialize') return 'asymmetric';
  return symmetrical === false ? 'asymmetric' : 'symmetric';
}

/** Returns the ordering flags for a constraint's kind, first action and symmetry (B4.3.3). */
export function orderFlagsOf(
  kind: OrderingKind,
  firstTask: string,
  symmetry: OrderingSymmetry,
): number {
  if (kind === 'Optional') return FIRST_BEFORE_THEN;
  if (kind === 'Serialize') return SERIAL_ORDER;
  switch (symmetry) {
    case 'asymmetric':
      return FIRST_BEFORE_THEN | ASYMMETRIC_ORDER;
    case 'inverse':
      return FIRST_BEFORE_THEN | THEN_MAKES_FIRST;
    case 'symmetric': {
      const isUp = ['start', 'promote', 'migrate_from'].includes(firstTask);
      return FIRST_BEFORE_THEN | FIRST_MAKES_THEN | (isUp ? FIRST_BLOCKS_THEN : 0);
    }
  }
}

export function orderToGate(
  work: SchedulerWork,
  resource: ClusterResource,
  task: string,
  gate: ScheduledAction,
): void {
  const flags = MIN_RUNNABLE | FIRST_SHOWS_THEN;
  orderActions(work, scheduledOperationOf(resource, task), gate, flags);
}
