/** Everything that goes into the executor and comes out of it. */
import type { AgentName, CallId, EpochMs, Milliseconds, Note, ResourceId } from '@holdfast/base';

/** One thing to do to a resource. `intervalMs` 0 means once; else it recurs until cancelled. */
export type Operation = {
  readonly resource: ResourceId;
  readonly agent: AgentName;
  readonly task: string;
  readonly intervalMs: Milliseconds;
  /** 0: no limit. */
  readonly timeoutMs: Milliseconds;
  readonly startDelayMs: Milliseconds;
  /** Instance attributes and `CRM_meta_*`, flat, exactly as the agent's environment gets them. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Opaque; comes back with every result (the transition key, C4.3). */
  readonly userData: string;
};

/** A problem that an agent reports for a resource that is still running. The code identifies it. */
export type OperationWarning = { readonly code: string; readonly message: string };

/** How a run ended, in the words of the operation history (C0.1, C0.2, C1.6). */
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
    /** A file with a parameter's value could not be read (C1.11); the agent was not run. */
    | 'no-secrets';
  /** The agent's own words (`ocf-exit-reason:`), or ours; empty for none. */
  readonly reason: string;
  readonly output: string;
  /** The last lines that the agent or service printed before a failure, masked. The executor adds them to the reason. */
  readonly lastOutput?: string | undefined;
  readonly warnings?: readonly OperationWarning[];
  /** Wall-clock time at which the run began; 0 where nobody can say. */
  readonly startedAt: EpochMs;
  readonly execMs: Milliseconds;
  /**
   * Of a resource that runs now: the parameters whose change needs a restart. Undefined where the agent
   * cannot take over any while it runs, or did not say.
   */
  readonly restartParameters?: readonly string[];
  /** Whoever ran it can go on by itself, until it ends in another way: see `repeat`. */
  readonly isRepeatable?: boolean | undefined;
};

/** What a former daemon of this node began to do to a resource, and nobody has made an end of. */
export type InterruptedOperation = Pick<Operation, 'resource' | 'agent' | 'task'> & {
  readonly startedAt: EpochMs;
  /** Of a live migration: the names of both nodes. */
  readonly migration?: { readonly source: string; readonly target: string } | undefined;
  /** It was done all the same: a migration whose source has not been stopped yet. */
  readonly isDone?: boolean | undefined;
};

/**
 * A call that was repeated is not any more. Either it runs, and has for so long: its `exited` follows. Or
 * it does not, and would have been due in so long.
 */
export type RepeatEnded = { readonly kind: 'repeat-ended'; readonly call: CallId } & (
  { readonly runningForMs: Milliseconds } | { readonly dueInMs: Milliseconds }
);

export type ExecutorInput =
  | { readonly kind: 'execute'; readonly op: Operation }
  /** Stops a recurring operation; reported as cancelled, exactly once, even if none was there. */
  | {
      readonly kind: 'cancel';
      readonly resource: ResourceId;
      readonly task: string;
      readonly intervalMs: Milliseconds;
      readonly userData: string;
    }
  | { readonly kind: 'exited'; readonly call: CallId; readonly result: OperationResult }
  /** The agent has not begun yet, for this node is not ready to run it: its time begins anew. */
  | { readonly kind: 'postponed'; readonly call: CallId }
  | RepeatEnded
  /** A process of the resource has exited, so its most frequent monitor is due now. */
  | { readonly kind: 'process-exited'; readonly resource: string }
  /** What waits was ordered by a view that is over: it is `refused`. Recurring operations wait for a tick. */
  | { readonly kind: 'refuse-waiting' }
  | { readonly kind: 'tick' };

export type ExecutorEffect =
  | { readonly kind: 'run'; readonly call: CallId; readonly op: Operation }
  /**
   * Kill the call and everything it started. Its `exited` comes when it is really gone: that is not
   * reported, but until then nothing else runs on the resource (C1.7.2). `isAlone`: what it started is
   * spared, for people to look into (`on-fail=block`, C1.7.1).
   */
  | { readonly kind: 'kill'; readonly call: CallId; readonly isAlone?: boolean }
  /**
   * Run this call again, each time its interval after the last end, as long as it ends as it did. Nothing
   * is told until that changes, it takes long, or `end-repeat` or `kill` comes: then `repeat-ended` is.
   * `rc`: as its last result said.
   */
  | {
      readonly kind: 'repeat';
      readonly call: CallId;
      readonly op: Operation;
      readonly rc: number;
    }
  /** Something else waits for the resource. */
  | { readonly kind: 'end-repeat'; readonly call: CallId }
  /**
   * One result. A one-off operation is reported once; a recurring one on its first result and then
   * only when rc or status changes (C2).
   */
  | {
      readonly kind: 'report';
      readonly call: CallId;
      readonly op: Operation;
      readonly result: OperationResult;
      readonly queueMs: Milliseconds;
    }
  /** It was never begun. */
  | { readonly kind: 'refused'; readonly op: Operation }
  | Note;
