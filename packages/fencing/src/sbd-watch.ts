/**
 * Determines whether a message on shared disks will reach a node.
 *
 * An SBD agent reports success once msgwait has elapsed, whether or not anything has read the slot. This confirms the
 * fencing only if the target cannot keep feeding its watchdog without seeing the message. Every member therefore
 * announces the disks that it watches. A device is used only if every set of disks that is sufficient to keep the
 * target alive includes a disk that the agent writes to.
 *
 * Disks are identified by the UUID in their header, because the same path can refer to different disks on two hosts,
 * and different paths can refer to the same disk.
 */
import { type NodeName, sameNodeName } from '@holdfast/base';
import type { Configuration } from '@holdfast/cib';
import { sbdDisksToRead, sbdDisksToWrite, splitWatchdogDisks } from '@holdfast/watchdog';
import { everyFenceDevice } from './configuration.ts';
import { fenceDeviceParametersFor } from './device.ts';
import type { FenceDevice, FencingConfig, SbdDiskId } from './fencer-types.ts';
import { isSbdFenceDevice, isWatchdogFenceDevice } from './proof.ts';
import { fencePlanFor } from './topology.ts';

/** The shared disks that a node found when its daemon started. */
export type SbdAnnouncement = {
  readonly watched: readonly SbdDiskId[];
  /** Other disks that the node's fence devices refer to. */
  readonly named: readonly SbdDiskId[];
};

/** Returns the disks that the parameters name. An empty list means the executing node's own disks. */
export function sbdDevicePaths(parameters: Readonly<Record<string, string>>): readonly string[] {
  const { devices, device, sbd_device: legacy } = parameters;
  return splitWatchdogDisks(devices ?? device ?? legacy ?? '');
}

/** Returns the disks that the SBD devices name and that are not among `watched`. */
export function unwatchedSbdPaths(
  watched: readonly SbdDiskId[],
  configuration: Configuration,
): readonly string[] {
  const paths = everyFenceDevice(configuration)
    .filter(({ device }) => isSbdFenceDevice(device))
    .flatMap(({ device }) => sbdDevicePaths(device.parameters))
    .filter((path) => watched.every((disk) => disk.path !== path));
  return [...new Set(paths)];
}

export type SbdDelivery = {
  readonly target: NodeName;
  /** The name of the slot that the agent writes. */
  readonly plug: string;
  readonly written: readonly SbdDiskId[];
  readonly watched: readonly SbdDiskId[];
};

/**
 * Returns the reason why the target could miss the message, along with the fix, or undefined if delivery is
 * guaranteed.
 */
export function sbdDeliveryProblem(delivery: SbdDelivery): string | undefined {
  const { target, plug, written, watched } = delivery;
  const fix = `set SBD_DEVICE in /etc/holdfast/sbd on ${target} to the disks of the fence device, then restart Holdfast there`;
  if (watched.length === 0)
    return `${target} is not monitoring any shared disk; start Holdfast there if it is stopped, or ${fix}`;
  if (!plug.split(',').some((slot) => sameNodeName(slot.trim(), target)))
    return `${target} is monitoring the slot with its own name, but the device writes to slot ${plug}; remove plug, port or pcmk_host_map from the device`;
  const unwritten = [...watched];
  for (const disk of written) {
    const index = unwritten.findIndex((each) => isSameDisk(each, disk));
    if (index >= 0) unwritten.splice(index, 1);
  }
  const foreign = written.length - (watched.length - unwritten.length);
  const reached = Math.max(0, sbdDisksToWrite(written.length) - foreign);
  if (watched.length - reached < sbdDisksToRead(watched.length)) return undefined;
  return `${target} is monitoring ${listOf(watched)}, but the device writes to ${listOf(written)}; ${fix}`;
}

function isSameDisk(one: SbdDiskId, other: SbdDiskId): boolean {
  return one.uuid === null || other.uuid === null
    ? one.path === other.path
    : one.uuid === other.uuid;
}

function listOf(disks: readonly SbdDiskId[]): string {
  return disks
    .map(({ path, uuid }) => (uuid === null ? path : `${path} (UUID ${uuid.slice(0, 8)})`))
    .join(', ');
}

export type SbdWatchFinding = {
  /** One message for each SBD device that cannot fence the node. */
  readonly problems: readonly string[];
  /** True if no fencing path is left, in which case the node must not run resources. */
  readonly isUnfenceable: boolean;
};

type SbdTarget = {
  readonly name: NodeName;
  readonly watched: readonly SbdDiskId[];
  /** Whether the node's watchdog resets it when it loses quorum. */
  readonly hasWatchdog: boolean;
};

/**
 * Checks a node's SBD devices without reading a disk. Each path is resolved by the first of `members` that knows it,
 * so a node that joins with the wrong disk does not invalidate the other nodes. A path that no member knows is not
 * checked until the device is used.
 */
export function checkSbdWatch(
  config: FencingConfig,
  target: SbdTarget,
  members: readonly SbdAnnouncement[],
): SbdWatchFinding {
  const levels = fencePlanFor(config, { target: target.name, action: 'off' });
  const problems = new Map<FenceDevice, string>();
  for (const device of levels.flat().filter(isSbdFenceDevice)) {
    const problem = deviceProblem(device, target, members);
    if (problem !== undefined)
      problems.set(device, `${device.id} cannot fence ${target.name}: ${problem}`);
  }
  const isUseless = (device: FenceDevice): boolean =>
    problems.has(device) || (isWatchdogFenceDevice(device) && !target.hasWatchdog);
  return {
    problems: [...problems.values()],
    isUnfenceable: problems.size > 0 && levels.every((level) => level.some(isUseless)),
  };
}

function deviceProblem(
  device: FenceDevice,
  { name: target, watched }: SbdTarget,
  members: readonly SbdAnnouncement[],
): string | undefined {
  const known = members.flatMap((each) => [...each.watched, ...each.named]);
  const resolve = (path: string): SbdDiskId | undefined =>
    known.find((disk) => disk.path === path && disk.uuid !== null);
  const paths = sbdDevicePaths(device.parameters);
  const implied = members.find((each) => each.watched.length > 0)?.watched ?? watched;
  const written = paths.length === 0 ? implied : paths.flatMap((path) => resolve(path) ?? []);
  const { plug } = fenceDeviceParametersFor(device, target);
  const isJudged = written.length >= paths.length;
  return sbdDeliveryProblem({ target, plug, written: isJudged ? written : watched, watched });
}
