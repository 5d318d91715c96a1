/** What plugins are doing, as the daemon's thread remembers it. */
import { killAgentProcesses } from './child.ts';
import type { PluginAnswer, PluginJob } from './plugin-protocol.ts';

export type PluginEnd =
  | { readonly kind: 'done'; readonly answer: PluginAnswer }
  | { readonly kind: 'killed'; readonly output?: string }
  /** The thread ended under it, twice. */
  | { readonly kind: 'died'; readonly reason: string };

export type PendingPluginRun = {
  readonly job: PluginJob;
  readonly mark: string;
  readonly onEnd: (end: PluginEnd) => void;
  attempts: number;
  isSent: boolean;
  /** Pings answered since this was aborted; undefined: it was not. */
  answersSinceAbort: number | undefined;
};

export function hasAbortedPluginRun(pending: ReadonlyMap<number, PendingPluginRun>): boolean {
  return [...pending.values()].some((run) => run.answersSinceAbort !== undefined);
}

/**
 * An aborted action must end before its thread has answered so many pings, or the thread is ended. It has longer
 * where it waits for a file: a slow disk is not its fault.
 */
const ANSWERS_AFTER_ABORT = 5;
const ANSWERS_WHILE_FINISHING = 100;

/** The thread has answered a ping. Undefined: what was aborted has ended, or still has time. */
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

/** Tells its end once all that it has started is gone. */
export function endPluginRun({ mark, onEnd }: PendingPluginRun, end: PluginEnd): void {
  void killAgentProcesses(undefined, mark).then(() => {
    onEnd(end);
  });
}
