/**
 * Checks performed before an arbitrator is added: whether the cluster's name is already in use on the arbitrator, and
 * whether the arbitrator is on a suitable network.
 */
import type { CorosyncConf } from '@holdfast/corosync-conf';
import { type CrmShell, printShellWarning } from '../../../core/shell.ts';
import { corosyncConfFindings } from '../../../host/corosync-findings.ts';

/** Prints the connected nodes of a cluster, using either `holdfast arbiter` or corosync-qnetd. */
const LIST_NODES = `PATH="$PATH:/usr/sbin:/sbin"
holdfast arbiter status "$1" 2>/dev/null || corosync-qnetd-tool -l -c "$1"`;

const NODE_ADDRESS = /^\s*(?:Client address|Address):\s*(?:::ffff:)?(\S+)/gim;

/**
 * Returns an error if nodes with this cluster's name are connected to the arbitrator. Call it only for a
 * cluster that does not use that arbitrator yet. If the host cannot be reached over ssh, the check is
 * left to the arbitrator, which refuses the second cluster when it connects.
 */
export async function clusterNameConflict(
  shell: CrmShell,
  { quorum, totem }: CorosyncConf,
  fix: string,
): Promise<string | undefined> {
  const host = quorum.device?.net?.host;
  const name = totem.clusterName ?? '';
  const connection = host === undefined ? undefined : await shell.io.connect?.(host);
  if (connection?.ok !== true) return undefined;
  const listed = await connection.value.run(['sh', '-c', LIST_NODES, 'sh', name], {});
  connection.value.end();
  const text = listed.ok ? listed.value.stdout.toString('utf8') : '';
  const addresses = [...text.matchAll(NODE_ADDRESS)].map(([, address]) => address);
  if (addresses.length === 0) return undefined;
  return `another cluster named "${name}" uses the arbitrator ${host ?? ''} (from ${addresses.join(', ')}); ${fix}`;
}

export async function warnAboutArbitratorPlacement(
  shell: CrmShell,
  conf: CorosyncConf,
): Promise<void> {
  for (const warning of await corosyncConfFindings(conf)) printShellWarning(shell, warning);
}
