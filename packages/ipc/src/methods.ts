/**
 * The daemon's JSON-RPC 2.0 methods, as one table of parameters and results. The accompanying schemas validate both
 * directions.
 */
import type { DiagnosticMethods } from './diagnostic-methods.ts';
import type { FenceRace, FenceRecord, FencingStatus } from './fence-records.ts';
import type {
  AlertFailureRecord,
  DiskTroubleRecord,
  FailingResourceRecord,
  RefusalRecord,
  ResourceWarningRecord,
} from './member-reports.ts';

/** The response to a change, which reports how far it had been stored at that point. */
export type Receipt = {
  /** `admin_epoch.epoch.num_updates` after the change. */
  readonly version: string;
  /** Nodes that have the change on stable storage. */
  readonly storedOn: readonly string[];
  /**
   * True if no failure that the cluster is designed for can lose the change. If false, the change is stored on every
   * current member, but a node that is not confirmed off may lack it and win a later conflict.
   */
  readonly durable: boolean;
  readonly warnings: readonly string[];
};

export type Methods = DiagnosticMethods & {
  /**
   * Returns the whole CIB (configuration and status) as XML text, and its version. `withoutStatus` leaves the status
   * empty, which makes up most of the CIB if many resources are running.
   */
  'cib.query': {
    params: { section?: string; withoutStatus?: boolean };
    result: { xml: string; version: string };
  };
  /**
   * Replaces the configuration with `xml` (a complete `<cib>` or `<configuration>`), which is based on version
   * `base`. Fails with `stale` if another client has changed the configuration since, with `invalid` and a list of
   * all errors, or with `no-quorum` if this partition may not make changes.
   */
  'cib.replace': {
    params: { base: string; xml: string; user: string } & RpcChangeNote;
    result: Receipt;
  };
  /** Makes all changes made with `confirmWithinMs` permanent. `storedOn` is empty if none was awaiting confirmation. */
  'cib.confirm': { params: { user: string }; result: Receipt };
  /**
   * Lists the earlier configurations on this node's disk, newest first. Here and in `cib.version`, `isRead` means
   * that a person is viewing them, which clears the warnings about versions that lost a conflict with another
   * partition.
   */
  'cib.history': {
    params: { isRead?: boolean };
    result: { versions: readonly CibVersionRecord[] };
  };
  /** Returns one complete earlier configuration. */
  'cib.version': {
    params: { name: string; isRead?: boolean };
    result: { name: string; xml: string };
  };
  /**
   * Applies the difference between two `<configuration>` elements, `before` and `after`, from which unchanged parts
   * may be omitted. Concurrent changes by other clients are preserved; the request fails with `stale` only if both
   * modify the same item.
   */
  'cib.change': {
    params: { before: string; after: string; user: string } & RpcChangeNote;
    result: Receipt;
  };
  /** Returns the errors and warnings that the same `cib.change` would introduce. */
  'cib.verify': {
    params: { before: string; after: string };
    result: { faults: readonly RpcCibFault[] };
  };
  /** Returns each member's most recently rejected change, newest first. */
  'cib.refusals': { params: Record<string, never>; result: { refusals: readonly RefusalRecord[] } };
  /** Records a change that a client rejected itself without sending it, so that `cib.refusals` includes it. */
  'cib.refused': {
    params: { code: 'invalid' | 'stale'; reasons: readonly string[]; words: string; user: string };
    result: { outcome: string };
  };
  /**
   * Sets a node attribute, or removes it if `value` is null. `forever` stores it in the configuration, and `reboot`
   * in the status.
   */
  'node.attribute': {
    params: {
      node: string;
      name: string;
      value: string | null;
      lifetime: 'forever' | 'reboot';
      user: string;
    };
    result: Receipt;
  };
  /**
   * Changes transient attributes, which last until their node leaves. Responds when every member has the change, or
   * after one second; the change is not lost in that case. Setting an unchanged value costs nothing.
   */
  'attribute.update': { params: RpcAttributeUpdate; result: { outcome: string } };
  /**
   * Returns the newest values, including those that are still being dampened. Names that were never set are omitted.
   */
  'attribute.query': {
    params: { name?: string };
    result: { attributes: readonly AttributeRecord[] };
  };
  /** Applies all dampened values immediately. */
  'attribute.refresh': { params: { user: string }; result: { outcome: string } };
  /** Clears the failures and history of a resource on a node. An omitted resource or node means all. */
  'resource.cleanup': { params: RpcResourceCleanup; result: Receipt };
  /** Triggers recovery of a resource as if it had failed on the node. */
  'resource.fail': {
    params: { resource: string; node: string; user: string };
    result: { outcome: string };
  };
  /**
   * Writes a parameter to a file on every node, for the agent only; null removes it. All nodes must be members unless
   * `membersOnly` is set, in which case the outcome names the absent ones. Fails with `unsupported` if ring traffic
   * is not encrypted.
   */
  'resource.secret': {
    params: {
      resource: string;
      parameter: string;
      value: string | null;
      membersOnly: boolean;
      user: string;
    };
    result: { outcome: string };
  };
  /** Calls a resource's agent on this node, bypassing the cluster. The call is not recorded. */
  'resource.run': { params: RpcResourceRun; result: RpcResourceRunEnd };
  /** Requests fencing of a node. Responds when fencing is confirmed or has failed. */
  'fence.request': {
    params: { node: string; action: 'off' | 'on' | 'reboot'; user: string };
    result: { outcome: string };
  };
  /** Records an administrator's confirmation that a node is off. */
  'fence.confirm': { params: { node: string; user: string }; result: { outcome: string } };
  /**
   * Has the other nodes query each device, or only `device`, about a node. Nothing is switched unless `really` is
   * set.
   */
  'fence.drill': {
    params: { node: string; device?: string; really: boolean; user: string };
    result: { outcome: string };
  };
  'fence.status': { params: Record<string, never>; result: FencingStatus };
  'fence.race': { params: Record<string, never>; result: FenceRace };
  'fence.history': { params: Record<string, never>; result: { entries: readonly FenceRecord[] } };
  /** Returns everything that `crm status` needs besides the CIB. */
  'cluster.status': { params: Record<string, never>; result: ClusterStatus };
  /** Leaves the cluster: stops all resources on this node, then terminates the daemon. */
  'cluster.stop': { params: { user: string }; result: { outcome: string } };
  /** Returns what a stopping node is waiting for. */
  'cluster.stopping': { params: Record<string, never>; result: RpcStopProgress };
  /** Returns the arbitrator as this node sees it, or null if corosync.conf has none. */
  'quorum.device': { params: Record<string, never>; result: { device: QuorumDeviceRecord | null } };
  /**
   * Stops waiting for nodes that have not been seen since startup. The operator takes responsibility for their state.
   */
  'quorum.unblock': { params: { user: string }; result: { outcome: string } };
  /** Sets the expected votes on every member. */
  'quorum.expect': { params: { votes: number; user: string }; result: { outcome: string } };
  /**
   * Rereads corosync.conf on every member and applies the settings that can change at run time, on all members or
   * none. With `dry`, only reports what would change on this node.
   */
  'corosync.reload': { params: { dry: boolean; user: string }; result: ReloadReport };
  /** Lists the agents on this node, optionally of one class or provider. */
  'agent.list': {
    params: { class?: string; provider?: string };
    result: { agents: readonly string[] };
  };
  /** Lists the agent files and packages on this node that cannot be used. */
  'agent.broken': {
    params: Record<string, never>;
    result: { broken: readonly { readonly path: string; readonly reason: string }[] };
  };
  'agent.metadata': { params: { agent: string }; result: { xml: string } };
  /** Lists the units that systemd starts at boot on this node, independently of the cluster. */
  'agent.boot': { params: Record<string, never>; result: { units: readonly string[] } };
  /** Lists the decisions that this node made as DC, newest first. */
  'decision.list': {
    params: Record<string, never>;
    result: { decisions: readonly DecisionRecord[] };
  };
  /**
   * Returns one decision with its complete input CIB. `actions` lists the initiated actions, such as `web start on
   * haone`.
   */
  'decision.query': {
    params: { number: number };
    result: { decision: DecisionRecord; actions: readonly string[]; xml: string };
  };
  /** Explains the last decision for one resource or node. */
  explain: { params: { subject: string }; result: { lines: readonly string[] } };
};

