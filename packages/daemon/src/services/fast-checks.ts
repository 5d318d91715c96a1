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
    const before = performance.eventLoopUtilization();
    const answer = await runServiceCheck(service.target, timeoutMs, service.client);
    const { active: busyMs, idle } = performance.eventLoopUtilization(before);
    this.take({ kind: 'answer', attempt, answer, tookMs: busyMs + idle, busyMs });
  }
}
