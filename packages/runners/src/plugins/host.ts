/** Supervises the plugin thread: pings it, aborts its operations, and restarts it if it hangs or dies. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Worker } from 'node:worker_threads';
import { assert, note, type Note } from '@holdfast/base';
import { killAgentProcesses } from '../process/child.ts';
import type { BrokenAgentModule, FoundAgentModules } from './discovery.ts';
import { PluginModules } from './loaded-modules.ts';
import {
  countPluginAnswer,
  endPluginRun,
  hasAbortedPluginRun,
  type PendingPluginRun,
  type PluginEnd,
} from './pending-operations.ts';
import type {
  FromPluginThread,
  LoadedPlugin,
  PluginAnswer,
  PluginJob,
  PluginName,
  PluginThreadData,
  ToPluginThread,
} from './protocol.ts';
import { PluginHeartbeat } from './heartbeat.ts';
import { startPluginThread } from './start-thread.ts';

/** Maximum wait for a thread to terminate. A thread in a system call cannot exit before the call returns. */
const TERMINATE_MS_MAX = 5000;

/**
 * Operations interrupted by the thread's exit are retried once in the next thread, which is safe because agent actions
 * are idempotent.
 *
 * They are retried one at a time, so that an operation that crashes the thread does not interrupt the others again.
 * The next retry starts concurrently only if the current one takes longer than `SUSPECT_APART_MS`, which allows for a
 * busy host.
 */
const ATTEMPTS_MAX = 2;
const SUSPECT_APART_MS = 3000;

/** Delay before a dead thread is restarted. It increases while the thread keeps dying at startup. */
const RESTART_FIRST_MS = 100;
const RESTART_MAX_MS = 10_000;
/** After this many threads have failed to become ready, callers stop waiting for the plugins to load. */
const FALLS_AT_START_MAX = 5;

export type PluginHostOptions = Omit<PluginThreadData, 'modules'> & {
  /** The built-in modules. */
  readonly modules: readonly string[];
  readonly find: () => FoundAgentModules;
};

