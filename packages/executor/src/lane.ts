/** The executor's state for one resource: its queued, running and recurring operations. */
import type { CallId, Instant, Milliseconds, ResourceId } from '@holdfast/base';
import type { FailedCheck, Operation, OperationResult, OperationWarning } from './protocol.ts';

export type ResourceWarnings = {
  /** Warnings keyed by the interval of the monitor that reported them, or by 0 for any other operation. */
  readonly sets: ReadonlyMap<number, readonly OperationWarning[]>;
  readonly active: readonly (OperationWarning & { readonly since: Instant })[];
};

/** A queued operation. Only the head of a queue is considered for execution (C1.8.2). */
type Waiting = {
  readonly op: Operation;
  readonly notBefore: Instant;
  /** Set for the retry of a probe that timed out. */
  readonly isRepeated?: true;
};

type Running =
  | {
      readonly kind: 'alive';
      readonly call: CallId;
      readonly op: Operation;
      readonly startedAt: Instant;
      readonly queueMs: Milliseconds;
      /** The deadline, or undefined if the operation has no timeout. */
      readonly killAt: Instant | undefined;
      readonly isRepeated?: true | undefined;
    }
  /**
   * The operation has been killed and reported, but is not yet known to have exited. If its process still exists at
   * `overdueAt`, an error is logged.
   */
  | {
      readonly kind: 'dying';
      readonly call: CallId;
      readonly op: Operation;
      readonly overdueAt: Instant | undefined;
      /** A probe that has not been reported yet and will be retried once this process has exited. */
      readonly repeats?: AliveOperation | undefined;
      /**
       * A timeout that will be reported once the agent has exited and its output is known, or at `until` at the
       * latest.
       */
      readonly unreported?: UnreportedTimeout | undefined;
    };

export type UnreportedTimeout = {
  readonly running: {
    readonly call: CallId;
    readonly op: Operation;
    readonly queueMs: Milliseconds;
  };
  readonly result: OperationResult;
  readonly until: Instant;
};

export type AliveOperation = Extract<Running, { readonly kind: 'alive' }>;
export type DyingOperation = Extract<Running, { readonly kind: 'dying' }>;

type Phase =
  | { readonly kind: 'idle'; readonly dueAt: Instant }
  | { readonly kind: 'queued' }
  /** `isDueAgain` is set if a process of the resource has exited, which the run in progress may not have seen. */
  | { readonly kind: 'running'; readonly isDueAgain?: true };

export type Recurring = {
  op: Operation;
  phase: Phase;
  /** The rc and status last reported, or undefined if nothing has been reported yet. */
  lastReport: string | undefined;
  /** How many failures in a row were tolerated, or `ended` if none is tolerated until the next success. */
  tolerated?: number | 'ended';
  hasPassed?: boolean;
  /** Set if the next run must fail, because the resource's service check has failed. */
  checkFailure?: FailedCheck | undefined;
};

export type ResourceQueue = {
  queue: Waiting[];
  running: Running | undefined;
  recurring: Recurring[];
  /** The operation with which the resource was last started or found running. A stop uses its parameters (C1.1.5). */
  startedWith: Operation | undefined;
  /** The latest `invocation` that an operation has reported. It changes if the service is restarted from outside. */
  invocation?: string | undefined;
};

/** Plain data, owned by one caller. Only `stepExecutor` modifies it. */
export type ExecutorState = {
  readonly lanes: Map<ResourceId, ResourceQueue>;
  /** How long to wait for the output of a killed agent before reporting the timeout. */
  readonly outputWaitMs: Milliseconds;
  lastCall: number;
  /** Wall clock minus monotonic clock in milliseconds, as derived from the last result. */
  wallOffsetMs: number | undefined;
  /** Contains only the resources that have warnings. */
  readonly warnings: Map<ResourceId, ResourceWarnings>;
  /** Increases whenever `warnings` changes. */
  warningsRevision: number;
};

export function resourceQueueOf(state: ExecutorState, resource: ResourceId): ResourceQueue {
  const found = state.lanes.get(resource);
  if (found !== undefined) return found;
  const created: ResourceQueue = {
    queue: [],
    running: undefined,
    recurring: [],
    startedWith: undefined,
  };
  state.lanes.set(resource, created);
  return created;
}

/** Removes empty queues, so that they do not accumulate while the daemon runs. */
export function forgetEmptyQueues(state: ExecutorState): void {
  for (const [resource, lane] of state.lanes) {
    const { queue, running, recurring, startedWith } = lane;
    if (queue.length > 0 || recurring.length > 0) continue;
    if (running === undefined && startedWith === undefined) state.lanes.delete(resource);
  }
}

export type OperationKey = Pick<Operation, 'task' | 'intervalMs'>;

/** Two recurring operations of a resource are the same if their task and interval match (C1.8.5). */
export function isSameOperationKey(one: OperationKey, other: OperationKey): boolean {
  return one.task === other.task && one.intervalMs === other.intervalMs;
}

/** Returns true if both operations call the same agent with the same parameters and timeout. */
export function isSameOperation(one: Operation, other: Operation): boolean {
  if (one.timeoutMs !== other.timeoutMs) return false;
  if (!isSameOperationAgent(one, other)) return false;
  const names = Object.keys(one.parameters);
  if (names.length !== Object.keys(other.parameters).length) return false;
  return names.every((name) => one.parameters[name] === other.parameters[name]);
}

export function isSameOperationAgent(one: Operation, other: Operation): boolean {
  return (
    one.agent.class === other.agent.class &&
    one.agent.provider === other.agent.provider &&
    one.agent.type === other.agent.type
  );
}
