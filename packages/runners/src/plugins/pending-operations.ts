/** The daemon's bookkeeping of the operations of one plugin process and its successors. */
import { killAgentProcesses } from '../process/child.ts';
import type { PluginAnswer, PluginJob, ToPluginProcess } from './protocol.ts';

export type PluginEnd =
  | { readonly kind: 'done'; readonly answer: PluginAnswer }
  | { readonly kind: 'killed'; readonly output?: string }
  /** The process failed twice while running the operation, or could not be started. */
  | { readonly kind: 'died'; readonly reason: string };

export type PluginRequest = {
  readonly job: PluginJob;
  readonly mark: string;
  readonly onEnd: (end: PluginEnd) => void;
};

type Run = PluginRequest & {
  /** Number of process failures that the operation may have caused. */
  failures: number;
  isSent: boolean;
  /** Number of pings answered since the operation was aborted, or undefined if it was not aborted. */
  answersSinceAbort: number | undefined;
};

/**
 * Operations interrupted by a failure of the process are retried once in the next process, which is safe because agent
 * actions are idempotent.
 *
 * They are retried one at a time, so that an operation that crashes the process does not interrupt the others again.
 * The next retry starts concurrently only if the current one takes longer than `SUSPECT_APART_MS`, which allows for a
 * busy host.
 */
const FAILURES_MAX = 2;
const SUSPECT_APART_MS = 3000;

/**
 * An aborted action must finish before its process has answered this many pings, or the process is killed. The limit
 * is higher while the action is waiting for file I/O, because the disk may be slow.
 */
const ANSWERS_AFTER_ABORT = 5;
const ANSWERS_WHILE_FINISHING = 100;

type Connection = {
  readonly send: (message: ToPluginProcess) => void;
  readonly isSilent: () => boolean;
};

export class PluginOperations {
  readonly #connection: Connection;
  readonly #runs = new Map<number, Run>();
  #lastTicket = 0;
  #isReady = false;
  #suspectTimer: NodeJS.Timeout | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  get isEmpty(): boolean {
    return this.#runs.size === 0;
  }

  get hasAborted(): boolean {
    return [...this.#runs.values()].some((run) => run.answersSinceAbort !== undefined);
  }

  isWaiting(ticket: number): boolean {
    return this.#runs.get(ticket)?.isSent === false;
  }

  add(request: PluginRequest): number {
    this.#lastTicket += 1;
    const run = { ...request, failures: 0, isSent: false, answersSinceAbort: undefined };
    this.#runs.set(this.#lastTicket, run);
    if (this.#isReady) this.#send(this.#lastTicket, run);
    return this.#lastTicket;
  }

  /** Aborts an operation, which then ends as `killed`. Returns true if the process has to respond first. */
  abort(ticket: number, isPingOutstanding: boolean): boolean {
    const run = this.#runs.get(ticket);
    if (run === undefined || run.answersSinceAbort !== undefined) return false;
    if (!run.isSent) {
      this.#end(ticket, run, { kind: 'killed' });
      return false;
    }
    this.#connection.send({ kind: 'abort', ticket });
    // Do not count the response to an outstanding ping, because that ping was sent before the abort.
    run.answersSinceAbort = isPingOutstanding ? -1 : 0;
    return true;
  }

  finish(ticket: number, answer: PluginAnswer): void {
    const run = this.#runs.get(ticket);
    if (run === undefined) return;
    this.#runs.delete(ticket);
    if (run.answersSinceAbort === undefined) run.onEnd({ kind: 'done', answer });
    else this.#end(ticket, run, { kind: 'killed', output: answer.output });
    if (run.failures > 0) this.#sendSuspect();
  }

  /** Counts an answered ping. Returns an aborted job that is overdue, or undefined if there is none. */
  countAnswer(finishing: readonly number[]): PluginJob | undefined {
    let overdue: PluginJob | undefined;
    for (const [ticket, run] of this.#runs) {
      if (run.answersSinceAbort === undefined) continue;
      run.answersSinceAbort += 1;
      const most = finishing.includes(ticket) ? ANSWERS_WHILE_FINISHING : ANSWERS_AFTER_ABORT;
      if (run.answersSinceAbort >= most) overdue ??= run.job;
    }
    return overdue;
  }

  /** Sends the waiting operations to a process that has become ready. */
  resume(): void {
    this.#isReady = true;
    for (const [ticket, run] of this.#runs) if (run.failures === 0) this.#send(ticket, run);
    this.#sendSuspect();
  }

  suspend(): void {
    this.#isReady = false;
    clearTimeout(this.#suspectTimer);
  }

  /** Ends the operations of a dead process or prepares their retry. If one had been aborted, it takes the blame. */
  interrupt(reason: string): void {
    const { hasAborted } = this;
    const retried: string[] = [];
    for (const [ticket, run] of this.#runs) {
      if (!run.isSent) continue;
      run.isSent = false;
      if (!hasAborted) run.failures += 1;
      if (run.answersSinceAbort !== undefined) this.#end(ticket, run, { kind: 'killed' });
      else if (run.failures >= FAILURES_MAX) this.#end(ticket, run, { kind: 'died', reason });
      else retried.push(run.mark);
    }
    // Kill the processes of the first attempt. Otherwise the retry would start duplicates of them.
    if (retried.length > 0) void killAgentProcesses(undefined, ...retried);
  }

  failAll(reason: string): void {
    for (const [ticket, run] of this.#runs) this.#end(ticket, run, { kind: 'died', reason });
  }

  /** Kills the processes of all operations, and reports no results. */
  async discard(): Promise<void> {
    const marks = [...this.#runs.values()].map(({ mark }) => mark);
    this.#runs.clear();
    if (marks.length > 0) await killAgentProcesses(undefined, ...marks);
  }

  #send(ticket: number, run: Run): void {
    run.isSent = true;
    this.#connection.send({ kind: 'perform', ticket, job: run.job, mark: run.mark });
  }

  #sendSuspect(): void {
    clearTimeout(this.#suspectTimer);
    const next = [...this.#runs].find(([, { isSent }]) => !isSent);
    if (!this.#isReady || next === undefined) return;
    this.#send(...next);
    this.#sendSuspectLater();
  }

  /**
   * Schedules the next retry. A retry is never sent to an unresponsive process, so that the blocking operation is the
   * only one affected by the restart.
   */
  #sendSuspectLater(): void {
    this.#suspectTimer = setTimeout(() => {
      if (this.#connection.isSilent()) this.#sendSuspectLater();
      else this.#sendSuspect();
    }, SUSPECT_APART_MS);
  }

  /** Kills all processes that the run started, then reports its result. */
  #end(ticket: number, { mark, onEnd }: Run, end: PluginEnd): void {
    this.#runs.delete(ticket);
    void killAgentProcesses(undefined, mark).then(() => {
      onEnd(end);
    });
  }
}
