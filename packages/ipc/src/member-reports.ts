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
  /** The version of the configuration that stayed in force. */
  readonly version: string;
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
