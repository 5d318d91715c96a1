export { type AlertCall, alertTimeoutMsMax } from './calls.ts';
export type { AlertEvent } from './event.ts';
export {
  type AlertCallEnd,
  type AlertEffect,
  type AlertInput,
  type AlertState,
  alertFailureText,
  newAlertState,
  stepAlerts,
  testAlertCalls,
} from './machine.ts';
