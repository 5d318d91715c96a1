/** Runs one check repeatedly while a service stays on its nodes, and decides when it counts as failed. */

const INTERVAL_MS = 5000;
/** A second attempt may begin while one hangs, so that a single lost request is not a failure. */
const ATTEMPTS = 2;

export class CheckSeries {
  hasPassed = false;
  /** How long the check had been failing before its first pass. */
  warmUpMs = 0;
  readonly #now: () => number;
  #running = 0;
  #attemptedAt = -Infinity;
  #countsFrom = -Infinity;
  #passedAt = Infinity;
  #failures:
    | {
        readonly since: number;
        readonly until: number;
        readonly count: number;
        readonly reason: string;
      }
    | undefined;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Starts an attempt if one is due. `run` resolves with the reason for a failure. */
  attempt(run: () => Promise<string | undefined>): void {
    const startedAt = this.#now();
    if (this.#running >= ATTEMPTS || startedAt - this.#attemptedAt < INTERVAL_MS) return;
    this.#attemptedAt = startedAt;
    this.#running += 1;
    void run().then((reason) => {
      this.#running -= 1;
      if (reason === undefined) {
        if (!this.hasPassed) this.warmUpMs = startedAt - (this.#failures?.since ?? startedAt);
        this.hasPassed = true;
        this.#failures = undefined;
        this.#countsFrom = startedAt;
        this.#passedAt = this.#now();
      } else if (startedAt >= this.#countsFrom) {
        const { since = startedAt, count = 0 } = this.#failures ?? {};
        this.#failures = { since, until: this.#now(), count: count + 1, reason };
      }
    });
  }

  /** Returns a reason if the check has passed before, but not for this long. Attempts that still hang count too. */
  lapseFor(durationMs: number): string | undefined {
    if (this.#now() - this.#passedAt < durationMs) return undefined;
    return this.#failures?.reason ?? `no response within ${durationMs / 1000}s`;
  }

  /** Returns the latest reason if all attempts have failed for at least this long. */
  failureFor(durationMs: number): string | undefined {
    const { since = 0, until = 0, count = 0, reason } = this.#failures ?? {};
    return count >= ATTEMPTS && until - since >= durationMs ? reason : undefined;
  }
}
