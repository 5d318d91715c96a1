/** Computes one digest for a file or a directory tree. The contents of unchanged files are not read again. */
import { join, resolve } from 'node:path';
import {
  isBelow,
  isHostFile,
  isLeftoverFile,
  LISTED_FILES_MAX,
  UNKNOWN_DIGEST,
} from '@holdfast/base';
import { type FileSummary, summarizeFiles } from './bulk.ts';
import { HASHED_BYTES_MAX, readSettingDigest } from './contents.ts';
import { listEntries } from './files.ts';
import type { Inspection } from './inspection.ts';
import type { FoundPath, PathState } from './paths.ts';
import { shortDigest } from './summaries.ts';

/** `isFollowed` is false for a link whose target does not count. One of many regular files has a summary instead. */
export type TreeEntry =
  | { readonly path: string; readonly state: PathState; readonly isFollowed: boolean }
  | { readonly path: string; readonly summary: FileSummary };

type WalkOptions = {
  readonly followsLinkTo: (target: FoundPath) => boolean;
  /** What is wanted of the regular files. `none` leaves them out. */
  readonly contents: 'none' | 'digests' | 'references';
  readonly omits?: (path: string) => boolean;
};

/** `real` is the path without the links among its parents. */
type Child = {
  readonly path: string;
  readonly real: string;
  readonly parent: FoundPath;
  readonly isPlain: boolean;
};

/** `remaining` is negative once there are too many entries. */
type Walk = { readonly seen: Set<string>; readonly wantsFiles: boolean; remaining: number };

const SHARED_TREE: WalkOptions = { followsLinkTo: () => true, contents: 'digests' };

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
    ? await treeDigest(inspection, await readTree(inspection, path, SHARED_TREE))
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
  options: WalkOptions,
): Promise<readonly TreeEntry[]> {
  const omits = localFileTest(inspection);
  const { entries, isComplete } = await walkTree(inspection, top, { ...options, omits });
  if (!isComplete)
    inspection.cannotTell(`only the first ${LISTED_FILES_MAX} entries of ${top} are compared`);
  return entries;
}

/** Returns a path and what is below it, one level after another, without leftovers. */
export async function walkTree(
  inspection: Inspection,
  top: string,
  { followsLinkTo, contents, omits }: WalkOptions,
): Promise<{ readonly entries: readonly TreeEntry[]; readonly isComplete: boolean }> {
  const { paths } = inspection;
  const entries: TreeEntry[] = [{ path: top, state: await paths.look(top), isFollowed: true }];
  const walk = {
    seen: new Set<string>(),
    remaining: LISTED_FILES_MAX - 1,
    wantsFiles: contents !== 'none',
  };
  for (let [from, depth] = [0, 0]; from < entries.length && walk.remaining >= 0; depth += 1) {
    const children = await childrenOf(inspection, entries.slice(from), walk);
    from = entries.length;
    const wanted = children.filter(({ path }) => omits?.(path) !== true);
    const options = { group: `${depth} ${top}`, findsReferences: contents === 'references' };
    const summaries = await summarizeFiles(inspection, wanted, options);
    for (const [index, child] of wanted.entries()) {
      const summary = summaries[index];
      entries.push(
        summary ? { path: child.path, summary } : await entryOf(inspection, child, followsLinkTo),
      );
    }
  }
  return { entries, isComplete: walk.remaining >= 0 };
}

async function entryOf(
  { paths }: Inspection,
  { path, real, parent }: Child,
  followsLinkTo: WalkOptions['followsLinkTo'],
): Promise<TreeEntry> {
  const state = await paths.lookIn(parent, real);
  const isLink = state.kind === 'found' && state.path !== real;
  return { path, state, isFollowed: !isLink || followsLinkTo(state) };
}

/** Lists the directories that have not been seen, until the limit is exceeded. */
async function childrenOf(
  inspection: Inspection,
  level: readonly TreeEntry[],
  walk: Walk,
): Promise<readonly Child[]> {
  const children: Child[] = [];
  for (const { path, state: parent, isFollowed } of level.filter((each) => 'state' in each)) {
    if (walk.remaining < 0) break;
    if (!isFollowed || parent.kind !== 'found' || !parent.stats.isDirectory()) continue;
    if (walk.seen.has(parent.path)) continue;
    walk.seen.add(parent.path);
    const [prefix, realPrefix] = [join(path, '/'), join(parent.path, '/')];
    const found = (await listEntries(inspection, path)).filter(({ name }) => !isLeftoverFile(name));
    for (const { name, isPlain } of found.slice(0, walk.remaining))
      if (walk.wantsFiles || !isPlain)
        children.push({ path: prefix + name, real: realPrefix + name, parent, isPlain });
    walk.remaining -= found.length;
  }
  return children;
}

export async function treeDigest(
  inspection: Inspection,
  entries: readonly TreeEntry[],
): Promise<string> {
  const lines = [];
  for (const entry of entries) {
    const digest = 'summary' in entry ? entry.summary.digest : await entryDigest(inspection, entry);
    if (digest === UNKNOWN_DIGEST) return digest;
    if (digest !== undefined) lines.push(`${entry.path} ${digest}`);
  }
  return shortDigest(lines.join('\n'));
}

async function entryDigest(
  inspection: Inspection,
  { state, isFollowed }: Extract<TreeEntry, { readonly state: PathState }>,
): Promise<string | undefined> {
  return isFollowed ? fileDigest(inspection, state) : `-> ${state.path}`;
}

function fileDigest(inspection: Inspection, file: PathState): Promise<string | undefined> {
  const { setting: max } = HASHED_BYTES_MAX;
  if (file.kind === 'found' && file.stats.isFile() && file.stats.size > max)
    inspection.cannotTell(
      `only the size and the first ${max / 2 ** 30} GiB of ${file.path} are compared`,
    );
  return readSettingDigest(file);
}

export function localFileTest({ request }: Inspection): (path: string) => boolean {
  const tops = (request.localFiles ?? []).map((each) => resolve('/', each));
  return (path) => tops.some((top) => isBelow(top, path));
}
