/** Finds the resource's mount, even if it was mounted outside the cluster, has moved or is hidden by another mount. */
import { posix } from 'node:path';
import { isBelow, type Mount, visibleMount, isRemoteType } from '@holdfast/base';
import { findBootMount } from './boot-mounts.ts';
import { findDisk, isMountOf } from './devices.ts';
import {
  type MountRecord,
  readMountRecord,
  readOldSource,
  readOtherMountRecords,
  showsRecordedTree,
  statRoot,
} from './mount-record.ts';
import {
  type FilesystemContext,
  type FilesystemSettings,
  hasDisk,
  isBindMount,
} from './settings.ts';
import { requireExit } from './mounts.ts';

/** Returns several mounts if the filesystem was mounted more than once. */
export async function findOwnMounts(
  context: FilesystemContext,
  settings: FilesystemSettings,
  mounts: readonly Mount[],
): Promise<readonly Mount[]> {
  const record = await readMountRecord(context);
  const moved = await findMovedMount(context, settings, record, mounts);
  return [...(await findAtMountPoint(context, settings, record, mounts)), ...moved];
}

/**
 * Finds the recorded mount after `mount --move`, the renaming of a parent directory, or a change to a symbolic link.
 * The kernel reuses a mount ID at once, so the content must match too, and the mount must have no other owner.
 */
async function findMovedMount(
  context: FilesystemContext,
  settings: FilesystemSettings,
  record: MountRecord | undefined,
  mounts: readonly Mount[],
): Promise<readonly Mount[]> {
  if (record === undefined) return [];
  const mount = mounts.find(({ id }) => id === record.id);
  if (mount === undefined || mount.directory === settings.directory) return [];
  if (!(await hasRecordedContent(context, record, mount))) return [];
  const { directory } = mount;
  const others = await readOtherMountRecords(context);
  if (others.some((other) => other.directory === directory)) return [];
  const isHosts =
    directory !== record.directory && (await findBootMount(context, [directory])) !== undefined;
  return isHosts ? [] : [mount];
}

async function hasRecordedContent(
  context: FilesystemContext,
  record: MountRecord,
  mount: Mount,
): Promise<boolean> {
  if (!showsRecordedTree(context, record, mount))
    return (await findRenamedBindMount(context, record, mount)) !== undefined;
  if (record.rootBirth === undefined || mount.directory === record.directory) return true;
  // Before Linux 5.18, tmpfs has no birth time.
  return Number.parseInt(record.rootBirth, 10) > 0
    ? (await statRoot(context, mount, '%.9W')) === record.rootBirth
    : posix.basename(mount.directory) === posix.basename(record.directory);
}

async function findAtMountPoint(
  context: FilesystemContext,
  settings: FilesystemSettings,
  record: MountRecord | undefined,
  mounts: readonly Mount[],
): Promise<readonly Mount[]> {
  const there = mounts.filter(({ directory }) => directory === settings.directory);
  if (there.length === 0) return [];
  const oldSource = record === undefined ? await readOldSource(context) : undefined;
  const isRecorded = (mount: Mount): boolean =>
    record === undefined ? mount.source === oldSource : showsRecordedTree(context, record, mount);
  if (there.every(isRecorded)) return there;
  const matches = await sourceMatcher(context, settings, mounts);
  const renamed = await findRenamedBindMount(
    context,
    record,
    visibleMount(mounts, settings.directory),
  );
  return there.filter((mount) => isRecorded(mount) || matches(mount) || mount === renamed);
}

/** The kernel lists a bind mount with the current path of its source, which may have been renamed. */
async function findRenamedBindMount(
  context: FilesystemContext,
  record: MountRecord | undefined,
  visible: Mount | undefined,
): Promise<Mount | undefined> {
  if (record?.rootInode === undefined || visible?.deviceNumber !== record.deviceNumber)
    return undefined;
  return (await statRoot(context, visible, '%i')) === record.rootInode ? visible : undefined;
}

async function sourceMatcher(
  context: FilesystemContext,
  settings: FilesystemSettings,
  mounts: readonly Mount[],
): Promise<(mount: Mount) => boolean> {
  if (isBindMount(settings)) return bindMatcher(context, settings, mounts);
  if (!hasDisk(settings)) return (mount) => hasSource(settings, mount);
  const disk = await findDisk(context, settings);
  return (mount) => isMountOf(disk, mount) && isConfiguredSubvolume(settings, mount);
}

/** The subvolumes of a Btrfs filesystem can be separate resources. */
export function isConfiguredSubvolume({ options }: FilesystemSettings, mount: Mount): boolean {
  if (mount.type !== 'btrfs') return true;
  return options.every((option) => {
    if (option.startsWith('subvolid=')) return mount.options.includes(option);
    return (
      !option.startsWith('subvol=') ||
      isBelow(posix.resolve('/', option.slice('subvol='.length)), mount.root)
    );
  });
}

/** The kernel lists a bind mount with the device of its source, and the source's path in that filesystem. */
async function bindMatcher(
  { run }: FilesystemContext,
  { device, directory }: FilesystemSettings,
  mounts: readonly Mount[],
): Promise<(mount: Mount) => boolean> {
  const source = requireExit(await run(['readlink', '-e', device])).stdout.replace(/\n$/, '');
  // The source's filesystem may have been unmounted since the bind mount was created.
  if (source === '') return ({ root }) => root !== '/' && posix.resolve(device).endsWith(root);
  const others = mounts.filter((mount) => !isBelow(directory, mount.directory));
  const visible = visibleMount(others, source);
  // With shared propagation, a mount on top of the bind mount also hides the source.
  const origins = others.filter(
    (each) => each === visible || (each.id === visible?.parent && visible.directory === source),
  );
  return ({ deviceNumber, root }) =>
    origins.some(
      (origin) =>
        deviceNumber === origin.deviceNumber &&
        root === posix.join(origin.root, posix.relative(origin.directory, source)),
    );
}

/** A server can have several names, so a network filesystem is recognized by its type and exported path. */
function hasSource({ device, type }: FilesystemSettings, mount: Mount): boolean {
  const plain = (source: string): string =>
    source.replaceAll('\\', '/').replace(/(?<=[^:])\/+$/, '');
  if (plain(mount.source) === plain(device)) return true;
  const family = (name: string): string => name.replace(/^fuse\.|\d$/g, '').replace('smb', 'cifs');
  if (family(mount.type) !== family(type ?? 'nfs')) return false;
  const path = (source: string): string => plain(source).replace(/^\/\/[^/]+|^.*[:=](?=\/)/, '');
  // A FUSE program chooses its own source name.
  return isRemoteType(mount.type)
    ? path(mount.source) === path(device)
    : mount.type.startsWith('fuse.');
}
