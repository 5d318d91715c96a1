export { type AlertCall, alertTimeoutMsMax, receivesIncidents } from './calls.ts';
export type { AlertEvent, IncidentEvent } from './event.ts';
export {
  type AlertCallEnd,
  type AlertInput,
  alertFailureText,
  alertQueueKey,
  eventAlertCalls,
  isRelayableAlertFailure,
  isTemporaryAlertFailure,
  newAlertState,
  stepAlerts,
  testAlertCalls,
} from './machine.ts';
