/** The methods for the cluster as a whole: status, quorum, corosync.conf and alerts. */
import {
  count,
  dictionary,
  flag,
  integer,
  list,
  number,
  oneOf,
  optional,
  orNull,
  record,
  text,
  texts,
  type ValueOf,
  word,
} from '../schema-parts.ts';
import { cablingRecord } from './cabling.ts';
import { nothing, outcome } from './common.ts';
import {
  alertFailureRecord,
  diskTroubleRecord,
  failingResourceRecord,
  resourceRetryRecord,
  resourceWarningRecord,
} from './member-reports.ts';

/**
 * This limit exceeds the vote count of any real cluster. A larger value is assumed to be a typo, which would make
 * quorum permanently unreachable.
 */
const VOTES_MAX = 1_000_000;

/** The range of both times of a cluster shutdown. */
export const CLUSTER_SHUTDOWN_MS = { min: 5000, max: 86_400_000 } as const;
const shutdownTime = integer(CLUSTER_SHUTDOWN_MS.min, CLUSTER_SHUTDOWN_MS.max);

const linkRecord = record({
  link: count,
  node: text,
  state: oneOf('up', 'down', 'no-interface'),
  /** The mean round-trip time, or null before the first measurement. */
  rttMs: orNull(number),
  /** Number of times that the link has gone down since the daemon started. */
  downs: count,
  /** The peer's address; `localAddress` is this node's. */
  address: text,
  localAddress: text,
  /** The time at which the link last went up or down, or else the daemon's start time. */
  sinceMs: count,
});

export type LinkRecord = ValueOf<typeof linkRecord>;

const clusterStatus = record({
  cluster: text,
  node: text,
  version: text,
  nodeId: count,
  dc: orNull(text),
  ring: record({
    id: text,
    state: text,
    members: texts,
    /** All ring addresses. */
    addresses: texts,
    /** The state of every link to every other node, as seen from this node. */
    links: list(linkRecord),
  }),
  quorum: record({
    quorate: flag,
    totalVotes: count,
    expectedVotes: count,
    needed: count,
    flags: texts,
    waitingFor: texts,
    /** Members with a different corosync.conf, and the sections that differ. */
    strangers: list(record({ node: text, sections: texts })),
    /** The quorum device's votes and whether this node counts them, or null if there is no device. */
    device: orNull(record({ votes: count, counted: flag })),
  }),
  /** The nodes that this daemon has seen leave, and when. A node that has left cleanly has no `cause`. */
  lost: list(
    record({ node: text, sinceMs: count, cause: optional(oneOf('power-loss', 'failure')) }),
  ),
  /** The time at which quorum was last gained or lost, or else the daemon's start time. */
  quorumSinceMs: count,
  /** Set while this node is leaving because of another node's release. Says why. */
  staysOut: optional(text),
  /** Says whether and when this node of a pair will stop waiting for its peer. */
  resumeWait: optional(text),
  /** Members that cannot write their state. */
  disks: list(diskTroubleRecord),
  resourceWarnings: optional(list(resourceWarningRecord)),
  /** The protections that the cluster has added to the files of a resource, with their reasons. */
  resourceAdditions: optional(
    list(record({ node: text, resource: text, code: text, message: text })),
  ),
  failingResources: optional(list(failingResourceRecord)),
  resourceRetries: optional(list(resourceRetryRecord)),
  alertFailures: optional(list(alertFailureRecord)),
  /** The primitives whose `service-check` passes on a node that runs them. */
  passingChecks: optional(texts),
  /** The primitives whose `service-check` neither passes nor fails on a node that runs them. */
  unknownChecks: optional(list(record({ resource: text, reason: text }))),
  /** The primitives whose `service-check` fails on a node that runs them. `isDefinite` means that they answer with an error. */
  failingChecks: optional(list(record({ resource: text, reason: text, isDefinite: flag }))),
  /** True if these passes are known to follow the last start and the last change of the check. */
  areChecksCurrent: optional(flag),
  /** The addresses of hot standbys that a node serves in place of their silent owner. Absent if there are none. */
  loans: optional(list(record({ resource: text, borrower: text }))),
  /** This node's interfaces and cables. Only a pair has this field. */
  cabling: optional(cablingRecord),
  /** Set if a change of the configuration that is made now could still be lost. */
  areChangesAtRisk: optional(flag),
  /** The URL of each member's dashboard. Absent if there are none. */
  dashboards: optional(dictionary(text)),
  /** The members whose wall clock differs from this node's. Absent if there are none. */
  clockSkews: optional(list(record({ node: text, aheadMs: number, nowMs: number }))),
  /** The last `crm cluster shutdown`, with the resources that this node did not see stop. */
  lastShutdown: optional(record({ atMs: count, active: texts })),
  /** The controller's state: `idle`, `scheduling`, `transition`, `joining` or `waiting`. */
  controller: text,
  /** Warnings that an operator must see, such as unencrypted traffic, disabled fencing or repeated fencing failures. */
  warnings: texts,
  counters: dictionary(number),
});

