/** What a rehearsal needs from the node that runs it. */
import type { SafeFenceDelay } from '@holdfast/fencing';
import type { FailoverReadiness, RehearsalRequest, RehearsalRound } from '@holdfast/ipc';
import type { Ban } from './bans.ts';
import type { HostNamedPaths } from './host-named-data.ts';
import type { ClusterSituation } from './placement.ts';
import type { RehearsalRecord } from './record.ts';

export type RehearsalJob = {
  readonly request: RehearsalRequest;
  readonly rounds: readonly RehearsalRound[];
  /** The index of the next round. */
  readonly next: number;
};

/** A request to the daemon of another member. */
export type RehearsalCall =
  | { readonly kind: 'start'; readonly request: RehearsalRequest }
  | { readonly kind: 'lead'; readonly record: RehearsalRecord; readonly job: RehearsalJob }
  | { readonly kind: 'readiness' }
  | { readonly kind: 'cancel'; readonly id: string }
  | { readonly kind: 'check'; readonly target: string; readonly timeoutMs: number }
  | { readonly kind: 'host-named-paths'; readonly others: readonly string[] }
  | { readonly kind: 'listeners'; readonly addresses: readonly string[] };

/** An operation that fails rejects with a message for the user. */
export type RehearsalCluster = {
  readonly self: string;
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly situation: () => ClusterSituation;
  readonly isIdle: () => boolean;
  /** Returns the ID of the membership, or undefined while it changes. */
  readonly membership: () => string | undefined;
  /** Returns the verdict of a member, by default of this one. */
  readonly readiness: (node?: string) => Promise<FailoverReadiness>;
  /** Describes the change to the hosts that is running, or resolves with null. */
  readonly runningChange: () => Promise<string | null>;
  readonly preflight: () => Promise<void>;
  readonly fenceDelay: () => SafeFenceDelay | undefined;
  readonly setFenceDelay: (delay: SafeFenceDelay) => Promise<void>;
  /** Replaces all bans. They expire by themselves in case no node can remove them. */
  readonly setBans: (bans: readonly Ban[], lifetimeMs: number) => Promise<void>;
  readonly drill: (node: string, device: string) => Promise<void>;
  /** Returns the fence device that represents the node's watchdog, if that can be drilled. */
  readonly watchdogOf: (node: string) => string | undefined;
  readonly drillWatchdog: (node: string, limitMs: number) => Promise<void>;
  /** Queries the devices of the fencing paths that have never been tested. The results appear as findings. */
  readonly queryUntestedPaths: () => Promise<void>;
  /** Resolves with the reason why the check failed on that node, or with null. */
  readonly check: (node: string, target: string, timeoutMs: number) => Promise<string | null>;
  /** Returns a `tcp:` URL for each port on which the node would accept connections to one of the addresses. */
  readonly listeners: (node: string, addresses: readonly string[]) => Promise<readonly string[]>;
  /** Returns the node's names and, unless `others` is empty, the paths on its volumes that contain these or `others`. */
  readonly hostNamedPaths: (node: string, others: readonly string[]) => Promise<HostNamedPaths>;
  /** Returns the TCP ports on which preflight has seen the node's resources listen. */
  readonly resourcePorts: (node: string) => readonly string[];
};

export type RehearsalContext = RehearsalCluster & {
  readonly record: () => RehearsalRecord;
  readonly save: (change: Partial<RehearsalRecord>) => Promise<void>;
  /** Logs a step, and shows it to the client. */
  readonly report: (step: string) => Promise<void>;
  /** Records the result, and raises an alert if necessary. */
  readonly conclude: (isGood: boolean, text: string) => Promise<void>;
  readonly isCanceled: () => boolean;
  readonly handOver: (node: string, job: RehearsalJob) => Promise<void>;
};
