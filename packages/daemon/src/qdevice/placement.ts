/** Uses the addresses known to this daemon to check where the arbitrator is running. */
import type { Configuration } from '@holdfast/cib';
import { confArbitratorDevice } from '@holdfast/corosync-conf';
import { arbitratorPlacementWarnings } from '@holdfast/fencing';
import type { NodeDriver } from '../node/driver.ts';

export function daemonArbitratorPlacementWarnings(
  { parts: { confFile }, qdevice }: NodeDriver,
  configuration: Configuration,
): readonly string[] {
  const { running, configured } = confFile;
  const host = confArbitratorDevice(running.quorum)?.net?.host;
  if (host === undefined) return [];
  const { local, remote } = qdevice.ends;
  const nodes = running.nodes.map(({ id, name, addresses }) => {
    const resolved = configured.addresses.flatMap(({ peers }) => peers.get(id)?.address ?? []);
    // If the connection goes to another address of this host, its local and remote addresses are the same.
    const isOwn = id === configured.self.id && local !== undefined && !local.startsWith('127.');
    return { name, addresses: [...addresses, ...resolved, ...(isOwn ? [local] : [])] };
  });
  const addresses = remote === undefined ? [] : [remote];
  return arbitratorPlacementWarnings({ host, addresses, nodes }, configuration);
}
