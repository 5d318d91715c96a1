/** The inputs and effects of the service checks. */
import type { CheckAnswer, CheckNotice, CheckRecovery, CheckTarget, Note } from '@holdfast/base';
import type { ExecutorInput, ExecutorState } from '@holdfast/executor';
import type { CheckedService, Cluster, ClusterNode } from '@holdfast/status';
import type { RecoveryTally } from './policy.ts';

/** The failure of a check on one node, until the check passes on any node. The times are times of day. */
export type CheckOutage = {
  readonly sinceMs: number;
  /** The recoveries that this node has made since then. */
  readonly recoveries: number;
  /** Null if the failure is only reported. */
  readonly next: CheckRecovery | null;
  /** The first failed attempt after this time begins the recovery. Null if it has begun, or if none is planned. */
  readonly atMs: number | null;
  /** Whether the recovery waits, because the failure probably has another cause. */
  readonly isExcused: boolean;
  /** Whether the prompt recoveries have been used up. */
  readonly isBackoff: boolean;
};

/** A member's report about the check of one primitive. */
export type ServiceCheckRecord = RecoveryTally & {
  readonly node: string;
  readonly resource: string;
  /** Whether the service runs on this node and passes its check there. */
  readonly isPassing: boolean;
  /** The result of `passIdOf` if the check passes. */
  readonly passId?: string;
  /** The reason for the last failure on this node. It outlasts restarts and moves, until the check passes. */
  readonly failure: string | null;
  /** Accompanies `failure`. */
  readonly outage?: CheckOutage;
  /** When the last failure on this node began and ended. */
  readonly recovered?: { readonly sinceMs: number; readonly atMs: number };
  /** Set if the application that is starting on this node answers with an error. */
  readonly isDefinite?: boolean;
  /** The reason why this node cannot use the service as a client. */
  readonly clientFailure: string | null;
  /** The reason why this node's attempts neither pass nor fail, be it as the active node or as a client. */
  readonly unknown?: string;
  /** The result of `passIdOf` if `unknown` is set on a node that runs the service. */
  readonly unknownId?: string;
  /** Set while the service is starting on this node: the time that it gets. */
  readonly startLimitMs: number | null;
  readonly notices: readonly CheckNotice[];
};

export type CheckSituation = {
  readonly cluster: Cluster;
  readonly self: ClusterNode;
  readonly services: readonly CheckedService[];
  /** The reports of the other members. */
  readonly records: readonly ServiceCheckRecord[];
  readonly executor: Pick<ExecutorState, 'lanes' | 'warnings'>;
  /** The time of day. Without it, the reports have no `outage`. */
  readonly wallMs?: number;
};

export type ServiceCheckInput =
  /** Is due every second, and after an attempt has failed. */
  | { readonly kind: 'review'; readonly situation: CheckSituation }
  | { readonly kind: 'answer'; readonly attempt: number; readonly answer: CheckAnswer };

export type ServiceCheckEffect =
  /** Runs the check once. Exactly one `answer` must follow. */
  | {
      readonly kind: 'check';
      readonly attempt: number;
      readonly resource: string;
      readonly target: CheckTarget;
      readonly timeoutMs: number;
      /** The check as another node runs it. */
      readonly client: CheckedService['client'];
    }
  /** This node's complete report. Every review has one. */
  | { readonly kind: 'report'; readonly records: readonly ServiceCheckRecord[] }
  | Extract<ExecutorInput, { kind: 'monitor-due' }>
  | Note;
