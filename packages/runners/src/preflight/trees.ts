/** Computes one digest for a file or a directory tree. The contents of unchanged files are not read again. */
import { join, resolve } from 'node:path';
import {
  isBelow,
  isHostFile,
  isLeftoverFile,
  LISTED_FILES_MAX,
  UNKNOWN_DIGEST,
} from '@holdfast/base';
import { preloadFiles } from './bulk.ts';
import { HASHED_BYTES_MAX, readSettingDigest, shortDigest } from './contents.ts';
import { listEntries } from './files.ts';
import type { Inspection } from './inspection.ts';
import type { FoundPath, PathState } from './paths.ts';

/** `isFollowed` is false for a link whose target does not count. */
export type TreeEntry = {
  readonly path: string;
  readonly state: PathState;
  readonly isFollowed: boolean;
};

type WalkOptions = {
  readonly followsLinkTo: (target: FoundPath) => boolean;
  /** `isPlain` is set for a regular file. */
  readonly omits: (path: string, isPlain: boolean) => boolean;
};

/** `real` is the path without the links among its parents. */
type Child = {
  readonly path: string;
  readonly real: string;
  readonly parent: FoundPath;
  readonly isPlain: boolean;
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
  followsLinkTo: WalkOptions['followsLinkTo'],
): Promise<readonly TreeEntry[]> {
  const omits = (path: string): boolean => isLocalFile(inspection, path);
  const { entries, isComplete } = await walkTree(inspection, top, { followsLinkTo, omits });
  if (!isComplete)
    inspection.cannotTell(`only the first ${LISTED_FILES_MAX} entries of ${top} are compared`);
  return entries;
}

/** Returns a path and what is below it, one level after another, without leftovers. */
export async function walkTree(
  inspection: Inspection,
  top: string,
  { followsLinkTo, omits }: WalkOptions,
): Promise<{ readonly entries: readonly TreeEntry[]; readonly isComplete: boolean }> {
  const { paths } = inspection;
  const entries: TreeEntry[] = [{ path: top, state: await paths.look(top), isFollowed: true }];
  const seen = new Set<string>();
  for (let [from, count] = [0, 1]; from < entries.length;) {
    const remaining = LISTED_FILES_MAX - count;
    const children = await childrenOf(inspection, entries.slice(from), seen, remaining);
    [from, count] = [entries.length, count + children.length];
    const wanted = children
      .slice(0, remaining)
      .filter(({ path, isPlain }) => !omits(path, isPlain));
    await preloadFiles(
      inspection,
      wanted.filter(({ isPlain }) => isPlain),
    );
    for (const { path, real, parent } of wanted) {
      const state = await paths.lookIn(parent, real);
      const isLink = state.kind === 'found' && state.path !== real;
      entries.push({ path, state, isFollowed: !isLink || followsLinkTo(state) });
    }
    if (count > LISTED_FILES_MAX) return { entries, isComplete: false };
  }
  return { entries, isComplete: true };
}

/** Lists the directories that have not been seen, until there are more than `remaining` children. */
async function childrenOf(
  inspection: Inspection,
  level: readonly TreeEntry[],
  seen: Set<string>,
  remaining: number,
): Promise<readonly Child[]> {
  const children: Child[] = [];
  for (const { path, state: parent, isFollowed } of level) {
    if (children.length > remaining) break;
    if (!isFollowed || parent.kind !== 'found' || !parent.stats.isDirectory()) continue;
    if (seen.has(parent.path)) continue;
    seen.add(parent.path);
    const [prefix, realPrefix] = [join(path, '/'), join(parent.path, '/')];
    for (const { name, isPlain } of await listEntries(inspection, path))
      if (!isLeftoverFile(name))
        children.push({ path: prefix + name, real: realPrefix + name, parent, isPlain });
  }
  return children;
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
