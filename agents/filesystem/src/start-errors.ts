/** Explains why a filesystem cannot be mounted when blkid and mount(8) do not report the cause. */
import { describeFailedCommand, type Ran } from '@holdfast/agent';
import { type Disk, probeDevice } from './devices.ts';
import type { FilesystemContext, FilesystemSettings } from './settings.ts';

/** Creating a filesystem destroys existing data, so it is suggested only if the device could be read. */
export async function describeMissingFilesystem(
  context: FilesystemContext,
  { device, type = 'auto' }: FilesystemSettings,
  { path }: Disk,
): Promise<string> {
  if (path === undefined) return `the filesystem type of ${device} cannot be detected; set fstype`;
  const kind = await context.run(['stat', '-c', '%F', path], { env: { LC_ALL: 'C' } });
  if (kind.stdout.trim() === 'directory')
    return `${device} is a directory; set options=bind to mount it`;
  const { error } = await probeDevice(context, path);
  if (error === undefined)
    return type === 'auto'
      ? `there is no filesystem on ${device}; create one, or set fstype`
      : `no ${type} filesystem was found on ${device}; the device may be incorrect, unformatted or damaged`;
  const advice = /^\/dev\/drbd\d/.test(path) && /medium/.test(error) ? DRBD_ADVICE : '';
  return `${device} cannot be read: ${error}${advice}`;
}

const DRBD_ADVICE =
  '; its volume must be promoted on this node first, so check the order and colocation constraints';

/** mount(8) prints the same message for a wrong type, an invalid option and a damaged filesystem. */
export async function describeMountFailure(
  context: FilesystemContext,
  settings: FilesystemSettings,
  disk: Disk,
  result: Ran,
): Promise<string> {
  const message = describeMountError(result);
  const { type = 'auto', options } = settings;
  if (disk.path === undefined || !/wrong fs type|not a block device/.test(message)) return message;
  const found = (await probeDevice(context, disk.path)).type;
  if (found === undefined) return describeMissingFilesystem(context, settings, disk);
  // One driver can mount several types: ext4 also mounts ext2 and ext3, and ntfs3 mounts the type that blkid reports
  // as ntfs.
  const isSameDriver = type.startsWith(found) || (type === 'ext4' && found.startsWith('ext'));
  if (type !== 'auto' && !isSameDriver) return `it contains ${found}, but fstype is ${type}`;
  const advice = options.length === 0 ? '' : `check options=${options.join(',')}, and `;
  return `${message.replace(/\.$/, '')}; ${advice}see the kernel log`;
}

/** The last line is often only a hint to read the kernel log. */
export function describeMountError(result: Ran): string {
  const stderr = result.stderr
    .split('\n')
    .filter((line) => !/dmesg\(1\)|\(hint\)|daemon-reload/.test(line))
    .join('\n');
  return describeFailedCommand({ ...result, stderr });
}
