/** Reloads systemd's configuration. A reload reads every unit, so concurrent operations share one. */
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';

/** Starts that have shared a reload end together, so the starts that replace them ask within about this time. */
const GATHER_MS = 200;

export class SystemdReloads {
  readonly #reload: () => Promise<unknown>;
  readonly #countChanges: () => number;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<unknown> | undefined;
  #requests = 0;

  /** `countChanges` returns the number of starts and stops in progress, including those that wait for a reload. */
  constructor(reload: () => Promise<unknown>, countChanges: () => number) {
    this.#reload = reload;
    this.#countChanges = countChanges;
  }

  /** Resolves after a reload that has begun after this call. */
  request(): Promise<unknown> {
    this.#requests += 1;
    return (this.#next ??= this.#gather().then(() => {
      [this.#next, this.#requests] = [undefined, 0];
      return (this.#running = this.#reload());
    }));
  }

  /** A single operation does not wait, nor do several that have all asked. */
  async #gather(): Promise<void> {
    await Promise.all([this.#running, setImmediate()]);
    if (this.#countChanges() > this.#requests) await sleep(GATHER_MS);
  }
}