export type RpcChangeNote = {
  /** The typed command, or the name of the program that makes the change, for the history. */
  words?: string;
  /** The change is rolled back after this time unless `cib.confirm` is called first. */
  confirmWithinMs?: number;
};

export type RpcCibFault = {
  readonly severity: 'error' | 'warning';
  /** The element's ID. This field, `attribute` and `value` are empty if they do not apply. */
  readonly element: string;
  readonly attribute: string;
  readonly value: string;
  readonly what: string;
  /** A stable identifier, set for the diagnostics that programs need to recognize. */
  readonly code?: string;
};

export type CibVersionRecord = {
  /** The name for `cib.version`: `13`, or `13@haone` if two partitions have each created a version 13. */
  readonly name: string;
  readonly version: string;
  /**
   * The time of the change, by the originating node's clock. This and the following text fields are empty if unknown.
   */
  readonly at: string;
  readonly user: string;
  readonly node: string;
  /** The typed command, or the name of the program that made the change. */
  readonly words: string;
  readonly isCurrent: boolean;
};

export type DecisionRecord = {
  /** The sequence number, which is local to the node that made the decision. */
  readonly number: number;
  readonly node: string;
  readonly atMs: number;
  /** The events since the previous decision that triggered this one. */
  readonly why: string;
  /** One line for each affected resource and each fencing operation, including blocked actions. */
  readonly summary: readonly string[];
  /** The transition number in that node's log, or null if no action could be taken. */
  readonly transition: number | null;
  /** The version of the configuration. */
  readonly version: string;
};

