/** Decides to which cluster the file at Corosync's own path belongs. */
import { sameNodeName } from '@holdfast/base';
import type { CorosyncConf } from './model.ts';
import { parseCorosyncConf } from './parse.ts';

/** The suffix under which `/etc/corosync/corosync.conf` is kept when a link to Holdfast's file replaces it. */
export const REPLACED_CONF_SUFFIX = '.before-holdfast';

/**
 * Returns false if `text` is a version of `own`, which has the same cluster name and a node in common, or if it is the
 * example that Debian installs. A file that cannot be parsed is assumed to belong to another cluster.
 */
export function isConfOfOtherCluster(text: string, own: CorosyncConf): boolean {
  const parsed = parseCorosyncConf(text, 'corosync.conf');
  if (!parsed.ok) return true;
  const { totem, nodes } = parsed.value;
  const addresses = nodes.flatMap((node) => node.addresses);
  if (totem.clusterName === 'debian' && addresses.join() === '127.0.0.1') return false;
  const hasCommonNode = own.nodes.some(
    (mine) =>
      mine.addresses.some((address) => addresses.includes(address)) ||
      nodes.some(({ name }) => sameNodeName(name, mine.name)),
  );
  return totem.clusterName !== own.totem.clusterName || !hasCommonNode;
}
