/** A job is the service that a timer triggers. */
import { isTimerUnit, type JOB_OUTCOMES } from '@holdfast/base';
import type { UnitFamily } from '../unit-family.ts';
import { relatedUnitNames, type UnitProperties } from '../unit-properties.ts';

export type JobOutcome = (typeof JOB_OUTCOMES)[number];

export type TimerRecord = {
  /** No due time up to this moment needs another run. */
  readonly stampMs: number;
  readonly outcome: JobOutcome;
};

/** The records that all nodes share, by unit. A timer that may run on several nodes at once has none. */
export type TimerLedger = {
  readonly isShared: (timer: string) => boolean;
  readonly read: (timer: string) => TimerRecord | undefined;
  /** Ignores a record with an earlier stamp than the present one. */
  readonly write: (timer: string, record: TimerRecord) => void;
};

/** Returns undefined if the unit is no timer, or if its service is a resource of its own. */
export function jobOf({ unit, parts }: UnitFamily): UnitProperties | undefined {
  const names = isTimerUnit(unit.Id) ? relatedUnitNames(unit, 'Triggers') : [];
  return parts.find(({ Id }) => names.includes(Id) && Id.endsWith('.service'));
}

export function isJobRunning({ ActiveState, SubState }: UnitProperties): boolean {
  return !/^(inactive|failed)$/.test(ActiveState) && SubState !== 'exited';
}

/** Returns undefined if the job has not run on this node since the timer was started. */
export function jobOutcome(timer: UnitProperties, job: UnitProperties): JobOutcome | undefined {
  if (isJobRunning(job)) return 'running';
  const isNew = (time: string): boolean =>
    Number(time) > Number(timer.InactiveExitTimestampMonotonic);
  if (job.ConditionResult === 'no' && isNew(job.ConditionTimestampMonotonic)) return 'done';
  if (!isNew(job.InactiveExitTimestampMonotonic)) return undefined;
  return job.ActiveState === 'failed' ? 'failed' : 'done';
}

/** Only such a timer can be given a stamp. With one, `OnBootSec=` would never begin a chain of `OnUnitActiveSec=`. */
export function hasCalendar({ TimersCalendar }: UnitProperties): boolean {
  return TimersCalendar !== '';
}
