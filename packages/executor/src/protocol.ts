/** The executor's inputs and effects. */
import type {
  AgentName,
  CallId,
  CheckRecovery,
  EpochMs,
  Milliseconds,
  Note,
  ResourceId,
} from '@holdfast/base';

/** An operation on a resource. It runs once if `intervalMs` is 0, and otherwise recurs until it is canceled. */
export type Operation = {
  readonly resource: ResourceId;
  readonly agent: AgentName;
  readonly task: string;
  readonly intervalMs: Milliseconds;
  /** The timeout, or 0 for no limit. */
  readonly timeoutMs: Milliseconds;
  /** If set, a systemd unit's own timeout extends `timeoutMs`, up to this limit. */
  readonly timeoutLimitMs?: Milliseconds;
  readonly startDelayMs: Milliseconds;
  /** Instance attributes and `CRM_meta_*` values, exactly as they are passed to the agent's environment. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Opaque data that is returned with every result (the transition key, C4.3). */
  readonly userData: string;
  /** Set if `failure-threshold` is greater than 1, and for a default monitor. */
  readonly tolerance?: {
    readonly threshold: number;
    readonly expectedRc: number;
    /** Whether failures count only after the monitor has succeeded once. */
    readonly mustPassFirst?: boolean;
  };
};

/** A problem that an agent reports for a resource that is still running. The code identifies it. */
export type OperationWarning = {
  readonly code: string;
  readonly message: string;
  /** The node could take over despite the warning. */
  readonly harmless?: boolean;
};

/** The result of a run, as recorded in the operation history (C0.1, C0.2, C1.6). */
export type OperationResult = {
  readonly rc: number;
  readonly status:
    | 'done'
    | 'cancelled'
    | 'timed-out'
    | 'unsupported'
    | 'error'
    | 'not-installed'
    | 'hard-error'
    /** A secret parameter's file could not be read, so the agent was not run (C1.11). */
    | 'no-secrets';
  /** The exit reason from the agent (`ocf-exit-reason:`) or from Holdfast, or an empty string. */
  readonly reason: string;
  /** Set if the host failed to examine the resource, so that the error shows nothing about its state. */
  readonly isUnknown?: true;
  readonly output: string;
  /** The last lines that the agent or service printed before a failure, masked. The executor adds them to the reason. */
  readonly lastOutput?: string | undefined;
  readonly warnings?: readonly OperationWarning[];
  /** Wall-clock time at which the run started, or 0 if unknown. */
  readonly startedAt: EpochMs;
  readonly execMs: Milliseconds;
  /**
   * For a running resource, the parameters that require a restart when changed. Undefined if the agent does not
   * support reloading or did not report them.
   */
  readonly restartParameters?: readonly string[];
  /** Set if a service check has failed this monitor. */
  readonly checkRecovery?: CheckRecovery;
  /** Identifies the run of the service that the operation has found, if the agent can tell one run from the next. */
  readonly invocation?: string;
};

/** An operation that an earlier daemon on this node started but never finished. */
export type InterruptedOperation = Pick<Operation, 'resource' | 'agent' | 'task'> & {
  readonly startedAt: EpochMs;
  /** For a live migration, the names of both nodes. */
  readonly migration?: { readonly source: string; readonly target: string } | undefined;
  /** Set if the operation itself completed. This applies to a migration whose source has not been stopped yet. */
  readonly isDone?: boolean | undefined;
};

export type FailedCheck = { readonly reason: string; readonly recovery: CheckRecovery };

export type ExecutorInput =
  | { readonly kind: 'execute'; readonly op: Operation }
  /** Cancels a recurring operation. The cancellation is reported exactly once, even if there was no such operation. */
  | {
      readonly kind: 'cancel';
      readonly resource: ResourceId;
      readonly task: string;
      readonly intervalMs: Milliseconds;
      readonly userData: string;
    }
  | { readonly kind: 'exited'; readonly call: CallId; readonly result: OperationResult }
  /**
   * The agent has not started yet because this node is not ready to run it, so the operation's timeout is restarted.
   */
  | { readonly kind: 'postponed'; readonly call: CallId }
  /** The service has a timeout of its own for this call. It applies only if the operation has a `timeoutLimitMs`. */
  | { readonly kind: 'own-timeout'; readonly call: CallId; readonly timeoutMs: Milliseconds }
  /** A process of the resource has exited, so its most frequent monitor is due now. The driver limits the rate. */
  | { readonly kind: 'process-exited'; readonly resource: string }
  /** Makes the most frequent monitor due. With `failure`, that run fails even if the agent finds the resource running. */
  | { readonly kind: 'monitor-due'; readonly resource: string; readonly failure?: FailedCheck }
  /**
   * Refuses the queued operations because they were requested in a membership view that has ended. Recurring
   * operations wait for the next tick.
   */
  | { readonly kind: 'refuse-waiting' }
  | { readonly kind: 'tick' };

export type ExecutorEffect =
  | { readonly kind: 'run'; readonly call: CallId; readonly op: Operation }
  /**
   * Kills the call and all its child processes. An `exited` input arrives once the call has actually exited. The exit
   * is not reported, but no other operation runs on the resource until then (C1.7.2). With `isAlone`, the child
   * processes are left running for an administrator to inspect (`on-fail=block`, C1.7.1).
   */
  | { readonly kind: 'kill'; readonly call: CallId; readonly isAlone?: boolean }
  /**
   * Reports a result. A one-time operation is reported once; a recurring one on its first result, and then only when
   * rc or status changes (C2).
   */
  | {
      readonly kind: 'report';
      readonly call: CallId;
      readonly op: Operation;
      readonly result: OperationResult;
      readonly queueMs: Milliseconds;
    }
  /** The operation was never started. */
  | { readonly kind: 'refused'; readonly op: Operation }
  | Note;
