/** The reports that each member replicates about itself, so that any node can respond on its behalf. */

export type RefusalRecord = {
  /** The node on which the change was requested. */
  readonly node: string;
  readonly atMs: number;
  readonly user: string;
  /** The typed command without secrets. Empty if it is unknown or hidden by ACLs. */
  readonly words: string;
  /** The error code, such as `invalid`, `no-quorum` or `failed`. */
  readonly code: string;
  /** One message per reason, the decisive one first. Empty if hidden by ACLs. */
  readonly reasons: readonly string[];
  /** Set if the change may have been applied despite the error. Versions up to 0.2.0 do not set it. */
  readonly isOutcomeUnknown?: boolean;
  /** The version of the configuration that remained active. */
  readonly version: string;
};

/** A problem that an agent reports for a resource that is still running. */
export type ResourceWarningRecord = {
  readonly node: string;
  readonly resource: string;
  /** A stable identifier, such as `not-replicating`. */
  readonly code: string;
  readonly message: string;
  /** When the code first appeared, by that node's clock. */
  readonly sinceMs: number;
};

/** A resource that fails again soon after each start. */
export type FailingResourceRecord = {
  readonly node: string;
  readonly resource: string;
  /** The number of consecutive starts that were followed by a failure. */
  readonly failures: number;
  /** The longest time from one of these starts to the detection of the failure. */
  readonly withinMs: number;
};

/** An alert whose last call on a node has failed. */
export type AlertFailureRecord = {
  readonly node: string;
  readonly alert: string;
  /** The recipient's id, or empty if the alert has none. */
  readonly recipient: string;
  readonly reason: string;
  /** The number of consecutive failures, and the time of the first. */
  readonly failures: number;
  readonly sinceMs: number;
};

export type DiskTroubleRecord = {
  readonly node: string;
  /** The operating system's error message. */
  readonly trouble: string;
  /**
   * The state directory and the mount point of its file system. Both are empty if an older daemon did not report
   * them.
   */
  readonly folder: string;
  readonly mountPoint: string;
  readonly sinceMs: number | null;
};
