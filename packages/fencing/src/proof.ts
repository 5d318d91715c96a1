/** What proves that a node is off: which devices can be asked, and whose success is proof enough. */
import { parseBoolean } from '@holdfast/cib';
import type { FenceAction, FenceDevice } from './fencer-types.ts';

/**
 * What the success of a fence agent is worth.
 *
 * - `status`: nothing, until the device itself has said "off".
 * - `exit-code`: it is the proof.
 * - `condition`: it switches nothing; the other devices of its level may go on, and they prove.
 * - `watchdog`: there is no device; the target's own watchdog has its time.
 */
export type ProofKind = 'status' | 'exit-code' | 'condition' | 'watchdog';

type KnownAgent = {
  /** The agent's name with underscores, and without what our own executables are called by. */
  readonly name: RegExp;
  readonly worth: ProofKind;
  /** Where a reboot is worth something else: it is one command then, and nothing is switched on after it. */
  readonly reboot?: ProofKind;
};

/** Agents that differ from a power switch with a status. */
const KNOWN_AGENTS: readonly KnownAgent[] = [
  { name: /^fence_heuristics_/, worth: 'condition' },
  // The target's crashed kernel has sent a message: what ran there has ended.
  { name: /^fence_kdump$/, worth: 'exit-code' },
  // The message "reset" is over when the disk's message wait is: the node has read it, or its watchdog
  // has fired. It comes back by itself, and clears the message, so that a later status would say "on".
  { name: /^(fence_|external\/)sbd$/, worth: 'status', reboot: 'exit-code' },
  { name: /^fence_watchdog$/, worth: 'watchdog' },
];

/** Declares that an agent without a status tells the truth by its exit code. */
export const TRUST_EXIT_CODE = 'pcmk_trust_exit_code';

function knownAgent(agent: string): KnownAgent | undefined {
  const name = agent.replaceAll('-', '_').replace(/^fence_holdfast_/, 'fence_');
  return KNOWN_AGENTS.find((each) => each.name.test(name));
}

export function proofKindOf({ agent, parameters }: FenceDevice): ProofKind {
  const worth = knownAgent(agent)?.worth ?? 'status';
  const isTrusted = parseBoolean(parameters[TRUST_EXIT_CODE]) === true;
  return worth === 'status' && isTrusted ? 'exit-code' : worth;
}

/** The action sent to a device to switch the target off, and what its success proves. */
export type FenceOffCommand = { readonly action: 'off' | 'reboot'; readonly worth: ProofKind };

export function fenceDeviceOffCommand(device: FenceDevice, wanted: FenceAction): FenceOffCommand {
  const isReboot = wanted === 'reboot' && device.parameters['pcmk_reboot_action'] !== 'off';
  const reboot = isReboot ? knownAgent(device.agent)?.reboot : undefined;
  return reboot === undefined
    ? { action: 'off', worth: proofKindOf(device) }
    : { action: 'reboot', worth: reboot };
}

/** Can the agent tell whether the target is on? Those that are not known here can, or say so by metadata. */
export function supportsFenceStatus({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return (knownAgent(agent)?.worth ?? 'status') === 'status';
}

/** Is the target off afterwards until the same device switches it on again? */
export function fenceDeviceLeavesTargetOff(device: FenceDevice, wanted: FenceAction): boolean {
  return supportsFenceStatus(device) && fenceDeviceOffCommand(device, wanted).action === 'off';
}

export function isWatchdogFenceDevice({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return knownAgent(agent)?.worth === 'watchdog';
}

/** It stands for a person, and switches nothing by itself. */
export function isManualFenceDevice({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return /^fence[-_](holdfast_)?manual$/.test(agent);
}

/** A message on a shared disk, which takes as long as the disk's message wait. */
export function isSbdFenceDevice({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return knownAgent(agent)?.reboot !== undefined;
}

/** Does the level prove anything once all its devices have succeeded? */
export function levelProvesOff(level: readonly FenceDevice[]): boolean {
  return level.some((device) => proofKindOf(device) !== 'condition');
}

/** What an agent's exit means where it was asked for a status. */
export const FENCE_DEVICE_STATUS_EXIT = { on: 0, off: 2 } as const;
