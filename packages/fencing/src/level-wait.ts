/** Calculates the delay before a node is powered off, and which of two nodes is fenced later. */
import type { NodeName } from '@holdfast/base';
import type { Configuration } from '@holdfast/cib';
import { fenceLevelsFor, readFencingConfig } from './configuration.ts';
import { delayBounds } from './delays.ts';
import { fenceAgentDelayMs } from './device.ts';
import type { FenceDevice, FencingConfig } from './fencer-types.ts';
import { deviceKnowsTarget } from './hosts.ts';
import { isManualFenceDevice } from './proof.ts';
import { fencePlanFor } from './topology.ts';

/** Minimum and maximum delay in milliseconds. */
export type FenceWait = { readonly leastMs: number; readonly mostMs: number };

export function areWaitsApart(first: FenceWait, second: FenceWait, marginMs = 0): boolean {
  return Math.max(first.leastMs - second.mostMs, second.leastMs - first.mostMs) > marginMs;
}

/** Returns the delay from the request until the command to the level's last device. */
export function waitOfFenceLevel(level: readonly FenceDevice[], target: NodeName): FenceWait {
  return level.reduce<FenceWait>(
    ({ leastMs, mostMs }, device) => {
      const own = fenceAgentDelayMs(device);
      const bounds = delayBounds(device, target);
      return { leastMs: leastMs + own + bounds.leastMs, mostMs: mostMs + own + bounds.mostMs };
    },
    { leastMs: 0, mostMs: 0 },
  );
}

/** Returns the configuration without manual fence devices, whose timing depends on a person. */
export function withoutManualFencing(config: FencingConfig): FencingConfig {
  return { ...config, devices: config.devices.filter((device) => !isManualFenceDevice(device)) };
}

/**
 * Returns the minimum amount in milliseconds by which the fencing delay of `node` exceeds that of `other`. If the two
 * nodes lose contact, this is how long `node` has to power off `other`. If the result is 0 or less, both may go down.
 */
export function fenceHeadStartMs(
  configuration: Configuration,
  node: NodeName,
  other: NodeName,
): number {
  const fencer = withoutManualFencing(readFencingConfig(configuration));
  return firstFenceWait(fencer, node).leastMs - firstFenceWait(fencer, other).mostMs;
}

/**
 * Returns the delay range over all levels up to the first that is known to be able to fence the target. Any other
 * device must be queried first and may be skipped.
 */
export function firstFenceWait(fencer: FencingConfig, target: NodeName): FenceWait {
  const levels = fencePlanFor(fencer, { target, action: 'off' });
  const hasTopology = fenceLevelsFor(fencer, target).length > 0;
  const isCertain = (device: FenceDevice): boolean =>
    hasTopology || deviceKnowsTarget(device, target) === 'yes';
  const last = levels.findIndex((level) => level.some(isCertain));
  const waits = levels.slice(0, last === -1 ? levels.length : last + 1).flatMap((level) => {
    const certain = level.filter(isCertain);
    const smallest = certain.length > 0 ? [certain] : level.map((device) => [device]);
    return [level, ...smallest].map((devices) => waitOfFenceLevel(devices, target));
  });
  if (waits.length === 0) return { leastMs: 0, mostMs: 0 };
  return {
    leastMs: Math.min(...waits.map(({ leastMs }) => leastMs)),
    mostMs: Math.max(...waits.map(({ mostMs }) => mostMs)),
  };
}
