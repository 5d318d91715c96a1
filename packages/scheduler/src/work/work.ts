/** The working state of one calculation: constraints, actions, orderings and scores. */
import type {
  PlacementPreference,
  ResourceStatusRole,
  Cluster,
  ClusterResource,
  ResourceHold,
  ResourceOperation,
  ScoreColocation,
} from '@holdfast/status';
import type { ScheduledAction } from './action.ts';

export type { PlacementPreference };

export type Colocation = ScoreColocation & {
  readonly dependentRole: ResourceStatusRole | undefined;
  readonly score: number;
  readonly attribute: string;
  /** Whether the dependent's node scores influence the placement of the primary. */
  readonly hasInfluence: boolean;
};

export type ScheduledTicketDependency = {
  readonly kind: 'ticket';
  readonly id: string;
  readonly ticket: string;
  readonly resource: ClusterResource;
  readonly role: ResourceStatusRole | undefined;
};

/** One side of an ordering: an existing action, or an operation whose actions are looked up later by key (B4.2.2). */
export type OrderingSide = ScheduledAction | ResourceOperation;

/**
 * The orderings, stored as parallel arrays. There are tens of thousands of orderings, and an object for each one would
 * cause a lot of copying.
 */
type Orderings = {
  readonly first: OrderingSide[];
  readonly then: OrderingSide[];
  readonly flags: number[];
  /** The constraint that created each ordering. Recorded only if an explanation was requested. */
  readonly constraints: (string | undefined)[] | undefined;
};

export type SchedulerWork = {
  readonly cluster: Cluster;
  /** All actions in creation order. */
  readonly actions: ScheduledAction[];
  /** Actions without a resource, by key. */
  readonly ownerless: Map<string, ScheduledAction[]>;
  readonly orderings: Orderings;
  /** ID of the constraint being unpacked. New orderings are attributed to it. */
  constraint: string | undefined;
  /** Location preferences, indexed by the resource that they name directly and sorted newest first. */
  readonly locationsOf: Map<ClusterResource, PlacementPreference[]>;
  /** All location preferences in creation order. */
  readonly locations: {
    readonly resource: ClusterResource;
    readonly location: PlacementPreference;
  }[];
  /** Colocations by dependent resource, sorted as specified in A4.2.14. */
  readonly primariesOf: Map<ClusterResource, Colocation[]>;
  readonly dependentsOf: Map<ClusterResource, Colocation[]>;
  readonly ticketsOf: Map<ClusterResource, ScheduledTicketDependency[]>;
  /** Formatted score lines, or undefined if scores were not requested. */
  readonly scores: string[] | undefined;
  /** Promotable clones whose role selection has started or finished. */
  readonly choosingRoles: Set<ClusterResource>;
  /** Resources whose node scores already include promotion scores. */
  readonly promotionAdded: Set<ClusterResource>;
  readonly promotionCombined: Set<ClusterResource>;
  /** The clones that must not be promoted on any other node than that of the hold. */
  readonly promotionHolds: Map<ClusterResource, ResourceHold>;
  /** Programs that get little time to stop, because their service check has failed, and timers that a recovery waits for. */
  readonly briefStops: Set<ClusterResource>;
  readonly checkLater: (() => void)[];
};

export function eachOrdering(
  work: SchedulerWork,
  visit: (
    work: SchedulerWork,
    first: OrderingSide,
    then: OrderingSide,
    flags: number,
    constraint: string | undefined,
  ) => void,
): void {
  const { first, then, flags, constraints } = work.orderings;
  for (let index = 0; index < flags.length; index += 1) {
    visit(
      work,
      first[index] as OrderingSide,
      then[index] as OrderingSide,
      flags[index] ?? 0,
      constraints?.[index],
    );
  }
}

export function newSchedulerWork(cluster: Cluster, wantsScores: boolean): SchedulerWork {
  return {
    cluster,
    actions: [],
    ownerless: new Map(),
    orderings: {
      first: [],
      then: [],
      flags: [],
      constraints: cluster.isExplained ? [] : undefined,
    },
    constraint: undefined,
    locationsOf: new Map(),
    locations: [],
    primariesOf: new Map(),
    dependentsOf: new Map(),
    ticketsOf: new Map(),
    scores: wantsScores ? [] : undefined,
    choosingRoles: new Set(),
    promotionAdded: new Set(),
    promotionCombined: new Set(),
    promotionHolds: new Map(),
    briefStops: new Set(),
    checkLater: [],
  };
}
