/**
 * Checks performed before an arbitrator is added: whether the cluster's name is already in use on the arbitrator, and
 * whether the arbitrator is on a suitable network.
 */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type CorosyncConf, isLoopback } from '@holdfast/corosync-conf';
import { arbitratorPlacementWarnings } from '@holdfast/fencing';
import { type CrmShell, printShellWarning } from '../../../core/shell.ts';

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
  const host = conf.quorum.device?.net?.host;
  if (host === undefined) return;
  const addresses = await addressesOf([host]);
  const nodes = await Promise.all(
    conf.nodes.map(async ({ name, addresses: own }) => ({
      name,
      addresses: await addressesOf(own),
    })),
  );
  const local = Object.values(networkInterfaces())
    .flatMap((list) => list ?? [])
    .flatMap(({ address, internal }) => (internal ? [] : [address]));
  const withLocal = nodes.map((node) =>
    node.addresses.some((each) => local.includes(each))
      ? { ...node, addresses: [...node.addresses, ...local] }
      : node,
  );
  const warnings = arbitratorPlacementWarnings({ host, addresses, nodes: withLocal });
  for (const warning of warnings) printShellWarning(shell, warning);
  const ring = nodes.flatMap((node) => node.addresses);
  const isOnRingNetwork = addresses.some((one) => ring.some((other) => isSameNetwork(one, other)));
  if (warnings.length === 0 && conf.totem.links.length === 1 && isOnRingNetwork)
    printShellWarning(
      shell,
      `the arbitrator ${host} is on the same network as the cluster's only link: if that network fails, no node will get the arbitrator's vote; connect to the arbitrator over another network, or add a second link`,
    );
}

async function addressesOf(names: readonly string[]): Promise<readonly string[]> {
  const found = await Promise.all(names.map((name) => lookup(name, { all: true }).catch(() => [])));
  return found.flat().map(({ address }) => address);
}

/** Assumes the usual prefix length of 24. */
function isSameNetwork(one: string, other: string): boolean {
  const networkOf = (address: string): string => address.replace(/\.\d+$/, '');
  return isIP(one) === 4 && !isLoopback(one) && networkOf(one) === networkOf(other);
}