export type RpcResourceRun = {
  resource: string;
  /** The action, such as `start` or `monitor`. */
  task: string;
  /** The monitor's check level. */
  level?: number;
  user: string;
};

export type RpcResourceRunEnd = {
  /** The agent's exit code. */
  readonly rc: number;
  /** The reason for the failure, or an empty string if none was given. */
  readonly reason: string;
  readonly output: string;
  /** The messages of the agent's warnings; absent if there are none, and from daemons before 0.3.0. */
  readonly warnings?: readonly string[];
};

export type RpcResourceCleanup = {
  resource?: string;
  node?: string;
  /** Restricts the cleanup to failures of this operation, such as `monitor`. */
  operation?: string;
  /** The interval of that operation; 0 by default. */
  intervalMs?: number;
  /** If set, resources without failures keep their history and are not probed again. */
  onlyFailed?: boolean;
  user: string;
};

/** An attribute update. Exactly one of `name` and `pattern` must be given. */
export type RpcAttributeUpdate = {
  readonly name?: string;
  /** An extended regular expression that selects all existing names that it matches. */
  readonly pattern?: string;
  /** The node to update. If absent, all nodes are updated. */
  readonly node?: string;
  /**
   * The new value. `value++` and `value+=10` increment the previous value, and null deletes it. If absent, only the
   * delay changes.
   */
  readonly value?: string | null;
  /** The dampening delay, during which a new value waits for further changes before it takes effect. */
  readonly delayMs?: number;
  /**
   * If true, the delay applies only to new names (`-U … -d`). Otherwise the name's delay changes, and pending values
   * take effect immediately.
   */
  readonly delaysNewOnly?: boolean;
  /**
   * Whether the attribute is kept out of the CIB. Like `isUtilization`, this is fixed by the first value set for a
   * name.
   */
  readonly isPrivate?: boolean;
  readonly isUtilization?: boolean;
  readonly user: string;
};

export type AttributeRecord = {
  readonly name: string;
  readonly delayMs: number;
  readonly isPrivate: boolean;
  readonly isUtilization: boolean;
  /** The values by node. Nodes without a value are omitted. */
  readonly values: Readonly<Record<string, string>>;
};

