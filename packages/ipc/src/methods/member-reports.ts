/** The record of a rejected change. */
import {
  count,
  flag,
  optional,
  orNull,
  record,
  text,
  texts,
  type ValueOf,
} from '../schema-parts.ts';

export const refusalRecord = record({
  /** The node on which the change was requested. */
  node: text,
  user: text,
  /** The command that the user typed, without secrets. Empty if it is unknown or hidden by ACLs. */
  words: text,
  /** The error code, such as `invalid`, `no-quorum` or `failed`. */
  code: text,
  /** The version of the configuration that remained active. */
  version: text,
  atMs: count,
  /** One message per reason, the decisive one first. Empty if hidden by ACLs. */
  reasons: texts,
  /** Set if the change may have been applied despite the error. */
  isOutcomeUnknown: optional(flag),
});

/** The reports that each member replicates about itself, so that any node can respond on its behalf. */
export type RefusalRecord = ValueOf<typeof refusalRecord>;

export const diskTroubleRecord = record({
  node: text,
  /** The operating system's error message. */
  trouble: text,
  /** The state directory and the mount point of its file system. */
  folder: text,
  mountPoint: text,
  sinceMs: orNull(count),
});

export type DiskTroubleRecord = ValueOf<typeof diskTroubleRecord>;

export const resourceWarningRecord = record({
  node: text,
  resource: text,
  /** A stable identifier, such as `not-replicating`. */
  code: text,
  message: text,
  /** When the code first appeared, by that node's clock. */
  sinceMs: count,
  /** Set if the agent has declared that the warning does not endanger a failover to this node. */
  isHarmless: optional(flag),
});

/** A problem that an agent reports for a resource that is still running. */
export type ResourceWarningRecord = ValueOf<typeof resourceWarningRecord>;

/** The next attempt to start a resource on a node on which it has failed. */
export const resourceRetryRecord = record({ node: text, resource: text, inMs: count });

export const failingResourceRecord = record({
  node: text,
  resource: text,
  /** The number of consecutive starts that were followed by a failure. */
  failures: count,
  /** The longest time from one of these starts to the detection of the failure. */
  withinMs: count,
});

/** A resource that fails again soon after each start. */
export type FailingResourceRecord = ValueOf<typeof failingResourceRecord>;

export const alertFailureRecord = record({
  node: text,
  alert: text,
  /** The recipient's id, or empty if the alert has none. */
  recipient: text,
  reason: text,
  /** The number of consecutive failures, and the time of the first. */
  failures: count,
  sinceMs: count,
});

/** An alert whose most recent call on a node failed. */
export type AlertFailureRecord = ValueOf<typeof alertFailureRecord>;
