/** The warnings about a timer and its job. */
import { quoteShellWord } from '@holdfast/base';
import { neededUnitNames, type UnitFamily } from '../unit-family.ts';
import { isUnitActive } from '../unit-properties.ts';
import { jobOf, type JobOutcome, jobOutcome } from './jobs.ts';

export type TimerFacts = UnitFamily & {
  /** The outcome of the last run on any node. */
  readonly lastRun?: JobOutcome | undefined;
  readonly isSharedTimer?: boolean | undefined;
};

export function jobFailed(facts: TimerFacts): string | undefined {
  return lastRunWarning(facts, 'failed', 'failed');
}

export function jobInterrupted(facts: TimerFacts): string | undefined {
  return lastRunWarning(facts, 'interrupted', 'was interrupted, and is not repeated');
}

function lastRunWarning(facts: TimerFacts, outcome: JobOutcome, text: string): string | undefined {
  const job = jobOf(facts);
  if (job === undefined || !isUnitActive(facts.unit)) return undefined;
  if ((jobOutcome(facts.unit, job) ?? facts.lastRun) !== outcome) return undefined;
  const name = quoteShellWord(job.Id);
  return `the last run of ${job.Id} ${text}; see journalctl -u ${name} on the node that ran it; to run it now, on the timer's node: systemctl start ${name}`;
}

export function jobUnscheduled(facts: TimerFacts): string | undefined {
  const job = jobOf(facts);
  if (job === undefined || facts.isSharedTimer !== true) return undefined;
  return neededUnitNames(facts.unit).includes(job.Id)
    ? `${facts.unit.Id} runs ${job.Id} after every move; remove it from the timer's Requires=, Wants= and BindsTo=`
    : undefined;
}