export type RpcStopProgress = {
  /**
   * The pending waits. `what` is a clause; `ageMs` and `limitMs` are the elapsed time and the timeout, or null if
   * unknown.
   */
  readonly waitsFor: readonly {
    readonly what: string;
    readonly ageMs: number | null;
    readonly limitMs: number | null;
  }[];
  /**
   * Time until the node leaves even if resources are still running (`shutdown-escalation`), or null if it is not
   * stopping.
   */
  readonly escalatesInMs: number | null;
};

export type LinkRecord = {
  readonly link: number;
  readonly node: string;
  readonly state: 'up' | 'down' | 'no-interface';
  /** The mean round-trip time, or null before the first measurement. */
  readonly rttMs: number | null;
  /** Number of times that the link has gone down since the daemon started. */
  readonly downs: number;
  /** The peer's address; `localAddress` is this node's. Older daemons omit this and the following fields. */
  readonly address?: string;
  readonly localAddress?: string;
  /** The time at which the link last went up or down, or else the daemon's start time. */
  readonly sinceMs?: number;
};

export type ReloadReport = {
  readonly outcome: string;
  readonly changes: readonly ConfChangeRecord[];
  /** Warnings about the file, one sentence each. */
  readonly warnings: readonly string[];
};

export type ConfChangeRecord = {
  /** The dotted name of the setting, such as `totem.token`. */
  readonly key: string;
  /** The old value, or an empty string if it was not set. */
  readonly from: string;
  readonly to: string;
  /** `now` if the reload applies the change, or `restart` if it takes effect when holdfastd restarts. */
  readonly effect: 'now' | 'restart';
};

export type QuorumDeviceRecord = {
  readonly host: string;
  readonly port: number;
  readonly algorithm: string;
  readonly isConnected: boolean;
  /** The logged reason why it is not connected, or null if there is no current problem. */
  readonly trouble: string | null;
  /** Its vote for this node's partition: `yes`, `no`, `waiting` (undecided) or `none`. */
  readonly word: string;
  readonly votes: number;
  readonly counted: boolean;
  /** Null if heuristics are disabled. Older daemons omit this field. */
  readonly heuristics?: {
    readonly mode: string;
    readonly commands: readonly { readonly name: string; readonly command: string }[];
    /** The result of the last run, `pass` or `fail`, or null before the first run. */
    readonly result: string | null;
    /** The command that failed, and how. */
    readonly failure: string | null;
  } | null;
};

export type ClusterStatus = {
  readonly cluster: string;
  readonly node: string;
  readonly nodeId: number;
  readonly version: string;
  readonly dc: string | null;
  readonly ring: {
    readonly id: string;
    readonly state: string;
    readonly members: readonly string[];
    /** All ring addresses. */
    readonly addresses: readonly string[];
    /** Each link to each other node, as this node sees it. */
    readonly links: readonly LinkRecord[];
  };
  readonly quorum: {
    readonly quorate: boolean;
    readonly totalVotes: number;
    readonly expectedVotes: number;
    readonly needed: number;
    readonly flags: readonly string[];
    readonly waitingFor: readonly string[];
    /** Members with a different corosync.conf, and the sections that differ. */
    readonly strangers: readonly { readonly node: string; readonly sections: readonly string[] }[];
    /** The quorum device's votes and whether this node counts them, or null if there is no device. */
    readonly device: { readonly votes: number; readonly counted: boolean } | null;
  };
  /** The nodes that this daemon has seen leave, and when. Older daemons omit this field. */
  readonly lost?: readonly { readonly node: string; readonly sinceMs: number }[];
  /**
   * The time at which quorum was last gained or lost, or else the daemon's start time. Older daemons omit this and
   * the following optional fields.
   */
  readonly quorumSinceMs?: number;
  /** Members that cannot write their state. */
  readonly disks?: readonly DiskTroubleRecord[];
  readonly resourceWarnings?: readonly ResourceWarningRecord[];
  readonly failingResources?: readonly FailingResourceRecord[];
  readonly alertFailures?: readonly AlertFailureRecord[];
  /** The controller's state: `idle`, `scheduling`, `transition`, `joining` or `waiting`. */
  readonly controller: string;
  /** Warnings that an operator must see, such as unencrypted traffic, disabled fencing or repeated fencing failures. */
  readonly warnings: readonly string[];
  readonly counters: Readonly<Record<string, number>>;
};
