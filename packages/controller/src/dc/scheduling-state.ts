/** The scheduling state that outlasts views and the DC's role. */
import type { Instant } from '@holdfast/base';
import type { InterruptedWalk } from './runner-state.ts';

export type SchedulingState = {
  /** The reason why the scheduler must run again, or undefined if nothing has changed since its last run. */
  dirty: string | undefined;
  /** The end of the wait for other nodes, or undefined before the first view (`startup-wait.ts`). */
  startupWait: Instant | 'over' | undefined;
  /** When the scheduler was last invoked. Configuration changes do not invoke it again until `restsUntil`. */
  askedAt: Instant | undefined;
  restsUntil: Instant | undefined;
  /**
   * The length of the pause that ends at `restsUntil`. `isRestAwaited` is true if a change has had to wait for the
   * pause to end.
   */
  restMs: number;
  isRestAwaited: boolean;
  lastSeq: number;
  lastTransition: number;
  /** This node's transitions, from a membership change until the next DC is known. */
  readonly interrupted: InterruptedWalk[];
};

export function newSchedulingState(): SchedulingState {
  return {
    dirty: undefined,
    startupWait: undefined,
    askedAt: undefined,
    restsUntil: undefined,
    restMs: 0,
    isRestAwaited: false,
    lastSeq: 0,
    lastTransition: 0,
    interrupted: [],
  };
}

/**
 * Has the DC abort its transition and run the scheduler. The decision is recorded with the first reason, unless a
 * `major` one follows.
 */
export function requestSchedule(
  { scheduling }: { readonly scheduling: SchedulingState },
  reason: string,
  weight?: 'major',
): void {
  if (scheduling.dirty === undefined || weight === 'major') scheduling.dirty = reason;
}
