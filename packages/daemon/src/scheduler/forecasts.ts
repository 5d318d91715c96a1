/** Failover forecasts in the scheduler thread, which give way to real requests through a flag in shared memory. */
import type { Worker } from 'node:worker_threads';
import { errorStack } from '@holdfast/base';
import { type FailoverForecast, forecastFailover, type ReadinessInput } from '@holdfast/readiness';

export type ForecastRequest = { readonly input: ReadinessInput; readonly interrupted: Int32Array };

/** `forecast` is undefined if the calculation was interrupted or has failed with `error`. */
export type ForecastReply = {
  readonly forecast: FailoverForecast | undefined;
  readonly error?: string;
};

/** The main thread's side. */
export class SchedulerForecasts {
  readonly #interrupted = new Int32Array(new SharedArrayBuffer(4));
  #onReply: ((reply: ForecastReply) => void) | undefined;

  async run(worker: Worker, input: ReadinessInput): Promise<FailoverForecast | undefined> {
    Atomics.store(this.#interrupted, 0, 0);
    const { forecast, error } = await new Promise<ForecastReply>((resolve) => {
      this.#onReply = resolve;
      worker.postMessage({ input, interrupted: this.#interrupted } satisfies ForecastRequest);
    });
    if (error !== undefined) throw new Error(error);
    return forecast;
  }

  interrupt(): void {
    Atomics.store(this.#interrupted, 0, 1);
  }

  onReply(reply: ForecastReply): void {
    this.#onReply?.(reply);
    this.#onReply = undefined;
  }
}

const INTERRUPTION = new Error('the forecast was interrupted');

/** The scheduler thread's side. */
export function answerForecastRequest({ input, interrupted }: ForecastRequest): ForecastReply {
  const checkpoint = (): void => {
    if (Atomics.load(interrupted, 0) === 1) throw INTERRUPTION;
  };
  try {
    checkpoint();
    return { forecast: forecastFailover(input, checkpoint) };
  } catch (cause) {
    return { forecast: undefined, ...(cause !== INTERRUPTION && { error: errorStack(cause) }) };
  }
}
