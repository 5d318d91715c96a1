/** Lists the links of the ring, from which a recipe chooses one for replication. */
import { callDaemonFromShell, type CrmShell } from '../../../core/shell.ts';
import { readOwnCorosyncConf } from '../../../host/corosync-file.ts';

export type RingLink = {
  readonly number: number;
  /** The address or host name of each node, by node name. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly isUp: boolean;
};

export async function readRingLinks(shell: CrmShell): Promise<readonly RingLink[]> {
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return [];
  const { nodes, totem } = own.value.conf;
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const states = status.ok ? status.value.ring.links : [];
  return totem.links.map(({ link: number }) => ({
    number,
    hosts: new Map(nodes.map(({ name, addresses }) => [name, addresses[number] ?? name])),
    isUp: states.every(({ link, state }) => link !== number || state === 'up'),
  }));
}
