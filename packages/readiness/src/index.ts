export {
  type FailoverForecast,
  type ForecastCause,
  type MissingFile,
  type ReadinessInput,
  isSameForecastCause,
} from './model.ts';
export { forecastFailover } from './forecast.ts';
