/** Reloads systemd's configuration. A reload reads every unit, so concurrent operations share one. */
import { setImmediate } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import { isDoneWithin } from '../time-limit.ts';

/**
 * Starts that have shared a reload end together, so the starts that replace them ask at about the same time. One that
 * misses the reload stays out of step, and doubles the reloads of all later starts. The spread grows with the host's
 * load, and so does the duration of a reload, which is also what a further one would cost. That is therefore the wait.
 */
const GATHER_MS = { least: 200, most: 2000 };
/** The stops of a move follow each other within this time. */
const QUIET_MS = 2000;
/** An operation that hangs postpones a reload by no more than this many periods. */
const POSTPONEMENTS_MAX = 5;

export class SystemdReloads {
  readonly #reload: () => Promise<unknown>;
  readonly #countChanges: (since: number) => number;
  readonly #now: () => number;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<unknown> | undefined;
  #requests = 0;
  #onRequest: (() => void) | undefined;
  #postponed: NodeJS.Timeout | undefined;
  /** When the last two reloads began. */
  #begunAt = { earlier: -Infinity, last: -Infinity };
  #tookMs = 0;
  /**
   * The operations of the last reload, if they are at least half of all and have waited for the rest in vain. The rest
   * does not wait for them in turn, and so catches up. Two groups that wait for each other keep their distance forever.
   */
  #ahead = 0;

  /**
   * `countChanges` returns the number of starts and stops in progress that are no older than `since`, including those
   * that wait for a reload.
   */
  constructor(
    reload: () => Promise<unknown>,
    countChanges: (since: number) => number,
    now: () => number = monotonicNow,
  ) {
    this.#reload = reload;
    this.#countChanges = countChanges;
    this.#now = now;
  }

  /** Resolves after a reload that has begun after this call. */
  request(): Promise<unknown> {
    clearTimeout(this.#postponed);
    this.#postponed = undefined;
    this.#requests += 1;
    this.#onRequest?.();
    return (this.#next ??= this.#gather().then(() => {
      [this.#next, this.#requests] = [undefined, 0];
      return (this.#running = this.#run());
    }));
  }

  /** Asks for a reload for which nothing waits. It runs when the starts and stops have ended, unless another comes first. */
  postpone(left = POSTPONEMENTS_MAX): void {
    if (this.#next !== undefined) return;
    clearTimeout(this.#postponed);
    this.#postponed = setTimeout(() => {
      if (left > 1 && this.#countChanges(-Infinity) > 0) this.postpone(left - 1);
      else void this.request();
    }, QUIET_MS).unref();
  }

  /** Runs a postponed reload now, and resolves when no reload is outstanding. */
  finish(): Promise<unknown> {
    return this.#postponed === undefined ? (this.#next ?? this.#running) : this.request();
  }

  async #run(): Promise<void> {
    this.#begunAt = { earlier: this.#begunAt.last, last: this.#now() };
    await this.#reload();
    this.#tookMs = this.#now() - this.#begunAt.last;
  }

  /**
   * Waits until there is a request for each operation in progress, or for the one that replaces it. A single operation
   * does not wait. A slow one is no longer awaited once it has outlasted two reloads.
   */
  async #gather(): Promise<void> {
    await Promise.all([this.#running, setImmediate()]);
    const { promise: gathered, resolve } = Promise.withResolvers<undefined>();
    let expected = 0;
    this.#onRequest = (): void => {
      expected = Math.max(expected, this.#countChanges(this.#begunAt.earlier));
      if (this.#requests >= expected - this.#ahead) resolve(undefined);
    };
    this.#onRequest();
    const waitMs = Math.min(GATHER_MS.most, Math.max(GATHER_MS.least, this.#tookMs));
    const isComplete = await isDoneWithin(gathered, waitMs);
    const isHalf = 2 * this.#requests >= this.#countChanges(-Infinity);
    this.#ahead = !isComplete && isHalf ? this.#requests : 0;
    this.#onRequest = undefined;
  }
}
