/** Creates resources and ranks their roles and variants. */
import type { ResourceStatusRole, ClusterResource, ResourceVariant } from './node-and-resource.ts';

export type {
  AllowedNodes,
  ResourceStatusRole,
  ClusterResource,
  AllowedNode,
  ResourceOperation,
  UnresolvedFailures,
  TaskFailure,
  BundleReplica,
  ResourceBlockCause,
  ResourceRequirement,
  ScoreCause,
  ScoreColocation,
  ScoreTerm,
} from './node-and-resource.ts';

const RANK: Readonly<Record<ResourceStatusRole, number>> = {
  Unknown: 0,
  Stopped: 1,
  Started: 2,
  Unpromoted: 3,
  Promoted: 4,
};

export function resourceStatusRoleRank(role: ResourceStatusRole): number {
  return RANK[role];
}

const VARIANT_RANK: Readonly<Record<ResourceVariant, number>> = {
  primitive: 1,
  group: 2,
  clone: 3,
  bundle: 4,
};

export function variantRank({ variant }: Pick<ClusterResource, 'variant'>): number {
  return VARIANT_RANK[variant];
}

export type ResourceTraits = Pick<
  ClusterResource,
  | 'id'
  | 'xmlId'
  | 'variant'
  | 'configured'
  | 'primitive'
  | 'agent'
  | 'parent'
  | 'meta'
  | 'number'
  | 'isInternal'
  | 'isCritical'
  | 'requires'
  | 'multipleActive'
  | 'stickiness'
  | 'threshold'
  | 'isOrdered'
  | 'isCollocated'
  | 'isInterleaved'
  | 'isPromotable'
  | 'instancesMax'
  | 'instancesPerNode'
  | 'instancesMin'
  | 'promotedMax'
  | 'promotedPerNode'
>;

/** Shared empty list, because most lists stay empty. */
const NOBODY: readonly never[] = [];

/** Shared empty map, because few resources have entries in these maps. */
const NOTHING: ReadonlyMap<never, never> = new Map<never, never>();
/** Shared until the first entry is added, at which point the resource gets its own collection. */
const NOWHERE = new Set<never>();
const NO_OPTIONS: ClusterResource['operationOptions'] = new Map();

/**
 * Creates an unassigned, stopped, managed resource (A1.5.5). Each field is listed explicitly because spreading
 * `traits` is several times slower.
 */
// eslint-disable-next-line max-lines-per-function -- one literal, see above
export function newClusterResource(traits: ResourceTraits): ClusterResource {
  return {
    // Frequently accessed fields come first so that they are adjacent in memory.
    variant: traits.variant,
    parent: traits.parent,
    children: NOBODY,
    id: traits.id,
    agent: traits.agent,
    primitive: traits.primitive,
    launcher: undefined,
    isRemoved: false,
    isManaged: true,
    isExclusive: false,
    placedBy: undefined,
    isReloading: false,
    known: NOWHERE,
    allowed: new Map(),
    active: NOBODY,
    role: 'Stopped',
    nextRole: 'Unknown',
    assigned: undefined,
    oldestAction: undefined,
    newestAction: undefined,
    newestOperation: undefined,

    xmlId: traits.xmlId,
    configured: traits.configured,
    meta: traits.meta,
    number: traits.number,
    isInternal: traits.isInternal,
    isCritical: traits.isCritical,
    requires: traits.requires,
    multipleActive: traits.multipleActive,
    stickiness: traits.stickiness,
    threshold: traits.threshold,
    isOrdered: traits.isOrdered,
    isCollocated: traits.isCollocated,
    isInterleaved: traits.isInterleaved,
    isPromotable: traits.isPromotable,
    instancesMax: traits.instancesMax,
    instancesPerNode: traits.instancesPerNode,
    instancesMin: traits.instancesMin,
    promotedMax: traits.promotedMax,
    promotedPerNode: traits.promotedPerNode,
    historyName: undefined,
    isUnique: true,
    isMaintenance: false,
    isBlocked: false,
    blockCause: undefined,
    isFailed: false,
    mustStop: false,
    isRemovedLaunched: false,
    isMigratable: false,
    isStartPending: false,
    isFailureIgnored: false,
    isNestingAllowed: false,
    isNotified: false,
    stopsUnexpected: false,
    priority: 0,
    failureTimeoutMs: 0,
    failureRetryMs: 0,
    reconnectMs: 0,
    dangling: NOBODY,
    unresolvedFailures: NOBODY,
    partialSource: undefined,
    partialTarget: undefined,
    canceledMigration: undefined,
    pending: undefined,
    pendingNode: undefined,
    masked: NOTHING,
    lockedTo: undefined,
    lockedSince: 0,
    launched: NOBODY,
    remoteNode: undefined,
    utilization: NOTHING,
    replicas: NOBODY,
    innerClone: undefined,
    isAssigned: false,
    refusal: undefined,
    isAssigning: false,
    isMerging: false,
    promotionPriority: 0,
    promotionTerms: undefined,
    steadyParameters: undefined,
    operationOptions: NO_OPTIONS,
  };
}
