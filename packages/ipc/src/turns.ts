/** A counting semaphore. Callers beyond the limit wait in order of arrival. */
export class RpcTurns {
  readonly #waiting: (() => void)[] = [];
  #free: number;

  constructor(places: number) {
    this.#free = places;
  }

  async enter(): Promise<void> {
    if (this.#free > 0) {
      this.#free -= 1;
      return;
    }
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve);
    });
  }

  leave(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#free += 1;
    else next();
  }

  /** Releases the slot until `work` has finished, then acquires one again. */
  async rest<Value>(work: Promise<Value>): Promise<Value> {
    this.leave();
    try {
      return await work;
    } finally {
      await this.enter();
    }
  }
}
