/** Fails a rehearsal if a service has not found its data on the other node, because it names that data after its host. */
import { execFile } from 'node:child_process';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { errorMessage, hostNamedPathSearch, isBelow, shortHostNames } from '@holdfast/base';
import { type Cluster, metaList, primitivesOf, topAncestorOf } from '@holdfast/status';
import type { ConfiguredMount } from '@holdfast/runners';

export type HostNamedPaths = {
  /** The names of the node that has searched. */
  readonly names: readonly string[];
  readonly paths: readonly { readonly resource: string; readonly path: string }[];
};

/** Less than the time for which the leader waits for a member's response. */
const SEARCH_MS = 8000;
/** Programs name their top directories after the host, and users' files may be too many to search. */
const DEPTH_MAX = 6;

/** Searches the filesystems that only this node has mounted for its own names and for `others`. */
export async function searchHostNamedPaths(
  { resources }: Cluster,
  mounts: readonly ConfiguredMount[],
  self: string,
  others: readonly string[],
): Promise<HostNamedPaths> {
  const names = shortHostNames([self, hostname()]);
  const parts = resources.flatMap(primitivesOf);
  const local = parts.flatMap((part) => metaList(part, 'local-files'));
  const search = ['-maxdepth', `${DEPTH_MAX}`, ...hostNamedPathSearch([...names, ...others])];
  const found = mounts.map(async ({ resource, directory }) => {
    const part = parts.find(({ xmlId }) => xmlId === resource);
    const isHere = part?.active.some(({ name }) => name === self) === true;
    if (!isHere || others.length === 0 || topAncestorOf(part).variant === 'clone') return [];
    const args = ['-H', directory, '-ignore_readdir_race', ...search];
    const { stdout } = await promisify(execFile)('find', args, { cwd: '/', timeout: SEARCH_MS });
    return stdout
      .split('\n')
      .filter((path) => path !== '' && !local.some((each) => isBelow(each, path)))
      .map((path) => ({ resource, path }));
  });
  return { names, paths: (await Promise.all(found)).flat() };
}

/** Throws if the services, which have moved from `node` to `peer`, have a path for each of the two. */
export async function requireSameData(
  context: {
    readonly hostNamedPaths: (node: string, others: readonly string[]) => Promise<HostNamedPaths>;
    readonly report: (step: string) => Promise<void>;
  },
  node: string,
  peer: string,
): Promise<void> {
  let pair;
  try {
    const { names } = await context.hostNamedPaths(node, []);
    pair = findCounterparts(await context.hostNamedPaths(peer, names), names);
  } catch (cause) {
    const [reason = ''] = errorMessage(cause).split(/[\n:]/);
    await context.report(`not examined: whether data on ${peer} is named after a node (${reason})`);
  }
  if (pair === undefined) return;
  const { resource, path, counterpart } = pair;
  throw new Error(
    `a service names its data after the host, so it used ${path} on ${peer} instead of ${counterpart}; configure it to use one name on both nodes (see docs/operate/existing-data.md), or, if each node needs its own, run crm resource meta ${resource} set local-files ${path},${counterpart}`,
  );
}

function findCounterparts(
  { names, paths }: HostNamedPaths,
  others: readonly string[],
): (HostNamedPaths['paths'][number] & { readonly counterpart: string }) | undefined {
  const byLowerCase = new Map(paths.map(({ path }) => [path.toLowerCase(), path]));
  const own = new RegExp(names.toSorted((a, b) => b.length - a.length).join('|'), 'gi');
  return paths
    .toSorted((a, b) => a.path.length - b.path.length)
    .flatMap((each) =>
      others.flatMap((other) => {
        const renamed = join(dirname(each.path), basename(each.path).replace(own, other));
        const counterpart = byLowerCase.get(renamed.toLowerCase()) ?? each.path;
        return counterpart === each.path ? [] : { ...each, counterpart };
      }),
    )[0];
}
