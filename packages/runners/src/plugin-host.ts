/** Keeps the plugins' thread alive: asks it, aborts, and starts a new one where it blocks or dies. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { assert, note, type Note } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import { killAgentProcesses } from './child.ts';
import type { BrokenAgentModule, FoundAgentModules } from './agent-modules.ts';
import { PluginModules } from './plugin-modules.ts';
import {
  countPluginAnswer,
  endPluginRun,
  hasAbortedPluginRun,
  type PendingPluginRun,
  type PluginEnd,
} from './plugin-pending.ts';
import type {
  FromPluginThread,
  LoadedPlugin,
  PluginAnswer,
  PluginJob,
  PluginName,
  PluginThreadData,
  ToPluginThread,
} from './plugin-protocol.ts';
import { PluginHeartbeat } from './plugin-pulse.ts';

/** A thread in a system call does not end before the call does. */
const TERMINATE_MS_MAX = 5000;

/**
 * What a thread's end interrupts is done once more in the next one (agents' actions may be repeated),
 * but one after the other, so that who ends threads ends the next one alone. Only one that takes
 * longer than this, on a busy host too, is joined by the next.
 */
const ATTEMPTS_MAX = 2;
const SUSPECT_APART_MS = 3000;

/** A thread that died is started again after a while; after ever longer ones where it dies at its start. */
const RESTART_FIRST_MS = 100;
const RESTART_MAX_MS = 10_000;
/** After so many threads that never got ready, nobody waits for their plugins any more. */
const FALLS_AT_START_MAX = 5;

export type PluginHostOptions = Omit<PluginThreadData, 'modules'> & {
  /** Modules that came with this installation. */
  readonly modules: readonly string[];
  readonly find: () => FoundAgentModules;
};

/** Holds a thread until `close`. */
export class PluginHost {
  /** Called when a process that a plugin watches has exited. */
  onProcessExit: ((resource: string) => void) | undefined;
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
  /** The thread answers each, its first one too. */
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

  /** It is not known yet which plugins there are. */
  get isLoading(): boolean {
    return !this.#isKnown;
  }

  /** Calls back when it is known which plugins there are: at once, but for the first moments. */
  whenKnown(act: () => void): void {
    if (this.#isKnown) act();
    else this.#onReady.push(act);
  }

  /** Does not wait for modules that have come or changed since the start: one of them may hang. */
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

  /** Another text after each change of the plugin's file; undefined where there is no such plugin. */
  version(plugin: PluginName): string | undefined {
    return this.#plugins.get(plugin)?.module.version;
  }

  get broken(): readonly BrokenAgentModule[] {
    return this.#modules.broken;
  }

  /** Somebody may have installed, changed or removed an agent; then `whenKnown` waits for it. */
  refreshModules(triesAgain: boolean): void {
    if (!this.#modules.refresh(triesAgain)) return;
    this.#isKnown = false;
    if (this.#hasNothingToLoad) {
      this.#start();
      return;
    }
    // Where there is no thread now, the next one begins with them.
    if (this.#worker === undefined) return;
    this.#loadsUnderWay += 1;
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
    if (this.#isReady) this.#send(ticket, pending);
    return ticket;
  }

  /** Ends an operation and everything it started. `onEnd` says `killed` when that is so. */
  abort(ticket: number): void {
    const pending = this.#pending.get(ticket);
    if (pending === undefined || pending.answersSinceAbort !== undefined) return;
    if (!pending.isSent) {
      this.#pending.delete(ticket);
      endPluginRun(pending, { kind: 'killed' });
      return;
    }
    this.#post({ kind: 'abort', ticket });
    // An answer that is under way says nothing of what comes after.
    pending.answersSinceAbort = this.#pulse.isAsking ? -1 : 0;
    this.#pulse.lookSoon();
  }

  /** It has not reached the thread yet, which loads its plugins or is started anew. */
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
    const workerData: PluginThreadData = { ...this.#data, modules };
    const worker = new Worker(installedProgram('plugin-thread'), {
      workerData,
      name: 'plugins',
    });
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
      case 'process-exited':
        this.onProcessExit?.(message.resource);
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

  /** Never into a thread that is silent: what blocks it is to end it alone. */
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

  /** The thread answers; what was aborted should have ended by now. */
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

  /** Aborted actions have ended with their thread; those tried twice fail; the others are tried again. */
  #afterFall(reason: string): void {
    for (const [ticket, pending] of [...this.#pending]) {
      if (pending.answersSinceAbort !== undefined) {
        this.#pending.delete(ticket);
        endPluginRun(pending, { kind: 'killed' });
      } else if (pending.isSent && pending.attempts >= ATTEMPTS_MAX) {
        this.#pending.delete(ticket);
        endPluginRun(pending, { kind: 'died', reason });
      } else if (pending.isSent) {
        // What the first try has started would be there twice after the second.
        void killAgentProcesses(undefined, pending.mark);
      }
      pending.isSent = false;
    }
  }
}
