/** What is known of the decision about one resource. */
import type { ClusterResource } from '@holdfast/status';
import type { ActionReason } from './action-reasons.ts';
import type { DecisionCause } from './cause.ts';
import type { ExplainedFailure } from './failures.ts';
import type { PartPlace } from './place.ts';
import type { RoleStanding } from './roles.ts';
import type { NodeStanding } from './standing.ts';
import type { ScheduleWayOut } from './ways-out.ts';

/** One primitive, or one instance of it. */
export type ExplainedPart = Omit<PartPlace, 'held' | 'stuck'> & {
  readonly isManaged: boolean;
  /** Why it runs nowhere, or cannot start where it is to be. */
  readonly stoppedBy: readonly DecisionCause[];
  /** Why it stays where it should not be. */
  readonly keptBy: readonly DecisionCause[];
};

export type ResourceScheduleExplanation = {
  readonly id: string;
  readonly variant: ClusterResource['variant'];
  /** Why nothing is done with it; empty: the cluster cares for it. */
  readonly unmanagedBy: readonly DecisionCause[];
  readonly parts: readonly ExplainedPart[];
  readonly standings: readonly NodeStanding[];
  /** Of a promotable clone, for each instance that has a node. */
  readonly roles: readonly RoleStanding[];
  readonly actions: readonly ActionReason[];
  readonly failures: readonly ExplainedFailure[];
  readonly wayOut: ScheduleWayOut | undefined;
};

/** The nodes it is not on for a reason: the one it has left first, then those it would like best. */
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
