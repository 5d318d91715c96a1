import type { CallId } from '@holdfast/base';
import { type AgentRun, ENDED_AGENT_RUN } from './types.ts';

/** Starts a run. If that throws, the run ends with the result that `failed` creates, and other runs are not affected. */
export function beginOrFail<End>(
  begin: (onEnd: (end: End) => void) => AgentRun,
  failed: (reason: string) => End,
  onEnd: (end: End) => void,
): AgentRun {
  try {
    return begin(onEnd);
  } catch (cause) {
    onEnd(
      failed(`the agent could not be started because of an internal error: ${errorPlace(cause)}`),
    );
    return ENDED_AGENT_RUN;
  }
}

/** Describes an exception without its message, which may quote a secret parameter. */
export function errorPlace(cause: unknown): string {
  if (!(cause instanceof Error)) return 'unknown exception';
  const [, place = 'an unknown place'] = /^ {4}at (.*)$/m.exec(cause.stack ?? '') ?? [];
  return `${'code' in cause ? String(cause.code) : cause.name} at ${place}`;
}

/**
 * Tracks agent calls in progress. Each result is reported exactly once, and never synchronously from the call that
 * started it.
 */
export class AgentCalls<End> {
  readonly #tell: (call: CallId, end: End) => void;
  readonly #running = new Map<CallId, AgentRun | undefined>();
  readonly #failed: (reason: string) => End;
  #isClosed = false;

  constructor(tell: (call: CallId, end: End) => void, failed: (reason: string) => End) {
    this.#failed = failed;
    this.#tell = tell;
  }

  /** Starts a call. If its agent may still be loading, the call first waits for `located`. */
  start(
    call: CallId,
    begin: (onEnd: (end: End) => void) => AgentRun,
    located?: Promise<unknown>,
  ): void {
    this.#running.set(call, undefined);
    const act = (): void => {
      const isKilled = !this.#running.has(call) || this.#running.get(call) !== undefined;
      if (!this.#isClosed && !isKilled) this.#begin(call, begin);
    };
    if (located === undefined) act();
    else void located.then(act);
  }

  #begin(call: CallId, begin: (onEnd: (end: End) => void) => AgentRun): void {
    const running = beginOrFail(begin, this.#failed, (end) => {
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
