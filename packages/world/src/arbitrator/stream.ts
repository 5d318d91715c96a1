/**
 * Simulates one direction of a TCP connection. Data arrives complete and in order, but is delayed while the path is
 * cut, so one side may close the connection long before the other notices.
 */
import type { Context } from '../core/context.ts';

const DELAY_MS = 1;
/** Retransmission interval while the path is cut. */
const RETRY_MS = 200;

export class Stream {
  readonly #context: Context;
  readonly #isConnected: () => boolean;
  readonly #waiting: (() => void)[] = [];

  constructor(context: Context, isConnected: () => boolean) {
    this.#context = context;
    this.#isConnected = isConnected;
  }

  /** Calls `arrive` after everything that was sent earlier has arrived. */
  send(arrive: () => void): void {
    if (this.#waiting.push(arrive) === 1) this.#transmit(DELAY_MS);
  }

  #transmit(waitMs: number): void {
    this.#context.queue.after(waitMs, () => {
      if (!this.#isConnected()) {
        this.#transmit(RETRY_MS);
        return;
      }
      const arrive = this.#waiting.shift();
      if (this.#waiting.length > 0) this.#transmit(DELAY_MS);
      arrive?.();
    });
  }
}
