/**
 * Determines how a node is confirmed off: which devices can be queried for status, and for which devices a successful
 * command is sufficient.
 */
import { fenceAgentFacts } from '@holdfast/base';
import { parseBoolean } from '@holdfast/cib';
import { effectiveFenceAction } from './configured-actions.ts';
import type { FenceAction, FenceDevice } from './fencer-types.ts';

/**
 * The meaning of a fence agent's success.
 *
 * - `status`: confirms nothing until the device itself reports "off".
 * - `exit-code`: confirms that the target is off.
 * - `condition`: switches nothing, and only allows the other devices of its level to proceed and confirm.
 * - `watchdog`: there is no device; the cluster waits for the target's own watchdog.
 */
export type ProofKind = 'status' | 'exit-code' | 'condition' | 'watchdog';

/** The parameter that declares the exit code of an agent without a status query to be reliable. */
export const TRUST_EXIT_CODE = 'pcmk_trust_exit_code';

function proofKindOfAgent(agent: string): ProofKind {
  const { kind, variant } = fenceAgentFacts(agent);
  if (kind === 'condition' || kind === 'watchdog') return kind;
  // The target's crash kernel has sent a message, so everything that was running on the target has stopped.
  return variant === 'kdump' ? 'exit-code' : 'status';
}

export function proofKindOf({ agent, parameters }: FenceDevice): ProofKind {
  const worth = proofKindOfAgent(agent);
  const isTrusted = parseBoolean(parameters[TRUST_EXIT_CODE]) === true;
  return worth === 'status' && isTrusted ? 'exit-code' : worth;
}

/** The action that powers off the target, and the meaning of its success. */
export type FenceOffCommand = { readonly action: 'off' | 'reboot'; readonly worth: ProofKind };

export function fenceDeviceOffCommand(device: FenceDevice, wanted: FenceAction): FenceOffCommand {
  const isReboot = effectiveFenceAction(device, wanted) === 'reboot';
  // A "reset" message has taken effect once msgwait has elapsed: the node has read it, or its watchdog has fired. The
  // node reboots by itself and clears the message, so a later status query would report "on".
  return isReboot && isSbdFenceDevice(device)
    ? { action: 'reboot', worth: 'exit-code' }
    : { action: 'off', worth: proofKindOf(device) };
}

/**
 * Returns true if the agent can report the target's power state. Unknown agents are assumed to support this
 * unless their metadata says otherwise.
 */
export function supportsFenceStatus({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return proofKindOfAgent(agent) === 'status';
}

/** Returns true if the target stays off until the device that powered it off switches it on again. */
export function fenceDeviceLeavesTargetOff(device: FenceDevice, wanted: FenceAction): boolean {
  return supportsFenceStatus(device) && fenceDeviceOffCommand(device, wanted).action === 'off';
}

export function isWatchdogFenceDevice({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return fenceAgentFacts(agent).kind === 'watchdog';
}

/** Returns true for the manual fence agent, which waits for a person and switches nothing itself. */
export function isManualFenceDevice({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return fenceAgentFacts(agent).variant === 'manual';
}

/** Returns true for an SBD agent, which writes a message to a shared disk and waits for the disk's msgwait. */
export function isSbdFenceDevice({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return fenceAgentFacts(agent).kind === 'sbd';
}

/** Returns true for a device, such as a PDU or a BMC, that keeps its target off until it receives "on". */
export function isPowerSwitch(device: FenceDevice): boolean {
  return supportsFenceStatus(device) && !isSbdFenceDevice(device) && !isManualFenceDevice(device);
}

/** Returns true if the target is confirmed off once all of the level's devices have succeeded. */
export function levelProvesOff(level: readonly FenceDevice[]): boolean {
  return level.some((device) => proofKindOf(device) !== 'condition');
}

/** The exit codes of an agent's status action. */
export const FENCE_DEVICE_STATUS_EXIT = { on: 0, off: 2 } as const;
