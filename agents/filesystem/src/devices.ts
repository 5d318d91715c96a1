/** Resolves the names of block devices and image files, and checks whether they are in use. */
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename } from 'node:path';
import { describeFailedCommand, type HostSystem } from '@holdfast/agent';
import type { Mount } from '@holdfast/base';
import { hasErrorCode } from '@holdfast/base';
import { findBtrfsUuid, listBtrfsDevices } from './btrfs.ts';
import type { FilesystemContext, FilesystemSettings } from './settings.ts';

export type Disk = {
  /** The path of the block device or image file with symbolic links resolved, or undefined if it does not exist. */
  readonly path: string | undefined;
  /** The sources and device numbers under which the device can appear in the mount table. */
  readonly names: readonly string[];
};

export type LoopDevice = { readonly path: string; readonly backingFile: string };

export const NO_DISK: Disk = { path: undefined, names: [] };

/** `UUID=…`, `LABEL=…`, `PARTUUID=…` */
const TAG = /^[A-Z]+=/;

export async function findDisk(
  { run, system }: FilesystemContext,
  { device, options }: FilesystemSettings,
): Promise<Disk> {
  const link = TAG.test(device) ? (await run(['findfs', device])).stdout.trim() : device;
  const path = link === '' ? '' : (await run(['readlink', '-e', link])).stdout.replace(/\n$/, '');
  // The same image at a different offset is a different filesystem.
  const offset = options.find((each) => each.startsWith('offset='))?.slice('offset='.length) ?? '0';
  const loops = listLoopDevices(system)
    .filter(({ backingFile }) => backingFile === (path || device))
    .map((loop) => loop.path)
    .filter(
      (loop) => !/^\d+$/.test(offset) || blockAttribute(system, loop, 'loop/offset') === offset,
    );
  const devices = path.startsWith('/dev/') ? [path, ...loops] : loops;
  const aliases = devices.flatMap((each) => {
    const mapperName = blockAttribute(system, each, 'dm/name');
    return [
      blockAttribute(system, each, 'dev') ?? [],
      listBtrfsDevices(system, findBtrfsUuid(system, each)),
      mapperName === undefined ? [] : `/dev/mapper/${mapperName}`,
    ].flat();
  });
  return { path: path || undefined, names: [device, ...devices, ...aliases] };
}

export function isMountOf({ names }: Disk, { source, deviceNumber }: Mount): boolean {
  return names.includes(source) || names.includes(deviceNumber);
}

/** If the result has neither `type` nor `error`, the device was readable but has no known signature. */
export async function probeDevice(
  { run }: FilesystemContext,
  path: string,
): Promise<{ readonly type: string | undefined; readonly error: string | undefined }> {
  const result = await run(['blkid', '-p', '-o', 'value', '-s', 'TYPE', path]);
  // blkid returns the same exit code for an empty device and an unreadable one.
  const wasRead = result.code === 0 || (result.code === 2 && result.stderr.trim() === '');
  return {
    type: result.stdout.trim() || undefined,
    error: wasRead ? undefined : describeFailedCommand(result),
  };
}

export function listLoopDevices(system: HostSystem | undefined): readonly LoopDevice[] {
  return (system?.list('/sys/block') ?? []).flatMap((name) => {
    const backingFile = name.startsWith('loop') ? loopBackingFile(system, name) : undefined;
    return backingFile === undefined ? [] : { path: `/dev/${name}`, backingFile };
  });
}

export function loopBackingFile(
  system: HostSystem | undefined,
  device: string,
): string | undefined {
  return blockAttribute(system, device, 'loop/backing_file')?.replace(/ \(deleted\)$/, '');
}

export function blockAttribute(
  system: HostSystem | undefined,
  device: string,
  name: string,
): string | undefined {
  return system?.read(`/sys/class/block/${basename(device)}/${name}`)?.replace(/\n$/, '');
}

/**
 * Returns whether the kernel refuses to open the device exclusively. This is the case while the filesystem is mounted
 * anywhere, even after a lazy unmount or in a namespace without processes.
 */
export async function isDeviceClaimed(
  system: HostSystem | undefined,
  device: string,
): Promise<boolean> {
  if (!device.startsWith('/dev/') || (await system?.stat(device)) === undefined) return false;
  try {
    await (
      await open(device, constants.O_RDONLY | constants.O_EXCL | constants.O_NONBLOCK)
    ).close();
    return false;
  } catch (cause) {
    return hasErrorCode(cause, 'EBUSY');
  }
}
