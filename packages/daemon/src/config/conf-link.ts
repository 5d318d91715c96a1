/** Makes `/etc/corosync/corosync.conf`, which pcs and other clients read, a link to Holdfast's own file. */
import {
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { errorMessage, type Note, note } from '@holdfast/base';
import { flushDirectorySync } from '@holdfast/base/replace-file';
import {
  COROSYNC_CONF_PATH,
  type CorosyncConf,
  HOLDFAST_CONF_PATH,
  isConfOfOtherCluster,
  REPLACED_CONF_SUFFIX,
} from '@holdfast/corosync-conf';

/**
 * Creates the link if the daemon runs from Holdfast's standard path. An outdated copy is kept under another name, and
 * the file of another cluster stays in place. Returns the messages for the log.
 */
export function linkCorosyncConf(root: string, conf: CorosyncConf): readonly Note[] {
  const own = join(root, HOLDFAST_CONF_PATH);
  const inherited = join(root, COROSYNC_CONF_PATH);
  if (resolve(conf.file) !== resolve(own)) return [];
  const unlinked = (why: string): readonly Note[] => [
    note(
      'warning',
      'configuration',
      `${inherited} is not linked to ${own}, so pcs and similar tools do not see this cluster's nodes: ${why}`,
    ),
  ];
  try {
    if (lstatSync(inherited, { throwIfNoEntry: false }) === undefined) {
      mkdirSync(dirname(inherited), { recursive: true });
      replaceWithLink(inherited, own);
      return [];
    }
    if (realpathSync(inherited) === realpathSync(own)) return [];
    if (isConfOfOtherCluster(readFileSync(inherited, 'utf8'), conf))
      return unlinked(
        'it does not describe this cluster; if it is unused, remove it and restart holdfastd',
      );
    const kept = keepFile(inherited);
    replaceWithLink(inherited, own);
    return [
      note(
        'notice',
        'configuration',
        `${inherited} is now a link to ${own}; the previous file is kept as ${kept}`,
      ),
    ];
  } catch (cause) {
    return unlinked(errorMessage(cause));
  }
}

/** Gives the file a second name, and returns that name. A rollback restores it, so an older file must make way. */
function keepFile(path: string): string {
  const kept = `${path}${REPLACED_CONF_SUFFIX}`;
  let number = 2;
  while (existsSync(`${kept}.${number}`)) number += 1;
  if (existsSync(kept)) renameSync(kept, `${kept}.${number}`);
  linkSync(path, kept);
  return kept;
}

/** The rename is atomic, so a reader always finds one of the two files. */
function replaceWithLink(path: string, target: string): void {
  const fresh = `${path}.holdfast-link`;
  rmSync(fresh, { force: true });
  symlinkSync(
    relative(realpathSync(dirname(path)), resolve(realpathSync(dirname(target)), 'corosync.conf')),
    fresh,
  );
  renameSync(fresh, path);
  flushDirectorySync(dirname(path));
}
