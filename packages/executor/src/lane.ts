/** What the executor knows of one resource: what waits, what runs, what recurs. */
import type { CallId, Instant, Milliseconds, ResourceId } from '@holdfast/base';
import type { Operation, OperationResult, OperationWarning } from './protocol.ts';

export type ResourceWarnings = {
  /** By the interval of the monitor that reported them; 0 for any other operation. */
  readonly sets: ReadonlyMap<number, readonly OperationWarning[]>;
  readonly active: readonly (OperationWarning & { readonly since: Instant })[];
};

/** An operation that has not begun. Only the head of a queue is looked at (C1.8.2). */
type Waiting = {
  readonly op: Operation;
  readonly notBefore: Instant;
  /** A probe that did not answer in time, asked once more. */
  readonly isRepeated?: true;
};

type Running =
  | {
      readonly kind: 'alive';
      readonly call: CallId;
      readonly op: Operation;
      readonly startedAt: Instant;
      readonly queueMs: Milliseconds;
      /** Undefined: it may take as long as it likes. */
      readonly killAt: Instant | undefined;
      readonly isRepeated?: true | undefined;
    }
  /** Killed and reported, but not known to be gone; at `overdueAt` that is worth telling. */
  | {
      readonly kind: 'dying';
      readonly call: CallId;
      readonly op: Operation;
      readonly overdueAt: Instant | undefined;
      /** Not reported yet: a probe that is asked again when this one is gone. */
      readonly repeats?: AliveOperation | undefined;
      /** A timeout that is reported when the agent has exited and its output is known, or else at `until`. */
      readonly unreported?: UnreportedTimeout | undefined;
    }
  /** Whoever runs agents repeats it by itself, and may be running it now. */
  | {
      readonly kind: 'repeated';
      readonly call: CallId;
      readonly op: Operation;
      /** That was asked for, and is not answered yet. */
      readonly isEnding: boolean;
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
export type RepeatedOperation = Extract<Running, { readonly kind: 'repeated' }>;

type Phase =
  | { readonly kind: 'idle'; readonly dueAt: Instant }
  | { readonly kind: 'queued' }
  | { readonly kind: 'running' };

type Recurring = {
  op: Operation;
  phase: Phase;
  /** rc and status as last reported; undefined: the asker has heard nothing yet. */
  lastReport: string | undefined;
};

export type ResourceQueue = {
  queue: Waiting[];
  running: Running | undefined;
  recurring: Recurring[];
  /** What the resource was last started or found running with; a stop uses it (C1.1.5). */
  startedWith: Operation | undefined;
};

/** Plain data, owned by one caller. Only `step` writes it. */
export type ExecutorState = {
  readonly lanes: Map<ResourceId, ResourceQueue>;
  /** How long the report of a timeout waits for the output of the killed agent. */
  readonly outputWaitMs: Milliseconds;
  lastCall: number;
  /** Wall clock minus monotonic clock, in ms, as the last result showed it. */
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

/** Removes empty lanes, so that they do not pile up while the daemon runs. */
export function forgetEmptyQueues(state: ExecutorState): void {
  for (const [resource, lane] of state.lanes) {
    const { queue, running, recurring, startedWith } = lane;
    if (queue.length > 0 || recurring.length > 0) continue;
    if (running === undefined && startedWith === undefined) state.lanes.delete(resource);
  }
}

export type OperationKey = Pick<Operation, 'task' | 'intervalMs'>;

/** Two recurring operations of one resource are the same when task and interval are (C1.8.5). */
export function isSameOperationKey(one: OperationKey, other: OperationKey): boolean {
  return one.task === other.task && one.intervalMs === other.intervalMs;
}

/** Whether the agent would be asked for exactly the same. */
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
