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
  hasUnknownFiles,
  PREFLIGHT_FAILED,
  migrationObstacles,
  preflightDigest,
  startProblems,
  preflightSettings,
} from './preflight.ts';
export { needsFailover, runningServices, metaList } from './services.ts';
export { withAcceptance } from './findings/acceptance.ts';
export { cablingFindings, exposedRingAddresses } from './findings/cabling.ts';
export { cibFileFindings, collectFindings } from './findings/collect.ts';
export { fencingSettingFindings } from './findings/fencing.ts';
export type { ServiceCheckFacts } from './findings/service-checks.ts';
export type { FindingsInput } from './findings/input.ts';
export { diskSpace, HOST_DIRECTORIES, type HostFacts, hostFindings } from './findings/nodes.ts';
export { serviceIncidents } from './incidents/incidents.ts';
export { forecastIncidents, type IncidentQuestion } from './incidents/question.ts';
