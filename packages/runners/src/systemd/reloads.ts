/** Reloads systemd's configuration. A reload reads every unit, so concurrent operations share one. */
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';

/** Starts that have shared a reload end together, so the starts that replace them ask within about this time. */
const GATHER_MS = 200;
/** The stops of a move follow each other within this time. */
const QUIET_MS = 2000;
/** An operation that hangs postpones a reload by no more than this many periods. */
const POSTPONEMENTS_MAX = 5;

export class SystemdReloads {
  readonly #reload: () => Promise<unknown>;
  readonly #countChanges: () => number;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<unknown> | undefined;
  #requests = 0;
  #postponed: NodeJS.Timeout | undefined;

  /** `countChanges` returns the number of starts and stops in progress, including those that wait for a reload. */
  constructor(reload: () => Promise<unknown>, countChanges: () => number) {
    this.#reload = reload;
    this.#countChanges = countChanges;
  }

  /** Resolves after a reload that has begun after this call. */
  request(): Promise<unknown> {
    clearTimeout(this.#postponed);
    this.#postponed = undefined;
    this.#requests += 1;
    return (this.#next ??= this.#gather().then(() => {
      [this.#next, this.#requests] = [undefined, 0];
      return (this.#running = this.#reload());
    }));
  }

  /** Asks for a reload for which nothing waits. It runs when the starts and stops have ended, unless another comes first. */
  postpone(left = POSTPONEMENTS_MAX): void {
    if (this.#next !== undefined) return;
    clearTimeout(this.#postponed);
    this.#postponed = setTimeout(() => {
      if (left > 1 && this.#countChanges() > 0) this.postpone(left - 1);
      else void this.request();
    }, QUIET_MS).unref();
  }

  /** Runs a postponed reload now, and resolves when no reload is outstanding. */
  finish(): Promise<unknown> {
    return this.#postponed === undefined ? (this.#next ?? this.#running) : this.request();
  }

  /** A single operation does not wait, nor do several that have all asked. */
  async #gather(): Promise<void> {
    await Promise.all([this.#running, setImmediate()]);
    if (this.#countChanges() > this.#requests) await sleep(GATHER_MS);
  }
}
