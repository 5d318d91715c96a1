/** Checks and mounts the filesystem, and applies changed options. */
import { describeFailedCommand, failed, OCF, type Outcome, success } from '@holdfast/agent';
import { visibleMount } from '@holdfast/base';
import { type Disk, findDisk, isMountOf, NO_DISK, probeDevice } from './devices.ts';
import { findBootMountConflict } from './boot-mounts.ts';
import { checkStartedFilesystem } from './monitor.ts';
import { describeMount, writeMountRecord } from './mount-record.ts';
import { readHostMounts } from './mounts.ts';
import { findOwnMounts } from './own-mount.ts';
import {
  type FilesystemContext,
  type FilesystemSettings,
  findCloneError,
  hasDisk,
  isBindMount,
  isMeantReadOnly,
  mountOptions,
} from './settings.ts';
import {
  describeMissingFilesystem,
  describeMountError,
  describeMountFailure,
} from './start-errors.ts';

/** Other types repair themselves when they are mounted, or have no device. */
const CHECKED: ReadonlySet<string> = new Set(['ext2', 'ext3', 'ext4', 'vfat', 'exfat', 'f2fs']);
/**
 * The harmless bits of fsck's exit code: "errors corrected" and "reboot advised". The latter applies only to the root
 * filesystem.
 */
const CHECK_HARMLESS = 1 | 2;
const CHECK_UNCORRECTED = 4;

/** udev creates the links to a device shortly after the resource that provides it has started. */
const DEVICE_WAIT_MS = 3000;
const DEVICE_POLL_MS = 250;

export async function startFilesystem(
  context: FilesystemContext,
  settings: FilesystemSettings,
): Promise<Outcome> {
  const { device, directory } = settings;
  const mounts = await readHostMounts(context);
  const [own] = await findOwnMounts(context, settings, mounts);
  if (own !== undefined)
    return refuseClone(settings, own.type) ?? checkStartedFilesystem(context, settings);
  const other = visibleMount(mounts, directory);
  if (other?.directory === directory)
    return failed(`${other.source} is already mounted on ${directory}`);
  const conflict = await findBootMountConflict(context, settings, mounts);
  if (conflict !== undefined) return failed(conflict, OCF.notConfigured);
  const disk = hasDisk(settings) ? await waitForDisk(context, settings) : NO_DISK;
  if (hasDisk(settings) && disk.path === undefined)
    return failed(`${device} does not exist on this node`, OCF.notInstalled);
  const type = await findType(context, settings, disk);
  if (type === undefined)
    return failed(await describeMissingFilesystem(context, settings, disk), OCF.notInstalled);
  return (
    refuseClone(settings, type) ??
    (await checkFilesystem(context, settings, disk, type)) ??
    mountFilesystem(context, settings, disk, type)
  );
}

/** A device that does not exist yet is not an error here, because another resource may provide it. */
export async function validateFilesystem(
  context: FilesystemContext,
  settings: FilesystemSettings,
): Promise<Outcome> {
  const options = settings.options.join(',');
  if (/\s/.test(options))
    return failed(`options=${options}: separate the options with commas only`, OCF.notConfigured);
  if (!settings.isShared || !hasDisk(settings)) return success;
  const type = await findType(context, settings, await findDisk(context, settings));
  return (type === undefined ? undefined : refuseClone(settings, type)) ?? success;
}

/** Applies changed options without an unmount. */
export async function remountFilesystem(
  context: FilesystemContext,
  settings: FilesystemSettings,
): Promise<Outcome> {
  const { directory } = settings;
  const mounts = await readHostMounts(context);
  const own = await findOwnMounts(context, settings, mounts);
  const mount = own.find((each) => each === visibleMount(mounts, directory));
  if (mount === undefined)
    return failed(`${settings.device} is not the visible mount on ${directory}`);
  const refusal = refuseClone(settings, mount.type);
  if (refusal !== undefined) return refusal;
  // A remount keeps any options that are not specified. Without `bind`, the remount would change the source's
  // filesystem.
  const access =
    mount.options.includes('ro') && !isMeantReadOnly(settings, mount.type) ? ['rw'] : [];
  const options = [
    ...access,
    ...settings.options.map((each) => (each === 'rbind' ? 'bind' : each)),
  ];
  const result = await context.run(['mount', '-o', ['remount', ...options].join(','), directory]);
  if (result.code === 0) return success;
  return failed(
    `${directory} cannot be remounted with the options ${options.join(',')}: ${describeMountError(result)}`,
  );
}

