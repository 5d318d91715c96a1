/** Collects a node's health data, which is sent as JSON to the node that runs the check. */
import { createHash } from 'node:crypto';
import { readFile, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { installedVersion } from '@holdfast/base/installation';
import { WATCHDOG_CONF_PATH } from '@holdfast/bootstrap';
import { confSectionDigests } from '@holdfast/corosync-conf';
import type { LinkRecord } from '@holdfast/ipc';
import { clusterKeyPath } from '../../../host/cluster-key.ts';
import { readOwnCorosyncConf } from '../../../host/corosync-file.ts';
import { callDaemonFromShell, type CrmShell } from '../../../core/shell.ts';

export type NodeHealthFacts = {
  readonly node: string;
  readonly version: string;
  /** Wall-clock time at which the data was collected. */
  readonly nowMs: number;
  /** Null if the daemon on that node does not respond. */
  readonly daemon: {
    readonly members: readonly string[];
    readonly links: readonly LinkRecord[];
    readonly warnings: readonly string[];
  } | null;
  /** Checksums of the corosync.conf sections and of the key, by name. */
  readonly digests: Readonly<Record<string, string>>;
  readonly disks: readonly {
    readonly path: string;
    readonly freeBytes: number;
    readonly freePercent: number;
  }[];
  /** The units that systemd starts at boot, or null if unknown. */
  readonly bootUnits: readonly string[] | null;
  readonly hasWatchdog: boolean;
};

const DIRECTORIES = ['var/lib/holdfast', 'var/log/holdfast'];

export async function collectHealthFacts(shell: CrmShell, node: string): Promise<NodeHealthFacts> {
  const { root } = shell.options;
  const [status, boot, disks, digests, sbd] = await Promise.all([
    callDaemonFromShell(shell, 'cluster.status', {}),
    callDaemonFromShell(shell, 'agent.boot', {}),
    Promise.all(DIRECTORIES.map((path) => roomIn(join(root, path)))),
    digestsOf(shell),
    readFile(join(root, WATCHDOG_CONF_PATH)).catch(() => undefined),
  ]);
  return {
    node,
    version: status.ok ? status.value.version : installedVersion(),
    nowMs: shell.io.now(),
    daemon: status.ok
      ? {
          members: status.value.ring.members,
          links: status.value.ring.links,
          warnings: status.value.warnings,
        }
      : null,
    digests,
    disks: disks.flat(),
    bootUnits: boot.ok ? boot.value.units : null,
    hasWatchdog: sbd !== undefined,
  };
}

async function roomIn(path: string): Promise<NodeHealthFacts['disks']> {
  const disk = await statfs(path).catch(() => undefined);
  if (disk === undefined || disk.blocks === 0) return [];
  const { bavail, blocks, bsize } = disk;
  return [{ path, freeBytes: bavail * bsize, freePercent: Math.floor((100 * bavail) / blocks) }];
}

/** Returns the checksums. The key's hash is truncated so that it is just long enough to tell two keys apart. */
async function digestsOf(shell: CrmShell): Promise<Readonly<Record<string, string>>> {
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return {};
  const { conf } = own.value;
  const path = clusterKeyPath(conf);
  const key = path === undefined ? conf.totem.key : await readFile(path).catch(() => undefined);
  const digest = key && createHash('sha256').update(key).digest('hex').slice(0, 16);
  return { ...confSectionDigests(conf), ...(digest === undefined ? {} : { key: digest }) };
}
