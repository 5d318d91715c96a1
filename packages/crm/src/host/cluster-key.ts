/** The key shared by all nodes. It is stored in the file that corosync.conf names, or in corosync.conf itself. */
import { dirname, join } from 'node:path';
import { confExternalNeeds, type CorosyncConf } from '@holdfast/corosync-conf';
import { type KeyFault, readKeyFile, readKeyText } from '@holdfast/datagram-crypto';

/** Returns the path of the key file, or undefined if encryption is off or corosync.conf contains the key. */
export function clusterKeyPath(conf: CorosyncConf): string | undefined {
  const { key } = confExternalNeeds(conf);
  if (key === undefined || key.inline) return undefined;
  return key.path ?? join(dirname(conf.file), 'authkey');
}

/**
 * Returns the error that would make a daemon reject the key, or undefined if the key is usable. `confPath` is the
 * actual or intended path of corosync.conf.
 */
export function clusterKeyFault(conf: CorosyncConf, confPath: string): KeyFault | undefined {
  const { key } = confExternalNeeds(conf);
  if (key === undefined) return undefined;
  const read = key.inline
    ? readKeyText(conf.file, conf.totem.key ?? '')
    : readKeyFile(key.path ?? join(dirname(confPath), 'authkey'));
  return read.ok ? undefined : read.fault;
}

/** Returns the file mode for corosync.conf, which is world-readable unless it contains the key. */
export function corosyncConfMode({ totem }: Pick<CorosyncConf, 'totem'>): number {
  return totem.key === undefined ? 0o644 : 0o600;
}
