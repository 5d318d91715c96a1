import type { CallId } from '@holdfast/base';
import { type AgentRun, ENDED_AGENT_RUN } from './types.ts';

/**
 * Tracks agent calls in progress. Each result is reported exactly once, and never synchronously from the call that
 * started it.
 */
export class AgentCalls<End> {
  readonly #tell: (call: CallId, end: End) => void;
  readonly #running = new Map<CallId, AgentRun | undefined>();
  #isClosed = false;

  constructor(tell: (call: CallId, end: End) => void) {
    this.#tell = tell;
  }

  /** Starts a call. If its agent may still be loading, the call first waits for `located`. */
  start(
    call: CallId,
    begin: (onEnd: (end: End) => void) => AgentRun,
    located?: Promise<void>,
  ): void {
    this.#running.set(call, undefined);
    const act = (): void => {
      const isKilled = !this.#running.has(call) || this.#running.get(call) !== undefined;
      if (!this.#isClosed && !isKilled) this.goOn(call, begin);
    };
    if (located === undefined) act();
    else void located.then(act);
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
