/** The mounts that belong to the host instead of the cluster. */
import { findDisk, isMountOf } from './devices.ts';
import { type Mount, unescapeMountField } from './mounts.ts';
import { type FilesystemContext, type FilesystemSettings, hasDisk } from './settings.ts';

/** Returns the directories that /etc/fstab mounts at boot. */
export async function readBootMounts({ files }: FilesystemContext): Promise<readonly string[]> {
  const fstab = (await files.read('/etc/fstab').catch(() => undefined)) ?? '';
  return fstab.split('\n').flatMap((line) => {
    const [source = '', target = '', , options = ''] = line.trim().split(/\s+/);
    if (source.startsWith('#') || target === '' || options.split(',').includes('noauto')) return [];
    return unescapeMountField(target).replace(/(?<=.)\/$/, '');
  });
}

/**
 * Returns an error if the host mounts the device on another directory at boot. That is usually a mistyped `device`.
 * The cluster must neither unmount it here nor mount it on another node, so the resource may not run anywhere.
 */
export async function findBootMountConflict(
  context: FilesystemContext,
  settings: FilesystemSettings,
  mounts: readonly Mount[],
): Promise<string | undefined> {
  if (!hasDisk(settings)) return undefined;
  const atBoot = await readBootMounts(context);
  // The subvolumes of a Btrfs filesystem can have different owners.
  const candidates = mounts.filter(
    ({ directory, type }) =>
      directory !== settings.directory && type !== 'btrfs' && atBoot.includes(directory),
  );
  if (candidates.length === 0) return undefined;
  const disk = await findDisk(context, settings);
  const mount = candidates.find((each) => isMountOf(disk, each));
  return (
    mount &&
    `${settings.device} is mounted on ${mount.directory} by /etc/fstab; correct device, or unmount it and remove the entry`
  );
}
