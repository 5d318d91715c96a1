/** Checks files, directories and the disks that hold them. */
import { statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  errorMessage,
  isBelow,
  isMissingFileError,
  unescapeMountField,
  visibleMount,
} from '@holdfast/base';
import { checkAccess } from './accounts.ts';
import { type DirectoryEntry, readEntries } from './contents.ts';
import type { Inspection } from './inspection.ts';
import type { Account } from './launch.ts';
import type { FoundPath, PathState } from './paths.ts';

/** Filesystems refuse writes shortly before their last block is used. */
const FULL = { bytes: 256 * 1024, share: 0.01 };

export async function checkFile(
  inspection: Inspection,
  path: string,
  account: Account | undefined,
): Promise<FoundPath | undefined> {
  const file = await inspection.find('file', path);
  if (file?.stats.isDirectory() === true)
    inspection.problem('file-missing', `${path} is a directory instead of a file`);
  else if (file !== undefined) await checkAccess(inspection, file, account, 'read');
  return file;
}

export async function checkDirectory(
  inspection: Inspection,
  path: string,
  account: Account | undefined,
  access?: 'write' | 'create',
): Promise<void> {
  const state = await inspection.paths.look(path);
  await checkMounted(inspection, state);
  const isCreated =
    (access === 'create' || inspection.createsDirectories) && state.kind === 'missing';
  // The directory may be created by root.
  const user = isCreated && access !== 'create' ? undefined : account;
  const directory = isCreated ? state.parent : await inspection.find('directory', path);
  if (directory === undefined) return;
  if (!directory.stats.isDirectory()) {
    inspection.problem('directory-missing', `${directory.path} is not a directory`);
    return;
  }
  await checkAccess(inspection, directory, user, 'execute');
  if (access !== undefined) await checkWritable(inspection, directory, user);
}

/** Checks a file that the service writes, and creates if necessary. */
export async function checkOutputFile(
  inspection: Inspection,
  path: string,
  account: Account | undefined,
): Promise<void> {
  const file = await inspection.paths.look(path);
  if (file.kind === 'found' && file.stats.isFile()) await checkWritable(inspection, file, account);
  else if (!path.startsWith('/dev/'))
    await checkDirectory(inspection, dirname(path), account, 'write');
}

async function checkWritable(
  inspection: Inspection,
  file: FoundPath,
  account: Account | undefined,
): Promise<void> {
  const disk = `the filesystem of ${file.path}`;
  if (visibleMount(inspection.mounts, file.path)?.options.includes('ro') === true) {
    inspection.problem('disk-read-only', `${disk} is read-only`);
    return;
  }
  await checkAccess(inspection, file, account, 'write');
  const use = await statfs(file.path).catch(() => undefined);
  if (use === undefined) {
    inspection.cannotTell(`the free space of ${disk} cannot be read`);
    return;
  }
  // ext4 counts up to 4096 blocks as free that not even root can use.
  const free =
    account === undefined && !inspection.isUnprivileged
      ? Math.max(use.bavail, use.bfree - 4096)
      : use.bavail;
  if (free * use.bsize < FULL.bytes && free < use.blocks * FULL.share)
    inspection.problem('disk-full', `${disk} is full (no space left)`);
  else if (use.files > 0 && use.ffree === 0)
    inspection.problem('disk-full', `${disk} is full (no inodes left)`);
}

/** An empty mount point looks like the directory that the service expects. */
async function checkMounted(inspection: Inspection, { kind, path }: PathState): Promise<void> {
  if (kind === 'unknown') return;
  for (const line of (await inspection.text('/etc/fstab'))?.split('\n') ?? []) {
    const [, point = '', , options = ''] = line.trim().split(/\s+/).map(unescapeMountField);
    const directory = join(point, '.');
    if (directory === '/' || !isBelow(directory, path) || options.includes('noauto')) continue;
    if (inspection.mounts.every((each) => each.directory !== directory))
      inspection.problem('not-mounted', `${directory} is in /etc/fstab but is not mounted`);
  }
}

/** Returns the sorted names in a directory, or none if the path is anything else. */
export async function listDirectory(
  inspection: Inspection,
  path: string,
): Promise<readonly string[]> {
  return (await listEntries(inspection, path)).map(({ name }) => name);
}

export async function listEntries(
  inspection: Inspection,
  path: string,
): Promise<readonly DirectoryEntry[]> {
  const state = await inspection.paths.look(path);
  if (state.kind !== 'found' || !state.stats.isDirectory()) return [];
  return readEntries(state).catch((cause: unknown) => {
    if (!isMissingFileError(cause))
      inspection.cannotTell(`${path} cannot be listed: ${errorMessage(cause)}`);
    return [];
  });
}

/** Expands `*` in a path. */
export async function expandPattern(
  inspection: Inspection,
  pattern: string,
): Promise<readonly string[]> {
  const [, directory, name = '', rest = ''] = /^([^*]*\/)([^/]*\*[^/]*)(.*)$/.exec(pattern) ?? [];
  if (directory === undefined) return [pattern];
  const [prefix, suffix] = [
    name.slice(0, name.indexOf('*')),
    name.slice(name.lastIndexOf('*') + 1),
  ];
  const paths = [];
  for (const each of await listDirectory(inspection, directory))
    if (each.startsWith(prefix) && each.endsWith(suffix) && !/^\.|\*/.test(each))
      paths.push(...(await expandPattern(inspection, directory + each + rest)));
  return paths;
}
