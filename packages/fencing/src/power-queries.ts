/** Determines which fence devices can be queried for a node's power status while the cluster is not fencing it. */
import { BUILT_IN_FENCE_AGENTS, fenceAgentFacts } from '@holdfast/base';
import { parseBoolean } from '@holdfast/cib';
import { cutsOnlyAccess } from './device.ts';
import type { FenceDevice, FencingConfig } from './fencer-types.ts';
import { isManualFenceDevice, isSbdFenceDevice, proofKindOf } from './proof.ts';

/** The parameter that overrides the choice for one device. */
export const QUERY_POWER = 'pcmk_query_power';

/** The parameter that declares whether a device switches power, regardless of its agent's metadata. */
export const SWITCHES_POWER = 'pcmk_switches_power';

/**
 * - `plugin`: one of Holdfast's power agents, which runs inside the daemon and is cheap to call.
 * - `program`: any other agent. Each query starts a process, so queries are too rare to notice a restart of the device.
 */
export type PowerQueryKind = 'plugin' | 'program';

/** Returns how the device is queried, or undefined if it must not be. */
export function powerQueryKindOf(device: FenceDevice): PowerQueryKind | undefined {
  const choice = parseBoolean(device.parameters[QUERY_POWER]);
  const { queries } = fenceAgentFacts(device.agent);
  if (choice === false || queries === 'never' || !reportsPower(device)) return undefined;
  if (BUILT_IN_FENCE_AGENTS.includes(device.agent)) return 'plugin';
  return choice === true || queries === 'safe' ? 'program' : undefined;
}

/** Returns true for a device that is not queried for power, but whose status should be "on" for every member. */
export function isCheckedRarely(device: FenceDevice): boolean {
  const { kind, variant } = fenceAgentFacts(device.agent);
  if (parseBoolean(device.parameters[QUERY_POWER]) === false) return false;
  if (powerQueryKindOf(device) !== undefined || kind === 'login' || kind === 'passive')
    return false;
  return reportsPower(device) || (kind === 'fabric' && variant !== 'storage');
}

function reportsPower(device: FenceDevice): boolean {
  if (isSbdFenceDevice(device) || isManualFenceDevice(device)) return false;
  return proofKindOf(device) === 'status' && !cutsOnlyAccess(device);
}

/** Marks the devices that are not known to switch power. `kinds` is what the agents' metadata shows. */
export function withAgentKinds(
  config: FencingConfig,
  kinds: ReadonlyMap<string, FenceDevice['cuts']>,
): FencingConfig {
  const devices = config.devices.map((device) => {
    const choice = parseBoolean(device.parameters[SWITCHES_POWER]);
    if (choice === false) return { ...device, cuts: 'access' as const };
    const isPower = choice ?? fenceAgentFacts(device.agent).queries === 'safe';
    const cuts = isPower ? undefined : kinds.get(device.agent);
    return cuts === undefined ? device : { ...device, cuts };
  });
  return { ...config, devices };
}
