export {
  type FailoverForecast,
  type ForecastCause,
  type MissingAgent,
  type ReadinessInput,
  isSameForecastCause,
} from './model.ts';
export { forecastFailover } from './forecast.ts';
