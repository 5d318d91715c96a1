/**
 * Checks performed before an arbitrator is added: whether the cluster's name is already in use on the arbitrator, and
 * whether the arbitrator is on a suitable network.
 */
import type { CorosyncConf } from '@holdfast/corosync-conf';
import type { SshConnection } from '@holdfast/remote';
import { type CrmShell, printShellWarning } from '../../../core/shell.ts';
import { corosyncConfFindings } from '../../../host/corosync-findings.ts';

/** Prints the connected nodes of a cluster, using either `holdfast arbiter` or corosync-qnetd. */
const LIST_NODES = `PATH="$PATH:/usr/sbin:/sbin"
holdfast arbiter status "$1" 2>/dev/null || corosync-qnetd-tool -l -c "$1"`;

const NODE_ADDRESS = /^\s*(?:Client address|Address):\s*(?:::ffff:)?(\S+)/gim;

/** Returns an error if nodes of a cluster with this name are connected to the arbitrator. */
export async function clusterNameConflict(
  connection: SshConnection,
  host: string,
  name: string,
): Promise<string | undefined> {
  const listed = await connection.run(['sh', '-c', LIST_NODES, 'sh', name], {});
  const text = listed.ok ? listed.value.stdout.toString('utf8') : '';
  const addresses = [...text.matchAll(NODE_ADDRESS)].map(([, address]) => address);
  if (addresses.length === 0) return undefined;
  return `another cluster named "${name}" uses the arbitrator ${host} (from ${addresses.join(', ')})`;
}

export async function warnAboutArbitratorPlacement(
  shell: CrmShell,
  conf: CorosyncConf,
): Promise<void> {
  for (const warning of await corosyncConfFindings(conf)) printShellWarning(shell, warning);
}
