/** The executor's current activity, for status output. */
import {
  type CallId,
  type Instant,
  type Milliseconds,
  milliseconds,
  type ResourceId,
} from '@holdfast/base';
import type { ExecutorState, ResourceQueue } from './lane.ts';

export type ResourceQueueView = {
  readonly resource: ResourceId;
  readonly running: RunningOperationView | undefined;
  /** Tasks in the order in which they will run. */
  readonly waiting: readonly string[];
  readonly recurring: readonly RecurringOperationView[];
};

export type RunningOperationView = {
  readonly call: CallId;
  readonly task: string;
  readonly intervalMs: Milliseconds;
  /** True after a timeout or cancellation, while the process has been killed but is not yet known to have exited. */
  readonly isKilled: boolean;
};

export type RecurringOperationView = {
  readonly task: string;
  readonly intervalMs: Milliseconds;
  /** Time until the next run, or undefined while the operation is queued or running. */
  readonly nextInMs: Milliseconds | undefined;
};

export function executorView(state: ExecutorState, now: Instant): readonly ResourceQueueView[] {
  return [...state.lanes].map(([resource, lane]) => ({
    resource,
    running: runningView(lane),
    waiting: lane.queue.map(({ op }) => op.task),
    recurring: lane.recurring.map(({ op, phase }) => ({
      task: op.task,
      intervalMs: op.intervalMs,
      nextInMs: phase.kind === 'idle' ? milliseconds(Math.max(0, phase.dueAt - now)) : undefined,
    })),
  }));
}

function runningView({ running }: ResourceQueue): RunningOperationView | undefined {
  if (running === undefined) return undefined;
  const { call, op, kind } = running;
  return { call, task: op.task, intervalMs: op.intervalMs, isKilled: kind === 'dying' };
}
