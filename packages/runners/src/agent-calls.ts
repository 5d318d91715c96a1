import type { CallId } from '@holdfast/base';
import type { PluginHost } from './plugins/host.ts';
import { type AgentRun, ENDED_AGENT_RUN } from './types.ts';

/**
 * Tracks agent calls in progress. Each result is reported exactly once, and never synchronously from the call that
 * started it.
 */
export class AgentCalls<End> {
  readonly #host: PluginHost;
  readonly #tell: (call: CallId, end: End) => void;
  readonly #running = new Map<CallId, AgentRun | undefined>();
  #isClosed = false;

  constructor(host: PluginHost, tell: (call: CallId, end: End) => void) {
    this.#host = host;
    this.#tell = tell;
  }

  /** Starts a call. `mayBeNew` means that its agent may still be loading, which does not delay other calls. */
  start(call: CallId, begin: (onEnd: (end: End) => void) => AgentRun, mayBeNew = false): void {
    this.#running.set(call, undefined);
    const act = (): void => {
      const isKilled = !this.#running.has(call) || this.#running.get(call) !== undefined;
      if (!this.#isClosed && !isKilled) this.goOn(call, begin);
    };
    if (mayBeNew) this.#host.whenKnown(act);
    else this.#host.whenFirstKnown(act);
  }

  /** Continues a call that has already started. */
  goOn(call: CallId, begin: (onEnd: (end: End) => void) => AgentRun): void {
    const running = begin((end) => {
      setImmediate(() => {
        this.#end(call, end);
      });
    });
    this.#running.set(call, running);
  }

  /** Returns the calls whose agent has not started yet. */
  waiting(): readonly CallId[] {
    return [...this.#running].flatMap(([call, running]) =>
      running === undefined || running.isWaiting?.() === true ? [call] : [],
    );
  }

  kill(call: CallId, ifNotBegun: End, isAlone = false): void {
    if (!this.#running.has(call)) return;
    const running = this.#running.get(call);
    if (running !== undefined) {
      running.kill(isAlone);
      return;
    }
    this.#running.set(call, ENDED_AGENT_RUN);
    setImmediate(() => {
      this.#end(call, ifNotBegun);
    });
  }

  close(): void {
    this.#isClosed = true;
    for (const running of this.#running.values()) running?.kill();
    this.#running.clear();
  }

  #end(call: CallId, end: End): void {
    if (this.#isClosed || !this.#running.delete(call)) return;
    this.#tell(call, end);
  }
}
