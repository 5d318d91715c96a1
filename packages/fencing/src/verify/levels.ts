/** Finds fencing levels that will not work as intended. */
import { type CibFault, type Configuration, type FencingLevel } from '@holdfast/cib';
import {
  type ConfiguredFenceDevice,
  fenceLevelsFor,
  readFencingConfig,
  readLevel,
} from '../configuration.ts';
import type { FenceDevice, FencingConfig } from '../fencer-types.ts';
import { levelProvesOff, proofKindOf } from '../proof.ts';
import { fencePlanFor, isUnclaimed, otherOwnerOf } from '../topology.ts';

export function checkFencingLevels(
  configuration: Configuration,
  devices: readonly ConfiguredFenceDevice[],
): readonly CibFault[] {
  return configuration.fencingLevels.flatMap((level) => checkLevel(level, devices, configuration));
}

/** Reports the levels that other nodes' devices make unusable. A `target-pattern` may well list those of all. */
export function checkLevelOwners(fencer: FencingConfig): readonly CibFault[] {
  const targets = new Set(fencer.levels.map(({ target }) => target));
  return [...targets].flatMap((target): readonly CibFault[] => {
    const hasLevel = fencePlanFor(fencer, { target, action: 'off' }).length > 0;
    const ids = fenceLevelsFor(fencer, target).flatMap(({ devices }) => devices);
    return fencer.devices.flatMap((device): readonly CibFault[] => {
      const owner = ids.includes(device.id) ? otherOwnerOf(fencer, device, target) : undefined;
      if (owner === undefined || (hasLevel && !isUnclaimed(fencer, device, target))) return [];
      const what = `${device.id} switches off ${owner}, so its level cannot fence ${target}; correct the levels or the host list with crm configure edit`;
      return [{ severity: 'error', element: 'fencing_topology', attribute: '', value: '', what }];
    });
  });
}

/** Returns true if the device belongs to another node for each target of the level, so that it is never used. */
function isLeftOut(
  configuration: Configuration,
  level: FencingLevel,
  device: FenceDevice,
): boolean {
  const fencer = readFencingConfig(configuration);
  const targets = readLevel(configuration, level).map(({ target }) => target);
  return (
    targets.length > 0 && targets.every((each) => otherOwnerOf(fencer, device, each) !== undefined)
  );
}

function checkLevel(
  configured: FencingLevel,
  devices: readonly ConfiguredFenceDevice[],
  configuration: Configuration,
): readonly CibFault[] {
  const { id, devices: ids } = configured;
  const fault = { element: id, attribute: 'devices', value: ids.join(',') } as const;
  const used = ids.flatMap((each) => devices.find(({ device }) => device.id === each) ?? []);
  if (used.length < ids.length || used.length === 0) return [];
  const stopped = used.find(
    ({ device, isDisabled }) => isDisabled && !isLeftOut(configuration, configured, device),
  );
  if (stopped !== undefined) {
    const what = `the level is skipped because the target-role of ${stopped.device.id} is Stopped`;
    return [{ ...fault, severity: 'warning', what }];
  }
  const level = used.map(({ device }) => device);
  if (!levelProvesOff(level)) {
    const what = `${ids.join(' and ')} cannot power off a node or confirm that it is off; add a power device after it in the same level`;
    return [{ ...fault, severity: 'error', what }];
  }
  const late = level.find(
    (device, at) => proofKindOf(device) === 'condition' && levelProvesOff(level.slice(0, at)),
  );
  if (late === undefined) return [];
  const what = `${late.id} is checked only after the node is already off; list it first`;
  return [{ ...fault, severity: 'warning', what }];
}
