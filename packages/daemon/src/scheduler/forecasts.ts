/** Failover forecasts in the scheduler thread, which give way to real requests through a flag in shared memory. */
import type { Worker } from 'node:worker_threads';
import { errorStack } from '@holdfast/base';
import type { DepartureCost, ServiceIncident } from '@holdfast/ipc';
import {
  type Departure,
  type FailoverForecast,
  forecastDeparture,
  forecastFailover,
  forecastIncidents,
  type IncidentQuestion,
  type ReadinessInput,
} from '@holdfast/readiness';

/** With `departure`, the reply has `cost` instead of `forecast`. */
export type FailoverQuestion = { readonly input: ReadinessInput; readonly departure?: Departure };

export type ForecastQuestion = FailoverQuestion | { readonly incidents: IncidentQuestion };

export type ForecastRequest = ForecastQuestion & { readonly interrupted: Int32Array };

/** There is no result if the calculation was interrupted or has failed with `error`. */
export type ForecastReply = {
  readonly forecast: FailoverForecast | undefined;
  readonly cost?: DepartureCost;
  readonly incidents?: readonly ServiceIncident[];
  readonly error?: string;
};

/** The main thread's side. The thread responds in the order of the requests. */
export class SchedulerForecasts {
  readonly #interrupted = new Int32Array(new SharedArrayBuffer(4));
  readonly #waiting: ((reply: ForecastReply) => void)[] = [];

  async run(worker: Worker, question: ForecastQuestion): Promise<ForecastReply> {
    // An earlier forecast may not have noticed its interruption yet.
    if (this.#waiting.length === 0) Atomics.store(this.#interrupted, 0, 0);
    const reply = await new Promise<ForecastReply>((resolve) => {
      worker.postMessage({ ...question, interrupted: this.#interrupted } satisfies ForecastRequest);
      this.#waiting.push(resolve);
    });
    if (reply.error !== undefined) throw new Error(reply.error);
    return reply;
  }

  interrupt(): void {
    Atomics.store(this.#interrupted, 0, 1);
  }

  onReply(reply: ForecastReply): void {
    this.#waiting.shift()?.(reply);
  }

  failAll(error: string): void {
    for (const resolve of this.#waiting.splice(0)) resolve({ forecast: undefined, error });
  }
}

const INTERRUPTION = new Error('the forecast was interrupted');

/** The scheduler thread's side. */
export function answerForecastRequest({
  interrupted,
  ...question
}: ForecastRequest): ForecastReply {
  const checkpoint = (): void => {
    if (Atomics.load(interrupted, 0) === 1) throw INTERRUPTION;
  };
  try {
    checkpoint();
    if ('incidents' in question)
      return { forecast: undefined, incidents: forecastIncidents(question.incidents, checkpoint) };
    const { input, departure } = question;
    return departure === undefined
      ? { forecast: forecastFailover(input, checkpoint) }
      : { forecast: undefined, cost: forecastDeparture(input, departure, checkpoint) };
  } catch (cause) {
    return { forecast: undefined, ...(cause !== INTERRUPTION && { error: errorStack(cause) }) };
  }
}
