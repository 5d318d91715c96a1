/** Which devices fence a target, in which order, and how long all of it may take at most. */
import { milliseconds, type Milliseconds, type NodeName, sameNodeName } from '@holdfast/base';
import { delayBounds } from './delays.ts';
import { fenceDeviceTimeoutMs } from './device.ts';
import { deviceKnowsTarget } from './hosts.ts';
import type { FenceDevice, FenceLevel, FenceOrder, FencingConfig } from './fencer-types.ts';
import {
  isSbdFenceDevice,
  supportsFenceStatus,
  levelProvesOff,
  fenceDeviceOffCommand,
} from './proof.ts';

export type DeviceLevel = readonly FenceDevice[];

/** Stands for a watchdog that no resource is configured for. */
const IMPLIED_WATCHDOG: FenceDevice = { id: 'watchdog', agent: 'fence_watchdog', parameters: {} };

/**
 * The devices to use for an order, level by level; without a topology each device that may know the
 * target is a level. Where no device can, the target's watchdog may. A level that proves nothing is none.
 */
export function fencePlanFor(config: FencingConfig, order: FenceOrder): readonly DeviceLevel[] {
  const levels = candidates(config, order);
  if (order.action !== 'on') return inOrderOfTrust(levels.filter(levelProvesOff), order);
  return levels
    .map((level) => level.filter(supportsFenceStatus))
    .filter((level) => level.length > 0);
}

function inOrderOfTrust(levels: readonly DeviceLevel[], order: FenceOrder): readonly DeviceLevel[] {
  if (order.isSbdLast !== true) return levels;
  const onDisk = levels.filter((level) => level.some(isSbdFenceDevice));
  return [...levels.filter((level) => !onDisk.includes(level)), ...onDisk];
}

function candidates(config: FencingConfig, order: FenceOrder): readonly DeviceLevel[] {
  const { target, device, action, watchdogMs } = order;
  if (device !== undefined) {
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
  return action !== 'on' && watchdogMs !== undefined ? [[IMPLIED_WATCHDOG]] : [];
}

/** The topology of a target, first level first. */
export function fenceLevelsFor({ levels }: FencingConfig, target: NodeName): readonly FenceLevel[] {
  return levels
    .filter((level) => sameNodeName(level.target, target))
    .sort((a, b) => a.index - b.index);
}

function configured(config: FencingConfig, target: NodeName): readonly DeviceLevel[] {
  const own = fenceLevelsFor(config, target);
  if (own.length === 0) {
    return config.devices
      .filter((device) => deviceKnowsTarget(device, target) !== 'no')
      .sort(byId)
      .map((device) => [device]);
  }
  return own.flatMap(({ devices }) => {
    const known = devices.flatMap((id) => config.devices.find((device) => device.id === id) ?? []);
    return known.length > 0 && known.length === devices.length ? [known] : [];
  });
}

function byId(a: FenceDevice, b: FenceDevice): number {
  return a.id < b.id ? -1 : a.id > b.id ? 1 : 0;
}

/** Room for what the devices do not count: starting agents, switching between devices. */
const BUDGET_FACTOR = 1.2;

/**
 * How long an order may take at most, in ms: the timeouts and delays of every device in the plan,
 * with a fifth to spare. Only "off" counts of a reboot; the "on" after the proof is nobody's wait.
 */
export function fenceBudgetMs(config: FencingConfig, order: FenceOrder): Milliseconds {
  const devices = fencePlanFor(config, order).flat();
  const spent = devices.reduce((sum, device) => {
    const { mostMs } = delayBounds(device, order.target);
    const action =
      order.action === 'on' ? 'on' : fenceDeviceOffCommand(device, order.action).action;
    return sum + fenceDeviceTimeoutMs(device, action, config) + (action === 'on' ? 0 : mostMs);
  }, order.delayMs ?? 0);
  return milliseconds(Math.floor(spent * BUDGET_FACTOR));
}
