/** Lists and reads the files of one node. */
import { join } from 'node:path';
import { isLeftoverFile, ok, type Result } from '@holdfast/base';
import { type FileNode, type FileVersion, LIST_END } from './requests.ts';

export type ListedVersion = FileVersion & {
  /** `UID:GID` */
  readonly ids: string | undefined;
  readonly modifiedAt: number;
  /** The time of the last change, which may be one of the owner or the mode. */
  readonly changedAt: number;
};

export type NodeListing = {
  readonly files: ReadonlyMap<string, ListedVersion>;
  /** The paths at which the list has stopped. */
  readonly mounts: readonly string[];
  /** Set if 0.6.0 has answered. It reports no `ids`, keeps no baseline, and ignores `AfterCopy`. */
  readonly isOldRelease: boolean;
};

const LISTED =
  /(\w)\/([^/]+)\/([^/]+)\/(\d+)\/([^/:]+:[^/:]+)(?::([^/]+))?\/(\d+)\/([^\0]*)\0([^\0]+)\0(?:(\w{64}) {2}\9\0)?|(\w{64}) {2}([^\0]+)\0/gy;

/** Lists the trees below `tops`. A leftover of an editor or a package counts only if it is one of them. */
export async function listFiles(
  node: FileNode,
  tops: readonly string[],
  stops: readonly string[] = [],
): Promise<Result<NodeListing, string>> {
  const files = new Map<string, ListedVersion>();
  const mounts: string[] = [];
  const paths = [...new Set(tops)].sort();
  const listed = await node.request({ operation: 'list', paths, mounts: stops });
  if (!listed.ok) return listed;
  const text = listed.value.toString();
  const isWanted = wantedTest(new Set(tops.map(plainPath)));
  for (const match of text.matchAll(LISTED)) {
    const path = plainPath(match[9] ?? match[12] ?? '');
    const version = versionOf(match, files.get(path));
    if (match[1] === 'm') mounts.push(path);
    else if (version !== undefined && isWanted(path)) files.set(path, version);
  }
  return ok({ files, mounts, isOldRelease: !`\0${text.slice(-5)}`.endsWith(`\0${LIST_END}`) });
}

/** A name that is not UTF-8 cannot be passed on. */
function wantedTest(tops: ReadonlySet<string>): (path: string) => boolean {
  const parents = new Map<string, boolean>();
  const isWanted = (path: string): boolean => {
    if (tops.has(path)) return !path.includes('\uFFFD');
    const end = path.lastIndexOf('/');
    const [parent, name] = [path.slice(0, end), path.slice(end + 1)];
    if (end <= 0 || name.includes('\uFFFD') || isLeftoverFile(name)) return false;
    if (!parents.has(parent)) parents.set(parent, isWanted(parent));
    return parents.get(parent) === true;
  };
  return isWanted;
}

function plainPath(path: string): string {
  return path.includes('/.') ? join(path, '.') : path;
}

/** A file's checksum follows its other fields in a record of its own, in 0.6.0 not directly. Devices and sockets are left out. */
function versionOf(
  match: RegExpMatchArray,
  known: ListedVersion | undefined,
): ListedVersion | undefined {
  const {
    1: type,
    2: modified,
    3: changed,
    4: mode = '',
    5: owner = '',
    6: ids,
    7: size,
    8: link = '',
  } = match;
  if (match[11] !== undefined) return known && { ...known, digest: match[11] };
  if (type !== 'f' && type !== 'l' && type !== 'd') return undefined;
  return {
    type,
    digest: match[10] ?? link,
    modifiedAt: Number(modified),
    changedAt: Number(changed),
    mode,
    owner,
    ids,
    sizeBytes: Number(size),
  };
}

/** Returns the contents in the order of the paths, with one character for each byte. */
export async function readFiles(
  node: FileNode,
  paths: readonly string[],
): Promise<Result<readonly string[], string>> {
  const read = await node.request({ operation: 'read', paths });
  if (!read.ok) return read;
  const lines = read.value.toString().split('\n');
  return ok(paths.map((_, index) => atob(lines[index] ?? '')));
}
