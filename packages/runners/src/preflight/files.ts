/** Checks files, directories and the disks that hold them. */
import { statfs } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import {
  errorMessage,
  isBelow,
  isLeftoverFile,
  isMissingFileError,
  unescapeMountField,
  UNKNOWN_DIGEST,
  visibleMount,
} from '@holdfast/base';
import { checkAccess } from './accounts.ts';
import { HASHED_BYTES_MAX, readDigest, readNames, shortDigest } from './contents.ts';
import type { Inspection } from './inspection.ts';
import type { Account } from './launch.ts';
import type { FoundPath, PathState } from './paths.ts';

/** Filesystems refuse writes shortly before their last block is used. */
const FULL = { bytes: 256 * 1024, share: 0.01 };
const SHARED_ENTRIES_MAX = 500;
const COMPARE_ALL = 'crm resource diff compares the rest';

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
  const state = await inspection.paths.look(path);
  if (state.kind !== 'found' || !state.stats.isDirectory()) return [];
  return readNames(state).catch((cause: unknown) => {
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

/** Records one digest for a file or a directory tree. A missing path has no entry. */
export async function recordSharedFile(inspection: Inspection, path: string): Promise<void> {
  if ((await inspection.paths.look(path)).kind === 'missing') {
    // This comes first, because a long list is cut off.
    const text = `${path} is listed in shared-files, but does not exist`;
    inspection.unknown = new Set([text, ...inspection.unknown]);
    return;
  }
  const top = await inspection.find('file', path);
  if (top === undefined) return inspection.record(path, true);
  const digest = top.stats.isDirectory()
    ? await treeDigest(inspection, path)
    : await sharedDigest(inspection, top);
  if (digest === UNKNOWN_DIGEST) inspection.cannotTell(`${path} could not be read completely`);
  if (digest === undefined) inspection.unknown.add(`${path} is not a regular file`);
  else inspection.files.set(path, { name: path, path, digest, mustMatch: true });
}

function sharedDigest(inspection: Inspection, file: PathState): Promise<string | undefined> {
  if (file.kind === 'found' && file.stats.isFile() && file.stats.size > HASHED_BYTES_MAX)
    inspection.cannotTell(
      `only the size and the first ${HASHED_BYTES_MAX / 2 ** 20} MiB of ${file.path} are compared; ${COMPARE_ALL}`,
    );
  return readDigest(file);
}

async function treeDigest(inspection: Inspection, top: string): Promise<string> {
  const [paths, lines, seen] = [[top], [] as string[], new Set<string>()];
  for (const path of paths) {
    const state = await inspection.paths.look(path);
    const digest = await sharedDigest(inspection, state);
    if (digest === UNKNOWN_DIGEST) return digest;
    if (digest !== undefined) lines.push(`${path} ${digest}`);
    const all = seen.has(state.path) ? [] : await listDirectory(inspection, path);
    const names = all.filter(
      (name) => !isLeftoverFile(name) && !isLocalFile(inspection, join(path, name)),
    );
    seen.add(state.path);
    const room = SHARED_ENTRIES_MAX - paths.length;
    if (names.length > room)
      inspection.cannotTell(
        `only the first ${SHARED_ENTRIES_MAX} entries of ${top} are compared; ${COMPARE_ALL}`,
      );
    paths.push(...names.slice(0, room).map((name) => join(path, name)));
  }
  return shortDigest(lines.join('\n'));
}

export function isLocalFile({ request }: Inspection, path: string): boolean {
  return request.localFiles?.some((each) => isBelow(resolve('/', each), path)) === true;
}
