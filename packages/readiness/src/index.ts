export {
  type FailoverForecast,
  type ForecastCause,
  type FailingQuery,
  type MissingFile,
  type ReadinessInput,
  isSameForecastCause,
} from './model.ts';
export { forecastFailover } from './forecast.ts';
