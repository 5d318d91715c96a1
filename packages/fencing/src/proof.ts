/**
 * Determines how a node is confirmed off: which devices can be queried for status, and for which devices a successful
 * command is sufficient.
 */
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

type KnownAgent = {
  /** Matches the canonical name of the agent. */
  readonly name: RegExp;
  readonly worth: ProofKind;
  /**
   * Set if a successful reboot means something different from a successful "off". The reboot is then a single command,
   * and nothing is switched on afterward.
   */
  readonly reboot?: ProofKind;
};

/** Agents that do not behave like a power switch with a status query. */
const KNOWN_AGENTS: readonly KnownAgent[] = [
  { name: /^fence_heuristics_/, worth: 'condition' },
  // The target's crash kernel has sent a message, so everything that was running on the target has stopped.
  { name: /^fence_kdump$/, worth: 'exit-code' },
  // A "reset" message has taken effect once msgwait has elapsed: the node has read it, or its watchdog has fired. The
  // node reboots by itself and clears the message, so a later status query would report "on".
  { name: /^(fence_|external\/)sbd$/, worth: 'status', reboot: 'exit-code' },
  { name: /^fence_watchdog$/, worth: 'watchdog' },
];

/** The parameter that declares the exit code of an agent without a status query to be reliable. */
export const TRUST_EXIT_CODE = 'pcmk_trust_exit_code';

/** Returns the agent's name with underscores for hyphens, and without the prefix of Holdfast's own executables. */
export function canonicalAgentName(agent: string): string {
  return agent.replaceAll('-', '_').replace(/^fence_holdfast_/, 'fence_');
}

function knownAgent(agent: string): KnownAgent | undefined {
  const name = canonicalAgentName(agent);
  return KNOWN_AGENTS.find((each) => each.name.test(name));
}

export function proofKindOf({ agent, parameters }: FenceDevice): ProofKind {
  const worth = knownAgent(agent)?.worth ?? 'status';
  const isTrusted = parseBoolean(parameters[TRUST_EXIT_CODE]) === true;
  return worth === 'status' && isTrusted ? 'exit-code' : worth;
}

/** The action that powers off the target, and the meaning of its success. */
export type FenceOffCommand = { readonly action: 'off' | 'reboot'; readonly worth: ProofKind };

export function fenceDeviceOffCommand(device: FenceDevice, wanted: FenceAction): FenceOffCommand {
  const isReboot = effectiveFenceAction(device, wanted) === 'reboot';
  const reboot = isReboot ? knownAgent(device.agent)?.reboot : undefined;
  return reboot === undefined
    ? { action: 'off', worth: proofKindOf(device) }
    : { action: 'reboot', worth: reboot };
}

/**
 * Returns true if the agent can report the target's power state. Agents not listed here are assumed to support this
 * unless their metadata says otherwise.
 */
export function supportsFenceStatus({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return (knownAgent(agent)?.worth ?? 'status') === 'status';
}

/** Returns true if the target stays off until the device that powered it off switches it on again. */
export function fenceDeviceLeavesTargetOff(device: FenceDevice, wanted: FenceAction): boolean {
  return supportsFenceStatus(device) && fenceDeviceOffCommand(device, wanted).action === 'off';
}

export function isWatchdogFenceDevice({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return knownAgent(agent)?.worth === 'watchdog';
}

/** Returns true for the manual fence agent, which waits for a person and switches nothing itself. */
export function isManualFenceDevice({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return /^fence[-_](holdfast_)?manual$/.test(agent);
}

/** Returns true for an SBD agent, which writes a message to a shared disk and waits for the disk's msgwait. */
export function isSbdFenceDevice({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return knownAgent(agent)?.reboot !== undefined;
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
