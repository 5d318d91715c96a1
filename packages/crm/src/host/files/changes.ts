/** Compares the trees of two nodes. */
import { dirname, resolve } from 'node:path';
import { ok, type Result } from '@holdfast/base';
import { listFiles, type NodeListing } from './listing.ts';
import {
  type FileNode,
  type FileChange,
  type FileListing,
  type FileState,
  topOf,
} from './requests.ts';

/** The source comes first. */
export type FileNodes = readonly [FileNode, FileNode];
export type Listings = readonly [FileListing, FileListing];

type BothLists = {
  readonly listings: readonly [NodeListing['files'], NodeListing['files']];
  /** The mount points of either node, which are left out on both. */
  readonly mounts: ReadonlySet<string>;
  readonly hasOldRelease: boolean;
};

const LINKS_MAX = 20;

/** If root has replaced a directory with a link on one node, the link stays, and the contents are compared. */
export async function listOnBoth(
  nodes: FileNodes,
  tops: readonly string[],
  stops: readonly string[] = [],
): Promise<Result<BothLists, string>> {
  const stopped = new Set(stops);
  const wanted = tops.filter((path) => topOf(stopped, path) === undefined);
  const [here, there] = await Promise.all([
    listFiles(nodes[0], wanted, stops),
    listFiles(nodes[1], wanted, stops),
  ]);
  if (!here.ok) return here;
  if (!there.ok) return there;
  const mounts = new Set([...stops, ...here.value.mounts, ...there.value.mounts]);
  const unmounted = ({ files }: NodeListing): NodeListing['files'] =>
    mounts.size === 0
      ? files
      : new Map([...files].filter(([path]) => topOf(mounts, path) === undefined));
  const listings = [unmounted(here.value), unmounted(there.value)] as const;
  const linked = [...listings[0]]
    .filter(([path, { type }]) => ['dl', 'ld'].includes(type + (listings[1].get(path)?.type ?? '')))
    .map(([path]) => `${path}/.`)
    .filter((path) => !tops.includes(path));
  return linked.length === 0
    ? ok({ listings, mounts, hasOldRelease: there.value.isOldRelease })
    : listOnBoth(nodes, [...tops, ...linked], stops);
}

/** Two versions are equal if their texts are. */
export function stateText(file: FileState | undefined): string {
  if (file === undefined) return '-';
  const { type, digest, mode, owner } = file;
  return type === 'l' ? `l ${digest}` : `${type} ${digest} ${mode} ${owner}`;
}

/** A directory that the destination has is never removed, and is changed only to protect its files. */
export function findChanges<Version extends FileState>([own, other]: readonly [
  ReadonlyMap<string, Version>,
  ReadonlyMap<string, Version>,
]): readonly FileChange<Version>[] {
  return [...new Set([...own.keys(), ...other.keys()])]
    .sort()
    .map((path) => ({ path, here: own.get(path), there: other.get(path) }))
    .filter(({ here, there }) =>
      there?.type === 'd' && (here?.type ?? 'd') === 'd'
        ? here !== undefined && (parseInt(there.mode, 8) & ~parseInt(here.mode, 8) & 0o077) !== 0
        : stateText(here) !== stateText(there),
    );
}

/** Returns true if a directory would have to replace a file, or the reverse. */
export function isTypeConflict({ here, there }: FileChange): boolean {
  return here !== undefined && there !== undefined && (here.type === 'd') !== (there.type === 'd');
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

export function changeText({ path, here, there }: FileChange): string {
  if (here === undefined) return `remove ${path}`;
  if (there === undefined) return `create ${path}`;
  return `${here.digest === there.digest ? 'set the owner and mode of' : 'replace'} ${path}`;
}
