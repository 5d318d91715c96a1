/**
 * Runs failover forecasts outside the main thread, so that they do not delay a real decision.
 *
 * A small cluster uses the idle scheduler thread, because starting another thread would cost far more than the
 * forecast. The forecast is abandoned between two scheduler runs if a real request arrives. In a large cluster even one
 * run would be a noticeable delay, so it uses a temporary thread, which also returns the memory afterward.
 */
import { everyResource } from '@holdfast/cib';
import { type FailoverForecast, type ReadinessInput, suspendedForecast } from '@holdfast/readiness';
import type { SchedulerWorker } from '../scheduler/worker.ts';
import { ToolWorker } from '../tools/worker.ts';

/** Resolves with undefined if the forecast gave way to a real decision. */
export type ForecastCalculator = (input: ReadinessInput) => Promise<FailoverForecast | undefined>;

/** The largest product of resources and nodes for which one scheduler run takes only a few milliseconds. */
const SMALL_CLUSTER_MAX = 100;
const THREAD_IDLE_MS = 2000;

export function forecastCalculator(scheduler: SchedulerWorker): ForecastCalculator {
  const temporary = new ToolWorker(THREAD_IDLE_MS);
  return (input) => {
    const suspended = suspendedForecast(input);
    if (suspended !== undefined) return Promise.resolve(suspended);
    const { resources, nodes } = input.cib.configuration;
    const size = [...everyResource(resources)].length * nodes.length;
    return size <= SMALL_CLUSTER_MAX
      ? scheduler.forecast(input)
      : temporary.check('forecastFailover', input);
  };
}
