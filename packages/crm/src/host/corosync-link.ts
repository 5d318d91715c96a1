/** Undoes the link that the daemon creates at Corosync's own path. */
import { existsSync } from 'node:fs';
import { readFile, readlink, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { COROSYNC_CONF_PATH, REPLACED_CONF_SUFFIX } from '@holdfast/corosync-conf';
import { writeHostFile } from './replace-file.ts';

/**
 * Puts back the file that the link replaced, and returns a message if there was a link. If there is no such file,
 * the link becomes a copy of Holdfast's file, or is removed if that file is gone.
 */
export async function restoreCorosyncConf(root: string): Promise<readonly string[]> {
  const path = join(root, COROSYNC_CONF_PATH);
  const target = await readlink(path).catch(() => '');
  if (!target.endsWith('holdfast/corosync.conf')) return [];
  const kept = `${path}${REPLACED_CONF_SUFFIX}`;
  if (existsSync(kept)) await rename(kept, path);
  else if (existsSync(path))
    await writeHostFile(path, await readFile(path), { mode: (await stat(path)).mode & 0o777 });
  else {
    await rm(path);
    return [];
  }
  return [`${path} is Corosync's own file again`];
}
