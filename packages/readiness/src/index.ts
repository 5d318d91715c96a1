export type {
  FailoverForecast,
  FailingQuery,
  MissingFile,
  Obstacle,
  ReadinessInput,
} from './model.ts';
export { type Departure, forecastDeparture } from './departure.ts';
export { forecastFailover } from './forecast.ts';
export { suspendedForecast } from './suspended.ts';
export {
  differingFiles,
  foundProblems,
  hasPreflightResult,
  hasUnknownFiles,
  migrationObstacles,
  preflightDigest,
  startProblems,
  preflightSettings,
} from './preflight.ts';
export { runningServices } from './services.ts';
export { serviceIncidents } from './incidents/incidents.ts';
export { forecastIncidents, type IncidentQuestion } from './incidents/question.ts';
export { localDataObstacles } from './local-data.ts';
