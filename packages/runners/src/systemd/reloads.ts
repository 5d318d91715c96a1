/** Reloads systemd's configuration. A reload reads every unit, so concurrent operations share one. */
import { setImmediate } from 'node:timers/promises';

export class SystemdReloads {
  readonly #reload: () => Promise<unknown>;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<unknown> | undefined;

  constructor(reload: () => Promise<unknown>) {
    this.#reload = reload;
  }

  /** Resolves after a reload that has begun after this call. */
  request(): Promise<unknown> {
    this.#next ??= Promise.all([this.#running, setImmediate()]).then(() => {
      this.#next = undefined;
      return (this.#running = this.#reload());
    });
    return this.#next;
  }
}
