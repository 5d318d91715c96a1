/** The part of `cluster copy` that copies a directory or a link, with what the links lead to. */
import { lstatSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fail, isBelow, ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';
import { type ClusterHost, type ClusterHostAccess, THIS_HOST } from '../../host/cluster-hosts.ts';
import { findChanges, isTypeConflict, linkChain, listOnBoth } from '../../host/files/changes.ts';
import { copyFiles } from '../../host/files/copy.ts';
import { type ListedVersion, listFiles } from '../../host/files/listing.ts';
import { directFileNode } from '../../host/files/operations.ts';
import { fileBackupDirectory, type FileChange } from '../../host/files/requests.ts';

const LOCAL = directFileNode('this node', THIS_HOST);

/** Returns true for a link whose target is not on a volume, part of a package, or another user's choice. */
export function isFollowedLink(path: string): boolean {
  try {
    const [link, target] = [lstatSync(path), statSync(path)];
    const devices = [dirname(path), dirname(realpathSync(path))].map((each) => statSync(each).dev);
    return (
      link.isSymbolicLink() &&
      devices[0] === devices[1] &&
      [0, target.uid].includes(link.uid) &&
      !/^\/usr\/(?!local\/)/.test(realpathSync(path))
    );
  } catch {
    return false;
  }
}

/** Removes nothing. A link that is named replaces a newer file, as a named file does. */
export async function copyTree(
  shell: CrmShell,
  path: string,
  host: ClusterHost,
  access: ClusterHostAccess,
): Promise<Result<unknown, string>> {
  const tops = await withLinkTargets(path);
  const nodes = [LOCAL, directFileNode(host.name, access)] as const;
  const listings = tops.ok ? await listOnBoth(nodes, tops.value) : tops;
  if (!listings.ok) return listings;
  const changes = findChanges(listings.value.listings)
    .filter(({ here }) => here !== undefined)
    // A link in a directory may lead to one of the host's own files.
    .filter(
      (each) =>
        each.there === undefined ||
        [placeOf(path), realpathSync(path)].some((top) => isBelow(top, each.path)),
    );
  const conflict = changes.find(isTypeConflict);
  if (conflict !== undefined) return fail(`${conflict.path} is a directory on only one node`);
  const newer =
    statSync(path).isFile() || shell.options.isForced ? undefined : changes.find(isNewerThere);
  return newer === undefined
    ? copyFiles(nodes, changes, fileBackupDirectory(shell.io.now()))
    : fail(`${newer.path} is newer there, so nothing was copied; to replace it, use crm --force`);
}

/** The path belongs to no resource, so it has no baseline. */
function isNewerThere({ here, there }: FileChange<ListedVersion>): boolean {
  if (here === undefined || there === undefined || here.type === 'd') return false;
  return here.digest === there.digest
    ? there.changedAt > here.changedAt
    : there.modifiedAt > here.modifiedAt;
}

async function withLinkTargets(path: string): Promise<Result<readonly string[], string>> {
  const tops = new Set([placeOf(path)]);
  for (const top of tops) {
    const listing = await listFiles(LOCAL, [top]);
    if (!listing.ok) return listing;
    for (const link of [...listing.value.files.keys()].filter(isFollowedLink))
      if (link === top || statSync(link).isFile())
        tops.add(linkChain(listing.value.files, link)[1] ?? link);
  }
  return ok([...tops]);
}

/** Resolves the links among the parents only. */
function placeOf(path: string): string {
  return join(realpathSync(dirname(path)), basename(path));
}
