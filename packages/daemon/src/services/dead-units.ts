/** Decides whether a unit that an operation has found dead is restarted alone, without a failure of its service. */
import { monotonicNow } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import { auxiliaryUnit, type CheckSituation, isDisturbedBySuspension } from '@holdfast/recovery';
import { runServiceCheck } from './check-runner.ts';

/** The check after the exit of a unit delays the recovery from a crash. */
const EXIT_CHECK_MS = 2000;

/** `isKnown` is set if the unit has been restarted alone a short while ago. */
export async function mayRestartAlone(
  situation: Pick<CheckSituation, 'cluster' | 'self' | 'services' | 'executor'>,
  { resource, task }: Operation,
  isKnown: boolean,
): Promise<boolean> {
  const unit = auxiliaryUnit(situation, resource);
  if (task === 'start') return unit?.isLastNode === true;
  if (isDisturbedBySuspension(situation, resource, monotonicNow())) return true;
  if (unit === undefined) return false;
  return isKnown || (await runServiceCheck(unit.service.target, EXIT_CHECK_MS)).result === 'passed';
}
