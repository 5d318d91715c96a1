/**
 * The wait between the report that a level is off and the confirmation.
 *
 * A node keeps running on the energy in its power supplies, which begin to drain only when the last outlet is off. If
 * the wait were skipped, resources would start elsewhere too early, and the "on" of a reboot could keep the node alive.
 * An outlet that was off before the command gets the same wait, because the earlier report may have been wrong.
 */
import { DISCHARGE_MS_MIN, instant } from '@holdfast/base';
import { levelDischargeMs, powerQueryKindOf } from '@holdfast/fencing';
import { currentFenceLevel, type FenceJob } from './job.ts';
import type { StepContext } from './state.ts';

/** Begins the wait. Returns false if the level needs none. */
export function beginDischarge({ now }: StepContext, job: FenceJob): boolean {
  const level = currentFenceLevel(job);
  // A drill of a level without outlets also needs time to see whether the target stops responding.
  const isWatched =
    job.order.device !== undefined && level.some((each) => powerQueryKindOf(each) !== undefined);
  const waitMs = Math.max(levelDischargeMs(level), isWatched ? DISCHARGE_MS_MIN : 0);
  if (waitMs === 0) return false;
  job.device = level.length - 1;
  job.phase = { kind: 'discharging', until: instant(now + waitMs) };
  if (job.triesEnd !== undefined) job.triesEnd = instant(job.triesEnd + waitMs);
  return true;
}
