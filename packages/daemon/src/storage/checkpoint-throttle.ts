/**
 * Decides which changes are checkpointed to `cib.xml` and thus become versions in the history. Every change is
 * checkpointed except during a sustained burst, when creating, linking and later deleting a file for each change would
 * take longer than the flush that makes the change durable.
 */

/** A token bucket: allows a burst of as many changes as the history holds, then one change every `REFILL_MS`. */
const BURST = 100;
const REFILL_MS = 250;
/** Maximum delay for the last change of a burst. While the burst continues, the next token arrives sooner than this. */
const POSTPONED_MS_MAX = 2 * REFILL_MS;

export class CheckpointThrottle {
  readonly #onDue: () => void;
  /** The time at which the bucket will be full again. */
  #fullAtMs = -Infinity;
  #timer: NodeJS.Timeout | undefined;

  constructor(onDue: () => void) {
    this.#onDue = onDue;
  }

  /**
   * Called for every change. Returns true if the checkpoint is postponed; `onDue` is then called later, unless a
   * later change is checkpointed first.
   */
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
