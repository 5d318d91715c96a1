/** Computes the next time at which the DC must act if no other event occurs. */
import { earliestInstant, type Instant } from '@holdfast/base';
import { type ControllerState, isDc } from '../state.ts';
import { lostActionDeadline } from './draining.ts';
import { recheckDeadline } from './scheduler-calls.ts';
import { schedulingWait } from './scheduling-wait.ts';

export function dcDeadline(state: ControllerState): Instant | undefined {
  const { transitionRunner: runner } = state;
  if (!isDc(state)) return undefined;
  return earliestInstant(
    schedulingWait(state)?.until,
    recheckDeadline(runner),
    runner.retryAt,
    runner.shutdownDueAt,
    runner.heldChanges?.until,
    runner.banCheckAt,
    lostActionDeadline(runner),
  );
}