export type ClusterStatus = ValueOf<typeof clusterStatus>;

const stopProgress = record({
  /**
   * The conditions that the node is waiting for. `what` describes each one as a clause; `ageMs` and `limitMs` are the
   * elapsed time and the timeout, or null if unknown.
   */
  waitsFor: list(record({ what: text, ageMs: orNull(count), limitMs: orNull(count) })),
  /**
   * Time until the node leaves even if resources are still running (`shutdown-escalation`), or null if it is not
   * stopping.
   */
  escalatesInMs: orNull(count),
});

export type RpcStopProgress = ValueOf<typeof stopProgress>;

const quorumDeviceRecord = record({
  host: text,
  algorithm: text,
  /** The arbitrator's vote for this node's partition: `yes`, `no`, `waiting` (undecided) or `none`. */
  word: text,
  port: count,
  votes: count,
  isConnected: flag,
  counted: flag,
  /** The logged reason why the arbitrator is not connected, or null if there is no current problem. */
  trouble: orNull(text),
  /** Null if heuristics are disabled. */
  heuristics: orNull(
    record({
      mode: text,
      commands: list(record({ name: text, command: text })),
      /** The result of the last run, `pass` or `fail`, or null before the first run. */
      result: orNull(text),
      /** The command that failed and how it failed. */
      failure: orNull(text),
    }),
  ),
});

export type QuorumDeviceRecord = ValueOf<typeof quorumDeviceRecord>;

const confChangeRecord = record({
  /** The dotted name of the setting, such as `totem.token`. */
  key: text,
  /** The old value, or an empty string if it was not set. */
  from: text,
  to: text,
  /** `now` if the reload applies the change, or `restart` if it takes effect when holdfastd restarts. */
  effect: oneOf('now', 'restart'),
});

export type ConfChangeRecord = ValueOf<typeof confChangeRecord>;

const reloadReport = record({
  outcome: text,
  changes: list(confChangeRecord),
  /** Warnings about the file, one sentence each. */
  warnings: texts,
});

export type ReloadReport = ValueOf<typeof reloadReport>;

const alertTestResult = record({
  /** The recipient's id, or empty if the alert has none. */
  recipient: text,
  /** Null if the program succeeded. */
  failure: orNull(text),
});

export type RpcAlertTestResult = ValueOf<typeof alertTestResult>;

export const CLUSTER_METHODS = {
  /** Returns everything that `crm status` needs besides the CIB. */
  'cluster.status': { params: nothing, result: clusterStatus },
  /** Leaves the cluster: stops all resources on this node, then terminates the daemon. */
  'cluster.stop': {
    params: record({
      user: word,
      /** Stops the resources on all nodes instead of moving them. */
      shutdown: optional(record({ timeoutMs: shutdownTime, restartAfterMs: shutdownTime })),
    }),
    /** During a cluster shutdown, `active` lists the resources that are not known to have stopped. */
    result: record({ outcome: text, active: optional(texts) }),
  },
  /** Returns what a stopping node is waiting for. */
  'cluster.stopping': { params: nothing, result: stopProgress },
  /** Returns what the DC is waiting for, or null if it is idle. `inMs` is the time until it reconsiders. */
  'cluster.waiting': {
    params: nothing,
    result: record({
      dc: orNull(text),
      wait: orNull(record({ reason: text, inMs: orNull(count) })),
    }),
  },
  /** Returns the arbitrator as this node sees it, or null if corosync.conf has none. */
  'quorum.device': { params: nothing, result: record({ device: orNull(quorumDeviceRecord) }) },
  /**
   * Stops waiting for nodes that have not been seen since startup. The operator takes responsibility for their state.
   */
  'quorum.unblock': { params: record({ user: word }), result: outcome },
  /** Sets the expected votes on every member. */
  'quorum.expect': {
    params: record({ votes: integer(1, VOTES_MAX), user: word }),
    result: outcome,
  },
  /**
   * Rereads corosync.conf on every member and applies the settings that can change at run time, on all members or
   * none. With `dry`, only reports what would change on this node.
   */
  'corosync.reload': { params: record({ dry: flag, user: word }), result: reloadReport },
  /** Calls an alert's program on a member, once for each enabled recipient. */
  'alert.test': {
    params: record({ alert: word, node: word, user: word }),
    result: record({ results: list(alertTestResult) }),
  },
};
