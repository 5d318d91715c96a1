/** Collects a node's health data, which is sent as JSON to the node that runs the check. */
import { createHash } from 'node:crypto';
import { readFile, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { installedVersion } from '@holdfast/base/installation';
import { WATCHDOG_CONF_PATH } from '@holdfast/bootstrap';
import { confSectionDigests } from '@holdfast/corosync-conf';
import { diskSpace, HOST_DIRECTORIES, type HostFacts } from '@holdfast/findings/producers';
import type { Finding, LinkRecord } from '@holdfast/ipc';
import { clusterKeyPath } from '../../../host/cluster-key.ts';
import { readOwnCorosyncConf } from '../../../host/corosync-file.ts';
import { callDaemonFromShell, type CrmShell } from '../../../core/shell.ts';
import { daemonOutside } from '../../../host/service.ts';

export type NodeHealthFacts = HostFacts & {
  readonly version: string;
  /** Wall-clock time at which the data was collected. */
  readonly nowMs: number;
  /** Null if the daemon on that node does not respond. */
  readonly daemon: {
    readonly members: readonly string[];
    readonly links: readonly LinkRecord[];
    /** 0.6.0 requires this field. Remove in 0.8.0. */
    readonly warnings: readonly string[];
    readonly findings: readonly Finding[];
  } | null;
  /** Why the daemon stays out of the cluster, if it does. */
  readonly staysOut?: string | undefined;
  /** Checksums of the corosync.conf sections and of the key, by name. */
  readonly digests: Readonly<Record<string, string>>;
  readonly hasWatchdog: boolean;
  /** The members on which this node's check has repeated the tests. */
  readonly examined?: readonly string[];
};

export async function collectHealthFacts(
  shell: CrmShell,
  node: string,
  findings: readonly Finding[] | undefined,
): Promise<NodeHealthFacts> {
  const { root } = shell.options;
  const [status, boot, disks, digests, sbd] = await Promise.all([
    callDaemonFromShell(shell, 'cluster.status', {}),
    callDaemonFromShell(shell, 'agent.boot', {}),
    Promise.all(HOST_DIRECTORIES.map((path) => roomIn(join(root, path)))),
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
          findings: findings ?? [],
        }
      : null,
    staysOut: daemonOutside(shell)?.text,
    digests,
    disks: disks.flat(),
    bootUnits: boot.ok ? boot.value.units : null,
    hasWatchdog: sbd !== undefined,
  };
}

async function roomIn(path: string): Promise<NodeHealthFacts['disks']> {
  return diskSpace(path, await statfs(path).catch(() => undefined));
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
