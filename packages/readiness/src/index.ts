export {
  type FailoverForecast,
  type ForecastCause,
  type FailingQuery,
  type MissingFile,
  type Obstacle,
  type ReadinessInput,
  isSameForecastCause,
} from './model.ts';
export { type Departure, forecastDeparture } from './departure.ts';
export { forecastFailover } from './forecast.ts';
export { suspendedForecast } from './suspended.ts';
export {
  differingFiles,
  hasPreflightResult,
  PREFLIGHT_FAILED,
  preflightDigest,
  preflightSettings,
} from './preflight.ts';
export { needsFailover, runningServices, metaList } from './services.ts';
