/** Drives the fast checks of the hot standbys. */
import { monotonicNow, type Note } from '@holdfast/base';
import {
  type FastCheckEffect,
  type FastCheckInput,
  newFastChecks,
  stepFastChecks,
} from '@holdfast/recovery';
import { runServiceCheck } from './check-runner.ts';

type Drivers = {
  readonly log: (entry: Note) => void;
  readonly setAttribute: (name: string, value: string | null) => void;
};

/** While an attempt waits, a timer with this interval shows whether the daemon itself keeps running. */
const BEAT_MS = 25;

export class FastCheckDriver {
  readonly #drivers: Drivers;
  readonly #state = newFastChecks();
  #isClosed = false;

  constructor(drivers: Drivers) {
    this.#drivers = drivers;
  }

  take(input: FastCheckInput): void {
    if (this.#isClosed) return;
    for (const effect of stepFastChecks(this.#state, input, monotonicNow())) {
      if (effect.kind === 'note') this.#drivers.log(effect);
      else if (effect.kind === 'attribute') this.#drivers.setAttribute(effect.name, effect.value);
      else setTimeout(() => void this.#check(effect), effect.delayMs).unref();
    }
  }

  close(): void {
    this.#isClosed = true;
  }

  async #check({
    attempt,
    service,
    timeoutMs,
  }: FastCheckEffect & { kind: 'check' }): Promise<void> {
    const startedAt = monotonicNow();
    let [beatAt, pauseMs] = [startedAt, 0];
    const beat = (): void => {
      const now = monotonicNow();
      [beatAt, pauseMs] = [now, Math.max(pauseMs, now - beatAt)];
    };
    const timer = setInterval(beat, BEAT_MS).unref();
    const answer = await runServiceCheck(service.target, timeoutMs, service.client);
    clearInterval(timer);
    beat();
    this.take({ kind: 'answer', attempt, answer, tookMs: beatAt - startedAt, pauseMs });
  }
}