function refuseClone(settings: FilesystemSettings, type: string): Outcome | undefined {
  const error = findCloneError(settings, type);
  return error === undefined ? undefined : failed(error, OCF.notConfigured);
}

async function waitForDisk(
  context: FilesystemContext,
  settings: FilesystemSettings,
): Promise<Disk> {
  const until = context.monotonicNow() + DEVICE_WAIT_MS;
  for (;;) {
    const disk = await findDisk(context, settings);
    if (disk.path !== undefined || context.monotonicNow() >= until) return disk;
    await context.sleep(DEVICE_POLL_MS);
  }
}

async function findType(
  context: FilesystemContext,
  settings: FilesystemSettings,
  { path }: Disk,
): Promise<string | undefined> {
  const { type } = settings;
  if (isBindMount(settings)) return type ?? 'none';
  if (path === undefined || (type !== undefined && type !== 'auto')) return type;
  return (await probeDevice(context, path)).type ?? type;
}

async function mountFilesystem(
  context: FilesystemContext,
  settings: FilesystemSettings,
  disk: Disk,
  type: string,
): Promise<Outcome> {
  const { device, directory } = settings;
  // This also fails if the mount point is a file, which a bind mount allows.
  const created = await context.run(['mkdir', '-p', directory]);
  const options = mountOptions(settings, type).join(',');
  const result = await context.run([
    'mount',
    '-t',
    type,
    ...(options === '' ? [] : ['-o', options]),
    device,
    directory,
  ]);
  const mount = visibleMount(await readHostMounts(context), directory);
  // With the option nofail, mount(8) succeeds without mounting.
  if (result.code !== 0 || mount?.directory !== directory) {
    const cause =
      created.code === 0
        ? await describeMountFailure(context, settings, disk, result)
        : describeFailedCommand(created);
    return failed(`${device} cannot be mounted on ${directory}: ${cause}`);
  }
  await writeMountRecord(context, await describeMount(context, settings, mount));
  // mount(8) falls back to read-only if the device is write-protected.
  if (mount.options.includes('ro') && !isMeantReadOnly(settings, type))
    return failed(`${device} could only be mounted read-only; make it writable, or set options=ro`);
  if (mount.options.includes('seclabel')) await labelNewRoot(context, directory);
  return checkStartedFilesystem(context, settings);
}

/** The root of a new filesystem has no SELinux label, so a confined service could not use it. Any label is kept. */
async function labelNewRoot(context: FilesystemContext, directory: string): Promise<void> {
  const { stdout } = await context.run(['stat', '--format=%C', directory]);
  if (!stdout.includes(':unlabeled_t')) return;
  const labeled = await context.run(['restorecon', directory]);
  if (labeled.code !== 0) context.log('warning', describeFailedCommand(labeled));
}

/**
 * Returns a failure if the filesystem has damage that an administrator must repair. A shared disk is never written to.
 */
async function checkFilesystem(
  context: FilesystemContext,
  settings: FilesystemSettings,
  disk: Disk,
  type: string,
): Promise<Outcome | undefined> {
  const { check, device, isShared } = settings;
  const { path = '' } = disk;
  if (check === 'never' || isShared || !CHECKED.has(type) || !/^\/dev\/(?!shm\/)/.test(path))
    return undefined;
  if ((await readHostMounts(context)).some((mount) => isMountOf(disk, mount))) {
    context.log('warning', `${device} was not checked because it is mounted elsewhere`);
    return undefined;
  }
  const result = await context.run([
    `fsck.${type}`,
    ...(check === 'full' ? ['-f'] : []),
    '-p',
    path,
  ]);
  const { code } = result;
  if (code === undefined) {
    context.log('warning', `${device} is not checked: ${describeFailedCommand(result)}`);
    return undefined;
  }
  if ((code & ~CHECK_HARMLESS) === 0) return undefined;
  if ((code & CHECK_UNCORRECTED) === 0)
    return failed(`${device} cannot be checked: ${describeFailedCommand(result)}`);
  return failed(
    `${device} has errors that cannot be repaired automatically; run fsck.${type} ${path} by hand`,
  );
}
