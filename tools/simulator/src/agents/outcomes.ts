/**
 * Checks that the exit code of a real agent agrees with the true role of its instance, and reports `false-result`
 * otherwise. The cluster promotes another node on the strength of that code alone, but two primaries result only if
 * it happens to do so before it stops the first.
 */
import { OCF } from '@holdfast/base';
import type { AgentRun } from '@holdfast/world';

/** `epoch` changes whenever the role does. The role is undefined while the instance is down or in between. */
export type TrueRole = {
  readonly role: 'primary' | 'secondary' | undefined;
  readonly epoch: number | undefined;
};

const FALSE_CODES: Readonly<Record<string, readonly number[]>> = {
  'stop primary': [OCF.ok],
  'demote primary': [OCF.ok],
  'monitor primary': [OCF.ok, OCF.degraded, OCF.notRunning],
  'promote secondary': [OCF.ok],
  'monitor secondary': [OCF.promoted, OCF.promotedDegraded],
};

/** Call this when the operation starts. Returns the check, which applies only if the role has not changed since. */
export function watchOutcome(
  { op: { resource, task }, machine }: AgentRun,
  observe: () => TrueRole,
): (code: number) => void {
  const before = observe();
  return (code) => {
    const { role, epoch } = observe();
    if (role === undefined || role !== before.role || epoch !== before.epoch) return;
    if (FALSE_CODES[`${task} ${role}`]?.includes(code) === true)
      machine.context.report(
        'false-result',
        `the ${task} of ${resource} on ${machine.name} exits with ${code}, but the instance is a ${role}`,
      );
  };
}
