/**
 * Runs failover forecasts outside the main thread, so that they do not delay a real decision.
 *
 * A small cluster uses the idle scheduler thread, because starting another thread would cost far more than the
 * forecast. The forecast is abandoned between two scheduler runs if a real request arrives. In a large cluster even one
 * run would be a noticeable delay, so it uses a temporary thread, which also returns the memory afterward.
 */
import { everyResource } from '@holdfast/cib';
import type { DepartureCost, ServiceIncident } from '@holdfast/ipc';
import {
  type FailoverForecast,
  type IncidentQuestion,
  type ReadinessInput,
  suspendedForecast,
} from '@holdfast/readiness';
import type { RequestChecker } from '../api/request-checks.ts';
import type { FailoverQuestion } from '../scheduler/forecasts.ts';
import type { SchedulerWorker } from '../scheduler/worker.ts';
import { ToolWorker } from '../tools/worker.ts';

/** Resolves with undefined if the forecast gave way to a real decision. */
export type ForecastCalculator = (input: ReadinessInput) => Promise<FailoverForecast | undefined>;

/** The largest product of resources and nodes for which one scheduler run takes only a few milliseconds. */
const SMALL_CLUSTER_MAX = 100;
const THREAD_IDLE_MS = 2000;
const ATTEMPTS_MAX = 5;

const temporary = new ToolWorker(THREAD_IDLE_MS);

export function forecastCalculator(scheduler: SchedulerWorker): ForecastCalculator {
  return (input) => {
    const suspended = suspendedForecast(input);
    if (suspended !== undefined) return Promise.resolve(suspended);
    return isSmall(input)
      ? scheduler.forecast({ input }).then(({ forecast }) => forecast)
      : temporary.check('forecastFailover', input);
  };
}

/** A command is waiting for the result, so a forecast that gives way to a real decision is repeated with `check`. */
export async function calculateDepartureCost(
  scheduler: SchedulerWorker,
  check: RequestChecker,
  { input, departure }: Required<FailoverQuestion>,
): Promise<DepartureCost> {
  const isShared = (input.suspensions ?? []).length === 0 && isSmall(input);
  const reply = isShared ? await scheduler.forecast({ input, departure }) : undefined;
  return reply?.cost ?? check('forecastDeparture', input, departure);
}

/** Real decisions are frequent during an outage, so the calculation is repeated after them. */
export async function calculateIncidents(
  scheduler: SchedulerWorker,
  question: IncidentQuestion,
): Promise<readonly ServiceIncident[]> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX && isSmall(question); attempt += 1) {
    const { incidents } = await scheduler.forecast({ incidents: question });
    if (incidents !== undefined) return incidents;
  }
  return temporary.check('forecastIncidents', question);
}

function isSmall({ cib: { configuration } }: Pick<ReadinessInput, 'cib'>): boolean {
  const { resources, nodes } = configuration;
  return [...everyResource(resources)].length * nodes.length <= SMALL_CLUSTER_MAX;
}
