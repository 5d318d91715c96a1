/** Identifies the owners of a container's files by number, and those of other files by name. */
import type { FileNodes, Listings } from './changes.ts';
import type { NodeListing } from './listing.ts';
import { type FileListing, topOf } from './requests.ts';
import type { FileScope } from './scope.ts';

type Files = NodeListing['files'];

/** The host reads these, and not the container. */
const DEFINITION = /\/systemd\/|compose[^/]*\.ya?ml$|\/\.env$/;

/** The warnings name the owners whose names and numbers disagree. */
export function withContainerOwners(
  nodes: FileNodes,
  { files, traits }: FileScope,
  [own, other]: readonly [Files, Files],
): { readonly listings: Listings; readonly warnings: readonly string[] } {
  const tops = new Set(
    files.filter(({ resource }) => traits.get(resource)?.isContainer).map(({ path }) => path),
  );
  if (tops.size === 0 || [...other.values()].some(({ ids }) => ids === undefined))
    return { listings: [own, other], warnings: [] };
  const isNumeric = (path: string): boolean =>
    topOf(tops, path) !== undefined && !DEFINITION.test(path);
  const numbered = (listing: Files): FileListing =>
    new Map(
      [...listing].map(([path, file]) => [
        path,
        isNumeric(path) ? { ...file, owner: file.ids ?? file.owner } : file,
      ]),
    );
  const examples = new Map<string, string>();
  for (const [path, { owner, ids = '' }] of own) {
    const there = other.get(path);
    if (there?.ids === undefined || (owner === there.owner) === (ids === there.ids)) continue;
    const text = `${owner} (${ids}) on ${nodes[0].name}, and to ${there.owner} (${there.ids}) on ${nodes[1].name}`;
    if (isNumeric(path) && !examples.has(text)) examples.set(text, path);
  }
  return {
    listings: [numbered(own), numbered(other)],
    warnings: [...examples].map(
      ([text, path]) =>
        `${path} belongs to ${text}; a container uses it, so the numbers are compared and copied`,
    ),
  };
}
