/** Compares the trees of two nodes. */
import { dirname, resolve } from 'node:path';
import { ok, type Result } from '@holdfast/base';
import {
  type FileChange,
  type FileListing,
  type FileNode,
  type FileVersion,
  listFiles,
} from './operations.ts';

/** The source comes first. */
export type FileNodes = readonly [FileNode, FileNode];
export type Listings = readonly [FileListing, FileListing];

const LINKS_MAX = 20;

/** If root has replaced a directory with a link on one node, the link stays, and the contents are compared. */
export async function listOnBoth(
  nodes: FileNodes,
  tops: readonly string[],
): Promise<Result<Listings, string>> {
  const [here, there] = await Promise.all([listFiles(nodes[0], tops), listFiles(nodes[1], tops)]);
  if (!here.ok) return here;
  if (!there.ok) return there;
  const linked = [...here.value]
    .filter(([path, { type }]) => ['dl', 'ld'].includes(type + (there.value.get(path)?.type ?? '')))
    .map(([path]) => `${path}/.`)
    .filter((path) => !tops.includes(path));
  return linked.length === 0
    ? ok([here.value, there.value])
    : listOnBoth(nodes, [...tops, ...linked]);
}

/** A directory that the destination has is never removed, and is changed only to protect its files. */
export function findChanges([own, other]: Listings): readonly FileChange[] {
  const stateOf = ({ type, digest, mode, owner }: Partial<FileVersion> = {}): string =>
    (type === 'f' ? [digest, mode, owner] : [type, digest]).join();
  return [...new Set([...own.keys(), ...other.keys()])]
    .sort()
    .map((path) => ({ path, here: own.get(path), there: other.get(path) }))
    .filter(({ here, there }) => stateOf(here) !== stateOf(there) || isMorePrivate(here, there))
    .filter(({ here, there }) => here !== undefined || there?.type !== 'd');
}

function isMorePrivate(here: FileVersion | undefined, there: FileVersion | undefined): boolean {
  if (here?.type !== 'd' || there?.type !== 'd') return false;
  return (parseInt(there.mode, 8) & ~parseInt(here.mode, 8) & 0o077) !== 0;
}

/** Returns true if a directory would have to replace a file, or the reverse. */
export function isTypeConflict({ here, there }: FileChange): boolean {
  return here !== undefined && there !== undefined && (here.type === 'd') !== (there.type === 'd');
}

export function isNewerThere({ here, there }: FileChange): boolean {
  if (here === undefined || there === undefined || here.type === 'd') return false;
  return here.digest === there.digest
    ? there.changedAt > here.changedAt
    : there.modifiedAt > here.modifiedAt;
}

/** Returns the path and, if it is a link, the paths that it leads to. */
export function linkChain(files: FileListing, path: string): readonly string[] {
  const chain = [path];
  for (const each of chain) {
    const file = files.get(each);
    if (file?.type === 'l' && chain.length < LINKS_MAX)
      chain.push(resolve(dirname(each), file.digest));
  }
  return chain;
}

export function changeText(change: FileChange): string {
  const { path, here, there } = change;
  if (here === undefined) return `remove ${path}`;
  if (there === undefined) return `create ${path}`;
  const action = here.digest === there.digest ? 'set the owner and mode of' : 'replace';
  return `${action} ${path}${isNewerThere(change) ? ', which is newer' : ''}`;
}
