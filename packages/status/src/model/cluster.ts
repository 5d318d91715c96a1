/** The cluster model for one calculation: options, nodes, resources, and findings from the status section. */
import type { Cib, HistoryEntry, TicketState } from '@holdfast/cib';
import type { ClusterNode } from './node.ts';
import type { ClusterResource } from './resource.ts';

export type NoQuorumPolicy = 'stop' | 'freeze' | 'ignore' | 'demote' | 'fence';
type PlacementStrategy = 'default' | 'utilization' | 'minimal' | 'balanced';
type HealthStrategy = 'none' | 'migrate-on-red' | 'only-green' | 'progressive' | 'custom';

/** Cluster properties as the calculation uses them (A1.3). Times are in milliseconds. */
export type ClusterStatusOptions = {
  readonly isQuorate: boolean;
  readonly quorumPolicy: NoQuorumPolicy;
  readonly isSymmetric: boolean;
  readonly isMaintenance: boolean;
  readonly isFencing: boolean;
  /** True if there is no fencing, and no resource needs it. */
  readonly isHotStandbyOnly: boolean;
  readonly fencingAction: 'reboot' | 'off';
  readonly fencingTimeout: string;
  readonly hasWatchdog: boolean;
  readonly isFencingConcurrent: boolean;
  readonly isStartupFencing: boolean;
  readonly priorityFencingDelayMs: number;
  readonly nodePendingTimeoutMs: number;
  readonly fencesRemoteWithoutQuorum: boolean;
  readonly isStartFailureFatal: boolean;
  readonly probes: boolean;
  readonly clusterDelay: string;
  readonly batchLimit: number;
  readonly migrationLimit: number;
  readonly stopsAll: boolean;
  readonly stopsRemoved: boolean;
  readonly cancelsRemoved: boolean;
  readonly healthStrategy: HealthStrategy;
  readonly healthBase: number;
  readonly healthGreen: number;
  readonly healthYellow: number;
  readonly healthRed: number;
  readonly placement: PlacementStrategy;
  readonly isShutdownLock: boolean;
  readonly shutdownLockLimitMs: number;
  readonly clusterName: string | undefined;
};

/** A requirement derived from the status section. The scheduler turns these findings into actions (B1.7). */
export type StatusFinding =
  | {
      /** The node must be fenced if possible. */
      readonly kind: 'fence';
      readonly node: ClusterNode;
      readonly reason: string;
      readonly hasPriorityDelay: boolean;
    }
  | {
      readonly kind: 'stop' | 'demote' | 'forget-history';
      readonly resource: ClusterResource;
      readonly node: ClusterNode;
      /** Whether the resource was managed at the time of the finding. A later history entry may make it unmanaged. */
      readonly wasManaged: boolean;
      /**
       * The failed operation that caused the finding. Undefined if there is none or it belongs to a launched
       * resource.
       */
      readonly failure: HistoryEntry | undefined;
    }
  | {
      /** The resource turned out to be inactive on the node, so the stop actions recorded so far become optional. */
      readonly kind: 'spare-stops';
      readonly resource: ClusterResource;
      readonly node: ClusterNode;
    }
  | {
      /** A recurring operation is active on the node. */
      readonly kind: 'recurring';
      readonly resource: ClusterResource;
      readonly node: ClusterNode;
      readonly task: string;
      readonly intervalMs: number;
    }
  | {
      readonly kind: 'clear-fail-count';
      readonly resource: ClusterResource;
      readonly node: ClusterNode;
      readonly wasManaged: boolean;
      /**
       * Whether the node was reachable at the time of the finding. A later history entry may show that the guest must
       * restart.
       */
      readonly wasReachable: boolean;
      readonly reason: string;
    }
  | {
      /**
       * Requests a check, once all resources have been assigned, of whether the parameters have changed since this
       * failure.
       */
      readonly kind: 'compare-parameters';
      readonly resource: ClusterResource;
      readonly node: ClusterNode;
      readonly entry: HistoryEntry;
    };

/** A failed operation that has not yet been resolved. */
export type FailedOperation = {
  readonly resource: ClusterResource;
  readonly node: ClusterNode;
  readonly entry: HistoryEntry;
};

/**
 * Defaults that are evaluated once for all resources. A field is undefined if it depends on a rule and must be
 * evaluated case by case.
 */
export type RuleFreeDefaults = {
  /** Resource defaults. */
  readonly meta: ReadonlyMap<string, string> | undefined;
  /** Operation defaults. */
  readonly options: ReadonlyMap<string, string> | undefined;
};

export type Cluster = {
  readonly cib: Cib;
  /** Wall-clock time in seconds. */
  readonly now: number;
  readonly options: ClusterStatusOptions;
  readonly defaults: RuleFreeDefaults;
  /** Whether an explanation was requested. If so, the causes of each score are recorded. */
  readonly isExplained: boolean;
  /** Nodes in natural order of their names (A1.4.2). */
  readonly nodes: ClusterNode[];
  readonly nodeById: Map<string, ClusterNode>;
  /** Nodes by lowercase name. */
  readonly nodeByName: Map<string, ClusterNode>;
  /** Top-level resources in processing order (A1.5.6). */
  resources: ClusterResource[];
  readonly byId: Map<string, ClusterResource>;
  /** The first resource found under each history name. */
  readonly byHistoryName: Map<string, ClusterResource>;
  /** Maps each template ID to the IDs of the resources derived from it. */
  readonly templates: Map<string, string[]>;
  readonly tickets: ReadonlyMap<string, TicketState>;
  readonly usesUnfencing: boolean;
  /** Whether a role without a monitor gets one (`read/default-monitors.ts`). */
  readonly hasDefaultMonitors: boolean;
  /** Whether any fence device is configured. */
  hasFenceDevice: boolean;
  dc: ClusterNode | undefined;
  /** Findings in order of discovery. */
  readonly findings: StatusFinding[];
  /** Failed operations in the order in which the histories are read. */
  readonly failures: FailedOperation[];
  /** Fail counts that will be cleared. They do not cause a ban even if they have reached the migration threshold. */
  readonly clearing: Set<string>;
  /** Recurring operations whose failure has expired. These operations are rescheduled (B1.7.7). */
  readonly expired: Set<HistoryEntry>;
  /** Containers that must be stopped after all histories have been read (A2.1). */
  readonly stopLater: ClusterResource[];
  /** Time in seconds of the next change that depends only on the clock. */
  recheckAt: number | undefined;
};

/** Returns a key that identifies a resource on a node. */
export function resourceStatusNodeKey(resource: ClusterResource, node: ClusterNode): string {
  return `${resource.id} ${node.id}`;
}

export function noteStatusRecheck(cluster: Cluster, seconds: number): void {
  if (seconds <= cluster.now) return;
  cluster.recheckAt = Math.min(cluster.recheckAt ?? seconds, seconds);
}
