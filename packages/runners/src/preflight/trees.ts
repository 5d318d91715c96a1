/** Computes one digest for a file or a directory tree. The contents of unchanged files are not read again. */
import { join, resolve } from 'node:path';
import {
  isBelow,
  isHostFile,
  isLeftoverFile,
  LISTED_FILES_MAX,
  UNKNOWN_DIGEST,
} from '@holdfast/base';
import { HASHED_BYTES_MAX, readSettingDigest, shortDigest } from './contents.ts';
import { listDirectory } from './files.ts';
import type { Inspection } from './inspection.ts';
import type { FoundPath, PathState } from './paths.ts';

/** `isFollowed` is false for a link whose target does not count. */
export type TreeEntry = {
  readonly path: string;
  readonly state: PathState;
  readonly isFollowed: boolean;
};

/** A missing path has no entry. */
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
    ? await treeDigest(inspection, await readTree(inspection, path, () => true))
    : await fileDigest(inspection, top);
  if (digest === UNKNOWN_DIGEST) inspection.cannotTell(`${path} could not be read completely`);
  if (digest === undefined) inspection.unknown.add(`${path} is not a regular file`);
  else inspection.files.set(path, { name: path, path, digest, mustMatch: true });
}

/** Returns true if the target of a link among settings is a setting too. A directory outside /etc may hold data. */
export function isSettingLink({ path, stats }: FoundPath): boolean {
  return (stats.isFile() || isBelow('/etc', path)) && !isHostFile(path);
}

/** Returns a path and everything below it, except leftovers and `local-files`. */
export async function readTree(
  inspection: Inspection,
  top: string,
  followsLinkTo: (target: FoundPath) => boolean,
): Promise<readonly TreeEntry[]> {
  const [pending, entries, seen] = [
    [{ path: top, real: '' }],
    [] as TreeEntry[],
    new Set<string>(),
  ];
  for (const { path, real } of pending) {
    const state = await inspection.paths.look(path);
    const isLink = state.kind === 'found' && path !== top && state.path !== real;
    const isFollowed = !isLink || followsLinkTo(state);
    entries.push({ path, state, isFollowed });
    if (!isFollowed || seen.has(state.path)) continue;
    seen.add(state.path);
    for (const name of await listDirectory(inspection, path)) {
      if (isLeftoverFile(name) || isLocalFile(inspection, join(path, name))) continue;
      if (pending.length < LISTED_FILES_MAX)
        pending.push({ path: join(path, name), real: join(state.path, name) });
      else
        inspection.cannotTell(`only the first ${LISTED_FILES_MAX} entries of ${top} are compared`);
    }
  }
  return entries;
}

export async function treeDigest(
  inspection: Inspection,
  entries: readonly TreeEntry[],
): Promise<string> {
  const lines = [];
  for (const { path, state, isFollowed } of entries) {
    const digest = isFollowed ? await fileDigest(inspection, state) : `-> ${state.path}`;
    if (digest === UNKNOWN_DIGEST) return digest;
    if (digest !== undefined) lines.push(`${path} ${digest}`);
  }
  return shortDigest(lines.join('\n'));
}

function fileDigest(inspection: Inspection, file: PathState): Promise<string | undefined> {
  const { setting: max } = HASHED_BYTES_MAX;
  if (file.kind === 'found' && file.stats.isFile() && file.stats.size > max)
    inspection.cannotTell(
      `only the size and the first ${max / 2 ** 30} GiB of ${file.path} are compared`,
    );
  return readSettingDigest(file);
}

export function isLocalFile({ request }: Inspection, path: string): boolean {
  return request.localFiles?.some((each) => isBelow(resolve('/', each), path)) === true;
}
