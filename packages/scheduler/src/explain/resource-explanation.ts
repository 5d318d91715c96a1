/** The explanation of the decision for one resource. */
import type { ClusterResource } from '@holdfast/status';
import type { ActionReason } from './action-reasons.ts';
import type { DecisionCause } from './cause.ts';
import type { ExplainedFailure } from './failures.ts';
import type { PartPlace } from './place.ts';
import type { RoleStanding } from './roles.ts';
import type { NodeStanding } from './standing.ts';
import type { ScheduleWayOut } from './ways-out.ts';

/** A primitive or one of its instances. */
export type ExplainedPart = Omit<PartPlace, 'held' | 'stuck'> & {
  readonly isManaged: boolean;
  /** Reasons why the part does not run, or cannot start on its assigned node. */
  readonly stoppedBy: readonly DecisionCause[];
  /** Reasons why the part stays on a node that it should leave. */
  readonly keptBy: readonly DecisionCause[];
};

export type ResourceScheduleExplanation = {
  readonly id: string;
  readonly variant: ClusterResource['variant'];
  /** Reasons why the resource is unmanaged. Empty if it is managed. */
  readonly unmanagedBy: readonly DecisionCause[];
  readonly parts: readonly ExplainedPart[];
  readonly standings: readonly NodeStanding[];
  /** For a promotable clone, one entry per instance that has a node. */
  readonly roles: readonly RoleStanding[];
  readonly actions: readonly ActionReason[];
  readonly failures: readonly ExplainedFailure[];
  readonly wayOut: ScheduleWayOut | undefined;
};

/**
 * Returns the nodes that were rejected for the resource: first any node that it is leaving, then the rest by
 * descending preference.
 */
export function rejectedStandings(
  standings: readonly NodeStanding[],
  parts: readonly ExplainedPart[],
): readonly NodeStanding[] {
  const left = new Set(parts.flatMap(({ active }) => active));
  const places = new Set(parts.flatMap((part) => part.places));
  return standings
    .filter(({ isAssigned, node }) => !isAssigned && !places.has(node))
    .filter(({ barriers }) => places.size > 0 || barriers.length > 0)
    .sort((a, b) => Number(left.has(b.node)) - Number(left.has(a.node)) || b.wish - a.wish);
}