/** The plugin host. Holds a thread until `close` is called. */
export class PluginHost {
  readonly #data: Omit<PluginThreadData, 'modules'>;
  readonly #modules: PluginModules;
  readonly #log: (note: Note) => void;
  readonly #pending = new Map<number, PendingPluginRun>();
  #plugins: ReadonlyMap<PluginName, LoadedPlugin> = new Map();
  readonly #onReady: (() => void)[] = [];
  #worker: Worker | undefined;
  #isReady = false;
  #isKnown = false;
  #wasKnown = false;
  #isClosed = false;
  #hasNothingToLoad = false;
  /** Number of outstanding load requests, including the initial one. The thread responds to each. */
  #loadsUnderWay = 0;
  #lastTicket = 0;
  #fallsAtStart = 0;
  #restartMs = RESTART_FIRST_MS;
  #suspectTimer: NodeJS.Timeout | undefined;
  readonly #pulse = new PluginHeartbeat({
    onAsk: () => {
      this.#post({ kind: 'ping' });
    },
    isHurried: () => hasAbortedPluginRun(this.#pending),
    isIdle: () => this.#pending.size === 0 && this.#loadsUnderWay === 0,
    onBlocked: () => {
      this.#restart('a plugin is blocking the plugin thread; restarting the thread');
    },
  });

  constructor({ modules, find, ...data }: PluginHostOptions, log: (note: Note) => void) {
    this.#data = data;
    this.#modules = new PluginModules({ installed: modules, find, log });
    this.#log = log;
    this.#start();
  }

  /** Whether the set of plugins is still unknown. */
  get isLoading(): boolean {
    return !this.#isKnown;
  }

  /** Calls `act` once the set of plugins is known. The call is made immediately unless plugins are being loaded. */
  whenKnown(act: () => void): void {
    if (this.#isKnown) act();
    else this.#onReady.push(act);
  }

  /** Like `whenKnown`, but does not wait for modules added or changed since startup, because one of them may hang. */
  whenFirstKnown(act: () => void): void {
    if (this.#wasKnown) act();
    else this.whenKnown(act);
  }

  has(plugin: PluginName): boolean {
    return this.#plugins.has(plugin);
  }

  metadata(plugin: PluginName): string | undefined {
    return this.#plugins.get(plugin)?.metadata;
  }

  /** Returns a string that changes whenever the plugin's file changes, or undefined if there is no such plugin. */
  version(plugin: PluginName): string | undefined {
    return this.#plugins.get(plugin)?.module.version;
  }

  get broken(): readonly BrokenAgentModule[] {
    return this.#modules.broken;
  }

  /**
   * Checks whether an agent was installed, changed or removed. If so, `whenKnown` waits until the modules are
   * reloaded.
   */
  refreshModules(triesAgain: boolean): void {
    if (!this.#modules.refresh(triesAgain)) return;
    this.#isKnown = false;
    if (this.#hasNothingToLoad) {
      this.#start();
      return;
    }
    // If no thread is running, the next one loads the new modules at startup.
    if (this.#worker === undefined) return;
    this.#loadsUnderWay += 1;
    this.#pulse.onAction();
    this.#post({ kind: 'load', modules: this.#modules.usable });
  }

  keys(): readonly PluginName[] {
    return [...this.#plugins.keys()];
  }

  perform(job: PluginJob, mark: string, onEnd: (end: PluginEnd) => void): number {
    this.#lastTicket += 1;
    const ticket = this.#lastTicket;
    const pending: PendingPluginRun = {
      job,
      mark,
      onEnd,
      attempts: 0,
      isSent: false,
      answersSinceAbort: undefined,
    };
    this.#pending.set(ticket, pending);
    this.#pulse.onAction();
    if (this.#isReady) this.#send(ticket, pending);
    return ticket;
  }

  /** Aborts an operation and kills everything that it started. `onEnd` then reports `killed`. */
  abort(ticket: number): void {
    const pending = this.#pending.get(ticket);
    if (pending === undefined || pending.answersSinceAbort !== undefined) return;
    if (!pending.isSent) {
      this.#pending.delete(ticket);
      endPluginRun(pending, { kind: 'killed' });
      return;
    }
    this.#post({ kind: 'abort', ticket });
    // Do not count the response to an outstanding ping, because that ping was sent before the abort.
    pending.answersSinceAbort = this.#pulse.isAsking ? -1 : 0;
    this.#pulse.lookSoon();
  }

  /** Returns true if the job has not been sent yet because the thread is loading plugins or restarting. */
  isWaiting(ticket: number): boolean {
    return this.#pending.get(ticket)?.isSent === false;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#pulse.stop();
    clearTimeout(this.#suspectTimer);
    const ended = [...this.#pending.values()];
    this.#pending.clear();
    await this.#worker?.terminate();
    for (const { mark } of ended) await killAgentProcesses(undefined, mark);
  }

  #start(): void {
    if (this.#isClosed) return;
    const modules = this.#modules.usable;
    this.#loadsUnderWay = 1;
    this.#hasNothingToLoad = modules.length === 0;
    if (this.#hasNothingToLoad) {
      this.#plugins = new Map();
      this.#tellKnown();
      return;
    }
    const worker = startPluginThread({ ...this.#data, modules });
    this.#worker = worker;
    worker.on('message', (message: FromPluginThread) => {
      if (worker === this.#worker) this.#take(message);
    });
    worker.on('error', (cause) => {
      if (worker === this.#worker) this.#fell(`a plugin threw an exception: ${cause.message}`);
    });
    worker.on('exit', (code) => {
      if (worker === this.#worker) this.#fell(`the plugin thread exited with code ${code}`);
    });
  }

  #take(message: FromPluginThread): void {
    switch (message.kind) {
      case 'begun':
        this.#pulse.begin(message.thread);
        return;
      case 'loading':
        this.#modules.loading = message.module;
        return;
      case 'ready':
        this.#ready(message);
        return;
      case 'done':
        this.#done(message.ticket, message.answer);
        return;
      case 'log':
        this.#log(note(message.severity, 'agent', message.text));
        return;
      case 'pong':
        this.#pulse.answered();
        this.#afterAnswer(message.finishing);
        return;
    }
  }

  #ready({ plugins, broken }: FromPluginThread & { kind: 'ready' }): void {
    this.#plugins = new Map(plugins.map((plugin) => [plugin.key, plugin]));
    this.#modules.loaded(broken);
    this.#isReady = true;
    this.#fallsAtStart = 0;
    this.#pulse.loaded();
    this.#restartMs = RESTART_FIRST_MS;
    for (const [ticket, pending] of this.#pending) {
      if (pending.attempts === 0) this.#send(ticket, pending);
    }
    this.#sendSuspect();
    this.#loadsUnderWay -= 1;
    if (this.#loadsUnderWay === 0) this.#tellKnown();
  }

  #tellKnown(): void {
    this.#isKnown = true;
    this.#wasKnown = true;
    for (const act of this.#onReady.splice(0)) act();
  }

  #send(ticket: number, pending: PendingPluginRun): void {
    pending.attempts += 1;
    pending.isSent = true;
    assert(pending.attempts <= ATTEMPTS_MAX, 'an operation is retried at most once');
    this.#post({ kind: 'perform', ticket, job: pending.job, mark: pending.mark });
  }

  #sendSuspect(): void {
    clearTimeout(this.#suspectTimer);
    if (!this.#isReady) return;
    for (const [ticket, pending] of this.#pending) {
      if (pending.isSent || pending.answersSinceAbort !== undefined) continue;
      this.#send(ticket, pending);
      this.#sendSuspectLater();
      return;
    }
  }

  /**
   * Schedules the next retry. A retry is never sent to an unresponsive thread, so that the blocking operation is the
   * only one affected by the restart.
   */
  #sendSuspectLater(): void {
    this.#suspectTimer = setTimeout(() => {
      if (this.#pulse.isSilent) this.#sendSuspectLater();
      else this.#sendSuspect();
    }, SUSPECT_APART_MS);
  }

  #post(message: ToPluginThread): void {
    this.#worker?.postMessage(message);
  }

  #done(ticket: number, answer: PluginAnswer): void {
    const pending = this.#pending.get(ticket);
    if (pending === undefined) return;
    this.#pending.delete(ticket);
    if (pending.answersSinceAbort === undefined) pending.onEnd({ kind: 'done', answer });
    else endPluginRun(pending, { kind: 'killed', output: answer.output });
    if (pending.attempts > 1) this.#sendSuspect();
  }

  /** Handles a pong. Restarts the thread if an aborted operation should have finished by now. */
  #afterAnswer(finishing: readonly number[]): void {
    const overdue = countPluginAnswer(this.#pending, finishing);
    if (overdue === undefined) return;
    const { plugin } = overdue.job;
    this.#restart(`${plugin} did not stop when canceled; restarting the plugin thread`);
  }

  #restart(text: string): void {
    const worker = this.#worker;
    if (worker === undefined) {
      this.#afterFall(text);
      return;
    }
    this.#forgetThread();
    this.#log(note('error', 'plugins-restarted', text));
    void Promise.race([worker.terminate(), sleep(TERMINATE_MS_MAX)]).then(() => {
      this.#afterFall(text);
      this.#start();
    });
  }

  #fell(text: string): void {
    if (this.#isClosed) return;
    this.#forgetThread();
    this.#log(note('error', 'plugins-restarted', `${text}; restarting the thread`));
    this.#afterFall(text);
    setTimeout(() => {
      this.#start();
    }, this.#restartMs);
    this.#restartMs = Math.min(RESTART_MAX_MS, this.#restartMs * 2);
  }

  #forgetThread(): void {
    this.#worker = undefined;
    this.#pulse.stop();
    this.#modules.fell();
    if (!this.#isReady) this.#fallsAtStart += 1;
    this.#isReady = false;
    if (this.#fallsAtStart >= FALLS_AT_START_MAX) this.#tellKnown();
  }

  /**
   * Handles pending actions after the thread has exited. Aborted actions are reported as killed, actions already
   * tried twice fail, and the others are retried.
   */
  #afterFall(reason: string): void {
    for (const [ticket, pending] of [...this.#pending]) {
      if (pending.answersSinceAbort !== undefined) {
        this.#pending.delete(ticket);
        endPluginRun(pending, { kind: 'killed' });
      } else if (pending.isSent && pending.attempts >= ATTEMPTS_MAX) {
        this.#pending.delete(ticket);
        endPluginRun(pending, { kind: 'died', reason });
      } else if (pending.isSent) {
        // Kill the processes of the first attempt. Otherwise the retry would start duplicates of them.
        void killAgentProcesses(undefined, pending.mark);
      }
      pending.isSent = false;
    }
  }
}
