/** Describes the running corosync.conf with the addresses that this daemon knows. */
import { confArbitratorDevice } from '@holdfast/corosync-conf';
import type { RingLayout } from '@holdfast/fencing';
import type { NodeDriver } from '../node/driver.ts';

export function runningRingLayout(
  { parts: { confFile }, qdevice }: NodeDriver,
  quorumFlags: readonly string[],
): RingLayout {
  const { running, configured } = confFile;
  const host = confArbitratorDevice(running.quorum)?.net?.host;
  const isTwoNode = quorumFlags.includes('2Node');
  if (host === undefined) return { isTwoNode, arbitrator: undefined };
  const { local, remote } = qdevice.ends;
  const nodes = running.nodes.map(({ id, name, addresses }) => {
    const resolved = configured.addresses.flatMap(({ peers }) => peers.get(id)?.address ?? []);
    // If the connection goes to another address of this host, its local and remote addresses are the same.
    const isOwn = id === configured.self.id && local !== undefined && !local.startsWith('127.');
    return { name, addresses: [...addresses, ...resolved, ...(isOwn ? [local] : [])] };
  });
  const addresses = remote === undefined ? [] : [remote];
  return { isTwoNode, arbitrator: { host, addresses, nodes } };
}
