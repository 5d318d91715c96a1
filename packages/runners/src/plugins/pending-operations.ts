/** The main thread's bookkeeping of pending plugin operations. */
import { killAgentProcesses } from '../process/child.ts';
import type { PluginAnswer, PluginJob } from './protocol.ts';

export type PluginEnd =
  | { readonly kind: 'done'; readonly answer: PluginAnswer }
  | { readonly kind: 'killed'; readonly output?: string }
  /** The thread exited twice while running the operation. */
  | { readonly kind: 'died'; readonly reason: string };

export type PendingPluginRun = {
  readonly job: PluginJob;
  readonly mark: string;
  readonly onEnd: (end: PluginEnd) => void;
  attempts: number;
  isSent: boolean;
  /** Number of pings answered since the operation was aborted, or undefined if it was not aborted. */
  answersSinceAbort: number | undefined;
};

export function hasAbortedPluginRun(pending: ReadonlyMap<number, PendingPluginRun>): boolean {
  return [...pending.values()].some((run) => run.answersSinceAbort !== undefined);
}

/**
 * An aborted action must finish before its thread has answered this many pings, or the thread is terminated. The limit
 * is higher while the action is waiting for file I/O, because the disk may be slow.
 */
const ANSWERS_AFTER_ABORT = 5;
const ANSWERS_WHILE_FINISHING = 100;

/** Counts an answered ping. Returns an aborted run that is overdue, or undefined if there is none. */
export function countPluginAnswer(
  pending: ReadonlyMap<number, PendingPluginRun>,
  finishing: readonly number[],
): PendingPluginRun | undefined {
  let overdue: PendingPluginRun | undefined;
  for (const [ticket, run] of pending) {
    if (run.answersSinceAbort === undefined) continue;
    run.answersSinceAbort += 1;
    const most = finishing.includes(ticket) ? ANSWERS_WHILE_FINISHING : ANSWERS_AFTER_ABORT;
    if (run.answersSinceAbort >= most) overdue ??= run;
  }
  return overdue;
}

/** Kills all processes that the run started, then reports its result. */
export function endPluginRun({ mark, onEnd }: PendingPluginRun, end: PluginEnd): void {
  void killAgentProcesses(undefined, mark).then(() => {
    onEnd(end);
  });
}
