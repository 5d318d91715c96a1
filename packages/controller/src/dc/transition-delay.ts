/**
 * Implements `transition-delay`. The DC waits for further events before it runs the scheduler, and each event
 * restarts the wait (C6.5.9).
 */
import { type Instant, instantAfter } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import type { ControllerState } from '../state.ts';

/** Ends the delay. Returns true if it has expired and no event has occurred in the meantime. */
export function endTransitionDelay(
  { transitionRunner: deciding, scheduling }: ControllerState,
  now: Instant,
): boolean {
  const { phase } = deciding;
  if (phase.kind !== 'delayed' || scheduling.dirty !== undefined || phase.until > now) return false;
  scheduling.dirty = phase.why;
  deciding.phase = { kind: 'idle' };
  return true;
}

/** Starts the delay. Returns false if none is configured or there is nothing to schedule. */
export function beginTransitionDelay(
  { transitionRunner: deciding, scheduling, store }: ControllerState,
  now: Instant,
): boolean {
  const delayMs = clusterOption(store.configuration, 'transition-delay');
  if (delayMs <= 0 || scheduling.dirty === undefined) return false;
  deciding.phase = { kind: 'delayed', why: scheduling.dirty, until: instantAfter(now, delayMs) };
  scheduling.dirty = undefined;
  return true;
}
