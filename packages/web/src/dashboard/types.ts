/** The data that the dashboard's server sends to the browser. */
import type { FailoverVerdict, StatusProblem } from '@holdfast/crm-status';
import type {
  ClusterStatus,
  FailoverReadiness,
  FenceRecord,
  FencingStatus,
  LinkRecord,
  QuorumDeviceRecord,
  ServiceOverview,
  ServiceRecord,
} from '@holdfast/ipc';

export type Level = 'ok' | 'warning' | 'critical' | 'neutral';

export type Place = {
  readonly node: string;
  readonly role: 'Started' | 'Promoted' | 'Unpromoted';
  readonly isFailed: boolean;
};

export type ResourceRow = {
  readonly id: string;
  /** The agent of a primitive, or the kind of a collective resource. */
  readonly kind: string;
  readonly description: string;
  /** The top-level resource to which the row belongs. */
  readonly top: string;
  readonly state:
    | 'running'
    | 'borrowed'
    | 'disabled'
    | 'unmanaged'
    | 'stopped'
    | 'failed'
    | 'blocked'
    | 'unpromoted'
    | 'starting'
    | 'unknown'
    | 'lost';
  readonly isFenceDevice: boolean;
  readonly isPromotable: boolean;
  readonly isMaintenance: boolean;
  readonly isMoved: boolean;
  readonly places: readonly Place[];
};

export type NodeRow = {
  readonly name: string;
  readonly state:
    | 'online'
    | 'standby'
    | 'maintenance'
    | 'pending'
    | 'silent'
    | 'offline'
    | 'unclean';
  readonly isStandby: boolean;
  readonly isMaintenance: boolean;
};

/** The live state. It contains no value that changes while the cluster is idle. */
export type ClusterView = Pick<ClusterStatus, 'cluster' | 'node' | 'dc' | 'quorum' | 'warnings'> & {
  /** The configuration's version, without the counter of status updates. */
  readonly version: string;
  readonly isMaintenance: boolean;
  readonly overview: ServiceOverview;
  /** Each has only its latest outages. */
  readonly records: readonly ServiceRecord[];
  readonly nodes: readonly NodeRow[];
  readonly resources: readonly ResourceRow[];
  readonly problems: readonly StatusProblem[];
  /** Failures from which the resource has recovered. */
  readonly pastFailures: readonly {
    readonly resource: string;
    readonly text: string;
    readonly atMs: number;
  }[];
  readonly readiness: FailoverReadiness | null;
  readonly failover: FailoverVerdict;
  /** The services that are down, one clause each. */
  readonly outages: readonly string[];
  /** The other members, with the addresses of their dashboards if they have reported one. */
  readonly peers: readonly { readonly node: string; readonly url: string | null }[];
  readonly links: readonly Pick<LinkRecord, 'link' | 'node' | 'state'>[];
  readonly arbitrator: QuorumDeviceRecord | null;
  readonly fencing: FencingStatus;
  readonly fences: readonly FenceRecord[];
};

export type SessionInfo = {
  readonly name: string;
  readonly isScreen: boolean;
  readonly canWrite: boolean;
  /** The value of the header `X-Holdfast-Token`, which every POST request needs. */
  readonly token: string;
};

export type Table = readonly (readonly string[])[];

export type ResourceDetails = {
  readonly explanation: string;
  readonly parameters: Table;
  readonly operations: Table;
  readonly constraints: string;
  readonly log: string;
};

export type NodeDetails = Omit<ResourceDetails, 'log'>;

/** The predicted effect of an action or of an event. */
export type Forecast = {
  readonly command: string;
  /** The version of the configuration on which the forecast is based. */
  readonly base: string;
  readonly changes: readonly {
    readonly id: string;
    readonly before: readonly Place[];
    readonly after: readonly Place[];
  }[];
  readonly actions: readonly string[];
};

/** `warnings` are those that the command prints in the shell. */
export type Preview = Forecast & { readonly warnings: readonly string[] };
export type ActionResult = CommandOutput & Pick<Preview, 'warnings'>;

export type Action = { readonly name: string; readonly resource?: string; readonly node?: string };

export type Drawing =
  | {
      readonly kind: 'element';
      readonly name: string;
      readonly attributes: Readonly<Record<string, string>>;
      readonly children: readonly Drawing[];
    }
  | { readonly kind: string; readonly text: string };

export type TimelineView = {
  readonly fromMs: number;
  readonly toMs: number;
  readonly drawing: Drawing;
  readonly hiddenLanes: number;
  readonly decisions: readonly {
    readonly name: string;
    readonly atMs: number;
    readonly why: string;
    readonly summary: readonly string[];
  }[];
};

export type CommandOutput = { readonly text: string };
