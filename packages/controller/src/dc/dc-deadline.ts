/** Computes the next time at which the DC must act if no other event occurs. */
import { earliestInstant, type Instant } from '@holdfast/base';
import { type ControllerState, isDc } from '../state.ts';
import { drainStartTime, lostActionDeadline } from './draining.ts';

export function dcDeadline(state: ControllerState): Instant | undefined {
  const { transitionRunner: deciding } = state;
  if (!isDc(state)) return undefined;
  return earliestInstant(
    deciding.heldChanges?.until,
    state.scheduling.startupWait === 'over' ? undefined : state.scheduling.startupWait,
    phaseDeadline(state),
    deciding.banCheckAt,
    lostActionDeadline(deciding),
    drainStartTime(state),
  );
}

function phaseDeadline(state: ControllerState): Instant | undefined {
  const { transitionRunner: deciding } = state;
  const { phase, recheckAt, retryAt, isConfigurationNew } = deciding;
  const { dirty, restsUntil } = state.scheduling;
  if (phase.kind === 'idle')
    return earliestInstant(recheckAt, retryAt, isConfigurationNew ? restsUntil : undefined);
  // The delay does not expire while scheduling is waiting for a new term or for fencing.
  if (phase.kind === 'delayed')
    return earliestInstant(dirty === undefined ? phase.until : undefined, recheckAt, retryAt);
  if (phase.kind === 'scheduling') return retryAt;
  // An outdated transition does not start its postponed actions.
  return dirty === undefined ? earliestInstant(retryAt, ...phase.postponed.values()) : retryAt;
}
