/**
 * A single timer for all deadlines.
 *
 * If the deadline is postponed, the timer is rescheduled, which is cheaper than a spurious wakeup. On an idle ring,
 * most wakeups would otherwise be timeouts for responses that have already arrived. Under load, the deadline moves
 * with every datagram, so the timer is rescheduled only a limited number of times.
 */
import { type Instant, timerDelayMs } from '@holdfast/base';

/** Maximum number of times that the timer is postponed before it fires. */
const PUT_OFF_MAX = 8;

export class RingThreadTimer {
  readonly #ring: () => void;
  #timer: NodeJS.Timeout | undefined;
  #at = Infinity;
  #timesPutOff = 0;

  constructor(ring: () => void) {
    this.#ring = ring;
  }

  set(due: Instant | undefined, now: Instant): void {
    if (due === undefined || due === this.#at) return;
    if (due > this.#at) {
      if (this.#timesPutOff >= PUT_OFF_MAX) return;
      this.#timesPutOff += 1;
    }
    clearTimeout(this.#timer);
    this.#at = due;
    const wait = Math.max(0, Math.ceil(due - now));
    this.#timer = setTimeout(() => {
      this.#at = Infinity;
      this.#timesPutOff = 0;
      this.#ring();
    }, timerDelayMs(wait));
  }

  clear(): void {
    clearTimeout(this.#timer);
  }
}
