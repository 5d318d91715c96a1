/** Applies the checks of `crm status` and `crm verify` to a corosync.conf that no daemon has loaded yet. */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { isLoopbackAddress, probableSubnetOf } from '@holdfast/base/addresses';
import { describeCibFault, readConfiguration, type XmlElement } from '@holdfast/cib';
import {
  confArbitratorDevice,
  type CorosyncConf,
  effectiveQuorumConf,
} from '@holdfast/corosync-conf';
import {
  cibFaultsWithArbitrator,
  ringAddressFaults,
  type RingLayout,
  ringLayoutWarnings,
  verifyCibWithFencing,
} from '@holdfast/fencing';

type Placement = NonNullable<RingLayout['arbitrator']>;
type Nodes = Placement['nodes'];

/** With a CIB, also returns the problems that arise from combining it with this file. */
export async function corosyncConfFindings(
  conf: CorosyncConf,
  cib?: XmlElement,
): Promise<readonly string[]> {
  const nodes = await Promise.all(
    conf.nodes.map(async ({ name, addresses }) => ({
      name,
      addresses: await addressesOf(addresses),
    })),
  );
  const host = confArbitratorDevice(conf.quorum)?.net?.host;
  const arbitrator =
    host === undefined ? undefined : { host, addresses: await addressesOf([host]), nodes };
  const layout = {
    isTwoNode: isTwoNode(conf),
    arbitrator: arbitrator && { ...arbitrator, nodes: withLocalAddresses(nodes) },
  };
  const warnings = ringLayoutWarnings(layout, cib && readConfiguration(cib).configuration);
  return [
    ...warnings,
    ...(arbitrator && warnings.length === 0 ? sharedNetworkWarnings(conf, arbitrator) : []),
    ...(cib ? cibConflicts(cib, conf, nodes, host !== undefined) : []),
  ];
}

function isTwoNode(conf: CorosyncConf): boolean {
  const effective = conf.nodes[0] && effectiveQuorumConf(conf, conf.nodes[0].id);
  return effective?.ok === true && effective.value.twoNode;
}

/** Omits the problems that the CIB has with any corosync.conf. */
function cibConflicts(
  cib: XmlElement,
  { totem }: CorosyncConf,
  nodes: Nodes,
  hasArbitrator: boolean,
): readonly string[] {
  const verify = (ringAddresses: readonly string[], isArbitrated: boolean): readonly string[] =>
    cibFaultsWithArbitrator(verifyCibWithFencing(cib, { ringAddresses }), isArbitrated).map(
      describeCibFault,
    );
  const unrelated = new Set(verify([], true));
  // With several links, the nodes stay in contact when the network of a fence device fails.
  const ring = totem.links.length === 1 ? nodes.flatMap(({ addresses }) => addresses) : [];
  return [
    ...verify(ring, hasArbitrator).filter((message) => !unrelated.has(message)),
    ...ringAddressFaults(readConfiguration(cib).configuration, nodes).map(describeCibFault),
  ];
}

function withLocalAddresses(nodes: Nodes): Nodes {
  const local = Object.values(networkInterfaces())
    .flatMap((list) => list ?? [])
    .flatMap(({ address, internal }) => (internal ? [] : [address]));
  return nodes.map((node) =>
    node.addresses.some((each) => local.includes(each))
      ? { ...node, addresses: [...node.addresses, ...local] }
      : node,
  );
}

function sharedNetworkWarnings(
  { totem }: CorosyncConf,
  { host, addresses, nodes }: Placement,
): readonly string[] {
  const ring = nodes.flatMap((node) => node.addresses);
  const isOnRingNetwork = addresses.some((one) => ring.some((other) => isSameNetwork(one, other)));
  if (totem.links.length !== 1 || !isOnRingNetwork) return [];
  return [
    `the arbitrator ${host} is on the same network as the cluster's only link: if that network fails, no node will get the arbitrator's vote; connect to the arbitrator over another network, or add a second link`,
  ];
}

async function addressesOf(names: readonly string[]): Promise<readonly string[]> {
  const found = await Promise.all(names.map((name) => lookup(name, { all: true }).catch(() => [])));
  return found.flat().map(({ address }) => address);
}

function isSameNetwork(one: string, other: string): boolean {
  return (
    isIP(one) === 4 && !isLoopbackAddress(one) && probableSubnetOf(one) === probableSubnetOf(other)
  );
}
