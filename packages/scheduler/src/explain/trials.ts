/** Runs a limited number of trials. A trial reruns the scheduler without certain causes. */
import { clusterStatusTimeMs } from '@holdfast/status';
import { calculateSchedule, type ScheduleCalculation } from '../calculate.ts';
import { type CauseRemoval, causeRemovalKey } from './cause-removal.ts';
import { cibWithout } from './cib-without.ts';

/**
 * Maximum total number of actions that trials may schedule and cache. Only a few trials can therefore be run on a
 * large cluster.
 */
const ACTIONS_MAX = 60_000;
const TRIALS_MIN = 4;
/** Factor by which the limit is raised for a full explanation, which is allowed to take longer. */
const WHOLE_FACTOR = 8;

export type ScheduleTrials = {
  readonly calculation: ScheduleCalculation;
  /** Returns the calculation with the removals applied, or undefined if the trial limit is reached. */
  readonly without: (removals: readonly CauseRemoval[]) => ScheduleCalculation | undefined;
  /** Raises the limit for a full explanation of every score and action. */
  readonly extend: () => void;
};

/** `trialsMax` lowers the limit. `checkpoint` is called before every scheduler run, and may throw to abandon it. */
type TrialOptions = { readonly trialsMax?: number; readonly checkpoint?: () => void };

export function newScheduleTrials(
  calculation: ScheduleCalculation,
  { trialsMax = Infinity, checkpoint }: TrialOptions = {},
): ScheduleTrials {
  const { cluster, work } = calculation;
  const decided = new Map<string, ScheduleCalculation>();
  const kept = Math.max(TRIALS_MIN, Math.floor(ACTIONS_MAX / Math.max(1, work.actions.length)));
  let left = Math.min(kept, trialsMax);
  const now = clusterStatusTimeMs(cluster);
  const without = (removals: readonly CauseRemoval[]): ScheduleCalculation | undefined => {
    if (removals.length === 0) return calculation;
    const distinct = new Map(removals.map((each) => [causeRemovalKey(each), each]));
    const key = [...distinct.keys()].sort().join('\n');
    const known = decided.get(key);
    if (known !== undefined || left <= 0) return known;
    left -= 1;
    checkpoint?.();
    const cib = cibWithout(cluster.cib, [...distinct.values()]);
    const made = calculateSchedule({ cib, now, isExplained: true });
    const [oldest] = decided.keys();
    if (oldest !== undefined && decided.size >= kept) decided.delete(oldest);
    decided.set(key, made);
    return made;
  };
  const extend = (): void => {
    left = kept * WHOLE_FACTOR;
  };
  return { calculation, without, extend };
}
