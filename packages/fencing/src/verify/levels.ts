/** Finds fencing levels that will not work as intended. */
import { type CibFault, type Configuration, type FencingLevel } from '@holdfast/cib';
import type { ConfiguredFenceDevice } from '../configuration.ts';
import { levelProvesOff, proofKindOf } from '../proof.ts';

export function checkFencingLevels(
  { fencingLevels }: Configuration,
  devices: readonly ConfiguredFenceDevice[],
): readonly CibFault[] {
  return fencingLevels.flatMap((level) => checkLevel(level, devices));
}

function checkLevel(
  { id, devices: ids }: FencingLevel,
  devices: readonly ConfiguredFenceDevice[],
): readonly CibFault[] {
  const fault = { element: id, attribute: 'devices', value: ids.join(',') } as const;
  const used = ids.flatMap((each) => devices.find(({ device }) => device.id === each) ?? []);
  if (used.length < ids.length || used.length === 0) return [];
  const stopped = used.find(({ isDisabled }) => isDisabled);
  if (stopped !== undefined) {
    const what = `the level is skipped because the target-role of ${stopped.device.id} is Stopped`;
    return [{ ...fault, severity: 'warning', what }];
  }
  const level = used.map(({ device }) => device);
  if (!levelProvesOff(level)) {
    const what = `${ids.join(' and ')} cannot power off a node or confirm that it is off; add a power device after it in the same level`;
    return [{ ...fault, severity: 'error', what }];
  }
  const late = level.find((_, at) => at > 0 && isLateCondition(level, at));
  if (late === undefined) return [];
  const what = `${late.id} is checked only after the node is already off; list it first`;
  return [{ ...fault, severity: 'warning', what }];
}

/** Returns true for a condition device that comes after a device that switches power. */
function isLateCondition(level: readonly ConfiguredFenceDevice['device'][], at: number): boolean {
  const device = level[at];
  return (
    device !== undefined &&
    proofKindOf(device) === 'condition' &&
    levelProvesOff(level.slice(0, at))
  );
}
