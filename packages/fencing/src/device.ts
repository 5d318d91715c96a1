/** Reads a fence device's settings for one action: its timeout, its retries, and the parameters for the agent. */
import { type Milliseconds, milliseconds, type NodeName } from '@holdfast/base';
import { integerPrefix, parseDurationLeniently } from '@holdfast/cib';
import { fencePlugOf } from './hosts.ts';
import type { FenceDevice, FencingConfig } from './fencer-types.ts';

/**
 * Actions that share a timeout setting. They share it because Holdfast performs a reboot as an "off" and, with SBD,
 * performs an "off" as a reboot.
 */
const SAME_SHOT: Readonly<Record<string, readonly string[]>> = {
  off: ['reboot'],
  reboot: ['off'],
};

/**
 * Returns the timeout for all attempts of an action together: `pcmk_<action>_timeout`, or else `stonith-timeout`. An
 * invalid or zero value is treated as unset.
 */
export function fenceDeviceTimeoutMs(
  { parameters }: FenceDevice,
  action: string,
  { timeoutMs }: Pick<FencingConfig, 'timeoutMs'>,
): Milliseconds {
  const names = [action, ...(SAME_SHOT[action] ?? [])];
  const written = names.map((name) => parseDurationLeniently(parameters[`pcmk_${name}_timeout`]));
  return written.find((own) => own !== undefined && own > 0) ?? timeoutMs;
}

/** Upper limit on attempts regardless of the configuration, so that every request terminates. */
const TRIES_MAX = 10;

/** Returns the total number of attempts for an action: `pcmk_<action>_retries`, by default 2. */
export function fenceDeviceTries(device: FenceDevice, action: string): number {
  const tries = integerPrefix(device.parameters[`pcmk_${action}_retries`] ?? '2') ?? 1;
  return Math.min(Math.max(tries, 1), TRIES_MAX);
}

/** The message with which Holdfast's agents report that the device rejected the user or password. */
const DENIED = /\blogin denied\b/i;

/**
 * Returns true if a retry could succeed. A denied login is not retried, because devices lock out all users after a
 * few failures.
 */
export function isRetryableFencingFailure(failure: string): boolean {
  return !DENIED.test(failure);
}

/** Returns the maximum number of concurrent runs on the device, or undefined if there is no limit. */
export function fenceDeviceActionLimit(device: FenceDevice): number | undefined {
  const limit = integerPrefix(device.parameters['pcmk_action_limit'] ?? '1') ?? 1;
  return limit < 0 ? undefined : Math.max(1, limit);
}

/** The parameters for the agent, and the plug that they select. */
type AgentInput = {
  readonly plug: string;
  readonly parameters: Readonly<Record<string, string>>;
};

/**
 * Returns the agent's parameters: all parameters that are not meant for the fencer itself, plus the target's plug
 * under the name given by `pcmk_host_argument`. If the device already sets that parameter to a value other than
 * `dynamic`, the configured value is kept.
 */
export function fenceDeviceParametersFor(
  device: FenceDevice,
  target: NodeName | undefined,
): AgentInput {
  const own: Record<string, string> = Object.fromEntries(
    Object.entries(device.parameters).filter(
      ([name]) => !name.startsWith('pcmk_') && name !== 'action',
    ),
  );
  if (target === undefined) return { plug: '', parameters: own };
  const argument = device.parameters['pcmk_host_argument'] ?? 'plug';
  const given = own[argument] ?? (argument === 'plug' ? own['port'] : undefined);
  if (given !== undefined && given !== 'dynamic') return { plug: given, parameters: own };
  const plug = fencePlugOf(device, target);
  return { plug, parameters: argument === 'none' ? own : { ...own, [argument]: plug } };
}

/** Returns the agent's `delay` parameter. The fencer waits for it on the agent's behalf. */
export function fenceAgentDelayMs({ parameters }: FenceDevice): Milliseconds {
  return parseDurationLeniently(parameters['delay']) ?? milliseconds(0);
}

/** Returns whether two Redfish devices name different systems or service roots, and thus separate machines. */
export function haveDifferentRedfishSystems(one: FenceDevice, other: FenceDevice): boolean {
  return ['systems', 'redfish'].some((prefix) => {
    const [first, second] = [one, other].map(({ parameters }) =>
      (parameters[`${prefix}_uri`] ?? parameters[`${prefix}-uri`] ?? '').replace(/\/$/, ''),
    );
    return first !== '' && second !== '' && first !== second;
  });
}

/** Returns true if the device is declared to cut a node's access to storage or a network, and not its power. */
export function cutsOnlyAccess(device: FenceDevice): boolean {
  return device.isUnfencing === true || device.cuts === 'access';
}
