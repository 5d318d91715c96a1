/**
 * Which changes become `cib.xml`, and so a version of the history. Each does, but for those of a flood that goes on:
 * to create, link and later delete a file for each would take longer than the flush that makes it safe.
 */

/** A token bucket: so many changes in a row, as many as the history holds, and then one in every `REFILL_MS`. */
const BURST = 100;
const REFILL_MS = 250;
/** The last change of a flood waits no longer. While the flood goes on, the next token comes first. */
const POSTPONED_MS_MAX = 2 * REFILL_MS;

export class CheckpointThrottle {
  readonly #onDue: () => void;
  /** From then on the bucket is full. */
  #fullAtMs = -Infinity;
  #timer: NodeJS.Timeout | undefined;

  constructor(onDue: () => void) {
    this.#onDue = onDue;
  }

  /** Asked for every change. True: `onDue` is called later, unless a later change is not postponed. */
  postpone(nowMs = performance.now()): boolean {
    const fullAtMs = Math.max(this.#fullAtMs, nowMs) + REFILL_MS;
    if (fullAtMs - nowMs <= BURST * REFILL_MS) {
      this.#fullAtMs = fullAtMs;
      this.cancel();
      return false;
    }
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#onDue();
    }, POSTPONED_MS_MAX).unref();
    return true;
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
