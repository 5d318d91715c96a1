/** Names the files that a comparison has covered. */
import { parentsOf, topOf } from '../../../host/files/requests.ts';
import type { Differences, PeerDifferences } from './differences.ts';

type Compared = { readonly lines: readonly string[]; readonly isEmpty: boolean };

export function describeCompared({ peers, records }: Differences): Compared {
  const ids = [...peers.flatMap(({ entries }) => entries), ...records].map((each) => each.resource);
  const lines = [...new Set(ids)].flatMap((id) => {
    const trees = [...new Set(peers.flatMap((peer) => treesOf(peer, id)))];
    // The preflight compares programs and accounts by their digests, and only if two nodes have answered.
    const own = records.filter(({ resource }) => resource === id);
    const tops = new Set(peers.flatMap(({ entries }) => entries.map(({ source }) => source)));
    const digests = (own.length < 2 ? [] : own.flatMap(({ files }) => files))
      .filter(({ path }) => topOf(tops, path) === undefined)
      .map(({ path, name }) => path || name);
    const names = [...trees, ...new Set(digests)];
    return names.length === 0 ? [] : `Compared for ${id}: ${names.join(', ')}`;
  });
  const mounts = [...new Set(peers.flatMap((peer) => peer.mounts))];
  const isEmpty = lines.length === 0;
  if (mounts.length > 0) lines.push(`Mount points that were left out: ${mounts.join(', ')}`);
  if (isEmpty) lines.push('Nothing was compared. List the files of a resource in shared-files.');
  return { lines, isEmpty };
}

/** Leaves out the entries that are part of another one, and those that neither node has. */
function treesOf({ entries, listings }: PeerDifferences, id: string): readonly string[] {
  const own = entries.filter(({ resource, kind }) => resource === id && kind !== 'local');
  const tops = new Set(own.map(({ path }) => path));
  const counts = new Map<string, number>();
  for (const [path, { type }] of new Map([...listings[1], ...listings[0]])) {
    const top = [path, ...parentsOf([path])].findLast((each) => tops.has(each));
    if (top !== undefined) counts.set(top, (counts.get(top) ?? 0) + (type === 'd' ? 0 : 1));
  }
  return [...counts.keys()].sort().map((top) => {
    const count = counts.get(top) ?? 0;
    const isDirectory = listings.some((listing) => listing.get(top)?.type === 'd');
    return isDirectory ? `${top} (${count} ${count === 1 ? 'file' : 'files'})` : top;
  });
}
