/** What each member reports of itself to the others, so that any node can answer for it. */

export type RefusalRecord = {
  /** Where the change was asked for. */
  readonly node: string;
  readonly atMs: number;
  readonly user: string;
  /** What was typed, without secrets; empty: unknown, or hidden by access rules. */
  readonly words: string;
  /** As in a fault: `invalid`, `no-quorum`, `failed` … */
  readonly code: string;
  /** One sentence each, the decisive one first; empty: hidden by access rules. */
  readonly reasons: readonly string[];
  /** Set if the change may have been applied despite the error. Versions up to 0.2.0 do not set it. */
  readonly isOutcomeUnknown?: boolean;
  /** The version of the configuration that stayed in force. */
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
  /** In the system's own words. */
  readonly trouble: string;
  /** The state folder and the mount point of its file system; empty: an older daemon does not say. */
  readonly folder: string;
  readonly mountPoint: string;
  readonly sinceMs: number | null;
};
