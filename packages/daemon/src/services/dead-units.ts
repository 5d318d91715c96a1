/** Decides whether a unit that an operation has found dead is restarted alone, without a failure of its service. */
import { monotonicNow } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import { type CheckSituation, deadUnitTreatment } from '@holdfast/recovery';
import { runServiceCheck } from './check-runner.ts';

/** The check after the exit of a unit delays the recovery from a crash. */
const EXIT_CHECK_MS = 2000;

/** `isKnown` is set if the unit has been restarted alone a short while ago. */
export async function mayRestartAlone(
  situation: Pick<CheckSituation, 'cluster' | 'self' | 'services' | 'executor'>,
  op: Operation,
  isKnown: boolean,
): Promise<boolean> {
  const treatment = deadUnitTreatment(situation, op, isKnown, monotonicNow());
  if (treatment.kind !== 'check') return treatment.kind === 'restart-alone';
  return (await runServiceCheck(treatment.target, EXIT_CHECK_MS)).result === 'passed';
}
