/**
 * The typed model of the status section, which holds what nodes report as opposed to what is configured. It can be
 * serialized as JSON and sent to a joining node. Its fields correspond to those of `<node_state>` and `<lrm_rsc_op>`.
 */
import type { AgentName, CheckRecovery, NodeName } from '@holdfast/base';

/** One `<lrm_rsc_op>`: the last result of one operation of one resource on one node. */
export type HistoryEntry = {
  /** `<resource>_<task>_<interval ms>`, or `…_last_failure_0` for a retained failure. */
  readonly id: string;
  readonly task: string;
  readonly intervalMs: number;
  /** The key of the operation, such as `web_monitor_10000`. */
  readonly operationKey: string;
  /** The call ID, or -1 if the operation is pending or was never passed to an executor. */
  readonly callId: number;
  /** The agent's exit code, or -1 if none was recorded. */
  readonly rc: number;
  /**
   * The execution status (C0.2), such as 0 (Done), 1 (Cancelled), 2 (Timed out), 4 (Error) or -1 (Pending). -2 means
   * that none was recorded.
   */
  readonly opStatus: number;
  /** The expected exit code, taken from the transition key. */
  readonly targetRc: number;
  /** `<action>:<transition>:<target rc>:<uuid>`. */
  readonly transitionKey: string;
  readonly exitReason: string;
  /** The wall clock time in seconds at which this exit code was first seen, or 0 if it was not recorded. */
  readonly lastRcChange: number;
  readonly lastRun: number | undefined;
  readonly execMs: number;
  readonly queueMs: number;
  readonly opDigest: string | undefined;
  readonly opForceRestart: string | undefined;
  readonly opRestartDigest: string | undefined;
  readonly opSecureParams: string | undefined;
  readonly opSecureDigest: string | undefined;
  /** Set if the daemon has removed the digests, because the reader may not see the parameters' secrets. */
  readonly areDigestsMasked?: boolean;
  /** Set if a service check has failed this monitor, and the resource has not been started on the node since. */
  readonly checkRecovery?: CheckRecovery | undefined;
  readonly onNode: NodeName | undefined;
  readonly migrateSource: string | undefined;
  readonly migrateTarget: string | undefined;
  /** The feature set with which the entry's digests were computed, if recorded. */
  readonly featureSet: string | undefined;
};

/** The attribute by which clients see that a member in safe mode may run resources that it has not probed. */
export const UNPROBED_MEMBER = '#unprobed';

export type ResourceHistory = {
  readonly resource: string;
  readonly agent: AgentName;
  readonly container: string | undefined;
  /** The wall clock time, in seconds, at which the resource was locked to this node after the node's clean shutdown. */
  readonly shutdownLock?: number;
  /** The entries, in the order in which they appear in the status section. */
  readonly ops: readonly HistoryEntry[];
};

/** One `<node_state>`. */
export type CibNodeState = {
  readonly id: string;
  readonly name: NodeName;
  /** Set if the element had no name, in which case `name` is its ID. */
  readonly isNameless?: boolean;
  /** Whether the node is a member (`in_ccm`), or undefined if this is not recorded. */
  readonly inCluster: boolean | undefined;
  /** The wall clock time in seconds at which the node became a member, if recorded (newer Pacemaker versions). */
  readonly inClusterSince?: number;
  /** Whether the node's daemon is online in the process group (`crmd`). */
  readonly daemonOnline: boolean | undefined;
  /** The `join` attribute: `member`, `down`, `pending` or `banned`. */
  readonly join: string | undefined;
  /** The `expected` attribute: `member`, or `down` if the node left cleanly. */
  readonly expected: string | undefined;
  readonly nodeFenced: string | undefined;
  readonly inMaintenance: boolean;
  /** The `transient_attributes` as a flat map. They are removed when the node leaves. */
  readonly transientAttributes: Readonly<Record<string, string>>;
  /** The capacity reported by the node itself. It applies if no capacity is configured. */
  readonly transientUtilization?: Readonly<Record<string, string>>;
  /**
   * Private values, and newer values that are not yet in effect. Null means unset. They are hidden from the scheduler
   * and are not written to XML.
   */
  readonly unpublishedAttributes?: Readonly<Record<string, string | null>>;
  readonly history: readonly ResourceHistory[];
  /** Whether the element has `remote_node` set. */
  readonly remote: boolean;
};

/** Returns the state of a node that has not reported anything yet. */
export function newCibNodeState(id: string, name: NodeName): CibNodeState {
  return {
    id,
    name,
    inCluster: undefined,
    daemonOnline: undefined,
    join: undefined,
    expected: undefined,
    nodeFenced: undefined,
    inMaintenance: false,
    transientAttributes: {},
    history: [],
    remote: false,
  };
}

export type TicketState = {
  readonly id: string;
  readonly granted: boolean;
  readonly standby: boolean;
  readonly lastGranted: string | undefined;
  readonly attributes: Readonly<Record<string, string>>;
};

export type CibStatus = {
  readonly nodes: readonly CibNodeState[];
  readonly tickets: readonly TicketState[];
};
