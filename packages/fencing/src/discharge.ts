/** Determines how long a node may keep running after a device has reported that it is off. */
import {
  DEFAULT_DISCHARGE_MS,
  fenceAgentFacts,
  type OutletTimes,
  outletTimes,
  parseDuration,
} from '@holdfast/base';
import { cutsOnlyAccess } from './device.ts';
import type { FenceDevice } from './fencer-types.ts';
import { isPowerSwitch } from './proof.ts';

export const DISCHARGE_TIME = 'discharge_time';

/** A BMC or a hypervisor reports the state of the machine itself. An unknown agent may only know that of an outlet. */
function maySwitchMains(device: FenceDevice): boolean {
  const { kind } = fenceAgentFacts(device.agent);
  return kind === 'pdu' || (kind === 'unknown' && !cutsOnlyAccess(device));
}

/** An invalid `discharge_time` is treated as unset. Pacemaker's lenient syntax is not used, because it reads 0.5 as 0. */
export function outletTimesOf(device: FenceDevice): OutletTimes {
  if (!isPowerSwitch(device)) return outletTimes(0);
  const configured = parseDuration(device.parameters[DISCHARGE_TIME] ?? '');
  if (configured.ok) return outletTimes(configured.value);
  return outletTimes(maySwitchMains(device) ? DEFAULT_DISCHARGE_MS : 0);
}

/** Returns the time for which all devices of the level must be off together before their target counts as off. */
export function levelDischargeMs(level: readonly FenceDevice[]): number {
  return Math.max(0, ...level.map((device) => outletTimesOf(device).dischargeMs));
}

/** Returns the parameters that keep an agent from waiting as well, because the fencer waits once for a whole level. */
export function agentDischargeParameters(device: FenceDevice): Readonly<Record<string, string>> {
  const isOwnAgent = /^fence(-|_holdfast_)/.test(device.agent);
  const mayWait = DISCHARGE_TIME in device.parameters || (isOwnAgent && maySwitchMains(device));
  return mayWait ? { [DISCHARGE_TIME]: '0' } : {};
}
