/** Determines which devices fence a target, in which order, and the maximum time that this may take. */
import { milliseconds, type Milliseconds, type NodeName } from '@holdfast/base';
import { fenceLevelsFor, withAllDevicesEnabled } from './configuration.ts';
import { delayBounds } from './delays.ts';
import { fenceAgentDelayMs, fenceDeviceTimeoutMs } from './device.ts';
import { outletTimesOf } from './discharge.ts';
import { hasFixedSwitch } from './hardware.ts';
import { deviceKnowsTarget, isListed } from './hosts.ts';
import type { DeviceLevel, FenceDevice, FenceOrder, FencingConfig } from './fencer-types.ts';
import {
  isSbdFenceDevice,
  supportsFenceStatus,
  levelProvesOff,
  fenceDeviceOffCommand,
} from './proof.ts';
import { distinctLevels, redundancyOf, withAllConnections } from './redundancy.ts';

/** The implicit device for a watchdog that has no configured resource. */
export const IMPLIED_WATCHDOG: FenceDevice = {
  id: 'watchdog',
  agent: 'fence_watchdog',
  parameters: {},
};

/**
 * Returns the devices to use for a request, level by level. If no device can fence the target, its watchdog may be
 * used. Levels that cannot confirm that the target is off are omitted.
 */
export function fencePlanFor(config: FencingConfig, order: FenceOrder): readonly DeviceLevel[] {
  const levels = candidates(config, order);
  if (order.action !== 'on') return withUntrustedSbdLast(levels.filter(levelProvesOff), order);
  return levels
    .map((level) => level.filter(supportsFenceStatus))
    .filter((level) => level.length > 0);
}

/** Moves the levels that use SBD to the end if the target is not known to watch the disks. */
export function withUntrustedSbdLast(
  levels: readonly DeviceLevel[],
  order: FenceOrder,
): readonly DeviceLevel[] {
  if (order.isSbdLast !== true) return levels;
  const onDisk = levels.filter((level) => level.some(isSbdFenceDevice));
  return [...levels.filter((level) => !onDisk.includes(level)), ...onDisk];
}

function candidates(config: FencingConfig, order: FenceOrder): readonly DeviceLevel[] {
  const { target, device, action, watchdogMs } = order;
  if (device !== undefined) {
    // One of two supplies would report "off" while the target keeps running, so the device's whole level is used.
    const levels = action === 'on' ? [] : configured(config, target);
    const level = levels.find((each) => each.some(({ id }) => id === device));
    if (level !== undefined) return [level];
    return config.devices.filter(({ id }) => id === device).map((each) => [each]);
  }
  if (action === 'on') {
    const required = config.devices.filter(
      (each) => each.isUnfencing === true && deviceKnowsTarget(each, target) !== 'no',
    );
    if (required.length > 0) return [[...required].sort(byId)];
  }
  const levels = configured(config, target);
  if (levels.length > 0) return levels;
  return watchdogMs === undefined ? [] : [[IMPLIED_WATCHDOG]];
}

function configured(config: FencingConfig, target: NodeName): readonly DeviceLevel[] {
  const own = fenceLevelsFor(config, target);
  if (own.length === 0)
    return impliedFenceLevels(config, target).filter((level) =>
      level.every((device) => config.devices.includes(device)),
    );
  const all = withAllDevicesEnabled(config).devices;
  return own.flatMap(({ devices }) => {
    const known = devices.flatMap((id) => all.find((device) => device.id === id) ?? []);
    const usable = known.filter((device) => otherOwnerOf(config, device, target) === undefined);
    const isComplete =
      known.length === devices.length && !known.some((each) => isUnclaimed(config, each, target));
    const isEnabled = usable.every((device) => config.devices.includes(device));
    return usable.length > 0 && isComplete && isEnabled ? [usable] : [];
  });
}

/** Returns the node that a device in a level of `target` would switch off instead, because it has only one switch. */
export function otherOwnerOf(
  { levels, nodesWithoutLevels = [] }: FencingConfig,
  device: FenceDevice,
  target: NodeName,
): NodeName | undefined {
  if (deviceKnowsTarget(device, target) !== 'no' || !hasFixedSwitch(device)) return undefined;
  const nodes = [...levels.map((level) => level.target), ...nodesWithoutLevels];
  return nodes.find((node) => isListed(device, node));
}

/**
 * Returns true for an outlet that lists another node, but is in none of that node's levels. Its list may be the
 * mistake, in which case the rest of the level would leave the target running.
 */
export function isUnclaimed(config: FencingConfig, device: FenceDevice, target: NodeName): boolean {
  const owner = redundancyOf(device) && otherOwnerOf(config, device, target);
  if (owner === undefined) return false;
  return !fenceLevelsFor(config, owner).some(({ devices }) => devices.includes(device.id));
}

/**
 * Returns the levels of a target that has no topology. Each device is a level, together with the devices for the
 * target's other connections of the same kind. Those may be disabled, which makes the level unusable.
 */
export function impliedFenceLevels(
  { devices, disabledDevices = [] }: FencingConfig,
  target: NodeName,
): readonly DeviceLevel[] {
  const wired = [...devices, ...disabledDevices]
    .filter((device) => deviceKnowsTarget(device, target) !== 'no')
    .sort(byId);
  const levels = wired
    .filter((device) => devices.includes(device))
    .map((device) => {
      const redundancy = redundancyOf(device);
      return withAllConnections(
        [device],
        target,
        wired.filter((each) => redundancy?.isCutBy(each)),
      );
    });
  return distinctLevels(levels);
}

function byId(a: FenceDevice, b: FenceDevice): number {
  return a.id < b.id ? -1 : a.id > b.id ? 1 : 0;
}

/** Margin for time that the device timeouts do not cover, such as starting agents and moving between devices. */
const BUDGET_FACTOR = 1.2;

/**
 * Returns the maximum duration of a request in milliseconds: the timeouts and waits of every device in the plan,
 * plus 20%. For a reboot only the "off" counts, because nothing waits for the "on" after the confirmation.
 */
export function fenceBudgetMs(config: FencingConfig, order: FenceOrder): Milliseconds {
  const devices = fencePlanFor(config, order).flat();
  const spent = devices.reduce((sum, device) => {
    const { mostMs } = delayBounds(device, order.target);
    const delayMs = mostMs + fenceAgentDelayMs(device) + outletTimesOf(device).dischargeMs;
    const action =
      order.action === 'on' ? 'on' : fenceDeviceOffCommand(device, order.action).action;
    return sum + fenceDeviceTimeoutMs(device, action, config) + (action === 'on' ? 0 : delayMs);
  }, order.delayMs ?? 0);
  return milliseconds(Math.floor(spent * BUDGET_FACTOR));
}
