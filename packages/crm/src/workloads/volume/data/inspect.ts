/** Inspects the directories whose files a setup may have to copy. */
import { posix } from 'node:path';
import { isBelow, ok, type Result } from '@holdfast/base';
import { probeNode, type ProbeOutput, type RecipeNode } from '../../../change/nodes.ts';
import { DATA_FUNCTIONS } from './functions.ts';
import type { DataCopy } from '../../common/application.ts';

/** `from` contains no symbolic links. */
export type Original = DataCopy & {
  readonly content: 'missing' | 'other' | 'empty' | 'files';
  readonly bytes: number;
  readonly inodes: number;
  /** The mount points at or below the directory. */
  readonly mounts: readonly string[];
  /** The targets of symbolic links that lead out of the directory. */
  readonly linkTargets: readonly string[];
  /** The named owners of the files, as `passwd:NAME:ID` or `group:NAME:ID`. */
  readonly owners: readonly string[];
  /** A process that has a file open for writing, or an empty string. */
  readonly writer: string;
  /** Whether an earlier setup has replaced these files with a volume, and they have not changed since. */
  readonly isReplaced: boolean;
  readonly isDestinationUsed: boolean;
  /** The newest directory with files that an earlier setup has renamed from this path, or an empty string. */
  readonly renamedTo: string;
};

export type NodeData = { readonly node: RecipeNode; readonly originals: readonly Original[] };

export type VolumeSpace = { readonly bytes: number; readonly inodes: number };

/** A directory with a mount below it is refused, so it is not searched. `du -x` would miss files on btrfs and overlayfs. */
const INSPECT = String.raw`${DATA_FUNCTIONS}
export real="$(readlink -m -- "$1")"
[ "$(readlink -- "$1")" != "$2" ] || real=$1
printf 'real=%s\n' "$real"
[ "$1" = "$2" ] || ! has_files "$2" || echo used=yes
for kept in "$real".before-holdfast-*; do ! has_files "$kept" || printf 'kept=%s\n' "$kept"; done
[ -e "$real" ] && [ ! -L "$real" ] || exit 0
[ -d "$real" ] || { echo content=other; exit; }
findmnt --raw --noheadings --output TARGET | emit mount
has_files "$real" || { echo content=empty; exit; }
echo content=files
require tar sha256sum unshare flock awk
! findmnt --list --output TARGET | awk 'index($0, ENVIRON["real"] "/") == 1' | grep -q . || exit 0
du -sB1 -- "$real" | cut -f 1 | emit bytes
du -s --inodes -- "$real" | cut -f 1 | emit inodes
find "$real" -type l -exec realpath -qe -- {} + | awk 'index($0 "/", ENVIRON["real"] "/") != 1' | sort -u | emit link
find "$real" -printf 'passwd:%u:%U\ngroup:%g:%G\n' | awk -F : '$2 != $3 && !seen[$0]++' | emit owner
writer "$real" | emit writer
! is_marked replaced "$real" || echo replaced=yes`;

export async function inspectData(
  node: RecipeNode,
  directory: string,
  copies: readonly DataCopy[],
): Promise<Result<NodeData, string>> {
  const found: Original[] = [];
  for (const copy of copies) {
    const output = await probeNode(node, INSPECT, [copy.from, posix.join(directory, copy.to)]);
    if (!output.ok) return output;
    const original = readOriginal(copy, output.value);
    if (!found.some((each) => includesCopy(each, original))) found.push(original);
  }
  const originals = found.filter(
    (inner) => !found.some((outer) => outer !== inner && includesCopy(outer, inner)),
  );
  return ok({ node, originals });
}

export function hasFiles({ content }: Original): boolean {
  return content === 'files';
}

export function isMountPoint({ to }: DataCopy): boolean {
  return to === '.';
}

/** Returns true if the cluster mounts the volume, or a part of it, on the original's path. */
export function isMountedOn(copy: DataCopy): boolean {
  return isMountPoint(copy) || copy.isBound === true;
}

export function total({ originals }: NodeData, measure: keyof VolumeSpace): number {
  return originals.reduce((sum, each) => sum + each[measure], 0);
}

/** Returns a digest of everything except time stamps, or undefined if the files change or take too long to read. */
export async function digestData({ node, originals }: NodeData): Promise<string | undefined> {
  const used = originals.filter(hasFiles);
  const script = `${DATA_FUNCTIONS}\nfor each; do checksum full_archive "$each" | emit sum; done`;
  const output = await probeNode(
    node,
    script,
    used.map(({ from }) => from),
  );
  const sums = output.ok ? output.value.all('sum') : [];
  return sums.length === used.length ? [...used.map(({ to }) => to), ...sums].join() : undefined;
}

export async function inspectVolumeSpace(
  node: RecipeNode,
  directory: string,
): Promise<Result<VolumeSpace & { readonly device: string }, string>> {
  const script = `${DATA_FUNCTIONS}\nfor field in source avail itotal iavail; do filesystem $field "$1" | emit $field; done`;
  const output = await probeNode(node, script, [directory]);
  if (!output.ok) return output;
  const { first } = output.value;
  const inodes = Number(first('itotal')) > 0 ? Number(first('iavail')) : Infinity;
  return ok({ device: first('source'), bytes: Number(first('avail')), inodes });
}

function readOriginal(copy: DataCopy, { first, all }: ProbeOutput): Original {
  const from = first('real');
  return {
    ...copy,
    from,
    content:
      (['other', 'empty', 'files'] as const).find((each) => each === first('content')) ?? 'missing',
    bytes: Number(first('bytes')),
    inodes: Number(first('inodes')),
    mounts: all('mount')
      .map(decodeRawPath)
      .filter((each) => isBelow(from, each)),
    linkTargets: all('link'),
    owners: all('owner'),
    writer: first('writer'),
    renamedTo: all('kept').at(-1) ?? '',
    isReplaced: first('replaced') !== '',
    isDestinationUsed: first('used') !== '',
  };
}

function decodeRawPath(text: string): string {
  const bytes = text.replace(/\\x(\w\w)/g, (_, hex: string) =>
    String.fromCharCode(parseInt(hex, 16)),
  );
  return Buffer.from(bytes, 'latin1').toString();
}

function includesCopy(outer: DataCopy, inner: DataCopy): boolean {
  return (
    isBelow(outer.from, inner.from) &&
    posix.join(outer.to, posix.relative(outer.from, inner.from)) === inner.to
  );
}
