/** Protects the files of a Corosync cluster that shares a host with this one. */
import { dirname, join } from 'node:path';
import { COROSYNC_CONF_PATH, isConfOfOtherCluster } from '@holdfast/corosync-conf';
import type { CrmShell } from '../core/shell.ts';
import type { ClusterHostAccess } from './cluster-hosts.ts';
import { readOwnCorosyncConf } from './corosync-file.ts';

/** Returns `paths` without those in `/etc/corosync`, if the host's corosync.conf there describes another cluster. */
export async function withoutOtherCluster(
  shell: CrmShell,
  access: ClusterHostAccess,
  paths: readonly string[],
): Promise<readonly string[]> {
  const conf = join(shell.options.root, COROSYNC_CONF_PATH);
  const [own, theirs] = await Promise.all([readOwnCorosyncConf(shell), access.readFile(conf)]);
  const text = theirs.ok ? theirs.value?.toString() : '';
  if (text === undefined || (own.ok && !isConfOfOtherCluster(text, own.value.conf))) return paths;
  return paths.filter((path) => !path.startsWith(`${dirname(conf)}/`));
}
